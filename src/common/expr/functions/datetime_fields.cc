// EXTRACT, date_trunc, date_bin, make_*, AT TIME ZONE, to_char and its reverses.

#include "common/expr/internal/calendar_loops.h"
#include "common/expr/internal/number_steps.h"
#include "common/expr/kernel/datetime_call.h"
#include "common/expr/kernel/families.h"
#include "common/types/datetime/fields.h"
#include "common/types/datetime/interval_infinity.h"
#include "common/types/datetime/io.h"
#include "common/types/format.h"
#include "common/types/numeric/scaled.h"

namespace helios::expr {
namespace {

// --- extract and date_part ---

template <Oid kType>
Result<ExtractedField> ExtractRow(FunctionCall& call, std::string_view field, const Vector& value,
                                  size_t row) {
  if constexpr (kType == type_oid::kDate) return ExtractFromDate(field, value.At<int32_t>(row));
  if constexpr (kType == type_oid::kTime) return ExtractFromTime(field, value.At<int64_t>(row));
  if constexpr (kType == type_oid::kTimetz) return ExtractFromTimeTz(field, value.At<TimeTz>(row));
  if constexpr (kType == type_oid::kInterval) {
    return ExtractFromInterval(field, value.At<Interval>(row));
  }
  if constexpr (kType == type_oid::kTimestamptz) {
    return ExtractFromTimestamptz(field, value.At<int64_t>(row), ZoneOf(call));
  }
  return ExtractFromTimestamp(field, value.At<int64_t>(row));
}

// False: each row is to be computed.
bool ExtractAll(FunctionCall& call, Oid type, Arguments arguments, size_t row_count, Vector* out) {
  const TimeZone* const zone = type == type_oid::kTimestamptz ? &ZoneOf(call) : nullptr;
  Vector numbers;
  if (row_count == 1 || type == type_oid::kTime || type == type_oid::kTimetz ||
      !arguments[0]->is_constant() ||
      !CallState<CalendarLoops>(call).Extract(arguments[0]->View(0), type, zone, *arguments[1],
                                              row_count, &numbers)) {
    return false;
  }
  numbers.validity() = out->validity();
  Vector result = numbers;
  if (out->physical() == PhysicalType::kVarlen) EncodeNumbers(row_count, &result);
  if (out->physical() == PhysicalType::kFloat64 &&
      !FindNumberStep("float8")({&numbers, 1}, row_count, &result))
    return false;
  *out = std::move(result);
  return true;
}

// extract() gives numeric, date_part() double precision.
template <Oid kType>
Status Extract(FunctionCall& call, Arguments arguments, size_t row_count, Vector* out) {
  const Vector& fields = *arguments[0];
  const Vector& values = *arguments[1];
  if (ExtractAll(call, kType, arguments, row_count, out)) return Status::Ok();
  if (IsScaled(*out)) {
    Vector encoded({type_oid::kNumeric}, PhysicalType::kVarlen, row_count);
    encoded.validity() = out->validity();
    *out = std::move(encoded);
  }
  for (size_t row = 0; row < row_count; ++row) {
    if (!out->validity().IsValid(row)) continue;
    HELIOS_TRY(const ExtractedField extracted,
               ExtractRow<kType>(call, fields.View(row), values, row));
    if (extracted.kind == ExtractedField::Kind::kNull) {
      out->SetNull(row);
    } else if (out->physical() == PhysicalType::kFloat64) {
      out->Data<double>()[row] = extracted.ToDouble();
    } else {
      out->SetString(row, extracted.ToNumeric().Encode());
    }
  }
  return Status::Ok();
}

// date_part() of a date is that of its midnight: hours are 0, not an error as in extract().
Status DatePartOfDate(FunctionCall& call, Arguments arguments, size_t row_count, Vector* out) {
  if (ExtractAll(call, type_oid::kTimestamp, arguments, row_count, out)) return Status::Ok();
  const Vector& dates = *arguments[1];
  Vector midnights({type_oid::kTimestamp}, PhysicalType::kInt64);
  for (size_t row = 0; row < row_count; ++row) {
    if (!out->validity().IsValid(row)) continue;
    HELIOS_TRY(const int64_t midnight, TimestampFromDate(dates.At<int32_t>(row)));
    midnights.Set<int64_t>(row, midnight);
  }
  midnights.validity() = out->validity();
  const Vector* shown[] = {arguments[0], &midnights};
  return Extract<type_oid::kTimestamp>(call, shown, row_count, out);
}

// The zone that the call has named last: the search takes a lock that all threads share.
Result<const TimeZone*> FindNamedZone(FunctionCall& call, std::string_view name) {
  using NamedZone = std::pair<std::string, const TimeZone*>;
  const auto* const last = static_cast<const NamedZone*>(call.state.get());
  if (last != nullptr && last->first == name) return last->second;
  HELIOS_TRY(const TimeZone* zone, TimeZone::FindOrError(name));
  call.state = std::make_shared<NamedZone>(name, zone);
  return zone;
}

// --- date_trunc ---

Result<int64_t> TruncateZoned(FunctionCall& call, std::string_view field, int64_t utc) {
  return TruncateTimestamptz(field, utc, ZoneOf(call));
}
Result<int64_t> TruncateInZone(FunctionCall& call, std::string_view field, int64_t utc,
                               std::string_view zone_name) {
  HELIOS_TRY(const TimeZone* zone, FindNamedZone(call, zone_name));
  return TruncateTimestamptz(field, utc, *zone);
}
template <bool kHasZone>
Status TruncateAll(FunctionCall& call, Arguments arguments, size_t row_count, Vector* out) {
  if (row_count > 1 && arguments[0]->is_constant() &&
      CallState<CalendarLoops>(call).Truncate(arguments[0]->View(0),
                                              kHasZone ? &ZoneOf(call) : nullptr, *arguments[1],
                                              row_count, out)) {
    return Status::Ok();
  }
  return kHasZone ? Map<TruncateZoned>(call, arguments, row_count, out)
                  : Map<TruncateTimestamp>(call, arguments, row_count, out);
}

// --- make_* ---

Result<int64_t> MakeZoned(FunctionCall& call, int32_t year, int32_t month, int32_t day,
                          int32_t hour, int32_t minute, double second) {
  return MakeTimestamptz(year, month, day, hour, minute, second, ZoneOf(call));
}
Result<int64_t> MakeInZone(int32_t year, int32_t month, int32_t day, int32_t hour, int32_t minute,
                           double second, std::string_view zone_name) {
  // Unlike elsewhere a number is an offset to the east.
  if (const std::optional<int32_t> seconds_east = ParseZoneOffset(zone_name)) {
    return MakeTimestamptz(year, month, day, hour, minute, second, TimeZone::Fixed(*seconds_east));
  }
  HELIOS_TRY(const TimeZone* zone, TimeZone::FindOrError(zone_name));
  return MakeTimestamptz(year, month, day, hour, minute, second, *zone);
}

// --- AT TIME ZONE ---

Result<int64_t> UtcAtZone(FunctionCall& call, std::string_view zone_name, int64_t utc) {
  HELIOS_TRY(const TimeZone* zone, FindNamedZone(call, zone_name));
  return TimestampFromTimestamptz(utc, *zone);
}
Result<int64_t> LocalAtZone(FunctionCall& call, std::string_view zone_name, int64_t local) {
  HELIOS_TRY(const TimeZone* zone, FindNamedZone(call, zone_name));
  return TimestamptzFromTimestamp(local, *zone);
}
Result<TimeTz> TimeTzInZone(FunctionCall& call, std::string_view zone_name, const TimeTz& time) {
  HELIOS_TRY(const TimeZone* zone, TimeZone::FindOrError(zone_name));
  return TimeTzAtZone(time, *zone, call.context.transaction_start_us);
}
Result<int32_t> SecondsEast(FunctionCall& call, const Interval& offset) {
  if (offset.months != 0 || offset.days != 0) {
    std::string text;
    FormatInterval(offset, call.context.text_format.interval_style, &text);
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("interval time zone \"{}\" must not include months or days", text);
  }
  return static_cast<int32_t>(offset.microseconds / kMicrosPerSecond);
}
Status TimestampOutOfRange() {
  return Error(ErrorCode::kDatetimeFieldOverflow).Message("timestamp out of range");
}
Result<int64_t> UtcAtOffset(FunctionCall& call, const Interval& offset, int64_t utc) {
  if (!IsFiniteTimestamp(utc)) return utc;
  HELIOS_TRY(const int32_t seconds, SecondsEast(call, offset));
  const int64_t local = utc + seconds * kMicrosPerSecond;
  if (!IsValidTimestamp(local)) return TimestampOutOfRange();
  return local;
}
Result<int64_t> LocalAtOffset(FunctionCall& call, const Interval& offset, int64_t local) {
  if (!IsFiniteTimestamp(local)) return local;
  HELIOS_TRY(const int32_t seconds, SecondsEast(call, offset));
  const int64_t utc = local - seconds * kMicrosPerSecond;
  if (!IsValidTimestamp(utc)) return TimestampOutOfRange();
  return utc;
}
Result<TimeTz> TimeTzInOffset(FunctionCall& call, const Interval& offset, const TimeTz& time) {
  HELIOS_TRY(const int32_t seconds, SecondsEast(call, offset));
  return TimeTzAtOffset(time, -seconds);
}

// --- to_char and its reverses ---

using MaybeText = std::optional<std::string>;

Result<MaybeText> TimestampText(int64_t timestamp, std::string_view format) {
  if (format.empty() || !IsFiniteTimestamp(timestamp)) return MaybeText();
  HELIOS_TRY(std::string text, TimestampToChar(timestamp, format));
  return MaybeText(std::move(text));
}
Result<MaybeText> TimestamptzText(FunctionCall& call, int64_t utc, std::string_view format) {
  if (format.empty() || !IsFiniteTimestamp(utc)) return MaybeText();
  HELIOS_TRY(std::string text, TimestamptzToChar(utc, format, ZoneOf(call)));
  return MaybeText(std::move(text));
}
Result<MaybeText> IntervalText(const Interval& interval, std::string_view format) {
  if (format.empty() || !IsFiniteInterval(interval)) return MaybeText();
  HELIOS_TRY(std::string text, IntervalToChar(interval, format));
  return MaybeText(std::move(text));
}
Result<std::string> NumericText(const Numeric& value, std::string_view format) {
  return NumericToChar(value, format);
}
Result<std::string> Int32Text(int32_t value, std::string_view format) {
  return Int64ToChar(value, format);
}
Result<std::string> Int64Text(int64_t value, std::string_view format) {
  return Int64ToChar(value, format);
}
Result<std::string> FloatText(float value, std::string_view format) {
  return DoubleToChar(static_cast<double>(value), format, 6);
}
Result<std::string> DoubleText(double value, std::string_view format) {
  return DoubleToChar(value, format, 15);
}
Result<int64_t> TimestampOfText(FunctionCall& call, std::string_view text,
                                std::string_view format) {
  return ToTimestamp(text, format, ZoneOf(call));
}
Result<std::optional<Numeric>> NumberOfText(std::string_view text, std::string_view format) {
  if (format.empty()) return std::optional<Numeric>();
  HELIOS_TRY(Numeric value, ToNumber(text, format));
  return std::optional<Numeric>(std::move(value));
}

Result<int64_t> UtcAtLocal(FunctionCall& call, int64_t utc) {
  return TimestampFromTimestamptz(utc, ZoneOf(call));
}
Result<int64_t> LocalAtLocal(FunctionCall& call, int64_t local) {
  return TimestamptzFromTimestamp(local, ZoneOf(call));
}
Result<TimeTz> TimeTzAtLocal(FunctionCall& call, const TimeTz& time) {
  return TimeTzAtZone(time, ZoneOf(call), call.context.transaction_start_us);
}

constexpr KernelEntry kKernels[] = {
    {"extract_date", Extract<type_oid::kDate>},
    {"extract_time", Extract<type_oid::kTime>},
    {"extract_timetz", Extract<type_oid::kTimetz>},
    {"extract_timestamp", Extract<type_oid::kTimestamp>},
    {"extract_timestamptz", Extract<type_oid::kTimestamptz>},
    {"extract_interval", Extract<type_oid::kInterval>},
    {"sql_1384", DatePartOfDate},
    {"time_part", Extract<type_oid::kTime>},
    {"timetz_part", Extract<type_oid::kTimetz>},
    {"timestamp_part", Extract<type_oid::kTimestamp>},
    {"timestamptz_part", Extract<type_oid::kTimestamptz>},
    {"interval_part", Extract<type_oid::kInterval>},
    {"timestamp_trunc", TruncateAll<false>},
    {"timestamptz_trunc", TruncateAll<true>},
    {"timestamptz_trunc_zone", Map<TruncateInZone>},
    {"interval_trunc", Map<TruncateInterval>},
    {"timestamp_bin", Map<BinTimestamp>},
    {"timestamptz_bin", Map<BinTimestamp>},
    {"make_date", Map<MakeDate>},
    {"make_time", Map<MakeTime>},
    {"make_timestamp", Map<MakeTimestamp>},
    {"make_timestamptz", Map<MakeZoned>},
    {"make_timestamptz_at_timezone", Map<MakeInZone>},
    {"make_interval", Map<MakeInterval>},
    {"timestamptz_zone", Map<UtcAtZone>},
    {"timestamp_zone", Map<LocalAtZone>},
    {"timetz_zone", Map<TimeTzInZone>},
    {"timestamptz_izone", Map<UtcAtOffset>},
    {"timestamp_izone", Map<LocalAtOffset>},
    {"timetz_izone", Map<TimeTzInOffset>},
    {"timestamp_to_char", Map<TimestampText>},
    {"timestamptz_to_char", Map<TimestamptzText>},
    {"interval_to_char", Map<IntervalText>},
    {"numeric_to_char", Map<NumericText>},
    {"int4_to_char", Map<Int32Text>},
    {"int8_to_char", Map<Int64Text>},
    {"float4_to_char", Map<FloatText>},
    {"float8_to_char", Map<DoubleText>},
    {"to_date", Map<ToDate>},
    {"to_timestamp", Map<TimestampOfText>},
    {"numeric_to_number", Map<NumberOfText>},
    {"timestamptz_at_local", Map<UtcAtLocal>},
    {"timestamp_at_local", Map<LocalAtLocal>},
    {"timetz_at_local", Map<TimeTzAtLocal>},
};

}  // namespace

std::span<const KernelEntry> DateTimeFieldKernels() { return kKernels; }

}  // namespace helios::expr
