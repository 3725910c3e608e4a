// MySQL's functions of dates and times. What is no date gives NULL.

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include "expr/internal/datetime_call.h"
#include "expr/internal/families.h"
#include "expr/internal/mysql_families.h"
#include "types/datetime/fields.h"
#include "types/datetime/io.h"
#include "types/datetime/mysql_text.h"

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
int64_t PartOfTime(int64_t time) {
  return ClockPart<kUnit, kCount>(time);
}
template <int64_t kUnit, int64_t kCount>
int64_t PartOfInterval(const Interval& time) {
  return ClockPart<kUnit, kCount>(SpanOf(time));
}
template <int64_t kUnit, int64_t kCount>
std::optional<int64_t> PartOfTimestamp(int64_t timestamp) {
  if (!IsFiniteTimestamp(timestamp)) return std::nullopt;
  return ClockPart<kUnit, kCount>(TimeOfTimestamp(timestamp));
}
template <int64_t kUnit, int64_t kCount>
std::optional<int64_t> PartOfText(std::string_view text) {
  const std::optional<int64_t> time = ReadMySqlTime(text);
  if (!time.has_value()) return std::nullopt;
  return ClockPart<kUnit, kCount>(*time);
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

int64_t Year(int64_t timestamp) { return CivilFromTimestamp(timestamp).year; }
int64_t Month(int64_t timestamp) { return CivilFromTimestamp(timestamp).month; }
int64_t Quarter(int64_t timestamp) { return (Month(timestamp) + 2) / 3; }
int64_t Day(int64_t timestamp) { return CivilFromTimestamp(timestamp).day; }
int64_t DayOfYearOf(int64_t timestamp) { return DayOfYear(CivilFromTimestamp(timestamp)); }
int64_t DayOfWeekOf(int64_t timestamp) { return DayOfWeek(DateOf(timestamp)) + 1; }
int64_t Weekday(int64_t timestamp) { return (DayOfWeek(DateOf(timestamp)) + 6) % 7; }
int32_t DatePart(int64_t timestamp) { return DateOf(timestamp); }
Interval TimePart(int64_t timestamp) { return {.microseconds = TimeOfTimestamp(timestamp)}; }

int64_t WeekInMode(int64_t timestamp, int64_t mode) { return FindMySqlWeek(timestamp, mode).week; }
int64_t Week(int64_t timestamp) { return WeekInMode(timestamp, 0); }
int64_t IsoWeekOf(int64_t timestamp) { return WeekInMode(timestamp, 3); }
int64_t YearWeekInMode(int64_t timestamp, int64_t mode) {
  const WeekOfYear found = FindMySqlWeek(timestamp, mode | 2);
  return int64_t{found.year} * 100 + found.week;
}
int64_t YearWeek(int64_t timestamp) { return YearWeekInMode(timestamp, 0); }

// EXTRACT(YEAR_MONTH FROM d): the parts from the larger to the smaller, in as many digits each.
std::optional<int64_t> Extract(std::string_view unit, int64_t timestamp) {
  if (!IsFiniteTimestamp(timestamp)) return std::nullopt;
  struct Part {
    std::string_view name;
    int64_t value;
    int64_t factor;  // By which the parts before it are moved.
  };
  const CivilTime c = CivilFromTimestamp(timestamp);
  const Part parts[] = {{"year", c.year, 1},
                        {"month", c.month, 100},
                        {"day", c.day, 100},
                        {"hour", c.hour, 100},
                        {"minute", c.minute, 100},
                        {"second", c.second, 100},
                        {"microsecond", c.microsecond, 1000000}};
  if (unit == "quarter") return Quarter(timestamp);
  if (unit == "week") return Week(timestamp);
  const size_t split = unit.find('_');
  const std::string_view first = unit.substr(0, split);
  const std::string_view last = split == std::string_view::npos ? first : unit.substr(split + 1);
  const auto* part = std::ranges::find(parts, first, &Part::name);
  HELIOS_CHECK(part != std::end(parts));  // The parser knows the units.
  int64_t value = part->value;
  while (part->name != last) {
    ++part;
    value = value * part->factor + part->value;
  }
  return value;
}
std::optional<int64_t> ExtractFromText(std::string_view unit, std::string_view text) {
  const std::optional<int64_t> timestamp = TextToTimestamp(text);
  if (!timestamp.has_value()) return std::nullopt;
  return Extract(unit, *timestamp);
}

// --- sums

// '1:30' MINUTE_SECOND: the numbers of a text are those of the last units.
std::optional<Interval> IntervalOfText(std::string_view text, std::string_view unit) {
  constexpr std::string_view kUnits[] = {"day", "hour", "minute", "second", "microsecond"};
  constexpr int64_t kLengths[] = {kMicrosPerDay, kMicrosPerHour, kMicrosPerMinute, kMicrosPerSecond,
                                  1};
  std::array<int64_t, 5> numbers = {};
  size_t count = 0;
  const bool is_negative = text.find('-') != std::string_view::npos;
  for (size_t at = 0; at < text.size() && count < numbers.size();) {
    const auto read = std::from_chars(text.data() + at, text.data() + text.size(), numbers[count]);
    if (read.ec != std::errc()) {
      ++at;
      continue;
    }
    const size_t end = static_cast<size_t>(read.ptr - text.data());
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
  if (!(std::abs(whole) < INT32_MAX)) return std::nullopt;
  const auto count = static_cast<int32_t>(whole);
  if (unit == "second")
    return Interval{.microseconds = static_cast<int64_t>(std::round(amount * 1e6))};
  if (unit == "microsecond") return Interval{.microseconds = count};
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
  return IntervalOf(LeadingNumber(text), unit);
}
std::optional<Interval> MakeIntervalOfInt8(int64_t amount, std::string_view unit) {
  return IntervalOf(static_cast<double>(amount), unit);
}

std::optional<int64_t> AddToTimestamp(int64_t timestamp, const Interval& interval) {
  const Result<int64_t> sum = AddInterval(timestamp, interval);
  if (!sum.ok()) return std::nullopt;
  return *sum;
}
std::optional<int64_t> AddToInstant(FunctionCall& call, int64_t instant, const Interval& interval) {
  const Result<int64_t> sum = AddIntervalZoned(instant, interval, ZoneOf(call));
  if (!sum.ok()) return std::nullopt;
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
  const Result<Interval> sum = AddIntervals(time, interval);
  if (!sum.ok()) return std::nullopt;
  return *sum;
}

std::string FormatIso(int64_t timestamp) {
  std::string text;
  FormatTimestamp(timestamp, DateStyle::kIso, DateOrder::kYmd, &text);
  return text;
}
// As long as what the text has and the unit adds.
template <bool kIsOfClock>
std::optional<std::string> AddToText(std::string_view text, const Interval& interval) {
  const std::optional<MySqlDateTime> date = ReadMySqlDateTime(text);
  if (!date.has_value()) return std::nullopt;
  const std::optional<int64_t> sum = AddToTimestamp(date->timestamp, interval);
  if (!sum.has_value()) return std::nullopt;
  constexpr size_t kDateBytes = 10;
  std::string result = FormatIso(*sum);
  if (!kIsOfClock && !date->has_time) result.resize(std::min(result.size(), kDateBytes));
  return result;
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
  return Interval{.microseconds = left - right};
}
std::optional<Interval> TimeDiffOfTimes(const Interval& left, const Interval& right) {
  return Interval{.microseconds = SpanOf(left) - SpanOf(right)};
}
std::optional<Interval> TimeDiffOfTexts(std::string_view left, std::string_view right) {
  const std::optional<MySqlDateTime> l = ReadMySqlDateTime(left), r = ReadMySqlDateTime(right);
  if (l.has_value() && r.has_value()) return TimeDiff(l->timestamp, r->timestamp);
  const std::optional<int64_t> a = ReadMySqlTime(left), b = ReadMySqlTime(right);
  if (!a.has_value() || !b.has_value()) return std::nullopt;
  return Interval{.microseconds = *a - *b};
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
  if (days < 366 || days > 3652424) return std::nullopt;
  return static_cast<int32_t>(days - kDaysBeforeEpoch);
}
int64_t ToSeconds(int64_t timestamp) {
  return ToDays(timestamp) * 86400 + TimeOfTimestamp(timestamp) / kMicrosPerSecond;
}
int64_t TimeToSeconds(const Interval& time) { return SpanOf(time) / kMicrosPerSecond; }
int64_t ClockToSeconds(int64_t time) { return time / kMicrosPerSecond; }
std::optional<int64_t> TextToSeconds(std::string_view text) {
  const std::optional<int64_t> time = ReadMySqlTime(text);
  if (!time.has_value()) return std::nullopt;
  return *time / kMicrosPerSecond;
}
Interval SecondsToTime(int64_t seconds) {
  constexpr int64_t kMost = 838 * 3600 + 59 * 60 + 59;
  return {.microseconds = std::clamp(seconds, -kMost, kMost) * kMicrosPerSecond};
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
  return *date + static_cast<int32_t>(day) - 1;
}
std::optional<Interval> MakeTimeOf(int64_t hour, int64_t minute, double second) {
  if (minute < 0 || minute > 59 || second < 0 || second >= 60 || std::abs(hour) > 838) {
    return std::nullopt;
  }
  const int64_t time = std::abs(hour) * kMicrosPerHour + minute * kMicrosPerMinute +
                       static_cast<int64_t>(std::round(second * 1e6));
  return Interval{.microseconds = hour < 0 ? -time : time};
}

constexpr int64_t kUnixEpochMicros = kUnixEpochDays * kMicrosPerDay;

std::optional<int64_t> UnixTimestamp(FunctionCall& call, int64_t local) {
  const Result<int64_t> utc = TimestamptzFromTimestamp(local, ZoneOf(call));
  if (!utc.ok()) return std::nullopt;
  return std::max<int64_t>((*utc + kUnixEpochMicros) / kMicrosPerSecond, 0);
}
std::optional<int64_t> FromUnixTime(FunctionCall& call, double seconds) {
  constexpr double kMost = 32536771199;
  if (!(seconds >= 0 && seconds <= kMost)) return std::nullopt;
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
  if (source == nullptr || target == nullptr) return std::nullopt;
  const Result<int64_t> utc = TimestamptzFromTimestamp(timestamp, *source);
  if (!utc.ok()) return std::nullopt;
  const Result<int64_t> local = TimestampFromTimestamptz(*utc, *target);
  if (!local.ok()) return std::nullopt;
  return *local;
}

// Periods are months: 202401.
int64_t MonthsOfPeriod(int64_t period) {
  int64_t year = period / 100;
  if (year < 100) year += year < 70 ? 2000 : 1900;
  return year * 12 + period % 100 - 1;
}
int64_t PeriodAdd(int64_t period, int64_t months) {
  const int64_t sum = MonthsOfPeriod(period) + months;
  return sum / 12 * 100 + sum % 12 + 1;
}
int64_t PeriodDiff(int64_t left, int64_t right) {
  return MonthsOfPeriod(left) - MonthsOfPeriod(right);
}

#define HELIOS_CLOCK_PART(name, unit, count)                             \
  {"mysql_" name "_time", Map<PartOfTime<unit, count>>},                 \
      {"mysql_" name "_interval", Map<PartOfInterval<unit, count>>},     \
      {"mysql_" name "_timestamp", Map<PartOfTimestamp<unit, count>>}, { \
    "mysql_" name "_text", Map<PartOfText<unit, count>>                  \
  }

constexpr KernelEntry kEntries[] = {
    HELIOS_CLOCK_PART("hour", kMicrosPerHour, kAllHours),
    HELIOS_CLOCK_PART("minute", kMicrosPerMinute, 60),
    HELIOS_CLOCK_PART("second", kMicrosPerSecond, 60),
    HELIOS_CLOCK_PART("microsecond", 1, kMicrosPerSecond),
    {"mysql_text_date", Map<TextToDate>},
    {"mysql_text_timestamp", Map<TextToTimestamp>},
    {"mysql_text_time", Map<TextToTime>},
    {"mysql_year", Map<Finite<Year>>},
    {"mysql_month", Map<Finite<Month>>},
    {"mysql_quarter", Map<Finite<Quarter>>},
    {"mysql_day", Map<Finite<Day>>},
    {"mysql_dayofyear", Map<Finite<DayOfYearOf>>},
    {"mysql_dayofweek", Map<Finite<DayOfWeekOf>>},
    {"mysql_weekday", Map<Finite<Weekday>>},
    {"mysql_date", Map<Finite<DatePart>>},
    {"mysql_time", Map<Finite<TimePart>>},
    {"mysql_week", Map<Finite<Week>>},
    {"mysql_week_mode", Map<FiniteInMode<WeekInMode>>},
    {"mysql_weekofyear", Map<Finite<IsoWeekOf>>},
    {"mysql_yearweek", Map<Finite<YearWeek>>},
    {"mysql_yearweek_mode", Map<FiniteInMode<YearWeekInMode>>},
    {"mysql_extract", Map<Extract>},
    {"mysql_extract_text", Map<ExtractFromText>},
    {"mysql_make_interval", Map<IntervalOf>},
    {"mysql_make_interval_text", Map<MakeIntervalOfText>},
    {"mysql_make_interval_int8", Map<MakeIntervalOfInt8>},
    {"mysql_add_timestamp", Map<AddToTimestamp>},
    {"mysql_add_instant", Map<AddToInstant>},
    {"mysql_add_time_date", Map<AddTimeToDate>},
    {"mysql_add_days_date", Map<AddDaysToDate>},
    {"mysql_add_interval", Map<AddToTime>},
    {"mysql_add_time_text", Map<AddToText<true>>},
    {"mysql_add_days_text", Map<AddToText<false>>},
    {"mysql_cut_time", Map<CutTime>},
    {"mysql_datediff", Map<DateDiff>},
    {"mysql_timediff", Map<TimeDiff>},
    {"mysql_timediff_interval", Map<TimeDiffOfTimes>},
    {"mysql_timediff_text", Map<TimeDiffOfTexts>},
    {"mysql_timestampdiff", Map<TimestampDiff>},
    {"mysql_to_days", Map<Finite<ToDays>>},
    {"mysql_from_days", Map<FromDays>},
    {"mysql_to_seconds", Map<Finite<ToSeconds>>},
    {"mysql_time_to_sec", Map<TimeToSeconds>},
    {"mysql_time_to_sec_time", Map<ClockToSeconds>},
    {"mysql_time_to_sec_text", Map<TextToSeconds>},
    {"mysql_sec_to_time", Map<SecondsToTime>},
    {"mysql_last_day", Map<Finite<LastDay>>},
    {"mysql_makedate", Map<MakeDateOfYear>},
    {"mysql_maketime", Map<MakeTimeOf>},
    {"mysql_unix_timestamp", Map<UnixTimestamp>},
    {"mysql_from_unixtime", Map<FromUnixTime>},
    {"mysql_convert_tz", Map<ConvertZone>},
    {"mysql_period_add", Map<PeriodAdd>},
    {"mysql_period_diff", Map<PeriodDiff>},
};
#undef HELIOS_CLOCK_PART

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
