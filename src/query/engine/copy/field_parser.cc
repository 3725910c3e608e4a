#include "query/engine/copy/field_parser.h"

#include <algorithm>
#include <cstring>
#include <limits>

#include "common/types/fast_parse.h"
#include "common/types/numeric/numeric.h"

namespace helios::compute {
namespace {

// Powers of ten that fit 64 bits.
constexpr int32_t kPowersMax = 18;

int64_t PowerOfTen(int32_t exponent) {
  int64_t power = 1;
  for (; exponent > 0; --exponent) power *= 10;
  return power;
}

template <typename T>
bool ParseInteger(std::string_view text, Vector* out, size_t row) {
  int64_t value;
  if (!ParsePlainInteger(text, &value)) return false;
  const auto narrow = static_cast<T>(value);
  if (narrow != value) return false;
  out->Set<T>(row, narrow);
  return true;
}

bool IsAscii(std::string_view text) {
  unsigned char all = 0;
  for (const char c : text) all |= static_cast<unsigned char>(c);
  return all < 0x80;
}

}  // namespace

FieldParser::FieldParser(SqlType type) : type_(type), form_(FormOf(type)) {
  switch (form_) {
    case Form::kLimitedText:
    case Form::kPaddedText:
      length_max_ = static_cast<size_t>(type.typmod - 4);
      break;
    case Form::kNumeric: {
      if (type.typmod == -1) break;
      const int32_t precision = NumericTypmodPrecision(type.typmod);
      scale_ = NumericTypmodScale(type.typmod);
      coefficient_end_ =
          precision > kPowersMax ? std::numeric_limits<int64_t>::max() : PowerOfTen(precision);
      break;
    }
    default:
      break;
  }
}

FieldParser::Form FieldParser::FormOf(SqlType type) {
  const bool has_modifier = type.typmod != -1;
  switch (type.oid) {
    case type_oid::kInt2:
      return Form::kInt2;
    case type_oid::kInt4:
      return Form::kInt4;
    case type_oid::kInt8:
      return Form::kInt8;
    case type_oid::kNumeric: {
      // Rounding before the point is for the type's own parser.
      const int32_t scale = has_modifier ? NumericTypmodScale(type.typmod) : 0;
      return scale >= 0 && scale <= kPowersMax ? Form::kNumeric : Form::kOther;
    }
    case type_oid::kDate:
      return Form::kDate;
    case type_oid::kTimestamp:
      return has_modifier ? Form::kOther : Form::kTimestamp;
    case type_oid::kText:
      return Form::kText;
    case type_oid::kVarchar:
      return type.typmod < 4 ? Form::kText : Form::kLimitedText;
    case type_oid::kBpchar:
      return type.typmod < 4 ? Form::kOther : Form::kPaddedText;
    default:
      return Form::kOther;
  }
}

bool FieldParser::ParseUsual(std::string_view text, Vector* out, size_t row) const {
  switch (form_) {
    case Form::kOther:
      return false;
    case Form::kInt2:
      return ParseInteger<int16_t>(text, out, row);
    case Form::kInt4:
      return ParseInteger<int32_t>(text, out, row);
    case Form::kInt8:
      return ParseInteger<int64_t>(text, out, row);
    case Form::kNumeric:
      return ParseNumeric(text, out, row);
    case Form::kDate: {
      int32_t date;
      if (!ParsePlainDate(text, &date)) return false;
      out->Set(row, date);
      return true;
    }
    case Form::kTimestamp: {
      int64_t timestamp;
      if (!ParsePlainTimestamp(text, &timestamp)) return false;
      out->Set(row, timestamp);
      return true;
    }
    case Form::kLimitedText:
      // No more bytes than characters allowed: it fits without counting.
      if (text.size() > length_max_) return false;
      [[fallthrough]];
    case Form::kText:
      out->SetString(row, text);
      return true;
    case Form::kPaddedText:
      return Pad(text, out, row);
  }
  return false;
}

bool FieldParser::ParseNumeric(std::string_view text, Vector* out, size_t row) const {
  int64_t coefficient;
  int32_t scale;
  if (!ParsePlainDecimal(text, &coefficient, &scale)) return false;
  if (scale_ >= 0) {
    if (scale > scale_) return false;
    for (; scale < scale_; ++scale) {
      if (__builtin_mul_overflow(coefficient, int64_t{10}, &coefficient)) return false;
    }
    if (coefficient >= coefficient_end_ || coefficient <= -coefficient_end_) return false;
  }
  out->Set(row, EncodeSmallNumeric(coefficient, scale));
  return true;
}

bool FieldParser::Pad(std::string_view text, Vector* out, size_t row) const {
  if (text.size() > length_max_ || !IsAscii(text)) return false;
  if (text.size() == length_max_) {
    out->SetString(row, text);
    return true;
  }
  char inside[StringRef::kInlineBytesMax];
  const bool is_inline = length_max_ <= sizeof(inside);
  char* const padded = is_inline ? inside : out->heap().Allocate(length_max_);
  std::copy_n(text.data(), text.size(), padded);
  std::memset(padded + text.size(), ' ', length_max_ - text.size());
  out->Set(row, StringRef({padded, length_max_}));
  return true;
}

}  // namespace helios::compute
