#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/types/text_format.h"
#include "common/types/vector.h"
#include "query/engine/copy/character_finder.h"
#include "query/engine/copy/field_parser.h"
#include "query/session/copy_options.h"

namespace helios::compute {

// A column that COPY FROM fills.
struct CopyColumn {
  std::string name;
  SqlType type;
  size_t target = 0;  // Position in the chunk.
  bool force_null = false;
  bool force_not_null = false;
  bool has_default = false;
};

// Spreadsheets begin their files with it; no column's name does.
inline constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";

// A warning for the user.
struct CopyAdvice {
  std::string message;
  std::string hint;
};

// Turns a stream of bytes in one of COPY's formats into rows.
//
// Thread safety: none. Memory: the text of a batch, kBatchBytes and one row, which has at most
// kRowBytesMax.
class CopyReader {
 public:
  // Appends what has come to the string, waiting only when there is nothing; false at the end.
  using Source = std::function<Result<bool>(std::string*)>;
  static constexpr size_t kRowBytesMax = size_t{1} << 30;
  static constexpr size_t kBatchBytes = size_t{256} << 10;

  // `options.charset` must be there.
  CopyReader(std::string relation, CopyOptions options, std::vector<CopyColumn> columns,
             const TextFormat& format, Source source);

  // Reads a batch of rows into the columns' target vectors (flat, of their types) from row 0 on, at
  // most `row_count_max`; returns how many, 0 at the end. Asks for more input only while it has no
  // row: those that have come are not held up by those to come. Errors carry "COPY t, line 3,
  // column a:
  // ..."; the rows before the one at fault are a batch, and the next call returns the error.
  Result<size_t> Read(Chunk* out, size_t row_count_max);
  // Whether the next Read will return an error.
  bool has_fault() const { return !fault_.ok(); }

  const CopyOptions& options() const { return options_; }
  // Of a row of the last batch, where bad rows are skipped: the column that could not be read.
  std::optional<size_t> BadColumnOf(size_t row) const;
  // Whether the field held the marker of DEFAULT. It was read as NULL.
  bool TakesDefault(size_t row, size_t column) const { return defaulted_.contains({row, column}); }
  std::string NoticeOfSkip(size_t row, size_t column);

  // What is to be said about the data although they were loaded.
  const std::optional<CopyAdvice>& advice() const { return advice_; }

  // The context of an error in a row of the last batch: "COPY t, line 3", with the line's text, or
  // with that of one column.
  std::string PlaceOf(size_t row) const;
  std::string PlaceWithText(size_t row) const;
  std::string PlaceOf(size_t row, size_t column);
  // Of an error that is about no single row: "COPY t, lines 1 to 500".
  std::string PlaceOfBatch() const;

 private:
  enum class LineEnd : uint8_t { kUnknown, kNewline, kCarriageReturn, kBoth };
  enum class Found : uint8_t { kLine, kEnd, kLater };
  // A row of the batch; its text lies in the buffer, counted from where the batch begins.
  struct Row {
    uint64_t line;
    size_t begin;
    size_t length;
  };

  struct Field {
    std::string_view text;
    bool is_null = false;
    bool was_quoted = false;
    bool had_escapes = false;         // Which may stand for any bytes.
    bool is_escaped_default = false;  // With its escapes, it is the marker of DEFAULT.
  };

  Result<bool> More();
  Status Decode(bool is_end);
  // kLater: the line is not whole yet, and `may_read` is false.
  Result<Found> NextLine(bool may_read, std::string_view* line);
  Result<Found> ReadRow(Chunk* out, size_t row);
  Status Split(std::string_view line);
  std::string_view TextOf(size_t row) const;
  // Where the line that starts at `at_` ends and what its terminator takes; npos: not in the
  // buffer.
  Status FindLineEnd(size_t* end, size_t* terminator, bool at_end);
  Status CheckTextEnd(char found);
  bool IsEndMarker(std::string_view line) const;
  // A line without quotes and escapes.
  void SplitPlain(std::string_view line);
  Status SplitText(std::string_view line);
  bool TakeWhole(std::string_view line, size_t at, Field* field, size_t* end) const;
  Status SplitCsv(std::string_view line);
  Status ReadHeader();
  std::vector<std::string_view> Texts() const;  // Of the present fields.
  bool IsDefault(const Field& field) const;
  Status StoreRow(std::string_view line, Chunk* out, size_t row);
  Result<Found> ReadBinaryRow(Chunk* out, size_t row);
  Status ReadBinaryField(const CopyColumn& column, Vector* out, size_t row);
  Status ReadBinaryHeader();
  Status Need(size_t byte_count);
  Status WithLine(Status status, std::string_view line) const;
  std::string PlaceInColumn(uint64_t line, const CopyColumn& column,
                            const std::string_view* value) const;
  Status WithColumn(Status status, const CopyColumn& column, const std::string_view* value) const;

  const std::string relation_;
  const CopyOptions options_;
  const std::vector<CopyColumn> columns_;
  const TextFormat& format_;
  const Source source_;
  const CharacterFinder specials_;    // What a search for the end of a line has to look at.
  std::vector<FieldParser> parsers_;  // By column.

  std::string raw_;  // Bytes that are not in the buffer yet: the beginning of a character.
  Status bad_bytes_;
  std::string buffer_;
  size_t batch_begin_ = 0;  // The buffer keeps what lies behind it.
  std::vector<Row> batch_;
  std::map<size_t, size_t> bad_columns_;           // By row of the batch.
  std::set<std::pair<size_t, size_t>> defaulted_;  // Row and column.
  Status fault_;
  size_t at_ = 0;
  // From `at_` to here no line end was found.
  size_t scanned_ = 0;
  bool in_quotes_ = false;
  bool in_line_ = false;  // A part of the present line has been looked at.
  bool source_done_ = false;
  bool finished_ = false;
  bool started_ = false;
  LineEnd line_end_ = LineEnd::kUnknown;
  uint64_t line_ = 0;
  std::optional<CopyAdvice> advice_;
  std::vector<Field> fields_;
  std::string unescaped_;  // Bytes of fields that had escapes.
};

}  // namespace helios::compute
