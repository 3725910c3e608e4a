// Dates and times as MySQL reads them from texts: with any signs between the parts, or none.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "types/datetime/datetime.h"

namespace helios {

struct MySqlDateTime {
  int64_t timestamp = 0;
  bool has_time = false;  // The text has more than a date.
};

// '2024-1-31', '24.1.31 10:05', '20240131100500'. Nothing for other texts, for days that no
// calendar has, and for 0000-00-00.
std::optional<MySqlDateTime> ReadMySqlDateTime(std::string_view text);

// '10:05', '-300:00:00.5', '1 10:00:00', '100500', '10' (seconds); of a date with a time, the time.
std::optional<int64_t> ReadMySqlTime(std::string_view text);

}  // namespace helios
