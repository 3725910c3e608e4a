#pragma once

#include <memory>
#include <string>
#include <utility>

#include "common/sys/files.h"
#include "query/files/file_path.h"

namespace helios::files {

// A file or an object that is read at any place.
//
// Thread safety: all calls, from any thread.
class InputFile {
 public:
  // 42809 when the path names a directory, a pipe or a device: reading these could take for ever.
  static Result<InputFile> Open(const FilePath& path);

  const std::string& path() const { return path_.text; }
  uint64_t size() const { return file_ != nullptr ? file_->size() : path_.size; }
  Status ReadAt(uint64_t offset, size_t byte_count, char* to) const;

 private:
  FilePath path_;
  std::unique_ptr<sys::File> file_;  // Null: it is an object.
};

}  // namespace helios::files
