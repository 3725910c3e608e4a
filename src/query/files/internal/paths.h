#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/sys/files.h"
#include "common/sys/regular_file.h"

namespace helios::files {

// The files that a path names, sorted. In each of its parts * stands for any characters, ? for one,
// and [a-c] for one of a set. A path without these, or a file with just that name, stays as it is.
// 58P01 when no file matches.
Result<std::vector<std::string>> ExpandPath(const std::string& path);

// Whether a name matches such a part.
bool MatchesPattern(std::string_view name, std::string_view pattern);

// The files of a table. Its columns are those of the first one.
class FileList {
 public:
  // Requires: at least one pattern.
  static Result<FileList> Find(std::vector<std::string> patterns);

  const std::vector<std::string>& paths() const { return paths_; }
  // For messages: the first path, and how many others there are.
  std::string Name() const;
  // Whether the patterns still name these files, and the first one has not been written to.
  bool IsCurrent() const;

 private:
  std::vector<std::string> patterns_;
  std::vector<std::string> paths_;
  sys::FileIdentity first_;
};

// 42809 when the path names a directory, a pipe or a device: reading these could take for ever.
Result<std::unique_ptr<sys::File>> OpenRegular(const std::string& path);

}  // namespace helios::files
