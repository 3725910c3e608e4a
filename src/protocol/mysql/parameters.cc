#include "protocol/mysql/parameters.h"

#include <bit>

#include "common/types/io.h"
#include "common/types/text.h"
#include "common/types/type_lookup.h"
#include "protocol/mysql/columns.h"
#include "protocol/mysql/payload.h"
#include "protocol/mysql/value_text.h"

namespace helios::protocol::mysql {
namespace {

using Kind = WireValue::Kind;

template <typename Signed, typename Unsigned>
Result<WireValue> ReadInteger(PayloadReader* reader, bool is_unsigned) {
  HELIOS_TRY(const Unsigned bits, reader->Int<Unsigned>());
  const bool is_wide = is_unsigned && bits > static_cast<Unsigned>(INT64_MAX);
  return WireValue{
      .kind = Kind::kNumber,
      .text = is_unsigned ? std::to_string(bits) : std::to_string(std::bit_cast<Signed>(bits)),
      .type = is_wide ? type_oid::kNumeric : type_oid::kInt8};
}

template <typename Float, typename Bits>
Result<WireValue> ReadFloat(PayloadReader* reader) {
  HELIOS_TRY(const Bits bits, reader->Int<Bits>());
  WireValue value{.kind = Kind::kNumber, .type = type_oid::kFloat8};
  FormatFloat64(std::bit_cast<Float>(bits), 1, &value.text);
  return value;
}

// Of 0, 4, 7 or 11 bytes.
Result<WireValue> ReadDatetime(PayloadReader* reader, bool is_date) {
  HELIOS_TRY(const std::string_view bytes, reader->Text());
  const size_t length = bytes.size();
  if (length != 0 && length != 4 && length != 7 && length != 11) return PayloadReader::Malformed();
  PayloadReader parts(bytes);
  DateTime datetime{.is_zero = length == 0, .civil = {.year = 0, .month = 0, .day = 0}};
  CivilTime& civil = datetime.civil;
  if (length >= 4) {
    HELIOS_TRY(civil.year, parts.Int<uint16_t>());
    HELIOS_TRY(civil.month, parts.Int<uint8_t>());
    HELIOS_TRY(civil.day, parts.Int<uint8_t>());
  }
  if (length >= 7) {
    HELIOS_TRY(civil.hour, parts.Int<uint8_t>());
    HELIOS_TRY(civil.minute, parts.Int<uint8_t>());
    HELIOS_TRY(civil.second, parts.Int<uint8_t>());
  }
  if (length == 11) {
    HELIOS_TRY(civil.microsecond, parts.Int<int32_t>());
  }
  if (civil.microsecond < 0 || civil.microsecond >= kMicrosPerSecond) {
    return PayloadReader::Malformed();
  }
  WireValue value{.kind = Kind::kDatetime,
                  .type = is_date ? type_oid::kDate : type_oid::kTimestamp};
  if (is_date) {
    AppendDate(datetime, &value.text);
  } else {
    AppendDatetime(datetime, ColumnFormat::kAsNeeded, &value.text);
  }
  return value;
}

// Of 0, 8 or 12 bytes.
Result<WireValue> ReadTime(PayloadReader* reader) {
  HELIOS_TRY(const std::string_view bytes, reader->Text());
  const size_t length = bytes.size();
  if (length != 0 && length != 8 && length != 12) return PayloadReader::Malformed();
  PayloadReader parts(bytes);
  int64_t microseconds = 0;
  if (length >= 8) {
    HELIOS_TRY(const auto is_negative, parts.Int<uint8_t>());
    HELIOS_TRY(const auto days, parts.Int<uint32_t>());
    HELIOS_TRY(const auto hours, parts.Int<uint8_t>());
    HELIOS_TRY(const auto minutes, parts.Int<uint8_t>());
    HELIOS_TRY(const auto seconds, parts.Int<uint8_t>());
    uint32_t fraction = 0;
    if (length == 12) {
      HELIOS_TRY(fraction, parts.Int<uint32_t>());
    }
    // MySQL's times end after 838 hours; this keeps far from overflows.
    if (days > 10'000 || fraction >= kMicrosPerSecond) return PayloadReader::Malformed();
    microseconds = ((int64_t{days} * 24 + hours) * 60 + minutes) * 60 + seconds;
    microseconds = microseconds * kMicrosPerSecond + fraction;
    if (is_negative != 0) microseconds = -microseconds;
  }
  WireValue value{.kind = Kind::kTime, .type = type_oid::kInterval};
  AppendTime(microseconds, ColumnFormat::kAsNeeded, &value.text);
  return value;
}

bool IsNumberType(Oid oid) {
  return IsIntegerType(oid) || oid == type_oid::kFloat4 || oid == type_oid::kFloat8 ||
         oid == type_oid::kNumeric;
}

bool IsDatetimeType(Oid oid) {
  return oid == type_oid::kDate || oid == type_oid::kTimestamp || oid == type_oid::kTimestamptz;
}

// Digits, with a sign or a point at most: what MySQL and PostgreSQL read as the same number.
bool IsPlainNumber(std::string_view text) {
  if (text.starts_with('-')) text.remove_prefix(1);
  return !text.empty() && text.size() <= 40 && text.front() != '.' &&
         text.find_first_not_of("0123456789.") == std::string_view::npos;
}

// Whether the value keeps its meaning when its text is read as the type.
bool Suits(Oid type, const WireValue& value) {
  switch (value.kind) {
    case Kind::kNull:
      return true;
    case Kind::kNumber:
      return IsNumberType(type);
    case Kind::kDatetime:
      return IsDatetimeType(type);
    case Kind::kTime:
      return type == type_oid::kTime || type == type_oid::kInterval;
    case Kind::kText:
      if (IsNumberType(type)) return IsPlainNumber(value.text);
      return type != type_oid::kBool && type != type_oid::kBit && type != type_oid::kVarbit;
  }
  return false;
}

Result<std::string> Decoded(std::string_view bytes, const Charset* charset) {
  std::string text;
  if (charset == nullptr) {
    HELIOS_TRY(ValidateUtf8WithZeros(bytes));
    text = bytes;
  } else {
    HELIOS_TRY(charset->Decode(bytes, &text));
  }
  return text;
}

}  // namespace

Result<WireValue> ReadValue(ParameterType type, std::string_view* values) {
  PayloadReader reader(*values);
  const auto read = [&]() -> Result<WireValue> {
    switch (static_cast<WireType>(type.type)) {
      case WireType::kNull:
        return WireValue{};
      case WireType::kTiny:
        return ReadInteger<int8_t, uint8_t>(&reader, type.is_unsigned);
      case WireType::kShort:
      case WireType::kYear:
        return ReadInteger<int16_t, uint16_t>(&reader, type.is_unsigned);
      case WireType::kLong:
      case WireType::kInt24:
        return ReadInteger<int32_t, uint32_t>(&reader, type.is_unsigned);
      case WireType::kLongLong:
        return ReadInteger<int64_t, uint64_t>(&reader, type.is_unsigned);
      case WireType::kFloat:
        return ReadFloat<float, uint32_t>(&reader);
      case WireType::kDouble:
        return ReadFloat<double, uint64_t>(&reader);
      case WireType::kDate:
        return ReadDatetime(&reader, /*is_date=*/true);
      case WireType::kDatetime:
      case WireType::kTimestamp:
        return ReadDatetime(&reader, /*is_date=*/false);
      case WireType::kTime:
        return ReadTime(&reader);
      case WireType::kDecimal:
      case WireType::kNewDecimal: {
        HELIOS_TRY(const std::string_view text, reader.Text());
        return WireValue{
            .kind = Kind::kNumber, .text = std::string(text), .type = type_oid::kNumeric};
      }
      case WireType::kVarchar:
      case WireType::kBit:
      case WireType::kJson:
      case WireType::kEnum:
      case WireType::kSet:
      case WireType::kTinyBlob:
      case WireType::kMediumBlob:
      case WireType::kLongBlob:
      case WireType::kBlob:
      case WireType::kVarString:
      case WireType::kString:
      case WireType::kGeometry: {
        HELIOS_TRY(const std::string_view text, reader.Text());
        return LongValue(std::string(text));
      }
    }
    return PayloadReader::Malformed();
  };
  Result<WireValue> value = read();
  *values = reader.rest();
  return value;
}

WireValue LongValue(std::string bytes) {
  return {.kind = Kind::kText, .text = std::move(bytes), .type = type_oid::kText};
}

std::optional<Value> ConvertTo(SqlType type, const WireValue& value, const TextFormat& format,
                               const Charset* charset) {
  if (value.kind == Kind::kNull) {
    Value null = Value::Null(type);
    null.SetPhysical(PhysicalTypeOf(type.oid, format.lookup));
    return null;
  }
  if (!Suits(type.oid, value)) return std::nullopt;
  if (type.oid == type_oid::kBytea) return Value::Bytes(type, value.text);
  if (value.kind != Kind::kText) {
    auto converted = ParseTextValue(type, value.text, format);
    return converted.ok() ? std::optional(std::move(converted).value()) : std::nullopt;
  }
  const auto text = Decoded(value.text, charset);
  if (!text.ok()) return std::nullopt;
  auto converted = ParseTextValue(type, *text, format);
  return converted.ok() ? std::optional(std::move(converted).value()) : std::nullopt;
}

Result<Value> AsItIs(const WireValue& value, const TextFormat& format, const Charset* charset) {
  const SqlType type{value.type};
  if (value.kind != Kind::kText) return ParseTextValue(type, value.text, format);
  // Drivers send bytes and texts alike.
  Result<std::string> text = Decoded(value.text, charset);
  return text.ok() ? Value::Bytes(type, std::move(*text))
                   : Value::Bytes({type_oid::kBytea}, value.text);
}

}  // namespace helios::protocol::mysql
