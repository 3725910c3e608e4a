#pragma once

#include <cstdint>
#include <string>

#include "common/base/status.h"

namespace helios::sys {

// Tells a file from others, and from itself before it was written to.
struct FileIdentity {
  uint64_t device = 0;
  uint64_t inode = 0;
  int64_t size = 0;
  int64_t changed_ns = 0;

  bool operator==(const FileIdentity&) const = default;
};

// 42809 when the path names a directory, a pipe or a device, whose opening or reading may wait for
// ever. 58P01 when there is nothing.
Result<FileIdentity> IdentifyRegularFile(const std::string& path);

}  // namespace helios::sys
