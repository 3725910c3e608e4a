#include "common/types/extent.h"

#include <algorithm>
#include <cmath>

#include "common/types/numeric/numeric.h"
#include "common/types/range.h"

namespace helios {

namespace {

uint64_t PlaceOfInteger(int64_t number) {
  return static_cast<uint64_t>(number) ^ (uint64_t{1} << 63);
}

uint64_t PlaceOfNumeric(std::string_view bytes) {
  const double number = Numeric::Decode(bytes).ToDouble();
  return std::isnan(number) ? UINT64_MAX : PlaceOf(number);
}

}  // namespace

uint64_t PlaceOf(double number) {
  constexpr double kScale = 0x1p24, kPlaceMax = 0x1p62;
  return PlaceOfInteger(static_cast<int64_t>(std::clamp(number * kScale, -kPlaceMax, kPlaceMax)));
}

std::optional<Extent> ExtentOfRanges(std::string_view ranges, int64_t unit) {
  RangeBound lower;
  RangeBound upper;
  Range first;
  if (!FindExtent(ranges, &lower, &upper) || !TakeRange(&ranges, &first)) return std::nullopt;
  Extent extent;
  if (first.form == Range::Form::kTyped) return extent;
  const auto place_of = [&](const RangeBound& bound) {
    if (!bound.bytes.empty()) return PlaceOfNumeric(bound.bytes);
    // An open end lies just above the number before it, where an open beginning there lies too.
    const bool is_before = !bound.is_lower && !bound.is_inclusive && bound.number > INT64_MIN;
    const int64_t number = bound.number - (is_before ? 1 : 0);
    return PlaceOfInteger(number / unit - (number % unit < 0 ? 1 : 0));
  };
  if (!lower.is_infinite) extent.first = place_of(lower);
  if (!upper.is_infinite) extent.last = std::max(extent.first, place_of(upper));
  return extent;
}

Extent ExtentOfElement(const Value& element) {
  uint64_t place = 0;
  switch (element.type().oid) {
    case type_oid::kInt4:
    case type_oid::kDate:
      place = PlaceOfInteger(element.As<int32_t>());
      break;
    case type_oid::kInt8:
    case type_oid::kTimestamp:
    case type_oid::kTimestamptz:
      place = PlaceOfInteger(element.As<int64_t>());
      break;
    case type_oid::kNumeric:
      place = PlaceOfNumeric(element.bytes());
      break;
    default:
      return {};
  }
  return {place, place};
}

}  // namespace helios
