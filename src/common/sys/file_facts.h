#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "common/base/status.h"

namespace helios::sys {

// What the system knows of a file or directory. Times are microseconds since 1970.
struct FileFacts {
  uint64_t byte_count = 0;
  int64_t accessed_us = 0;
  int64_t modified_us = 0;
  int64_t changed_us = 0;
  bool is_directory = false;
};
// None: there is no such file. kIoError when it cannot be looked at.
Result<std::optional<FileFacts>> FindFileFacts(const std::string& path);

// Up to `byte_count_max` bytes from `offset` on, or from the end if it is negative. Reads until the
// file ends, also where the system does not know its size (/proc).
Result<std::string> ReadFilePart(const std::string& path, int64_t offset, uint64_t byte_count_max);

}  // namespace helios::sys
