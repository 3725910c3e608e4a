#include "common/sys/process_usage.h"

#include <sys/resource.h>
#include <sys/statvfs.h>

#include <cstdlib>
#include <ctime>
#include <fstream>

#include "common/sys/files.h"

namespace helios::sys {
namespace {

// The number behind a name in /proc/self/status.
uint64_t ReadStatusNumber(std::string_view name) {
  std::ifstream status("/proc/self/status");
  for (std::string line; std::getline(status, line);) {
    if (line.starts_with(name)) return std::strtoull(line.c_str() + name.size(), nullptr, 10);
  }
  return 0;
}

}  // namespace

double ProcessorSeconds() {
  timespec time{};
  clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time);
  return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_nsec) / 1e9;
}

uint64_t ResidentMemoryBytes() { return ReadStatusNumber("VmRSS:") * 1024; }
uint64_t VirtualMemoryBytes() { return ReadStatusNumber("VmSize:") * 1024; }
uint64_t ProcessThreadCount() { return ReadStatusNumber("Threads:"); }

uint64_t OpenDescriptorCount() {
  const auto names = ListDirectory("/proc/self/fd");
  return names.ok() ? names->size() : 0;
}

uint64_t DescriptorCountMax() {
  rlimit limit{};
  return getrlimit(RLIMIT_NOFILE, &limit) == 0 ? limit.rlim_cur : 0;
}

uint64_t DiskBytes(const std::string& path) {
  struct statvfs device {};
  return statvfs(path.c_str(), &device) == 0 ? uint64_t{device.f_blocks} * device.f_frsize : 0;
}

}  // namespace helios::sys
