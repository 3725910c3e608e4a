#include "query/files/internal/value_kind.h"

#include <algorithm>
#include <charconv>

#include "common/base/ascii.h"
#include "common/types/datetime/io.h"

namespace helios::files {
namespace {

bool IsDigit(char c) { return c >= '0' && c <= '9'; }
bool IsHex(char c) { return IsDigit(c) || (AsciiLower(c) >= 'a' && AsciiLower(c) <= 'f'); }

// Reads a text from left to right.
class Cursor {
 public:
  explicit Cursor(std::string_view text) : text_(text) {}

  bool AtEnd() const { return at_ == text_.size(); }
  bool Skip(char c) {
    if (AtEnd() || text_[at_] != c) return false;
    ++at_;
    return true;
  }
  bool SkipAny(std::string_view set) {
    if (AtEnd() || set.find(text_[at_]) == std::string_view::npos) return false;
    ++at_;
    return true;
  }
  // How many digits there are, at most `count_max`.
  size_t Digits(size_t count_max = std::string_view::npos) {
    const size_t begin = at_;
    while (!AtEnd() && at_ - begin < count_max && IsDigit(text_[at_])) ++at_;
    return at_ - begin;
  }

 private:
  std::string_view text_;
  size_t at_ = 0;
};

// Whether double precision gives the digits of a whole number back.
bool IsExactAsDouble(std::string_view digits) {
  constexpr size_t kAlwaysExact = 15;
  if (digits.size() <= kAlwaysExact) return true;
  double value;
  if (std::from_chars(digits.data(), digits.data() + digits.size(), value).ec != std::errc()) {
    return false;
  }
  char text[400];  // The largest has 309 digits.
  const auto [end, error] =
      std::to_chars(text, text + sizeof(text), value, std::chars_format::fixed, 0);
  return error == std::errc() && std::string_view(text, end) == digits;
}

ValueKind KindOfNumber(std::string_view text) {
  Cursor cursor(text);
  cursor.Skip('-');
  const std::string_view unsigned_text = text.substr(text[0] == '-');
  const size_t whole = cursor.Digits();
  if (whole > 1 && unsigned_text[0] == '0') return ValueKind::kText;
  const bool has_point = cursor.Skip('.');
  const size_t fraction = has_point ? cursor.Digits() : 0;
  if (whole + fraction == 0) return ValueKind::kText;
  if (cursor.AtEnd()) {
    if (has_point) return ValueKind::kNumeric;
    int64_t value;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
    const bool fits = error == std::errc();
    if (IsExactAsDouble(unsigned_text)) return fits ? ValueKind::kInteger : ValueKind::kNumeric;
    return fits ? ValueKind::kLongInteger : ValueKind::kLongNumeric;
  }
  // 12E4 may well be a name. Programs that print exponents print a point or a sign too.
  if (whole == 0 || !cursor.SkipAny("eE")) return ValueKind::kText;
  const bool has_sign = cursor.SkipAny("+-");
  if (!has_sign && !has_point) return ValueKind::kText;
  return cursor.Digits() > 0 && cursor.AtEnd() ? ValueKind::kFloat : ValueKind::kText;
}

// Behind the date: the kind of the whole.
ValueKind KindOfMoment(std::string_view text, Cursor cursor) {
  if (!cursor.SkipAny(" T") || cursor.Digits(2) != 2 || !cursor.Skip(':') ||
      cursor.Digits(2) != 2) {
    return ValueKind::kText;
  }
  if (cursor.Skip(':')) {
    if (cursor.Digits(2) != 2) return ValueKind::kText;
    if (cursor.Skip('.') && cursor.Digits() == 0) return ValueKind::kText;
  }
  const DateTimeContext context;
  if (cursor.AtEnd()) {
    return ParseTimestamp(text, context).ok() ? ValueKind::kTimestamp : ValueKind::kText;
  }
  cursor.Skip(' ');
  if (cursor.SkipAny("+-")) {
    if (cursor.Digits(2) != 2) return ValueKind::kText;
    const bool has_colon = cursor.Skip(':');
    const size_t minutes = cursor.Digits(2);
    if (minutes == 1 || (has_colon && minutes == 0)) return ValueKind::kText;
  } else if (!cursor.Skip('Z') && !(cursor.Skip('U') && cursor.Skip('T') && cursor.Skip('C'))) {
    return ValueKind::kText;
  }
  if (!cursor.AtEnd()) return ValueKind::kText;
  return ParseTimestamptz(text, context).ok() ? ValueKind::kTimestamptz : ValueKind::kText;
}

ValueKind KindOfDate(std::string_view text) {
  Cursor cursor(text);
  cursor.Digits(4);
  const char separator = text[4];
  if (!cursor.Skip(separator) || cursor.Digits(2) == 0 || !cursor.Skip(separator) ||
      cursor.Digits(2) == 0) {
    return ValueKind::kText;
  }
  if (!cursor.AtEnd()) return KindOfMoment(text, cursor);
  return ParseDate(text, DateTimeContext()).ok() ? ValueKind::kDate : ValueKind::kText;
}

ValueKind KindOfTime(std::string_view text) {
  Cursor cursor(text);
  if (cursor.Digits(2) != 2 || !cursor.Skip(':') || cursor.Digits(2) != 2 || !cursor.Skip(':') ||
      cursor.Digits(2) != 2) {
    return ValueKind::kText;
  }
  if (cursor.Skip('.') && cursor.Digits() == 0) return ValueKind::kText;
  if (!cursor.AtEnd()) return ValueKind::kText;
  return ParseTime(text, DateTimeContext()).ok() ? ValueKind::kTime : ValueKind::kText;
}

bool IsUuid(std::string_view text) {
  if (text.size() != 36) return false;
  for (size_t i = 0; i < text.size(); ++i) {
    const bool is_hyphen = i == 8 || i == 13 || i == 18 || i == 23;
    if (is_hyphen ? text[i] != '-' : !IsHex(text[i])) return false;
  }
  return true;
}

bool IsFloatWord(std::string_view text) {
  if (text.starts_with('-')) text.remove_prefix(1);
  return text == "NaN" || text == "nan" || EqualsIgnoringCase(text, "inf") ||
         EqualsIgnoringCase(text, "infinity");
}

bool IsNumber(ValueKind kind) {
  return kind >= ValueKind::kInteger && kind <= ValueKind::kLongFloat;
}

bool IsLong(ValueKind kind) {
  return kind == ValueKind::kLongInteger || kind == ValueKind::kLongNumeric ||
         kind == ValueKind::kLongFloat;
}

}  // namespace

ValueKind KindOf(std::string_view text) {
  if (text.empty()) return ValueKind::kText;
  const char first = text[0];
  if (IsUuid(text)) return ValueKind::kUuid;
  if (IsDigit(first) || first == '-' || first == '.') {
    const bool has_year = text.size() >= 8 && std::all_of(text.begin(), text.begin() + 4, IsDigit);
    if (has_year && (text[4] == '-' || text[4] == '/')) return KindOfDate(text);
    if (text.size() >= 8 && text[2] == ':') return KindOfTime(text);
    const ValueKind number = KindOfNumber(text);
    return number == ValueKind::kText && IsFloatWord(text) ? ValueKind::kFloat : number;
  }
  if (EqualsIgnoringCase(text, "true") || EqualsIgnoringCase(text, "false")) {
    return ValueKind::kBool;
  }
  return IsFloatWord(text) ? ValueKind::kFloat : ValueKind::kText;
}

ValueKind Merge(ValueKind a, ValueKind b) {
  if (a == b || b == ValueKind::kNone) return a;
  if (a == ValueKind::kNone) return b;
  if (a > b) std::swap(a, b);
  if (IsNumber(a) && IsNumber(b)) {
    const bool is_long = IsLong(a) || IsLong(b);
    if (b >= ValueKind::kFloat) return is_long ? ValueKind::kLongFloat : ValueKind::kFloat;
    if (b >= ValueKind::kNumeric) return is_long ? ValueKind::kLongNumeric : ValueKind::kNumeric;
    return b;
  }
  if (a == ValueKind::kDate && b == ValueKind::kTimestamp) return b;
  return ValueKind::kText;
}

SqlType TypeOf(ValueKind kind) {
  switch (kind) {
    case ValueKind::kBool:
      return {type_oid::kBool};
    case ValueKind::kInteger:
    case ValueKind::kLongInteger:
      return {type_oid::kInt8};
    case ValueKind::kNumeric:
    case ValueKind::kLongNumeric:
    case ValueKind::kLongFloat:
      return {type_oid::kNumeric};
    case ValueKind::kFloat:
      return {type_oid::kFloat8};
    case ValueKind::kDate:
      return {type_oid::kDate};
    case ValueKind::kTime:
      return {type_oid::kTime};
    case ValueKind::kTimestamp:
      return {type_oid::kTimestamp};
    case ValueKind::kTimestamptz:
      return {type_oid::kTimestamptz};
    case ValueKind::kUuid:
      return {type_oid::kUuid};
    case ValueKind::kNone:
    case ValueKind::kText:
      break;
  }
  return {type_oid::kText};
}

bool Takes(ValueKind column, ValueKind value) {
  const SqlType type = TypeOf(column);
  return (type.oid == type_oid::kNumeric && IsNumber(value)) ||
         TypeOf(Merge(column, value)) == type;
}

}  // namespace helios::files
