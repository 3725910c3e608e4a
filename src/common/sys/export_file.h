#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace helios::sys {

// What a user has the server write for others: a file that everybody may read, or something that is
// there already, such as a device or a pipe, which keeps its permissions.
//
// Thread safety: none.
class ExportFile {
 public:
  // An old file is emptied.
  static Result<std::unique_ptr<ExportFile>> Open(const std::string& path);
  ~ExportFile();
  ExportFile(const ExportFile&) = delete;
  ExportFile& operator=(const ExportFile&) = delete;

  Status Append(std::string_view bytes);
  // Some file systems say only now that they had no room. Without it, the file may be incomplete.
  Status Close();

 private:
  ExportFile(int descriptor, std::string path) : descriptor_(descriptor), path_(std::move(path)) {}

  int descriptor_;  // -1: closed.
  const std::string path_;
};

// Makes a directory that everybody may read, unless it exists.
Status CreateExportDirectory(const std::string& path);

}  // namespace helios::sys
