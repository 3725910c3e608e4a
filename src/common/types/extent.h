#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "common/types/value.h"

namespace helios {

// A closed stretch of a line of 2^64 places. Values that have a point in common get extents that
// have a place in common, so extents can stand for them wherever too many hits do no harm.
struct Extent {
  uint64_t first = 0;
  uint64_t last = UINT64_MAX;
};

// Keeps the order, and tells numbers apart that differ by 2^-24. Requires: it is no NaN.
uint64_t PlaceOf(double number);

// Of a range or multirange. Nothing: it is empty. `unit`: so many integers share a place.
std::optional<Extent> ExtentOfRanges(std::string_view ranges, int64_t unit = 1);
// Of a value of a range's subtype. Requires: it is not NULL.
Extent ExtentOfElement(const Value& element);

}  // namespace helios
