#pragma once

#include <cstddef>
#include <cstdint>

#include "common/types/vector.h"

namespace helios {

// Numerics in a vector may lie in scaled form: as 64-bit integers that all have the vector's scale,
// 12.50 as 1250 with scale 2. Sums, products and comparisons are then those of integers.
//
// A scaled vector has the SQL type numeric, the physical type kInt64, and its scale in the typmod.
// Nobody gets one without having asked (Evaluator::EvaluateNumbers), so that code which knows the
// encoded form alone (numeric.h) stays right. Scales are display scales: both forms print alike.

// Larger scales and coefficients stay encoded, as do NaN, infinities and mixed scales.
inline constexpr int32_t kScaledScaleMax = 1000;

inline bool IsScaled(const Vector& vector) {
  return vector.type().oid == type_oid::kNumeric && vector.physical() == PhysicalType::kInt64;
}
// Requires: IsScaled(vector).
int32_t ScaleOf(const Vector& vector);
// The type of a scaled vector. Requires: 0 <= scale <= kScaledScaleMax.
SqlType ScaledType(int32_t scale);

// Changes the form of the first `row_count` rows, whatever the vector's kind. False: the values
// have no scaled form, and the vector is as it was.
bool ScaleNumbers(size_t row_count, Vector* vector);
// Changes back; a vector of encoded numerics, or of another type, stays as it is.
void EncodeNumbers(size_t row_count, Vector* vector);

// Gives a scaled vector a larger scale. False: a coefficient would not fit, and the vector is as it
// was.
bool RaiseScale(int32_t scale, size_t row_count, Vector* vector);

}  // namespace helios
