#pragma once

#include <cstdint>
#include <string_view>

#include "common/base/status.h"
#include "common/types/io.h"
#include "common/types/vector.h"

namespace helios::compute {

// Puts the texts of one column into vectors, as ParseText does. The usual spellings of the usual
// types take a fast path.
//
// Thread safety: any thread.
class FieldParser {
 public:
  explicit FieldParser(SqlType type);

  // Writes row `row` of a flat vector of the type. Requires: `text` is UTF-8 without a zero byte.
  Status Parse(std::string_view text, const TextFormat& format, Vector* out, size_t row) const {
    return ParseUsual(text, out, row) ? Status::Ok() : ParseText(type_, text, format, out, row);
  }

 private:
  enum class Form : uint8_t {
    kOther,  // Without a fast path.
    kInt2,
    kInt4,
    kInt8,
    kNumeric,
    kDate,
    kTimestamp,
    kText,
    kLimitedText,  // varchar(n)
    kPaddedText,   // char(n)
  };

  static Form FormOf(SqlType type);
  // False: the text is spelled otherwise, or is no value.
  bool ParseUsual(std::string_view text, Vector* out, size_t row) const;
  bool ParseNumeric(std::string_view text, Vector* out, size_t row) const;
  bool Pad(std::string_view text, Vector* out, size_t row) const;

  const SqlType type_;
  const Form form_;
  size_t length_max_ = 0;  // Characters of a text with a limit.
  // Of numeric(p,s); -1: the numbers keep their own scales.
  int32_t scale_ = -1;
  int64_t coefficient_end_ = 0;  // No coefficient reaches it.
};

}  // namespace helios::compute
