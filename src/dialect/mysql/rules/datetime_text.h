// Dates and times as MySQL reads them from texts: with any signs between the parts, or none.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "common/types/datetime/datetime.h"

namespace helios {

// The longest TIME, in either direction.
inline constexpr int64_t kMySqlTimeMicrosMax = 839 * kMicrosPerHour - kMicrosPerSecond;

struct MySqlDateTime {
  int64_t timestamp = 0;  // Of the zero date, kTimestampNegativeInfinity.
  bool has_time = false;  // The text has more than a date.
};

// Expressions take what they can read, and columns refuse the text.
enum class MySqlReading : uint8_t { kWhole, kBeginning };

// '2024-1-31', '24.1.31 10:05', '20240131100500', '0000-00-00'. Nothing for other texts, and for
// days that no calendar has.
std::optional<MySqlDateTime> ReadMySqlDateTime(std::string_view text,
                                               MySqlReading reading = MySqlReading::kWhole);

// '10:05', '-300:00:00.5', '1 10:00:00', '100500', '10' (seconds); of a date with a time, the time.
// With kBeginning, a time that is too long becomes the longest one.
std::optional<int64_t> ReadMySqlTime(std::string_view text,
                                     MySqlReading reading = MySqlReading::kWhole);

// With so many digits of a second, which are cut. -1: none or all six, as the value needs them.
std::string MySqlDateText(int32_t date);
std::string MySqlDateTimeText(int64_t timestamp, int digits);
std::string MySqlTimeText(int64_t time_us, int digits);

// A year of two digits lies from 1970 to 2069.
inline int64_t YearOfTwoDigits(int64_t year) { return year + (year < 70 ? 2000 : 1900); }

}  // namespace helios
