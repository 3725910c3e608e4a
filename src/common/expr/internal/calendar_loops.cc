#include "common/expr/internal/calendar_loops.h"

#include "common/expr/internal/hot_loop.h"
#include "common/types/datetime/epoch.h"
#include "common/types/numeric/scaled.h"

namespace helios::expr {

namespace {

constexpr size_t kRememberedDayCount = 4096;
constexpr size_t kCalendarRowsMin = 64;
// Moments further from 2000 take the long way: about 5,000 years.
constexpr int64_t kDayCountMax = 1'800'000;

// Unsigned, which divides faster. Requires: not much beyond kDayCountMax.
uint64_t SinceFirstDay(int64_t moment) { return moment + 2 * kDayCountMax * kMicrosPerDay; }
int64_t DayNumberOf(int64_t moment) {
  return static_cast<int64_t>(SinceFirstDay(moment) / kMicrosPerDay) - 2 * kDayCountMax;
}

bool DependsOnDayAlone(DateTimeField field) {
  using enum DateTimeField;
  return field >= kDay && field <= kIsoYear && field != kEpoch;
}

bool ExtractIntervalEpochs(const Vector& values, size_t row_count, Vector* out) {
  for (size_t row = 0; row < row_count; ++row) {
    const Interval span = values.IsNull(row) ? Interval() : values.At<Interval>(row);
    if (span.months != 0 ||
        __builtin_add_overflow(IntervalSpan(span), 0, out->Data<int64_t>() + row))
      return false;
  }
  return true;
}

}  // namespace

bool CalendarLoops::Prepare(std::string_view field, const TimeZone* zone, size_t row_count) {
  DateTimeField found = field_;
  if (row_count < kCalendarRowsMin || !FindDateTimeField(field, &found)) return false;
  if (results_.empty() || found != field_ || zone != zone_) {
    results_.assign(kRememberedDayCount, {});
    offsets_.assign(zone == nullptr ? 0 : kRememberedDayCount, {});
  }
  field_ = found;
  zone_ = zone;
  return true;
}

// No zone changes its offset and changes it back within a day.
int64_t CalendarLoops::OffsetAt(int64_t utc) {
  const int64_t number = DayNumberOf(utc);
  Day& day = offsets_[number % kRememberedDayCount];
  if (day.number != number) [[unlikely]] {
    const int32_t east = zone_->AtUtc(number * kMicrosPerDay).seconds_east;
    if (east != zone_->AtUtc((number + 1) * kMicrosPerDay).seconds_east) {
      return zone_->AtUtc(utc).seconds_east * kMicrosPerSecond;
    }
    day = {number, east * kMicrosPerSecond};
  }
  return day.result;
}

// `compute(moment, local moment)` gives the result. A date is its midnight.
template <typename Compute>
bool CalendarLoops::MapMoments(const Vector& values, size_t row_count, Vector* out,
                               Compute compute) {
  const auto map = [&]<typename T>(const FixedArgument<T>& from) {
    constexpr int64_t kUnit = sizeof(T) == sizeof(int32_t) ? kMicrosPerDay : 1;
    constexpr int64_t kLimit = kDayCountMax * kMicrosPerDay / kUnit;
    const T* const data = from.data;
    auto* const results = out->Data<int64_t>();
    const bool has_zone = zone_ != nullptr;
    for (size_t row = 0, count = row_count; row < count; ++row) {
      const bool is_near = data[row] < kLimit && data[row] > -kLimit;
      if (!is_near && !values.IsNull(row)) return false;
      const int64_t moment = is_near ? data[row] * kUnit : 0;
      results[row] =
          static_cast<int64_t>(compute(moment, has_zone ? moment + OffsetAt(moment) : moment));
    }
    return true;
  };
  if (values.is_constant()) return false;
  return values.physical() == PhysicalType::kInt32 ? map(FixedArgument<int32_t>(values, row_count))
                                                   : map(FixedArgument<int64_t>(values, row_count));
}

bool CalendarLoops::Extract(std::string_view field, Oid type, const TimeZone* zone,
                            const Vector& values, size_t row_count, Vector* out) {
  using enum DateTimeField;
  if (!Prepare(field, zone, row_count)) return false;
  const bool has_time = type != type_oid::kDate;
  *out = Vector(ScaledType(has_time && (field_ == kEpoch || field_ == kSecond) ? 6 : 0),
                PhysicalType::kInt64, row_count);
  if (type == type_oid::kInterval)
    return field_ == kEpoch && ExtractIntervalEpochs(values, row_count, out);
  const auto map = [&](auto compute) { return MapMoments(values, row_count, out, compute); };
  if (DependsOnDayAlone(field_)) {
    return map([field, days = results_.data()](int64_t, int64_t local) {
      const int64_t number = DayNumberOf(local);
      Day& day = days[number % kRememberedDayCount];
      if (day.number != number) [[unlikely]] {
        day = {number, static_cast<int64_t>(ExtractFromTimestamp(field, local)->coefficient)};
      }
      return day.result;
    });
  }
  if (field_ == kEpoch) {
    return map([has_time](int64_t moment, int64_t) {
      return has_time ? moment + kSqlEpochUnixMicros
                      : (moment + kSqlEpochUnixMicros) / kMicrosPerSecond;
    });
  }
  if (!has_time) return false;
  if (field_ == kHour)
    return map([](int64_t, int64_t local) { return SinceFirstDay(local) / kMicrosPerHour % 24; });
  if (field_ == kMinute)
    return map([](int64_t, int64_t local) { return SinceFirstDay(local) / kMicrosPerMinute % 60; });
  return field_ == kSecond &&
         map([](int64_t, int64_t local) { return SinceFirstDay(local) % kMicrosPerMinute; });
}

bool CalendarLoops::Truncate(std::string_view field, const TimeZone* zone, const Vector& values,
                             size_t row_count, Vector* out) {
  using enum DateTimeField;
  if (!Prepare(field, zone, row_count) || field_ < kSecond || field_ > kYear) return false;
  if (field_ < kDay) {
    const int64_t unit = field_ == kHour     ? kMicrosPerHour
                         : field_ == kMinute ? kMicrosPerMinute
                                             : kMicrosPerSecond;
    return MapMoments(values, row_count, out, [unit](int64_t moment, int64_t local) {
      return moment - SinceFirstDay(local) % unit;
    });
  }
  return MapMoments(
      values, row_count, out, [field, zone, days = results_.data()](int64_t moment, int64_t local) {
        const int64_t number = DayNumberOf(local);
        Day& day = days[number % kRememberedDayCount];
        if (day.number != number) [[unlikely]] {
          day = {number, *(zone == nullptr ? TruncateTimestamp(field, moment)
                                           : TruncateTimestamptz(field, moment, *zone))};
        }
        return day.result;
      });
}

}  // namespace helios::expr
