#pragma once

#include <cstdint>
#include <string>

namespace helios::sys::internal {

// What the control groups of this process leave it: its own, and every group above that.
//
// `mount` is where the groups are mounted, `membership` the file that names this process's groups.
// Both versions of the kernel's interface are understood, also side by side.
class ControlGroups {
 public:
  explicit ControlGroups(std::string mount = "/sys/fs/cgroup",
                         std::string membership = "/proc/self/cgroup")
      : mount_(std::move(mount)), membership_(std::move(membership)) {}

  // The least limit; UINT64_MAX: none.
  uint64_t MemoryBytes() const;
  // Processors' worth of time, rounded up; UINT64_MAX: all there are.
  uint64_t Processors() const;

 private:
  // Asks `read` for the limit in each directory that holds for the controller; returns the least.
  uint64_t Least(const char* controller, uint64_t (*read)(const std::string& directory)) const;

  const std::string mount_;
  const std::string membership_;
};

}  // namespace helios::sys::internal
