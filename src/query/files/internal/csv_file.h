#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

#include "query/files/internal/csv_splitter.h"
#include "query/files/text_source.h"

namespace helios::files {

// Whole lines of a CSV file, with where their values end.
struct CsvPart {
  std::shared_ptr<const std::string> path;
  std::shared_ptr<const std::string> text;
  FieldEnds fields;
  size_t first_line = 1;  // The number of the first line in the file.

  size_t row_count() const { return fields.lines.size(); }
  // The number of the line that holds this character.
  size_t LineAt(size_t position) const;
};

// The lines of one file, part by part.
//
// Thread safety: none.
class CsvFile {
 public:
  static Result<std::unique_ptr<CsvFile>> Open(const FilePath& path, const Encoding& encoding,
                                               const Dialect& dialect);

  // Leaves out so many lines. Before the first part.
  Status SkipLines(size_t count);
  // Replaces `part` by the next lines, about `byte_count` bytes of them. False: the end.
  // 22P04 when quotes are never closed, or closed within a value.
  Result<bool> NextPart(size_t byte_count, CsvPart* part);

 private:
  CsvFile(std::string path, std::unique_ptr<TextSource> source, const Dialect& dialect)
      : path_(std::make_shared<const std::string>(std::move(path))),
        source_(std::move(source)),
        dialect_(dialect) {}

  Status Misquoted(std::string message) const;

  const std::shared_ptr<const std::string> path_;
  std::unique_ptr<TextSource> source_;
  const Dialect dialect_;
  std::string rest_;  // What follows the last whole line.
  size_t next_line_ = 1;
  size_t end_count_ = 0;  // Of the last part: the next one is likely to need as much room.
};

}  // namespace helios::files
