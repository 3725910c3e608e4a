#pragma once

#include <bit>
#include <cmath>
#include <cstdint>
#include <cstring>

#include "common/types/reg_type.h"
#include "common/types/type.h"

namespace helios {

// Numbers as unsigned integers in the order of SQL: -0 is 0, and NaN is above all.
inline uint64_t OrderCodeOf(int64_t number) {
  return static_cast<uint64_t>(number) ^ uint64_t { 1 } << 63;
}
inline uint64_t OrderCodeOf(double number) {
  if (std::isnan(number)) return UINT64_MAX;
  const auto bits = std::bit_cast<int64_t>(number + 0.0);
  return static_cast<uint64_t>(bits ^ (bits >> 63 | INT64_MIN));
}

// Of a value as it lies in a vector or a row.
template <typename T>
struct OrderCoder {
  using Type = T;
  uint64_t operator()(const void* place) const {
    T value;
    std::memcpy(&value, place, sizeof(value));
    return OrderCodeOf(
        static_cast<std::conditional_t<std::is_integral_v<T>, int64_t, double>>(value));
  }
};

// Calls `use` with the OrderCoder of the type. False: it has none.
template <typename Use>
bool WithOrderCoder(Oid type, PhysicalType physical, const Use& use) {
  const bool is_unsigned =
      type == type_oid::kOid || type == type_oid::kXid || type == type_oid::kCid || IsRegType(type);
  switch (physical) {
    case PhysicalType::kBool:
      use(OrderCoder<uint8_t>());
      return true;
    case PhysicalType::kInt16:
      use(OrderCoder<int16_t>());
      return true;
    case PhysicalType::kInt32:
      is_unsigned ? use(OrderCoder<uint32_t>()) : use(OrderCoder<int32_t>());
      return true;
    case PhysicalType::kInt64:
      use(OrderCoder<int64_t>());
      return true;
    case PhysicalType::kFloat32:
      use(OrderCoder<float>());
      return true;
    case PhysicalType::kFloat64:
      use(OrderCoder<double>());
      return true;
    default:
      return false;
  }
}

}  // namespace helios
