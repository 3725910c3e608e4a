#pragma once

#include <vector>

#include "common/distance/metric.h"
#include "common/distance/vector.h"

namespace helios::ann {

// Distances of one vector to others as SQL's functions show them: the sums are the kernels', in
// single precision, all that is done with a sum is in double. So they are pgvector's, up to the
// order of summation: infinite where a sum is too large for a float, NaN where the metric has no
// distance.
//
// Thread safety: const calls, from any thread. Lifetime: the vector outlives it.
class ShownDistance {
 public:
  explicit ShownDistance(const VectorRef& vector);

  // Requires: the vectors have one shape, and it has the metric.
  double operator()(Metric metric, const VectorRef& other) const;
  double L2Squared(const VectorRef& other) const;
  double InnerProduct(const VectorRef& other) const;

 private:
  double Cosine(const VectorRef& other) const;
  double L1(const VectorRef& other) const;
  double OfBits(Metric metric, const VectorRef& other) const;

  const VectorRef vector_;
  std::vector<float> widened_;     // The elements of a halfvec.
  const float* floats_ = nullptr;  // Of dense vectors.
};

}  // namespace helios::ann
