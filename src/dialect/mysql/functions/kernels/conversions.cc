// Values of any type as MySQL makes texts, numbers, dates and JSON of them. A conversion takes what
// it can read: the rest is 0 for numbers, and NULL for dates and times.

#include <cmath>

#include "common/base/error_reasons.h"
#include "common/expr/kernel/datetime_call.h"
#include "common/types/bytea.h"
#include "common/types/embedding.h"
#include "common/types/io.h"
#include "common/types/json/json.h"
#include "common/types/sized_types.h"
#include "common/types/text.h"
#include "dialect/mysql/functions/kernels/families.h"
#include "dialect/mysql/rules/datetime_text.h"
#include "dialect/mysql/rules/float_text.h"

namespace helios::expr {
namespace {

namespace t = type_oid;

constexpr int kSecondDigitsMax = 6;

// Of a second; -1: the type does not say.
int DigitsOfType(SqlType type) {
  const int32_t digits = type.oid == t::kInterval ? type.typmod & 0xffff : type.typmod;
  return digits < 0 || digits > kSecondDigitsMax ? -1 : digits;
}

bool IsTemporalType(Oid type) {
  return type == t::kDate || type == t::kTimestamp || type == t::kTime || type == t::kInterval;
}
bool IsNumberType(Oid type) {
  return IsIntegerType(type) || type == t::kNumeric || type == t::kFloat4 || type == t::kFloat8;
}

// Requires: a time or an interval.
int64_t SpanOfValue(const ArgumentRow& value) {
  if (value.type(0).oid == t::kTime) return value.At<int64_t>(0);
  return static_cast<int64_t>(
      std::clamp<__int128>(IntervalSpan(value.At<Interval>(0)), -INT64_MAX, INT64_MAX));
}

// The last 64 of the digits.
uint64_t NumberOfBits(std::string_view digits) {
  uint64_t number = 0;
  for (const char digit : digits) number = number << 1 | (digit == '1' ? 1 : 0);
  return number;
}

std::string BytesOfBits(std::string_view digits) {
  std::string bytes;
  bytes.reserve(digits.size() / 8 + 1);
  for (size_t count = (digits.size() + 7) % 8 + 1; !digits.empty(); count = 8) {
    bytes.push_back(static_cast<char>(NumberOfBits(digits.substr(0, count))));
    digits.remove_prefix(count);
  }
  return bytes;
}

// --- texts

// `digits`: of a second.
Result<std::string> Written(const ArgumentRow& value, int digits) {
  std::string text;
  switch (value.type(0).oid) {
    case t::kBool:
      return std::string(value.At<bool>(0) ? "1" : "0");
    case t::kFloat4:
      AppendMySqlFloat(value.At<float>(0), &text);
      return text;
    case t::kFloat8:
      AppendMySqlDouble(value.At<double>(0), &text);
      return text;
    case t::kText:
    case t::kVarchar:
    case t::kBytea:
    case t::kVector:
      return std::string(value.Text(0));
    case t::kBpchar:
      return std::string(TrimTrailingBlanks(value.Text(0)));
    case t::kBit:
    case t::kVarbit:
      return BytesOfBits(value.Text(0));
    case t::kDate:
      return MySqlDateText(value.At<int32_t>(0));
    case t::kTimestamp:
      return MySqlDateTimeText(value.At<int64_t>(0), digits);
    case t::kTimestamptz: {
      HELIOS_TRY(const int64_t local,
                 TimestampFromTimestamptz(value.At<int64_t>(0), ZoneOf(value.call)));
      return MySqlDateTimeText(local, digits);
    }
    case t::kTime:
    case t::kInterval:
      return MySqlTimeText(SpanOfValue(value), digits);
    default:
      HELIOS_TRY(FormatText(*value.arguments[0], value.row, value.call.context.text_format, &text));
      return text;
  }
}

Result<std::string> AnyToBytes(const ArgumentRow& value) {
  if (const std::optional<FloatDigits> digits = FloatDigitsOf(value.type(0))) {
    const bool is_double = value.type(0).oid == t::kFloat8;
    return fmt::format("{:.{}f}", is_double ? value.At<double>(0) : value.At<float>(0),
                       digits->scale);
  }
  return Written(value, DigitsOfType(value.type(0)));
}
Result<std::string> AnyToText(const ArgumentRow& value) {
  HELIOS_TRY(std::string text, AnyToBytes(value));
  HELIOS_TRY(ValidateUtf8WithZeros(text));
  return text;
}

// What a number or a date is read from: JSON loses its quotes.
Result<std::string> Readable(const ArgumentRow& value) {
  const Oid type = value.type(0).oid;
  if (type == t::kBit || type == t::kVarbit) return std::to_string(NumberOfBits(value.Text(0)));
  if (type != t::kJsonb) return Written(value, DigitsOfType(value.type(0)));
  const std::string_view json = value.Text(0);
  if (JsonTypeOf(json) == JsonType::kBool) return std::string(json == "true" ? "1" : "0");
  return JsonTypeOf(json) == JsonType::kString ? JsonUnescape(json) : std::string(json);
}

// --- numbers

// 2024-01-31 10:05:00.5 is 20240131100500.5.
Result<std::string> NumberText(const ArgumentRow& value) {
  HELIOS_TRY(std::string text, Readable(value));
  if (!IsTemporalType(value.type(0).oid)) return text;
  const bool is_negative = text.starts_with('-');
  std::erase_if(text, [](char c) { return c == '-' || c == ':' || c == ' '; });
  return is_negative ? "-" + text : text;
}

Result<double> AnyToDouble(const ArgumentRow& value) {
  HELIOS_TRY(const std::string text, NumberText(value));
  return LeadingNumber(text);
}

Result<Numeric> AnyToDecimal(const ArgumentRow& value) {
  if (value.type(0).oid == t::kNumeric) return value.At<Numeric>(0);
  HELIOS_TRY(const std::string text, NumberText(value));
  const std::string_view number = LeadingNumberText(text);
  return number.empty() ? Numeric() : Numeric::Parse(number);
}

// Within what 64 bits hold, with a sign or without. Numbers are rounded, and texts are cut.
Result<__int128> WholeNumber(const ArgumentRow& value) {
  const Oid type = value.type(0).oid;
  if (type == t::kFloat4 || type == t::kFloat8) {
    const double number = type == t::kFloat4 ? value.At<float>(0) : value.At<double>(0);
    const double within = std::fmax(std::fmin(std::rint(number), 0x1p63), -0x1p63);
    return std::min<__int128>(static_cast<__int128>(within), INT64_MAX);
  }
  if (type == t::kNumeric || type == t::kJsonb || IsTemporalType(type)) {
    HELIOS_TRY(const Numeric number, AnyToDecimal(value));
    return LeadingWholeNumber(number.Round(0).ToString());
  }
  HELIOS_TRY(const std::string text, NumberText(value));
  return LeadingWholeNumber(text);
}

Result<int64_t> AnyToInteger(const ArgumentRow& value) {
  HELIOS_TRY(const __int128 number, WholeNumber(value));
  return static_cast<int64_t>(std::clamp<__int128>(number, INT64_MIN, INT64_MAX));
}
// The same bits: 18446744073709551615 is -1.
Result<int64_t> AnyToSigned(const ArgumentRow& value) {
  HELIOS_TRY(const __int128 number, WholeNumber(value));
  return static_cast<int64_t>(std::max<__int128>(number, INT64_MIN));
}
Numeric UnsignedOfBits(int64_t bits) { return Numeric::FromParts(static_cast<uint64_t>(bits), 0); }

// CAST(n AS YEAR)
std::optional<int64_t> YearOfNumber(int64_t number) {
  if (number > 0 && number < 100) return number + (number < 70 ? 2000 : 1900);
  if (number == 0 || (number >= 1901 && number <= 2155)) return number;
  return std::nullopt;
}

// --- dates and times

// A number has lost the zeros before it: 50131 is 2005-01-31.
void RestoreZeros(std::string* number) {
  const size_t digits = std::min(number->find('.'), number->size());
  const size_t wanted = digits <= 6 ? 6 : digits <= 8 ? 8 : digits <= 12 ? 12 : 14;
  if (digits < wanted && !number->starts_with('-')) number->insert(0, wanted - digits, '0');
}

Result<std::optional<int64_t>> AnyToDateTime(const ArgumentRow& value) {
  using Found = std::optional<int64_t>;
  const Oid type = value.type(0).oid;
  if (type == t::kInterval) {
    const EvalContext& context = value.call.context;
    const int32_t today = DateFromTimestamptz(context.statement_start_us, ZoneOf(value.call));
    const Result<int64_t> sum = AddInterval(today * kMicrosPerDay, value.At<Interval>(0));
    return sum.ok() ? Found(*sum) : Found();
  }
  HELIOS_TRY(std::string text, Readable(value));
  if (IsNumberType(type)) RestoreZeros(&text);
  const std::optional<MySqlDateTime> read = ReadMySqlDateTime(text, MySqlReading::kBeginning);
  return read.has_value() ? Found(read->timestamp) : Found();
}

Result<std::optional<int32_t>> AnyToDate(const ArgumentRow& value) {
  HELIOS_TRY(const std::optional<int64_t> timestamp, AnyToDateTime(value));
  if (!timestamp.has_value()) return std::optional<int32_t>();
  return std::optional<int32_t>(DateFromTimestamp(*timestamp));
}

Result<std::optional<Interval>> AnyToTime(const ArgumentRow& value) {
  std::optional<int64_t> time = 0;
  if (value.type(0).oid == t::kTimestamp) {
    const auto timestamp = value.At<int64_t>(0);
    if (IsFiniteTimestamp(timestamp)) time = TimeOfTimestamp(timestamp);
  } else if (value.type(0).oid != t::kDate) {
    HELIOS_TRY(const std::string text, Readable(value));
    time = ReadMySqlTime(text, MySqlReading::kBeginning);
  }
  if (!time.has_value()) return std::optional<Interval>();
  return std::optional<Interval>({.microseconds = *time});
}

template <typename T>
std::optional<T> UnlessZeroDate(T day) {
  if (day == std::numeric_limits<T>::min()) return std::nullopt;
  return day;
}

// --- JSON

// A value inside a document: a text becomes a string.
Result<std::string> AnyToJson(const ArgumentRow& value) {
  const Oid type = value.type(0).oid;
  if (type == t::kBool) return std::string(value.At<bool>(0) ? "true" : "false");
  HELIOS_TRY(std::string text, Written(value, kSecondDigitsMax));
  if (type == t::kFloat4 || type == t::kFloat8) {
    HELIOS_TRY(const std::string number, ParseJsonb(text));
    return number.find('.') == std::string::npos ? number + ".0" : number;
  }
  if (IsNumberType(type) || type == t::kJson) return ParseJsonb(text);
  if (type != t::kBytea && type != t::kBit) return JsonString(text);
  std::string opaque = type == t::kBit ? "base64:type16:" : "base64:type15:";
  EncodeBase64(text, &opaque);
  return JsonString(opaque);
}

Result<std::string> ReadDocument(std::string_view text) {
  Result<std::string> json = ParseJsonb(text);
  if (json.ok()) return json;
  return Error(ErrorCode::kInvalidJsonText)
      .Message("Invalid JSON text in argument: \"{}\"", json.status().info().detail);
}

// --- vectors

Result<std::string> StringToVector(std::string_view text) {
  Result<std::string> vector = ParseEmbedding({t::kVector}, text);
  if (vector.ok()) return vector;
  return Error(ErrorCode::kDataException, ErrorReason::kInvalidVector)
      .Message("Data cannot be converted to a valid vector: '{}'", TruncateName(text));
}

// Four bytes for each element, as MySQL's clients send a vector.
Result<std::string> BytesToVector(std::string_view bytes) {
  if (bytes.empty() || bytes.size() % sizeof(float) != 0) {
    return Error(ErrorCode::kDataException, ErrorReason::kInvalidVector)
        .Message("Data cannot be converted to a valid vector: '{} bytes'", bytes.size());
  }
  std::vector<float> elements(bytes.size() / sizeof(float));
  std::memcpy(elements.data(), bytes.data(), bytes.size());
  return MakeEmbedding(t::kVector, elements);
}

std::string VectorToString(std::string_view bytes) {
  std::string text = "[";
  for (const float element : EmbeddingFloats(t::kVector, bytes)) {
    fmt::format_to(std::back_inserter(text), "{}{:.5e}", text.size() > 1 ? "," : "", element);
  }
  return text + "]";
}

constexpr KernelEntry kEntries[] = {
    {"mysql_any_text", MapRow<AnyToText>},
    {"mysql_any_bytes", MapRow<AnyToBytes>},
    {"mysql_any_double", MapRow<AnyToDouble>},
    {"mysql_any_decimal", MapRow<AnyToDecimal>},
    {"mysql_any_integer", MapRow<AnyToInteger>},
    {"mysql_any_signed", MapRow<AnyToSigned>},
    {"mysql_unsigned", Map<UnsignedOfBits>},
    {"mysql_year_of", Map<YearOfNumber>},
    {"mysql_any_date", MapRow<AnyToDate>},
    {"mysql_any_datetime", MapRow<AnyToDateTime>},
    {"mysql_any_time", MapRow<AnyToTime>},
    {"mysql_not_zero_date", Map<UnlessZeroDate<int32_t>>},
    {"mysql_not_zero_datetime", Map<UnlessZeroDate<int64_t>>},
    {"mysql_any_json", MapRow<AnyToJson>},
    {"mysql_document", Map<ReadDocument>},
    {"mysql_string_to_vector", Map<StringToVector>},
    {"mysql_bytes_to_vector", Map<BytesToVector>},
    {"mysql_vector_to_string", Map<VectorToString>},
};

}  // namespace

std::span<const KernelEntry> MySqlConversionKernels() { return kEntries; }

}  // namespace helios::expr
