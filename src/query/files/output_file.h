#pragma once

#include <memory>
#include <string_view>

#include "common/base/memory.h"
#include "query/files/file_path.h"

namespace helios::files {

// A file or an object that COPY writes. An object appears only with Finish.
//
// Thread safety: none.
class OutputFile {
 public:
  virtual ~OutputFile() = default;
  // `memory` counts what waits to be written, and outlives the file.
  static Result<std::unique_ptr<OutputFile>> Open(const FilePath& path, MemoryTracker* memory);

  virtual Status Append(std::string_view bytes) = 0;
  virtual Status Finish() = 0;
};

}  // namespace helios::files
