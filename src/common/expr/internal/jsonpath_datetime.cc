#include "common/expr/internal/jsonpath_datetime.h"

#include <algorithm>
#include <cstring>

#include "common/types/datetime/by_template.h"
#include "common/types/datetime/datetime.h"
#include "common/types/json/json.h"

namespace helios::expr {
namespace {

using Kind = TemplateDateTime::Kind;

// No JSON begins so.
constexpr char kMark = '\x01';

std::string Pack(const TemplateDateTime& value) {
  std::string item(1 + sizeof(value), kMark);
  std::memcpy(item.data() + 1, &value, sizeof(value));
  return item;
}

TemplateDateTime Unpack(std::string_view item) {
  TemplateDateTime value;
  std::memcpy(&value, item.data() + 1, sizeof(value));
  return value;
}

Result<TemplateDateTime> ReadIso(std::string_view text) {
  if (text.ends_with('Z')) {
    auto value = ReadIso(fmt::format("{}+00", text.substr(0, text.size() - 1)));
    if (value.ok()) return value;
  }
  std::string_view time;
  if (text.find(':') != std::string_view::npos) {
    const bool has_fraction = text.find('.') != std::string_view::npos;
    time = has_fraction ? "HH24:MI:SS.US" : "HH24:MI:SS";
  }
  for (const std::string_view before : {"", "yyyy-mm-dd ", "yyyy-mm-dd\"T\""}) {
    if (time.empty()) break;
    for (const std::string_view zone : {"", "TZH", "TZH:TZM"}) {
      auto value = ReadByTemplate(text, fmt::format("{}{}{}", before, time, zone));
      if (value.ok()) return value;
    }
  }
  if (time.empty()) {
    auto value = ReadByTemplate(text, "yyyy-mm-dd");
    if (value.ok()) return value;
  }
  return Error(ErrorCode::kInvalidJsonDatetimeArgument)
      .Message("datetime format is not recognized: \"{}\"", text)
      .Hint("Use a datetime template argument to specify the input data format.");
}

bool IsTimeOfDay(Kind kind) { return kind == Kind::kTime || kind == Kind::kTimeTz; }
bool HasZone(Kind kind) { return kind == Kind::kTimeTz || kind == Kind::kTimestampTz; }

std::string_view ShortName(Kind kind) {
  constexpr std::string_view kNames[] = {"date", "time", "timetz", "timestamp", "timestamptz"};
  return kNames[static_cast<size_t>(kind)];
}

// Gives a value the zone that it lacks.
Status AddZone(Kind wanted, const PathZone& zone, TemplateDateTime* value) {
  if (!zone.is_known) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("cannot convert value from {} to {} without time zone usage",
                 ShortName(value->kind), ShortName(wanted))
        .Hint("Use *_tz() function for time zone support.");
  }
  const TimeZone& local = zone.zone == nullptr ? TimeZone::Utc() : *zone.zone;
  if (value->kind == Kind::kDate) value->value *= kMicrosPerDay;
  if (wanted == Kind::kTimeTz) {
    value->seconds_east = local.AtUtc(zone.now_us).seconds_east;
  } else {
    value->seconds_east = local.SecondsEastOfLocal(value->value);
    value->value -= value->seconds_east * kMicrosPerSecond;
  }
  value->kind = wanted;
  return Status::Ok();
}

template <typename T>
int Order(const T& a, const T& b) {
  return a < b ? -1 : b < a ? 1 : 0;
}

}  // namespace

Result<std::string> MakePathDateTime(std::string_view text,
                                     std::optional<std::string_view> format) {
  HELIOS_TRY(const TemplateDateTime value,
             format.has_value() ? ReadByTemplate(text, *format) : ReadIso(text));
  return Pack(value);
}

bool IsPathDateTime(std::string_view item) { return item.starts_with(kMark); }

std::string_view TypeOfPathDateTime(std::string_view item) {
  constexpr std::string_view kNames[] = {"date", "time without time zone", "time with time zone",
                                         "timestamp without time zone", "timestamp with time zone"};
  return kNames[static_cast<size_t>(Unpack(item).kind)];
}

std::string JsonOfPathDateTime(std::string_view item) {
  return JsonString(FormatIso(Unpack(item)));
}

Result<std::optional<int>> ComparePathDateTimes(std::string_view a, std::string_view b,
                                                const PathZone& zone) {
  TemplateDateTime left = Unpack(a);
  TemplateDateTime right = Unpack(b);
  if (IsTimeOfDay(left.kind) != IsTimeOfDay(right.kind)) return std::optional<int>();
  if (HasZone(left.kind) && !HasZone(right.kind)) HELIOS_TRY(AddZone(left.kind, zone, &right));
  if (HasZone(right.kind) && !HasZone(left.kind)) HELIOS_TRY(AddZone(right.kind, zone, &left));
  if (left.kind != right.kind) {
    // A date and a timestamp.
    TemplateDateTime& date = left.kind == Kind::kDate ? left : right;
    date.value *= kMicrosPerDay;
  }
  if (left.kind == Kind::kTimeTz) {
    // At the same moment, the one further east comes first.
    const int order = Order(left.value - left.seconds_east * kMicrosPerSecond,
                            right.value - right.seconds_east * kMicrosPerSecond);
    return std::optional(order != 0 ? order : Order(right.seconds_east, left.seconds_east));
  }
  return std::optional(Order(left.value, right.value));
}

Oid SqlTypeOfPathDateTime(std::string_view item) {
  constexpr Oid kTypes[] = {type_oid::kDate, type_oid::kTime, type_oid::kTimetz,
                            type_oid::kTimestamp, type_oid::kTimestamptz};
  return kTypes[static_cast<size_t>(Unpack(item).kind)];
}

Result<std::string> ConvertPathDateTime(std::string_view text, std::string_view method,
                                        int32_t digits, const PathZone& zone) {
  constexpr std::string_view kMethods[] = {"date", "time", "time_tz", "timestamp", "timestamp_tz"};
  const auto wanted = static_cast<Kind>(std::ranges::find(kMethods, method) - kMethods);
  HELIOS_TRY(TemplateDateTime value, ReadIso(text));
  if (IsTimeOfDay(wanted)
          ? value.kind == Kind::kDate || (value.kind == Kind::kTimestamp && HasZone(wanted))
          : IsTimeOfDay(value.kind)) {
    return Error(ErrorCode::kInvalidJsonDatetimeArgument)
        .Message("{} format is not recognized: \"{}\"", method, text);
  }
  if (HasZone(wanted) != HasZone(value.kind) && (HasZone(wanted) || !zone.is_known))
    HELIOS_TRY(AddZone(wanted, zone, &value));
  if (value.kind == Kind::kDate) value.value *= kMicrosPerDay;
  if (value.kind == Kind::kTimestampTz && wanted != Kind::kTimestampTz) {
    value.seconds_east =
        (zone.zone == nullptr ? TimeZone::Utc() : *zone.zone).AtUtc(value.value).seconds_east;
    value.value += value.seconds_east * kMicrosPerSecond;
  }
  const int64_t of_day = (value.value % kMicrosPerDay + kMicrosPerDay) % kMicrosPerDay;
  if (wanted == Kind::kDate) value.value = (value.value - of_day) / kMicrosPerDay;
  if (IsTimeOfDay(wanted) && !IsTimeOfDay(value.kind)) value.value = of_day;
  int64_t unit = 1;
  for (int32_t digit = std::max(digits, 0); digit < 6; ++digit) unit *= 10;
  value.value = (value.value + (value.value < 0 ? -unit : unit) / 2) / unit * unit;
  value.kind = wanted;
  if (!HasZone(wanted)) value.seconds_east = 0;
  return Pack(value);
}

}  // namespace helios::expr
