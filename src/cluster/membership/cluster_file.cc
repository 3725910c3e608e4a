#include "cluster/membership/cluster_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "common/sys/files.h"
#include "common/sys/randomness.h"

namespace helios::cluster {
namespace {

constexpr std::string_view kMagic = "heliosdb cluster\nformat 1\n";

std::string PathOf(const std::string& directory) { return directory + "/CLUSTER"; }

Status Damaged() {
  return Error(ErrorCode::kDataCorrupted)
      .Message("the file CLUSTER of the data directory is damaged")
      .Hint("Restore it from a backup of the directory.");
}

// The text up to the next `end`, which is taken too.
std::string_view Take(std::string_view* text, char end) {
  const size_t length = std::min(text->find(end), text->size());
  const std::string_view taken = text->substr(0, length);
  text->remove_prefix(std::min(length + 1, text->size()));
  return taken;
}

bool ReadNumber(std::string_view text, uint32_t* number) {
  const auto [rest, error] = std::from_chars(text.data(), text.data() + text.size(), *number);
  return error == std::errc() && rest == text.data() + text.size();
}

}  // namespace

std::string RandomName() {
  std::string name;
  for (const char byte : sys::SecureRandomBytes(16)) {
    name += fmt::format("{:02x}", static_cast<uint8_t>(byte));
  }
  return name;
}

std::string ClusterFile::Encode() const {
  return fmt::format("{}cluster {}\ngroup {}\ndata {}\n", kMagic, cluster, group, data);
}

Result<ClusterFile> ClusterFile::Decode(std::string_view text) {
  if (!text.starts_with(kMagic)) return Damaged();
  text.remove_prefix(kMagic.size());
  ClusterFile file;
  if (Take(&text, ' ') != "cluster") return Damaged();
  file.cluster = Take(&text, '\n');
  if (Take(&text, ' ') != "group" || !ReadNumber(Take(&text, '\n'), &file.group)) return Damaged();
  if (Take(&text, ' ') != "data") return Damaged();
  file.data = Take(&text, '\n');
  if (file.data.empty() || !text.empty()) return Damaged();
  return file;
}

Result<bool> ClusterFile::Load(const std::string& directory, ClusterFile* file) {
  if (!sys::PathExists(PathOf(directory))) return false;
  HELIOS_TRY(const std::string text, sys::ReadFile(PathOf(directory)));
  HELIOS_TRY(*file, Decode(text));
  return true;
}

Status ClusterFile::Store(const std::string& directory) const {
  const std::string text = Encode();
  const Result<std::string> stored = sys::ReadFile(PathOf(directory));
  if (stored.ok() && *stored == text) return Status::Ok();
  return sys::WriteFileAtomically(PathOf(directory), text);
}

}  // namespace helios::cluster
