// MySQL's functions of dates and times. What is no date gives NULL.

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include "common/expr/kernel/datetime_call.h"
#include "common/expr/kernel/families.h"
#include "common/types/datetime/fields.h"
#include "common/types/datetime/io.h"
#include "common/types/text.h"
#include "dialect/mysql/functions/kernels/families.h"
#include "dialect/mysql/rules/datetime_text.h"

namespace helios::expr {
namespace {

constexpr int32_t kDaysBeforeEpoch = 730485;  // From year 0 to 2000-01-01, as TO_DAYS counts.

int32_t DateOf(int64_t timestamp) { return DateFromTimestamp(timestamp); }

// --- conversions

std::optional<int32_t> TextToDate(std::string_view text) {
  const std::optional<MySqlDateTime> read = ReadMySqlDateTime(text);
  if (!read.has_value()) return std::nullopt;
  return DateOf(read->timestamp);
}
std::optional<int64_t> TextToTimestamp(std::string_view text) {
  const std::optional<MySqlDateTime> read = ReadMySqlDateTime(text);
  if (!read.has_value()) return std::nullopt;
  return read->timestamp;
}
std::optional<Interval> TextToTime(std::string_view text) {
  const std::optional<int64_t> time = ReadMySqlTime(text);
  if (!time.has_value()) return std::nullopt;
  return Interval{.microseconds = *time};
}

// --- parts

// The time as one number of microseconds, whatever days and months there are.
int64_t SpanOf(const Interval& time) { return static_cast<int64_t>(IntervalSpan(time)); }

template <int64_t kUnit, int64_t kCount>
int64_t ClockPart(int64_t time) {
  return std::abs(time) / kUnit % kCount;
}
constexpr int64_t kAllHours = INT64_MAX;
template <int64_t kUnit, int64_t kCount>
int64_t PartOfTime(const Interval& time) {
  return ClockPart<kUnit, kCount>(SpanOf(time));
}

Interval ClampedTime(__int128 time) {
  return {.microseconds = static_cast<int64_t>(
              std::clamp<__int128>(time, -kMySqlTimeMicrosMax, kMySqlTimeMicrosMax))};
}

// The day on which week 1 of the year begins.
int32_t FirstWeek(int32_t year, int64_t mode) {
  const bool begins_on_monday = (mode & 1) != 0;
  const bool needs_four_days = begins_on_monday != ((mode & 4) != 0);
  const Result<int32_t> new_year = MakeDate(year, 1, 1);
  if (!new_year.ok()) return 0;
  const int32_t days_gone = (DayOfWeek(*new_year) + (begins_on_monday ? 6 : 0)) % 7;
  const bool is_first = needs_four_days ? days_gone <= 3 : days_gone == 0;
  return *new_year - days_gone + (is_first ? 0 : 7);
}

// Of infinite dates nothing is known.
template <auto kFunction>
auto Finite(int64_t timestamp) -> std::optional<decltype(kFunction(timestamp))> {
  if (!IsFiniteTimestamp(timestamp)) return std::nullopt;
  return kFunction(timestamp);
}
template <auto kFunction>
std::optional<int64_t> FiniteInMode(int64_t timestamp, int64_t mode) {
  if (!IsFiniteTimestamp(timestamp)) return std::nullopt;
  return kFunction(timestamp, mode);
}

// All parts of the zero date are 0.
CivilTime PartsOf(int64_t timestamp) {
  if (IsFiniteTimestamp(timestamp)) return CivilFromTimestamp(timestamp);
  if (timestamp > 0) return {.year = 9999, .month = 12, .day = 31};
  return {.year = 0, .month = 0, .day = 0};
}

int64_t Year(int64_t timestamp) { return PartsOf(timestamp).year; }
int64_t Month(int64_t timestamp) { return PartsOf(timestamp).month; }
int64_t Quarter(int64_t timestamp) { return (Month(timestamp) + 2) / 3; }
int64_t Day(int64_t timestamp) { return PartsOf(timestamp).day; }
int64_t DayOfYearOf(int64_t timestamp) { return DayOfYear(CivilFromTimestamp(timestamp)); }
int64_t DayOfWeekOf(int64_t timestamp) { return DayOfWeek(DateOf(timestamp)) + 1; }
int64_t Weekday(int64_t timestamp) { return (DayOfWeek(DateOf(timestamp)) + 6) % 7; }

int64_t WeekInMode(int64_t timestamp, int64_t mode) { return FindMySqlWeek(timestamp, mode).week; }
int64_t Week(int64_t timestamp) { return WeekInMode(timestamp, 0); }
int64_t IsoWeekOf(int64_t timestamp) { return WeekInMode(timestamp, 3); }
int64_t YearWeekInMode(int64_t timestamp, int64_t mode) {
  const WeekOfYear found = FindMySqlWeek(timestamp, mode | 2);
  return int64_t{found.year} * 100 + found.week;
}
int64_t YearWeek(int64_t timestamp) { return YearWeekInMode(timestamp, 0); }

// EXTRACT(YEAR_MONTH FROM d): the parts from the larger to the smaller, in as many digits each.
std::optional<int64_t> JoinParts(std::string_view unit, const CivilTime& c) {
  struct Part {
    std::string_view name;
    int64_t value;
    int64_t factor;  // By which the parts before it are moved.
  };
  const Part parts[] = {{"year", c.year, 1},
                        {"month", c.month, 100},
                        {"day", c.day, 100},
                        {"hour", c.hour, 100},
                        {"minute", c.minute, 100},
                        {"second", c.second, 100},
                        {"microsecond", c.microsecond, 1000000}};
  const size_t split = unit.find('_');
  const std::string_view first = unit.substr(0, split);
  const std::string_view last = split == std::string_view::npos ? first : unit.substr(split + 1);
  const auto* part = std::ranges::find(parts, first, &Part::name);
  int64_t value = 0;
  for (; part != std::end(parts); ++part) {
    value = value * part->factor + part->value;
    if (part->name == last) return value;
    if (value > INT64_MAX / kMicrosPerSecond) break;
  }
  return std::nullopt;
}
std::optional<int64_t> Extract(std::string_view unit, int64_t timestamp) {
  if (unit == "quarter") return Quarter(timestamp);
  if (unit == "week") return Finite<Week>(timestamp);
  return JoinParts(unit, PartsOf(timestamp));
}
std::optional<int64_t> ExtractFromTime(std::string_view unit, const Interval& time) {
  const int64_t span = ClampedTime(IntervalSpan(time)).microseconds;
  CivilTime parts = CivilFromTimestamp(std::abs(span));
  parts.hour = static_cast<int32_t>(std::abs(span) / kMicrosPerHour);
  const std::optional<int64_t> value = JoinParts(unit, parts);
  return value.has_value() && span < 0 ? -*value : value;
}

// --- sums

// '1:30' MINUTE_SECOND: the numbers of a text are those of the last units.
std::optional<Interval> IntervalOfText(std::string_view text, std::string_view unit) {
  constexpr std::string_view kUnits[] = {"day", "hour", "minute", "second", "microsecond"};
  constexpr int64_t kLengths[] = {kMicrosPerDay, kMicrosPerHour, kMicrosPerMinute, kMicrosPerSecond,
                                  1};
  constexpr int64_t kAmountMax = 10'000'000;  // More days than there are, and no overflow.
  std::array<int64_t, 5> numbers = {};
  size_t count = 0;
  const bool is_negative = TrimSpaces(text).starts_with('-');
  for (size_t at = 0; at < text.size() && count < numbers.size();) {
    const auto read = std::from_chars(text.data() + at, text.data() + text.size(), numbers[count]);
    if (read.ec != std::errc()) {
      ++at;
      continue;
    }
    const size_t end = static_cast<size_t>(read.ptr - text.data());
    if (numbers[count] < -kAmountMax || numbers[count] > kAmountMax) return std::nullopt;
    numbers[count] = std::abs(numbers[count]);
    // '1.5' has half a second, not five microseconds.
    if (count > 0 && text[at - 1] == '.' && unit.ends_with("microsecond")) {
      for (size_t digits = end - at; digits < 6; ++digits) numbers[count] *= 10;
    }
    ++count;
    at = end;
  }
  const int64_t sign = is_negative ? -1 : 1;
  const size_t split = unit.find('_');
  if (unit == "year_month") {
    const int64_t months = count > 1 ? numbers[0] * 12 + numbers[1] : numbers[0];
    return Interval{.months = static_cast<int32_t>(sign * months)};
  }
  const auto* const first = std::ranges::find(kUnits, unit.substr(0, split));
  const auto* const last = std::ranges::find(kUnits, unit.substr(split + 1));
  if (first >= last || last == std::end(kUnits)) return std::nullopt;
  const size_t wanted = static_cast<size_t>(last - first) + 1;
  if (count > wanted) return std::nullopt;
  Interval interval;
  for (size_t i = 0; i < count; ++i) {
    const size_t place = static_cast<size_t>(last - std::begin(kUnits)) + 1 - count + i;
    interval.microseconds += sign * numbers[i] * kLengths[place];
  }
  return interval;
}

std::optional<Interval> IntervalOf(double amount, std::string_view unit) {
  const double whole = std::round(amount);
  constexpr double kSecondsMax = 4e11;  // From the first day to the last.
  if (unit == "second" || unit == "microsecond") {
    const double length = unit == "second" ? amount * 1e6 : whole;
    if (!(std::abs(length) < kSecondsMax * 1e6)) return std::nullopt;
    return Interval{.microseconds = static_cast<int64_t>(std::round(length))};
  }
  if (!(std::abs(whole) < INT32_MAX)) return std::nullopt;
  const auto count = static_cast<int32_t>(whole);
  if (unit == "minute") return Interval{.microseconds = count * kMicrosPerMinute};
  if (unit == "hour") return Interval{.microseconds = count * kMicrosPerHour};
  if (unit == "day") return Interval{.days = count};
  constexpr int32_t kMost = INT32_MAX / 12;
  if (std::abs(count) > kMost) return std::nullopt;
  if (unit == "week") return Interval{.days = count * 7};
  if (unit == "month") return Interval{.months = count};
  if (unit == "quarter") return Interval{.months = count * 3};
  if (unit == "year") return Interval{.months = count * 12};
  return IntervalOfText(std::to_string(count), unit);
}
std::optional<Interval> MakeIntervalOfText(std::string_view text, std::string_view unit) {
  if (unit.find('_') != std::string_view::npos) return IntervalOfText(text, unit);
  const double amount = LeadingNumber(text);
  return IntervalOf(unit == "second" ? amount : std::trunc(amount), unit);
}
std::optional<Interval> MakeIntervalOfInt8(int64_t amount, std::string_view unit) {
  return IntervalOf(static_cast<double>(amount), unit);
}

// MySQL's calendar has the years from 1 to 9999.
bool IsInCalendar(int64_t timestamp) {
  constexpr int64_t kFirstDay = -730119, kEndDay = 2921940;
  return timestamp >= kFirstDay * kMicrosPerDay && timestamp < kEndDay * kMicrosPerDay;
}

std::optional<int64_t> AddToTimestamp(int64_t timestamp, const Interval& interval) {
  const Result<int64_t> sum = AddInterval(timestamp, interval);
  if (!sum.ok() || !IsInCalendar(*sum)) return std::nullopt;
  return *sum;
}
std::optional<int64_t> AddTimeToDate(int32_t date, const Interval& interval) {
  if (!IsFiniteDate(date)) return std::nullopt;
  return AddToTimestamp(date * kMicrosPerDay, interval);
}
std::optional<int32_t> AddDaysToDate(int32_t date, const Interval& interval) {
  const std::optional<int64_t> sum = AddTimeToDate(date, interval);
  if (!sum.has_value()) return std::nullopt;
  return DateOf(*sum);
}
std::optional<Interval> AddToTime(const Interval& time, const Interval& interval) {
  const __int128 sum = IntervalSpan(time) + IntervalSpan(interval);
  if (sum < -kMySqlTimeMicrosMax || sum > kMySqlTimeMicrosMax) return std::nullopt;
  return ClampedTime(sum);
}
Interval AddTimes(const Interval& left, const Interval& right) {
  return ClampedTime(IntervalSpan(left) + IntervalSpan(right));
}

// As long as what the text has and the unit adds.
template <bool kIsOfClock>
std::optional<std::string> AddToText(std::string_view text, const Interval& interval) {
  const std::optional<MySqlDateTime> date = ReadMySqlDateTime(text, MySqlReading::kBeginning);
  if (!date.has_value()) return std::nullopt;
  const std::optional<int64_t> sum = AddToTimestamp(date->timestamp, interval);
  if (!sum.has_value()) return std::nullopt;
  return kIsOfClock || date->has_time ? MySqlDateTimeText(*sum, -1) : MySqlDateText(DateOf(*sum));
}

// Whether a text that may be a time is a date with a time.
bool HasDateAndTime(std::string_view text) {
  const std::optional<MySqlDateTime> date = ReadMySqlDateTime(text, MySqlReading::kBeginning);
  return date.has_value() && date->has_time;
}

std::optional<std::string> AddTimeToText(std::string_view text, const Interval& time) {
  if (HasDateAndTime(text)) return AddToText<true>(text, time);
  const std::optional<int64_t> first = ReadMySqlTime(text, MySqlReading::kBeginning);
  if (!first.has_value()) return std::nullopt;
  return MySqlTimeText(AddTimes({.microseconds = *first}, time).microseconds, -1);
}

// Cuts digits of a second, where PostgreSQL rounds.
int64_t CutTime(int64_t timestamp, int32_t digits) {
  if (!IsFiniteTimestamp(timestamp)) return timestamp;
  int64_t step = 1;
  for (int32_t i = digits; i < 6; ++i) step *= 10;
  const int64_t rest = timestamp % step;
  return timestamp - (rest < 0 ? rest + step : rest);
}

// --- differences

bool AreFinite(int64_t left, int64_t right) {
  return IsFiniteTimestamp(left) && IsFiniteTimestamp(right);
}

std::optional<int64_t> DateDiff(int64_t left, int64_t right) {
  if (!AreFinite(left, right)) return std::nullopt;
  return int64_t{DateOf(left)} - DateOf(right);
}

std::optional<Interval> TimeDiff(int64_t left, int64_t right) {
  if (!AreFinite(left, right)) return std::nullopt;
  return ClampedTime(__int128{left} - right);
}
// Both must be times, or both dates.
std::optional<Interval> TimeDiffOfTexts(std::string_view left, std::string_view right) {
  if (HasDateAndTime(left) != HasDateAndTime(right)) return std::nullopt;
  constexpr MySqlReading kReading = MySqlReading::kBeginning;
  if (HasDateAndTime(left)) {
    return TimeDiff(ReadMySqlDateTime(left, kReading)->timestamp,
                    ReadMySqlDateTime(right, kReading)->timestamp);
  }
  const std::optional<int64_t> a = ReadMySqlTime(left, kReading),
                               b = ReadMySqlTime(right, kReading);
  if (!a.has_value() || !b.has_value()) return std::nullopt;
  return ClampedTime(*a - *b);
}

// Whole months between the two.
int64_t MonthsBetween(int64_t from, int64_t to) {
  if (from > to) return -MonthsBetween(to, from);
  const CivilTime a = CivilFromTimestamp(from), b = CivilFromTimestamp(to);
  const int64_t months = (b.year - a.year) * 12 + (b.month - a.month);
  const bool is_complete =
      b.day > a.day || (b.day == a.day && TimeOfTimestamp(to) >= TimeOfTimestamp(from));
  return is_complete ? months : months - 1;
}

std::optional<int64_t> TimestampDiff(std::string_view unit, int64_t from, int64_t to) {
  if (!AreFinite(from, to)) return std::nullopt;
  if (unit == "month") return MonthsBetween(from, to);
  if (unit == "quarter") return MonthsBetween(from, to) / 3;
  if (unit == "year") return MonthsBetween(from, to) / 12;
  const int64_t length = unit == "microsecond" ? 1
                         : unit == "second"    ? kMicrosPerSecond
                         : unit == "minute"    ? kMicrosPerMinute
                         : unit == "hour"      ? kMicrosPerHour
                         : unit == "day"       ? kMicrosPerDay
                         : unit == "week"      ? 7 * kMicrosPerDay
                                               : 0;
  if (length == 0) return std::nullopt;
  return (to - from) / length;
}

// --- numbers of days and seconds

int64_t ToDays(int64_t timestamp) { return int64_t{DateOf(timestamp)} + kDaysBeforeEpoch; }
std::optional<int32_t> FromDays(int64_t days) {
  if (days < 366) return kDateNegativeInfinity;
  if (days > 3652424) return std::nullopt;
  return static_cast<int32_t>(days - kDaysBeforeEpoch);
}
int64_t ToSeconds(int64_t timestamp) {
  return ToDays(timestamp) * 86400 + TimeOfTimestamp(timestamp) / kMicrosPerSecond;
}
int64_t TimeToSeconds(const Interval& time) { return SpanOf(time) / kMicrosPerSecond; }
Interval SecondsToTime(double seconds) {
  constexpr double kTooMany = 1e7;
  return ClampedTime(std::llround(std::fmax(std::fmin(seconds, kTooMany), -kTooMany) * 1e6));
}
int32_t LastDay(int64_t timestamp) {
  const CivilTime civil = CivilFromTimestamp(timestamp);
  return DateOf(timestamp) - civil.day + DaysInMonth(civil.year, civil.month);
}
std::optional<int32_t> MakeDateOfYear(int64_t year, int64_t day) {
  if (day < 1 || day > 3652424 || year < 0 || year > 9999) return std::nullopt;
  if (year < 100) year += year < 70 ? 2000 : 1900;
  const Result<int32_t> date = MakeDate(static_cast<int32_t>(year), 1, 1);
  if (!date.ok()) return std::nullopt;
  return AddDaysToDate(*date, {.days = static_cast<int32_t>(day) - 1});
}
std::optional<Interval> MakeTimeOf(int64_t hour, int64_t minute, double second) {
  if (minute < 0 || minute > 59 || !(second >= 0 && second < 60)) return std::nullopt;
  const int64_t rest = minute * kMicrosPerMinute + std::llround(second * 1e6);
  return ClampedTime(__int128{hour} * kMicrosPerHour + (hour < 0 ? -rest : rest));
}

constexpr int64_t kUnixEpochMicros = kUnixEpochDays * kMicrosPerDay;

constexpr int64_t kUnixSecondsMax = 32536771199;  // In the year 3001.

// 0 for a time outside the range.
int64_t UnixMicros(FunctionCall& call, int64_t local) {
  const Result<int64_t> utc = TimestamptzFromTimestamp(local, ZoneOf(call));
  if (!utc.ok() || !IsInCalendar(*utc)) return 0;
  const int64_t micros = *utc + kUnixEpochMicros;
  return micros < 0 || micros / kMicrosPerSecond > kUnixSecondsMax ? 0 : micros;
}
int64_t UnixTimestamp(FunctionCall& call, int64_t local) {
  return UnixMicros(call, local) / kMicrosPerSecond;
}
Numeric FineUnixTimestamp(FunctionCall& call, int64_t local) {
  return Numeric::FromParts(UnixMicros(call, local), 6);
}
std::optional<int64_t> FromUnixTime(FunctionCall& call, double seconds) {
  if (!(seconds >= 0 && seconds <= kUnixSecondsMax)) return std::nullopt;
  const auto utc = static_cast<int64_t>(std::round(seconds * 1e6)) - kUnixEpochMicros;
  const Result<int64_t> local = TimestampFromTimestamptz(utc, ZoneOf(call));
  if (!local.ok()) return std::nullopt;
  return *local;
}

const TimeZone* FindZone(const FunctionCall& call, std::string_view name) {
  if (name == "SYSTEM") return &ZoneOf(call);
  const std::optional<int32_t> offset = ParseZoneOffset(name);
  return offset.has_value() ? &TimeZone::Fixed(*offset) : TimeZone::Find(name);
}
std::optional<int64_t> ConvertZone(FunctionCall& call, int64_t timestamp, std::string_view from,
                                   std::string_view to) {
  const TimeZone* const source = FindZone(call, from);
  const TimeZone* const target = FindZone(call, to);
  if (source == nullptr || target == nullptr || !IsFiniteTimestamp(timestamp)) return std::nullopt;
  const Result<int64_t> utc = TimestamptzFromTimestamp(timestamp, *source);
  if (!utc.ok()) return std::nullopt;
  const Result<int64_t> local = TimestampFromTimestamptz(*utc, *target);
  if (!local.ok()) return std::nullopt;
  return *local;
}

// Periods are months: 202401.
Result<int64_t> MonthsOfPeriod(int64_t period, std::string_view function) {
  if (period < 1 || period > INT32_MAX || period % 100 < 1 || period % 100 > 12) {
    return Error(ErrorCode::kInvalidParameterValue).Message("Incorrect arguments to {}", function);
  }
  int64_t year = period / 100;
  if (year < 100) year += year < 70 ? 2000 : 1900;
  return year * 12 + period % 100 - 1;
}
Result<int64_t> PeriodAdd(int64_t period, int64_t months) {
  HELIOS_TRY(int64_t sum, MonthsOfPeriod(period, "period_add"));
  sum += std::clamp<int64_t>(months, INT32_MIN, INT32_MAX);
  return sum / 12 * 100 + sum % 12 + 1;
}
Result<int64_t> PeriodDiff(int64_t left, int64_t right) {
  HELIOS_TRY(const int64_t later, MonthsOfPeriod(left, "period_diff"));
  HELIOS_TRY(const int64_t earlier, MonthsOfPeriod(right, "period_diff"));
  return later - earlier;
}

constexpr KernelEntry kEntries[] = {
    {"mysql_hour", Map<PartOfTime<kMicrosPerHour, kAllHours>>},
    {"mysql_minute", Map<PartOfTime<kMicrosPerMinute, 60>>},
    {"mysql_second", Map<PartOfTime<kMicrosPerSecond, 60>>},
    {"mysql_microsecond", Map<PartOfTime<1, kMicrosPerSecond>>},
    {"mysql_text_date", Map<TextToDate>},
    {"mysql_text_timestamp", Map<TextToTimestamp>},
    {"mysql_text_time", Map<TextToTime>},
    {"mysql_year", Map<Year>},
    {"mysql_month", Map<Month>},
    {"mysql_quarter", Map<Quarter>},
    {"mysql_day", Map<Day>},
    {"mysql_dayofyear", Map<Finite<DayOfYearOf>>},
    {"mysql_dayofweek", Map<Finite<DayOfWeekOf>>},
    {"mysql_weekday", Map<Finite<Weekday>>},
    {"mysql_week", Map<Finite<Week>>},
    {"mysql_week_mode", Map<FiniteInMode<WeekInMode>>},
    {"mysql_weekofyear", Map<Finite<IsoWeekOf>>},
    {"mysql_yearweek", Map<Finite<YearWeek>>},
    {"mysql_yearweek_mode", Map<FiniteInMode<YearWeekInMode>>},
    {"mysql_extract", Map<Extract>},
    {"mysql_extract_time", Map<ExtractFromTime>},
    {"mysql_make_interval", Map<IntervalOf>},
    {"mysql_make_interval_text", Map<MakeIntervalOfText>},
    {"mysql_make_interval_int8", Map<MakeIntervalOfInt8>},
    {"mysql_add_timestamp", Map<AddToTimestamp>},
    {"mysql_addtime", Map<AddTimes>},
    {"mysql_addtime_text", Map<AddTimeToText>},
    {"mysql_add_time_date", Map<AddTimeToDate>},
    {"mysql_add_days_date", Map<AddDaysToDate>},
    {"mysql_add_interval", Map<AddToTime>},
    {"mysql_add_time_text", Map<AddToText<true>>},
    {"mysql_add_days_text", Map<AddToText<false>>},
    {"mysql_cut_time", Map<CutTime>},
    {"mysql_datediff", Map<DateDiff>},
    {"mysql_timediff", Map<TimeDiff>},
    {"mysql_timediff_text", Map<TimeDiffOfTexts>},
    {"mysql_timestampdiff", Map<TimestampDiff>},
    {"mysql_to_days", Map<Finite<ToDays>>},
    {"mysql_from_days", Map<FromDays>},
    {"mysql_to_seconds", Map<Finite<ToSeconds>>},
    {"mysql_time_to_sec", Map<TimeToSeconds>},
    {"mysql_sec_to_time", Map<SecondsToTime>},
    {"mysql_last_day", Map<Finite<LastDay>>},
    {"mysql_makedate", Map<MakeDateOfYear>},
    {"mysql_maketime", Map<MakeTimeOf>},
    {"mysql_unix_timestamp", Map<UnixTimestamp>},
    {"mysql_unix_timestamp_fine", Map<FineUnixTimestamp>},
    {"mysql_from_unixtime", Map<FromUnixTime>},
    {"mysql_convert_tz", Map<ConvertZone>},
    {"mysql_period_add", Map<PeriodAdd>},
    {"mysql_period_diff", Map<PeriodDiff>},
};

}  // namespace

WeekOfYear FindMySqlWeek(int64_t timestamp, int64_t mode) {
  const int32_t date = DateOf(timestamp);
  int32_t year = CivilFromDays(date).year;
  const bool counts_years_of_weeks = (mode & 2) != 0;
  if (date < FirstWeek(year, mode)) {
    if (!counts_years_of_weeks) return {year, 0};
    --year;
  } else if (counts_years_of_weeks && date >= FirstWeek(year + 1, mode)) {
    ++year;
  }
  return {year, (date - FirstWeek(year, mode)) / 7 + 1};
}

std::span<const KernelEntry> MySqlDateKernels() { return kEntries; }

}  // namespace helios::expr
