#pragma once

#include <array>

#include "common/types/type.h"

namespace helios {

// A range type, with that of its multiranges and that of its bounds.
struct RangeType {
  Oid range = kInvalidOid;
  Oid multirange = kInvalidOid;
  Oid subtype = kInvalidOid;
  // Every range has the form [a,b): between two values lies a known number of others.
  bool is_discrete = false;
  PhysicalType physical = PhysicalType::kVarlen;  // Of the subtype.
  Oid order_type = kInvalidOid;  // By whose order bounds compare: the subtype below any domains.
};

inline constexpr std::array kRangeTypes = {
    RangeType{type_oid::kInt4Range, type_oid::kInt4Multirange, type_oid::kInt4, true,
              PhysicalType::kInt32, type_oid::kInt4},
    RangeType{type_oid::kNumRange, type_oid::kNumMultirange, type_oid::kNumeric, false,
              PhysicalType::kVarlen, type_oid::kNumeric},
    RangeType{type_oid::kTsRange, type_oid::kTsMultirange, type_oid::kTimestamp, false,
              PhysicalType::kInt64, type_oid::kTimestamp},
    RangeType{type_oid::kTstzRange, type_oid::kTstzMultirange, type_oid::kTimestamptz, false,
              PhysicalType::kInt64, type_oid::kTimestamptz},
    RangeType{type_oid::kDateRange, type_oid::kDateMultirange, type_oid::kDate, true,
              PhysicalType::kInt32, type_oid::kDate},
    RangeType{type_oid::kInt8Range, type_oid::kInt8Multirange, type_oid::kInt8, true,
              PhysicalType::kInt64, type_oid::kInt8},
};

// Range types of users have OIDs that tell them from all other types, since storage compares their
// values without a catalog. The rest of the OID is a number that nothing else has. The type of the
// multiranges has the same number behind another beginning.
inline constexpr Oid kUserRangeBase = 0x40000000, kUserMultirangeBase = 0x50000000,
                     kUserRangeMask = 0xf0000000;
constexpr bool IsUserRange(Oid type) { return (type & kUserRangeMask) == kUserRangeBase; }
constexpr bool IsUserMultirange(Oid type) { return (type & kUserRangeMask) == kUserMultirangeBase; }
constexpr Oid MultirangeOfUserRange(Oid range) {
  return kUserMultirangeBase | (range & ~kUserRangeMask);
}
constexpr Oid RangeOfUserMultirange(Oid multirange) {
  return kUserRangeBase | (multirange & ~kUserRangeMask);
}

// Of the built-in ones, by the type of ranges or that of multiranges; null for any other type.
// range.h finds those of users too.
constexpr const RangeType* FindRangeType(Oid type) {
  for (const RangeType& known : kRangeTypes) {
    if (known.range == type || known.multirange == type) return &known;
  }
  return nullptr;
}
// These know the types of users too.
constexpr bool IsRangeType(Oid type) {
  const RangeType* const known = FindRangeType(type);
  return known != nullptr ? known->range == type : IsUserRange(type);
}
constexpr bool IsMultirangeType(Oid type) {
  const RangeType* const known = FindRangeType(type);
  return known != nullptr ? known->multirange == type : IsUserMultirange(type);
}
constexpr bool HoldsRanges(Oid type) { return IsRangeType(type) || IsMultirangeType(type); }

}  // namespace helios
