#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

namespace helios::files {

// How the rows of a CSV file are written.
struct Dialect {
  char delimiter = ',';
  char quote = '"';     // 0: none.
  char escape = '"';    // Before a quote inside quotes.
  char comment = '\0';  // Lines that begin with it are no rows. 0: none.
  // Carriage returns end lines too, as on old Macintoshes. Otherwise only one before '\n' is
  // dropped.
  bool has_returns = false;
  bool skips_blanks = false;      // Each delimiter has a blank behind it.
  bool has_one_column = false;    // An empty line is a row with NULL, not nothing.
  bool skips_empty_rows = false;  // A line of delimiters alone is no row.

  bool operator==(const Dialect&) const = default;
};

// Where the values of a text end.
struct FieldEnds {
  // Positions of delimiters and line ends, ascending.
  std::vector<uint32_t> ends;
  // Of the line ends, their positions in `ends`.
  std::vector<uint32_t> lines;
  // Where the first value ends that goes on behind its closing quote; kNone: no value does.
  static constexpr size_t kNone = ~size_t{0};
  size_t misquoted = kNone;
};

// Finds delimiters and line ends outside quotes. A quote opens quotes only as the first character
// of a value, blanks aside, so that 6" stays a text of two characters.
//
// 64 characters are compared at a time, as in Langdale and Lemire, "Parsing gigabytes of JSON per
// second", 2019. Only those that may mean something are looked at one by one.
//
// Thread safety: none.
class CsvSplitter {
 public:
  explicit CsvSplitter(const Dialect& dialect) : dialect_(dialect) {}

  // Appends what is in `text` from where the last call ended. Positions fit 32 bits.
  void Split(std::string_view text, FieldEnds* out);

  // Ends of lines so far, those inside quotes too.
  size_t newline_count() const { return newline_count_; }

 private:
  static constexpr size_t kNone = ~size_t{0};

  // What is where in 64 characters, a bit for each.
  struct Block {
    uint64_t newlines;
    uint64_t separators;  // Delimiters and line ends.
    uint64_t quotes;
    uint64_t escapes;  // If they are other characters than quotes.
  };

  Block Look(const char* text, size_t size) const;
  void SplitBlock(const Block& block, std::string_view text, FieldEnds* out);
  // The value that begins at `value_begin_` ends.
  void EndValue(std::string_view text, size_t end, bool is_line_end, FieldEnds* out);

  Dialect dialect_;
  size_t at_ = 0;           // Where the next block begins.
  size_t value_begin_ = 0;  // Of the value that is being read.
  bool is_quoted_ = false;
  bool is_closed_ = false;     // The value had quotes, and they are closed.
  size_t closed_at_ = kNone;   // The last quote that has closed quotes.
  size_t escaped_at_ = kNone;  // A character that means nothing.
  size_t newline_count_ = 0;
};

}  // namespace helios::files
