// Casts as T-SQL makes them. Those that agree with PostgreSQL's come here only for TRY_CAST and for
// variables.
#include "dialect/tsql/functions/kernels/conversions.h"

#include <algorithm>
#include <cmath>

#include "common/base/ascii.h"
#include "common/types/bytea.h"
#include "common/types/charset.h"
#include "common/types/datetime/datetime.h"
#include "common/types/io.h"
#include "common/types/numeric/numeric.h"
#include "common/types/text.h"
#include "common/types/utf16.h"
#include "dialect/common/functions/kernels/families.h"
#include "dialect/tsql/functions/kernels/families.h"

namespace helios::expr {
namespace {

// One conversion of a value that is not NULL.
class TSqlCast {
 public:
  TSqlCast(const Value& value, SqlType target, int32_t bits, int32_t style)
      : value_(value), source_(value.type().oid), target_(target), bits_(bits), style_(style) {}

  Result<Value> Convert() const {
    if (IsText(target_.oid)) return ToText();
    if (IsNumber(target_.oid) || target_.oid == type_oid::kBool) return ToNumber();
    if (IsDateTime(target_.oid)) return ToDateTime();
    if (target_.oid == type_oid::kBytea) return ToBytes();
    if (source_ == target_.oid) return value_;
    if (!IsText(source_)) return Impossible();
    return ParseTextValue(target_, TrimSpaces(value_.bytes()), TextFormat());
  }

 private:
  static bool IsText(Oid type) {
    return type == type_oid::kText || type == type_oid::kVarchar || type == type_oid::kBpchar ||
           type == type_oid::kName || type == type_oid::kUnknown;
  }
  static bool IsWhole(Oid type) {
    return type == type_oid::kInt2 || type == type_oid::kInt4 || type == type_oid::kInt8;
  }
  static bool IsFloat(Oid type) { return type == type_oid::kFloat4 || type == type_oid::kFloat8; }
  static bool IsNumber(Oid type) {
    return IsWhole(type) || IsFloat(type) || type == type_oid::kNumeric;
  }
  static bool IsDateTime(Oid type) {
    return type == type_oid::kDate || type == type_oid::kTime || type == type_oid::kTimestamp ||
           type == type_oid::kTimestamptz;
  }

  bool Has(int32_t bit) const { return (bits_ & bit) != 0; }
  Status Impossible() const {
    return Error(ErrorCode::kCannotCoerce)
        .Message("conversion from {} to {} is not allowed", FormatType({source_}, nullptr),
                 FormatType({target_.oid}, nullptr));
  }
  Status Overflow() const {
    return Error(ErrorCode::kNumericOutOfRange)
        .Message("arithmetic overflow when converting to {}",
                 Has(kTSqlToTinyInt) ? "tinyint" : FormatType(target_, nullptr));
  }
  Status Unreadable() const {
    return Error(ErrorCode::kInvalidTextRepresentation)
        .Message("conversion failed when converting the value '{}' to {}", value_.bytes(),
                 FormatType({target_.oid}, nullptr));
  }

  int64_t Whole() const {
    if (source_ == type_oid::kBool) return value_.As<uint8_t>();
    if (source_ == type_oid::kInt2) return value_.As<int16_t>();
    return source_ == type_oid::kInt4 ? value_.As<int32_t>() : value_.As<int64_t>();
  }
  double Real() const {
    return source_ == type_oid::kFloat4 ? value_.As<float>() : value_.As<double>();
  }

  // --- numbers

  Result<Numeric> NumberOfText() const {
    const std::string_view text = TrimSpaces(value_.bytes());
    if (target_.oid == type_oid::kBool && EqualsIgnoringCase(text, "true")) {
      return Numeric::FromInt64(1);
    }
    if (target_.oid == type_oid::kBool && EqualsIgnoringCase(text, "false")) return Numeric();
    if (text.empty() && target_.oid != type_oid::kNumeric) return Numeric();
    const std::string_view allowed = IsFloat(target_.oid)                ? "+-0123456789.eE"
                                     : target_.oid == type_oid::kNumeric ? "+-0123456789."
                                                                         : "+-0123456789";
    if (text.find_first_not_of(allowed) != std::string_view::npos) return Unreadable();
    Result<Numeric> number = Numeric::Parse(text);
    if (!number.ok()) return Unreadable();
    return number;
  }

  Result<Numeric> Number() const {
    if (IsText(source_)) return NumberOfText();
    if (IsWhole(source_) || source_ == type_oid::kBool) return Numeric::FromInt64(Whole());
    if (source_ == type_oid::kNumeric) return Numeric::Decode(value_.bytes());
    if (IsFloat(source_)) return Numeric::Parse(fmt::format("{}", Real()));
    if (source_ == type_oid::kTimestamp) {
      const int64_t since_us = value_.As<int64_t>() / 2 - kTSqlFirstDay * kMicrosPerDay / 2;
      return Numeric::Divide(Numeric::FromInt64(since_us), Numeric::FromInt64(kMicrosPerDay / 2));
    }
    if (source_ != type_oid::kBytea || !IsWhole(target_.oid)) return Impossible();
    uint64_t whole = 0;
    for (const char byte : value_.bytes()) whole = whole << 8 | static_cast<uint8_t>(byte);
    if (Has(kTSqlToTinyInt)) return Numeric::FromInt64(static_cast<uint8_t>(whole));
    if (target_.oid == type_oid::kInt2) return Numeric::FromInt64(static_cast<int16_t>(whole));
    if (target_.oid == type_oid::kInt4) return Numeric::FromInt64(static_cast<int32_t>(whole));
    return Numeric::FromInt64(static_cast<int64_t>(whole));
  }

  Result<Value> ToNumber() const {
    if (source_ == target_.oid && target_.typmod < 0 && !Has(kTSqlToTinyInt)) return value_;
    HELIOS_TRY(Numeric number, Number());
    if (target_.oid == type_oid::kBool) return Value::Bool(!number.is_zero());
    if (IsWhole(target_.oid)) {
      const bool rounds = source_ == type_oid::kTimestamp || Has(kTSqlFromMoney);
      number = rounds ? number.Round(0) : number.Truncate(0);
    }
    Result<Value> result = ParseTextValue(target_, number.ToString(), TextFormat());
    if (!result.ok()) return Overflow();
    if (Has(kTSqlToTinyInt) && target_.oid == type_oid::kInt2 && result->As<uint16_t>() > 255) {
      return Overflow();
    }
    return result;
  }

  // --- dates and times

  Result<int64_t> DateTime() const {
    if (IsText(source_)) {
      return ReadTSqlDateTime(value_.bytes(), style_, target_.oid == type_oid::kTimestamptz);
    }
    if (source_ == type_oid::kDate) return TimestampFromDate(value_.As<int32_t>());
    if (source_ == type_oid::kTime) return kTSqlFirstDay * kMicrosPerDay + value_.As<int64_t>();
    if (IsDateTime(source_)) return value_.As<int64_t>();
    if (!IsNumber(source_) || target_.oid != type_oid::kTimestamp) return Impossible();
    constexpr double kDaysMin = -53690, kDaysEnd = 2958464;  // The years 1753 to 9999.
    HELIOS_TRY(const Numeric number, Number());
    const double days = number.ToDouble();
    if (!(days >= kDaysMin && days < kDaysEnd)) return Overflow();
    return kTSqlFirstDay * kMicrosPerDay + std::llround(days * (kMicrosPerDay / 1000.0)) * 1000;
  }

  Result<Value> ToDateTime() const {
    HELIOS_TRY(const int64_t datetime, DateTime());
    if (target_.oid == type_oid::kDate) return Value::Fixed(target_, DateFromTimestamp(datetime));
    if (!IsFiniteTimestamp(datetime)) return Overflow();
    if (target_.oid != type_oid::kTime) {
      return Value::Fixed(target_, RoundTimestamp(datetime, target_.typmod));
    }
    return Value::Fixed(target_,
                        RoundTime(TimeOfTimestamp(datetime), target_.typmod) % kMicrosPerDay);
  }

  // --- texts and bytes

  Result<std::string> TextOfDateTime() const {
    HELIOS_TRY(const int64_t datetime, DateTime());
    const int32_t typmod = value_.type().typmod;
    const int32_t usual = Has(kTSqlFromDateTime) ? 0 : 121;
    return WriteTSqlDateTime(datetime, {.style = style_ == kTSqlNoStyle ? usual : style_,
                                        .digits = typmod < 0 ? 7 : typmod,
                                        .has_date = source_ != type_oid::kTime,
                                        .has_time = source_ != type_oid::kDate,
                                        .has_offset = source_ == type_oid::kTimestamptz});
  }

  std::string TextOfFloat() const {
    const int digits = style_ == 1 ? 7 : style_ == 3 ? 16 : 15;
    std::string text =
        style_ <= 0 ? fmt::format("{:g}", Real()) : fmt::format("{:.{}e}", Real(), digits);
    const size_t exponent = text.find('e');
    if (exponent != std::string::npos && text.size() - exponent == 4)
      text.insert(exponent + 2, "0");
    return text;
  }

  std::string TextOfMoney() const {
    std::string text = Numeric::Decode(value_.bytes()).Round(style_ == 2 ? 4 : 2).ToString();
    const size_t first = text.starts_with('-') ? 1 : 0, point = text.find('.');
    if (style_ != 1 || point == std::string::npos) return text;
    for (size_t at = point; at > first + 3; at -= 3) text.insert(at - 3, ",");
    return text;
  }

  Result<std::string> Decoded() const {
    std::string text;
    if (Has(kTSqlUtf16)) {
      // SQL Server fills up the last unit.
      return DecodeUtf16(value_.bytes() + std::string(value_.bytes().size() % 2, '\0'));
    }
    HELIOS_TRY(Encoding().Decode(value_.bytes(), &text));
    HELIOS_TRY(ValidateUtf8(text));
    return text;
  }
  const Charset& Encoding() const {
    return *Charset::Find(Has(kTSqlCodePage) ? "WIN1252" : "UTF8");
  }

  Result<std::string> Text() const {
    if (IsText(source_)) return value_.bytes();
    if (IsDateTime(source_)) return TextOfDateTime();
    if (IsFloat(source_)) return TextOfFloat();
    if (source_ == type_oid::kNumeric && Has(kTSqlFromMoney)) return TextOfMoney();
    if (source_ == type_oid::kBool) return std::to_string(Whole());
    if (source_ == type_oid::kBytea && style_ <= 0) return Decoded();
    std::string text;
    if (source_ == type_oid::kBytea) {
      EncodeHex(value_.bytes(), &text);
      return (style_ == 1 ? "0x" : "") + AsciiUpper(text);
    }
    if (FindType(source_) == nullptr) return Impossible();
    HELIOS_TRY(text, FormatTextValue(value_, TextFormat()));
    return source_ == type_oid::kUuid ? AsciiUpper(text) : text;
  }

  Result<Value> ToText() const {
    HELIOS_TRY(const std::string whole, Text());
    std::string_view text = whole;
    std::string padded;
    // The digits of a number are never cut.
    const bool may_cut = !IsNumber(source_) && source_ != type_oid::kUuid;
    if (target_.typmod >= 0 && !ApplyTextTypmod(target_, may_cut, &text, &padded).ok()) {
      return Overflow();
    }
    return Value::Bytes(target_, std::string(text));
  }

  Result<Value> ToBytes() const {
    std::string bytes;
    if (IsWhole(source_) || source_ == type_oid::kBool) {
      const int size = source_ == type_oid::kInt8 ? 8 : source_ == type_oid::kInt4 ? 4 : 2;
      for (int i = source_ == type_oid::kBool ? 0 : size - 1; i >= 0; --i) {
        bytes.push_back(static_cast<char>(Whole() >> (8 * i)));
      }
    } else if (IsText(source_) && style_ > 0) {
      const std::string_view digits = value_.bytes();
      if (style_ == 1 && !EqualsIgnoringCase(digits.substr(0, 2), "0x")) return Unreadable();
      HELIOS_TRY(bytes, DecodeHex(digits.substr(style_ == 1 ? 2 : 0)));
    } else if (IsText(source_) && Has(kTSqlUtf16)) {
      AppendUtf16(value_.bytes(), &bytes);
    } else if (IsText(source_) && Has(kTSqlCodePage)) {
      HELIOS_TRY(Encoding().Encode(value_.bytes(), &bytes));
    } else if (IsText(source_) || source_ == type_oid::kBytea) {
      bytes = value_.bytes();
    } else {
      return Impossible();
    }
    constexpr int32_t kLengthMax = 8000;
    const auto length =
        static_cast<size_t>(std::clamp(bits_ >> kTSqlBinaryLengthShift, 0, kLengthMax));
    if (length > 0 && (bytes.size() > length || Has(kTSqlPads))) {
      // A number keeps its last bytes.
      if (IsWhole(source_)) std::ranges::reverse(bytes);
      bytes.resize(length);
      if (IsWhole(source_)) std::ranges::reverse(bytes);
    }
    return Value::Bytes(target_, std::move(bytes));
  }

  const Value& value_;
  const Oid source_;
  const SqlType target_;
  const int32_t bits_;
  const int32_t style_;
};

Status ConvertTSqlRows(FunctionCall& call, Arguments arguments, size_t row_count, Vector* out) {
  const bool has_options = arguments.size() > 1;
  return internal::ForValidRows(row_count, *out, [&](size_t row, StepCounter* steps) -> Status {
    Value value = Value::FromVector(*arguments[0], row);
    steps->Add(value.physical() == PhysicalType::kVarlen ? value.bytes().size() : 1);
    if (!call.argument_types.empty()) {
      value.SetType({value.type().oid, call.argument_types[0].typmod});
    }
    HELIOS_TRY(
        const Value result,
        ConvertAsTSql(value, call.result_type, has_options ? arguments[1]->At<int32_t>(row) : 0,
                      has_options ? arguments[2]->At<int32_t>(row) : kTSqlNoStyle));
    result.Store(out, row);
    return Status::Ok();
  });
}

// To the 1/300 s of a datetime, kept as milliseconds. A smalldatetime then goes to the minute.
int64_t RoundDatetime(int64_t value, bool is_small) {
  constexpr int64_t kMinuteUs = 60'000'000;
  if (value == INT64_MIN || value == INT64_MAX) return value;
  const int64_t within_us = (value % kMinuteUs + kMinuteUs) % kMinuteUs;
  const int64_t tick_count = (within_us * 3 + 5000) / 10'000;
  const int64_t rounded_us = (tick_count * 10 + 1) / 3 * 1000;
  if (is_small) return value - within_us + (rounded_us >= kMinuteUs / 2 ? kMinuteUs : 0);
  return value - within_us + rounded_us;
}

// With zeros added or taken off at the end, as far as that gives the length: comparisons do not
// count them.
std::string PadBytes(std::string_view bytes, int32_t length) {
  constexpr int32_t kLengthMax = 8000;
  std::string padded(bytes.substr(0, bytes.find_last_not_of('\0') + 1));
  padded.resize(std::max<size_t>(padded.size(), std::clamp(length, 0, kLengthMax)));
  return padded;
}

Result<int64_t> CheckDatetime(int64_t value, int64_t first, int64_t end) {
  if (value >= first && value < end) return value;
  return Error(ErrorCode::kDatetimeFieldOverflow)
      .Message("The conversion to a datetime data type resulted in an out-of-range value.");
}

}  // namespace

Result<Value> ConvertAsTSql(const Value& value, SqlType target, int32_t bits, int32_t style) {
  if (value.is_null()) return Value::Null(target);
  Result<Value> result = TSqlCast(value, target, bits, style).Convert();
  if (!result.ok() && (bits & kTSqlTries) != 0 && IsDataError(result.status())) {
    return Value::Null(target);
  }
  return result;
}

std::span<const KernelEntry> TSqlConversionKernels() {
  static constexpr KernelEntry kKernels[] = {
      {"tsql_convert", ConvertTSqlRows},           {"tsql_datetime", Map<CheckDatetime>},
      {"tsql_implicit", ConvertTSqlRows},          {"tsql_pad", Map<PadBytes>},
      {"tsql_round_datetime", Map<RoundDatetime>},
  };
  return kKernels;
}

}  // namespace helios::expr
