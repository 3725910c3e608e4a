#include "protocol/oracle/values.h"

#include <bit>
#include <utility>

#include "common/types/datetime/datetime.h"
#include "common/types/datetime/zone.h"
#include "common/types/io.h"
#include "common/types/text.h"
#include "dialect/oracle/errors/errors.h"
#include "protocol/oracle/wire.h"

namespace helios::protocol::oracle {
namespace {

using sql::dialect::oracle::Numbered;

constexpr size_t kDateBytes = 7, kTimestampBytes = 11, kTimestampTzBytes = 13;
constexpr int kZoneHourBias = 20, kSixtyBias = 60;
constexpr int64_t kMiddleOf32Bits = int64_t{1} << 31;

int ByteAt(std::string_view bytes, size_t at) { return static_cast<uint8_t>(bytes[at]); }

int64_t BiasedAt(std::string_view bytes, size_t at) {
  return static_cast<int64_t>(BigEndianOf(bytes.substr(at, 4))) - kMiddleOf32Bits;
}

// Floats sort as their bytes: positive ones have the top bit set, and negative ones are inverted.
template <typename Float, typename Bits>
Result<Value> DecodeFloat(SqlType type, std::string_view bytes) {
  constexpr Bits kTop = Bits{1} << (8 * sizeof(Bits) - 1);
  if (bytes.size() != sizeof(Bits)) return Numbered(1722, "invalid number");
  const auto bits = static_cast<Bits>(BigEndianOf(bytes));
  return Value::Fixed(type, std::bit_cast<Float>((bits & kTop) != 0 ? bits ^ kTop : ~bits));
}

template <typename Bits>
void EncodeFloat(Bits bits, std::string* out) {
  constexpr Bits kTop = Bits{1} << (8 * sizeof(Bits) - 1);
  AppendBigEndian((bits & kTop) != 0 ? ~bits : bits | kTop, sizeof(Bits), out);
}

// Century and year + 100, month, day, then hour, minute and second + 1. Nanoseconds and a zone may
// follow. With a zone the time is that of UTC, unless a flag says that it is local.
Result<Value> DecodeTime(SqlType type, std::string_view bytes) {
  constexpr int kHasRegion = 0x80, kIsLocalAtOffset = 0x40, kIsLocalInRegion = 1;
  const auto invalid = [] { return Numbered(1801, "a date or timestamp is not valid"); };
  const size_t size = bytes.size();
  if (size != kDateBytes && size != kTimestampBytes && size != kTimestampTzBytes) return invalid();
  const int year = (ByteAt(bytes, 0) - 100) * 100 + ByteAt(bytes, 1) - 100;
  const uint64_t nanoseconds = BigEndianOf(bytes.substr(kDateBytes, 4));
  const Result<int64_t> whole =
      MakeTimestamp(year, ByteAt(bytes, 2), ByteAt(bytes, 3), ByteAt(bytes, 4) - 1,
                    ByteAt(bytes, 5) - 1, ByteAt(bytes, 6) - 1);
  if (!whole.ok() || nanoseconds >= 1'000'000'000) return invalid();
  int64_t time_us = *whole + static_cast<int64_t>(nanoseconds / 1000);
  if (size == kTimestampTzBytes) {
    const int hours = ByteAt(bytes, 11);
    const int minutes = ByteAt(bytes, 12);
    if ((hours & kHasRegion) != 0) {
      if ((minutes & kIsLocalInRegion) != 0)
        return Unsupported("a local time in a numbered region");
    } else if ((hours & kIsLocalAtOffset) != 0) {
      time_us -= (hours - kIsLocalAtOffset - kZoneHourBias) * kMicrosPerHour +
                 (minutes - kSixtyBias) * kMicrosPerMinute;
    }
  }
  if (!IsValidTimestamp(time_us)) return invalid();
  return Value::Fixed(type, time_us);
}

Status EncodeTime(WireType type, int64_t time_us, const TimeZone* zone, std::string* out) {
  const CivilTime civil = IsFiniteTimestamp(time_us) ? CivilFromTimestamp(time_us) : CivilTime();
  const int year = civil.year > 0 ? civil.year : civil.year - 1;
  if (!IsFiniteTimestamp(time_us) || year < -4712 || year > 9999) {
    return Numbered(1841, "a year must be between -4712 and 9999");
  }
  for (const int field : {year / 100 + 100, year % 100 + 100, civil.month, civil.day,
                          civil.hour + 1, civil.minute + 1, civil.second + 1}) {
    AppendByte(field, out);
  }
  if (type == WireType::kDate) return Status::Ok();
  AppendBigEndian(civil.microsecond * int64_t{1000}, 4, out);
  if (type != WireType::kTimestampTz) return Status::Ok();
  const int minutes = zone == nullptr ? 0 : zone->AtUtc(time_us).seconds_east / 60;
  AppendByte(minutes / 60 + kZoneHourBias, out);
  AppendByte(minutes % 60 + kSixtyBias, out);
  return Status::Ok();
}

Result<Value> DecodeInterval(WireType type, std::string_view bytes) {
  const auto invalid = [] { return Numbered(1867, "the interval is invalid"); };
  if (bytes.size() != (type == WireType::kYearToMonth ? 5 : 11)) return invalid();
  const auto sixtieths = [bytes](size_t at) { return ByteAt(bytes, at) - kSixtyBias; };
  Interval interval;
  if (type == WireType::kYearToMonth) {
    const int64_t months = 12 * BiasedAt(bytes, 0) + sixtieths(4);
    if (!std::in_range<int32_t>(months)) return invalid();
    interval.months = static_cast<int32_t>(months);
  } else {
    interval.days = static_cast<int32_t>(BiasedAt(bytes, 0));
    interval.microseconds = sixtieths(4) * kMicrosPerHour + sixtieths(5) * kMicrosPerMinute +
                            sixtieths(6) * kMicrosPerSecond + BiasedAt(bytes, 7) / 1000;
  }
  return Value::Fixed({type_oid::kInterval}, interval);
}

Status EncodeInterval(WireType type, const Interval& interval, std::string* out) {
  const bool has_months = type == WireType::kYearToMonth;
  const __int128 span = IntervalSpan({interval.microseconds, interval.days, 0});
  const auto days = static_cast<int64_t>(span / kMicrosPerDay);
  if (has_months ? span != 0 : interval.months != 0 || !std::in_range<int32_t>(days)) {
    return Numbered(1867, has_months ? "INTERVAL YEAR TO MONTH cannot hold the days of a value"
                                     : "INTERVAL DAY TO SECOND cannot hold the months of a value");
  }
  AppendBigEndian((has_months ? interval.months / 12 : days) + kMiddleOf32Bits, 4, out);
  if (has_months) {
    AppendByte(interval.months % 12 + kSixtyBias, out);
    return Status::Ok();
  }
  const auto rest_us = static_cast<int64_t>(span % kMicrosPerDay);
  for (const int64_t unit_us : {kMicrosPerHour, kMicrosPerMinute, kMicrosPerSecond}) {
    AppendByte(rest_us / unit_us % 60 + kSixtyBias, out);
  }
  AppendBigEndian(rest_us % kMicrosPerSecond * 1000 + kMiddleOf32Bits, 4, out);
  return Status::Ok();
}

Status EncodeDecimal(const Vector& values, size_t row, const TextFormat& format, std::string* out) {
  if (values.type().oid == type_oid::kBool) {
    return EncodeNumber(values.At<uint8_t>(row) != 0 ? "1" : "0", out);
  }
  std::string decimal;
  HELIOS_TRY(FormatText(values, row, format, &decimal));
  return EncodeNumber(decimal, out);
}

bool HasUtf16(const WireFormat& format) {
  return format.is_national || format.type == WireType::kClob;
}

}  // namespace

SqlType BindTypeOf(WireType type) {
  using enum WireType;
  switch (type) {
    case kVarchar:
    case kChar:
    case kLong:
    case kLongVarchar:
    case kClob:
    case kCursor:
      return {type_oid::kText};
    case kRaw:
    case kLongRaw:
    case kLongVarraw:
    case kBlob:
      return {type_oid::kBytea};
    case kNumber:
    case kInteger:
    case kVarnum:
      return {type_oid::kNumeric};
    case kFloat:
      return {type_oid::kFloat4};
    case kDouble:
      return {type_oid::kFloat8};
    case kDate:
    case kTimestamp:
      return {type_oid::kTimestamp};
    case kTimestampTz:
    case kTimestampLocal:
      return {type_oid::kTimestamptz};
    case kYearToMonth:
    case kDayToSecond:
      return {type_oid::kInterval};
    case kBoolean:
      return {type_oid::kBool};
  }
  return {};
}

Result<Value> DecodeValue(const WireFormat& format, std::string_view bytes) {
  const SqlType type = BindTypeOf(format.type);
  if (bytes.empty()) return Value::Null(type);
  switch (type.oid) {
    case type_oid::kBytea:
      return Value::Bytes(type, std::string(bytes));
    case type_oid::kNumeric: {
      HELIOS_TRY(const std::string decimal, DecodeNumber(bytes));
      return ParseTextValue(type, decimal, {});
    }
    case type_oid::kFloat4:
      return DecodeFloat<float, uint32_t>(type, bytes);
    case type_oid::kFloat8:
      return DecodeFloat<double, uint64_t>(type, bytes);
    case type_oid::kTimestamp:
    case type_oid::kTimestamptz:
      return DecodeTime(type, bytes);
    case type_oid::kInterval:
      return DecodeInterval(format.type, bytes);
    case type_oid::kBool:
      return Value::Bool(bytes.back() != 0);
    default:
      break;
  }
  if (HasUtf16(format)) {
    HELIOS_TRY(std::string text, FromNational(std::string(bytes)));
    return Value::Text(std::move(text));
  }
  HELIOS_TRY(ValidateUtf8(bytes));
  return Value::Text(std::string(bytes));
}

Status EncodeValue(const WireFormat& format, const Vector& values, size_t row,
                   const TextFormat& text_format, std::string* out) {
  const Oid wanted = BindTypeOf(format.type).oid;
  const Oid found = values.type().oid;
  if (wanted == type_oid::kNumeric) return EncodeDecimal(values, row, text_format, out);
  if (wanted == type_oid::kText) {
    if (!HasUtf16(format)) return FormatText(values, row, text_format, out);
    std::string text;
    HELIOS_TRY(FormatText(values, row, text_format, &text));
    *out += ToNational(text);
    return Status::Ok();
  }
  if (wanted == type_oid::kTimestamp && found == type_oid::kDate) {
    HELIOS_TRY(const int64_t time_us, TimestampFromDate(values.At<int32_t>(row)));
    return EncodeTime(format.type, time_us, nullptr, out);
  }
  if (wanted != found) return Numbered(932, "inconsistent datatypes of a value and its bind");
  switch (found) {
    case type_oid::kBytea:
      *out += values.View(row);
      break;
    case type_oid::kFloat4:
      EncodeFloat(std::bit_cast<uint32_t>(values.At<float>(row)), out);
      break;
    case type_oid::kFloat8:
      EncodeFloat(std::bit_cast<uint64_t>(values.At<double>(row)), out);
      break;
    case type_oid::kInterval:
      return EncodeInterval(format.type, values.At<Interval>(row), out);
    case type_oid::kBool:
      AppendNumber(values.At<uint8_t>(row) != 0 ? 1 : 0, out);
      break;
    default:
      return EncodeTime(format.type, values.At<int64_t>(row), text_format.zone, out);
  }
  return Status::Ok();
}

}  // namespace helios::protocol::oracle
