#include "common/sys/internal/control_group.h"

#include <algorithm>
#include <cstdio>
#include <memory>
#include <string_view>

namespace helios::sys::internal {
namespace {

using FilePtr = std::unique_ptr<FILE, int (*)(FILE*)>;

FilePtr OpenText(const std::string& path) { return {std::fopen(path.c_str(), "re"), std::fclose}; }

// The first number in a file; a missing file, "max" and -1 are no limit.
uint64_t ReadLimit(const std::string& path) {
  const FilePtr file = OpenText(path);
  long long number = 0;
  if (file == nullptr || std::fscanf(file.get(), "%lld", &number) != 1 || number < 0) {
    return UINT64_MAX;
  }
  return static_cast<uint64_t>(number);
}

// A directory has the files of one version.
uint64_t ReadMemoryBytes(const std::string& directory) {
  // Beyond "high" the kernel lets the group live, but hardly run.
  return std::min({ReadLimit(directory + "/memory.max"), ReadLimit(directory + "/memory.high"),
                   ReadLimit(directory + "/memory.limit_in_bytes")});
}

uint64_t ReadProcessors(const std::string& directory) {
  uint64_t quota = ReadLimit(directory + "/cpu.cfs_quota_us");
  uint64_t period = ReadLimit(directory + "/cpu.cfs_period_us");
  unsigned long long both[2];
  const FilePtr file = OpenText(directory + "/cpu.max");
  if (file != nullptr && std::fscanf(file.get(), "%llu %llu", &both[0], &both[1]) == 2) {
    quota = both[0];
    period = both[1];
  }
  if (quota == UINT64_MAX || period == UINT64_MAX || period == 0) return UINT64_MAX;
  return std::max<uint64_t>((quota + period - 1) / period, 1);
}

bool Contains(std::string_view list, std::string_view name) {
  while (!list.empty()) {
    const size_t comma = std::min(list.find(','), list.size());
    if (list.substr(0, comma) == name) return true;
    list.remove_prefix(std::min(comma + 1, list.size()));
  }
  return false;
}

}  // namespace

uint64_t ControlGroups::MemoryBytes() const { return Least("memory", ReadMemoryBytes); }
uint64_t ControlGroups::Processors() const { return Least("cpu", ReadProcessors); }

uint64_t ControlGroups::Least(const char* controller,
                              uint64_t (*read)(const std::string& directory)) const {
  uint64_t least = UINT64_MAX;
  // In a container the group's path may be the host's, which is not there: what is mounted as the
  // root is the container's own group then, and the way up ends at it.
  const auto walk_up = [&](const std::string& root, std::string_view group) {
    while (true) {
      while (group.ends_with('/')) group.remove_suffix(1);
      least = std::min(least, read(root + std::string(group)));
      if (group.empty()) return;
      group = group.substr(0, group.rfind('/') + 1);
    }
  };
  const FilePtr file = OpenText(membership_);
  char line[4096 + 64];
  // Each line: number, controllers of version 1 by comma (none: version 2), path of the group.
  while (file != nullptr && std::fgets(line, sizeof(line), file.get()) != nullptr) {
    std::string_view text(line);
    if (text.ends_with('\n')) text.remove_suffix(1);
    const size_t first = text.find(':');
    const size_t second = first == text.npos ? text.npos : text.find(':', first + 1);
    if (second == text.npos) continue;
    const std::string_view controllers = text.substr(first + 1, second - first - 1);
    const std::string_view group = text.substr(second + 1);
    if (controllers.empty()) {
      walk_up(mount_, group);
      walk_up(mount_ + "/unified", group);
    } else if (Contains(controllers, controller)) {
      walk_up(mount_ + "/" + controller, group);
    }
  }
  return least;
}

}  // namespace helios::sys::internal
