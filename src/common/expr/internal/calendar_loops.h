#pragma once

#include <string_view>
#include <vector>

#include "common/types/datetime/fields.h"
#include "common/types/datetime/zone.h"
#include "common/types/vector.h"

namespace helios::expr {

// extract() and date_trunc() for many rows. What depends on the day alone comes from the functions
// of single values, and is remembered. False: some row needs those, and `out` holds anything.
//
// Thread safety: none.
class CalendarLoops {
 public:
  // Of dates, intervals and timestamps. `zone` is null unless they have one. Gives scaled numerics.
  bool Extract(std::string_view field, Oid type, const TimeZone* zone, const Vector& values,
               size_t row_count, Vector* out);
  // Of timestamps. `out` has its NULLs already.
  bool Truncate(std::string_view field, const TimeZone* zone, const Vector& values,
                size_t row_count, Vector* out);

 private:
  struct Day {
    int64_t number = INT64_MIN;
    int64_t result = 0;
  };

  bool Prepare(std::string_view field, const TimeZone* zone, size_t row_count);
  int64_t OffsetAt(int64_t utc);
  template <typename Compute>
  bool MapMoments(const Vector& values, size_t row_count, Vector* out, Compute compute);

  DateTimeField field_ = DateTimeField::kEpoch;
  const TimeZone* zone_ = nullptr;
  // Both by the lowest bits of the day's number.
  std::vector<Day> results_;
  std::vector<Day> offsets_;
};

}  // namespace helios::expr
