#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"

namespace helios::s3 {
class Client;
}  // namespace helios::s3

namespace helios::files {

inline bool IsObjectUrl(std::string_view path) { return path.starts_with("s3://"); }

// Names files of the server, or objects of a store like S3.
struct FilePath {
  std::string text;
  // Of objects; shared by those that one pattern finds. `text` lies below its URL.
  std::shared_ptr<s3::Client> store = nullptr;
  // Of an object that FindFiles has found: the version that is read.
  uint64_t size = 0;
  std::string etag = {};

  // Relative to the URL of the store. Requires: there is one.
  std::string ObjectName() const;
};

// The files that a path names, sorted. In each of its parts * stands for any characters, ? for one,
// and [a-c] for one of a set. The part ** stands for any number of directories. A path without
// these, or a file of the server with just that name, stays as it is. 58P01 when no file matches.
Result<std::vector<FilePath>> FindFiles(const FilePath& pattern);

}  // namespace helios::files
