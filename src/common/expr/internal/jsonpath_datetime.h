// Dates and times among the items of a path: the method datetime() makes them, and they compare as
// such.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/types/datetime/zone.h"
#include "common/types/type.h"

namespace helios::expr {

// Whether values without a zone may be compared with others, and which zone they have then.
struct PathZone {
  bool is_known = false;           // Only to the functions jsonb_path_..._tz.
  const TimeZone* zone = nullptr;  // Null: UTC.
  int64_t now_us = 0;              // For times of day: the zone's offset is today's.
};

// The item that a text stands for. Without a template: one of the ISO formats. 22031, 22007, 22008.
Result<std::string> MakePathDateTime(std::string_view text, std::optional<std::string_view> format);
// The same as the kind that the method names, such as "time_tz", with so many digits of a second.
Result<std::string> ConvertPathDateTime(std::string_view text, std::string_view method,
                                        int32_t digits, const PathZone& zone);

// Such items are no JSON. The others work on nothing else.
bool IsPathDateTime(std::string_view item);
std::string_view TypeOfPathDateTime(std::string_view item);
// As a string of JSON.
std::string JsonOfPathDateTime(std::string_view item);
// Below, at or above 0; nothing for a date and a time of day. 0A000 where a zone is needed and not
// known.
Result<std::optional<int>> ComparePathDateTimes(std::string_view a, std::string_view b,
                                                const PathZone& zone);

// The type of SQL.
Oid SqlTypeOfPathDateTime(std::string_view item);

}  // namespace helios::expr
