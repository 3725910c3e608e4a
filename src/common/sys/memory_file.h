#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace helios::sys {

// Bytes in memory that have a path, for readers that take nothing else. They never reach a file
// system. The path is valid in this process, while the object lives.
//
// Thread safety: all calls, from any thread.
class MemoryFile {
 public:
  static Result<std::unique_ptr<MemoryFile>> Create(std::string_view bytes);
  ~MemoryFile();
  MemoryFile(const MemoryFile&) = delete;
  MemoryFile& operator=(const MemoryFile&) = delete;

  std::string path() const;

 private:
  explicit MemoryFile(int descriptor) : descriptor_(descriptor) {}
  const int descriptor_;
};

}  // namespace helios::sys
