#include "common/types/integer_range.h"

#include <algorithm>
#include <iterator>

namespace helios {

namespace {

namespace t = type_oid;

// The modifier of a type is its place here, from 1. New ones go to the end.
constexpr IntegerRange kRanges[] = {
    {"tinyint", {t::kInt2, 1}, -128, 127, "tinyint"},
    {"bool", {t::kInt2, 2}, -128, 127, "tinyint(1)"},
    {"tinyint_unsigned", {t::kInt2, 3}, 0, 255, "tinyint unsigned"},
    {"smallint_unsigned", {t::kInt4, 4}, 0, 65535, "smallint unsigned"},
    {"mediumint", {t::kInt4, 5}, -8388608, 8388607, "mediumint"},
    {"mediumint_unsigned", {t::kInt4, 6}, 0, 16777215, "mediumint unsigned"},
    {"int_unsigned", {t::kInt8, 7}, 0, 4294967295, "int unsigned"},
    {"bigint_unsigned", {t::kInt8, 8}, 0, INT64_MAX, "bigint unsigned"},
    {"year", {t::kInt2, 9}, 0, 2155, "year"},
};
static_assert(
    [] {
      for (size_t i = 0; i < std::size(kRanges); ++i) {
        if (kRanges[i].type.typmod != static_cast<int32_t>(i) + 1) return false;
      }
      return true;
    }(),
    "at rest: the modifiers of columns");

}  // namespace

std::span<const IntegerRange> IntegerRanges() { return kRanges; }

const IntegerRange* FindIntegerRange(std::string_view name) {
  const auto* const found = std::ranges::find(kRanges, name, &IntegerRange::name);
  return found == std::end(kRanges) ? nullptr : found;
}

const IntegerRange* RangeOf(SqlType type) {
  if (type.typmod < 1 || type.typmod > static_cast<int32_t>(std::size(kRanges))) return nullptr;
  const IntegerRange& range = kRanges[type.typmod - 1];
  return range.type.oid == type.oid ? &range : nullptr;
}

Status CheckIntegerRange(SqlType type, int64_t value) {
  const IntegerRange* const range = RangeOf(type);
  if (range == nullptr || (value >= range->first && value <= range->last)) return Status::Ok();
  return Error(ErrorCode::kNumericOutOfRange)
      .Message("value {} is out of range for type {}", value, range->shown);
}

}  // namespace helios
