#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace helios::sys {

// A file of lines that only grows. Errors are those of common/sys/files.h.
//
// Thread safety: none.
class AppendFile {
 public:
  // Creates the file, for its owner alone, if it is not there.
  static Result<std::unique_ptr<AppendFile>> Open(const std::string& path);
  ~AppendFile();
  AppendFile(const AppendFile&) = delete;
  AppendFile& operator=(const AppendFile&) = delete;

  // On return the kernel has the line, so it outlives this process. If an error has left a part of
  // a line in the file, the next one begins on a line of its own. Requires: it ends in a line
  // break.
  Status AppendLine(std::string_view line);

 private:
  AppendFile(int descriptor, std::string path) : descriptor_(descriptor), path_(std::move(path)) {}
  Status Write(std::string_view bytes);

  const int descriptor_;
  const std::string path_;
  bool ends_in_part_ = false;
};

}  // namespace helios::sys
