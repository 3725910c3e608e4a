#pragma once

#include "common/types/type.h"

namespace helios {

// Whether a declared type stands for whatever type an argument has: anyelement and its kin.
constexpr bool IsPolymorphicType(Oid type) {
  switch (type) {
    case type_oid::kAnyElement:
    case type_oid::kAnyArray:
    case type_oid::kAnyNonArray:
    case type_oid::kAnyEnum:
    case type_oid::kAnyRange:
    case type_oid::kAnyMultirange:
    case type_oid::kAnyCompatible:
    case type_oid::kAnyCompatibleArray:
    case type_oid::kAnyCompatibleNonArray:
    case type_oid::kAnyCompatibleRange:
    case type_oid::kAnyCompatibleMultirange:
      return true;
    default:
      return false;
  }
}

}  // namespace helios
