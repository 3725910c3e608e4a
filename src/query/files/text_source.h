#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "common/base/status.h"
#include "common/types/charset.h"
#include "query/files/file_path.h"

namespace helios::files {

// How the bytes of a text file are to be read.
struct Encoding {
  // Null: UTF-8, or UTF-16 if the file looks so.
  const Charset* charset = nullptr;
  bool is_utf16 = false;
};

// The text of a file as UTF-8, without a byte-order mark. A file that gzip or zstd
// has packed is unpacked.
//
// Thread safety: none.
class TextSource {
 public:
  virtual ~TextSource() = default;
  // 42809 for what is no regular file, 0A000 for packed files of other kinds.
  static Result<std::unique_ptr<TextSource>> Open(const FilePath& file, const Encoding& encoding);
  // The bytes as they are stored.
  static Result<std::unique_ptr<TextSource>> OpenBytes(const FilePath& path);

  // Appends at least one byte of text, and about `byte_count` if there are so many. False: there is
  // no more. UTF-8 is not checked.
  virtual Result<bool> Read(size_t byte_count, std::string* out) = 0;
};

// The same text with '\n' for any line end.
std::unique_ptr<TextSource> WithPlainLines(std::unique_ptr<TextSource> text);

}  // namespace helios::files
