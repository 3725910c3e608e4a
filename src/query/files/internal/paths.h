#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/sys/files.h"
#include "common/sys/regular_file.h"
#include "query/files/file_path.h"

namespace helios::files {

// Whether a name matches a part of a path with wildcards.
bool MatchesPattern(std::string_view name, std::string_view pattern);

// The files of a table. Its columns are those of the first one.
class FileList {
 public:
  // Requires: at least one pattern.
  static Result<FileList> Find(std::vector<FilePath> patterns);

  const std::vector<std::string>& paths() const { return paths_; }
  const FilePath& file(size_t number) const { return files_[number]; }
  // Of all files, as they are stored.
  double CountBytes() const;
  // For messages: the first path, and how many others there are.
  std::string Name() const;
  // Whether the patterns still name these files, and the first one has not been written to. Never
  // for objects.
  bool IsCurrent() const;

 private:
  std::vector<FilePath> patterns_;
  std::vector<FilePath> files_;
  std::vector<std::string> paths_;
  sys::FileIdentity first_;
};

}  // namespace helios::files
