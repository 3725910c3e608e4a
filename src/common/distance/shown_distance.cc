#include "common/distance/shown_distance.h"

#include <algorithm>
#include <cmath>

#include "common/base/check.h"
#include "common/distance/distance.h"
#include "common/distance/kernels.h"

namespace helios::ann {

ShownDistance::ShownDistance(const VectorRef& vector) : vector_(vector) {
  if (vector.shape.type == ElementType::kFloat16) {
    ToFloats(vector, &widened_);
    floats_ = widened_.data();
  } else if (vector.shape.type == ElementType::kFloat32) {
    floats_ = vector.elements<float>().data();
  }
}

double ShownDistance::L2Squared(const VectorRef& other) const {
  const size_t count = other.shape.dimension_count;
  switch (other.shape.type) {
    case ElementType::kFloat32:
      return BestKernels().l2_squared_f32(floats_, other.elements<float>().data(), count);
    case ElementType::kFloat16:
      return BestKernels().l2_squared_f16(floats_, other.elements<uint16_t>().data(), count);
    default:
      return static_cast<float>(SumPairs(vector_, other).squared_differences);
  }
}

double ShownDistance::InnerProduct(const VectorRef& other) const {
  const size_t count = other.shape.dimension_count;
  switch (other.shape.type) {
    case ElementType::kFloat32:
      return BestKernels().inner_product_f32(floats_, other.elements<float>().data(), count);
    case ElementType::kFloat16:
      return BestKernels().inner_product_f16(floats_, other.elements<uint16_t>().data(), count);
    default:
      return static_cast<float>(SumPairs(vector_, other).products);
  }
}

double ShownDistance::L1(const VectorRef& other) const {
  const size_t count = other.shape.dimension_count;
  switch (other.shape.type) {
    case ElementType::kFloat32:
      return BestKernels().l1_f32(floats_, other.elements<float>().data(), count);
    case ElementType::kFloat16:
      return BestKernels().l1_f16(floats_, other.elements<uint16_t>().data(), count);
    default:
      return static_cast<float>(SumPairs(vector_, other).differences);
  }
}

double ShownDistance::Cosine(const VectorRef& other) const {
  double products;
  double left_squares;
  double right_squares;
  if (other.shape.type == ElementType::kSparse) {
    const PairSums sums = SumPairs(vector_, other);
    products = static_cast<float>(sums.products);
    left_squares = static_cast<float>(sums.left_squares);
    right_squares = static_cast<float>(sums.right_squares);
  } else {
    const size_t count = other.shape.dimension_count;
    std::vector<float> widened;
    const float* right = nullptr;
    if (other.shape.type == ElementType::kFloat16) {
      ToFloats(other, &widened);
      right = widened.data();
    } else {
      right = other.elements<float>().data();
    }
    const Products sums = BestKernels().products_f32(floats_, right, count);
    products = sums.both;
    right_squares = sums.right;
    // By the same loop, so that equal vectors are at distance 0.
    left_squares = BestKernels().products_f32(floats_, floats_, count).right;
  }
  const double cosine = products / std::sqrt(left_squares * right_squares);
  // Rounding takes it beyond 1; NaN stays.
  return 1 - std::clamp(cosine, -1.0, 1.0);
}

double ShownDistance::OfBits(Metric metric, const VectorRef& other) const {
  const auto* left = static_cast<const uint64_t*>(vector_.data);
  const auto* right = static_cast<const uint64_t*>(other.data);
  const size_t word_count = DenseBytes(other.shape) / sizeof(uint64_t);
  if (metric == Metric::kHamming) return BestKernels().hamming(left, right, word_count);
  return JaccardDistance(BestKernels().bit_counts(left, right, word_count));
}

double ShownDistance::operator()(Metric metric, const VectorRef& other) const {
  switch (metric) {
    case Metric::kL2:
      return std::sqrt(L2Squared(other));
    case Metric::kInnerProduct:
      return -InnerProduct(other);
    case Metric::kCosine:
      return Cosine(other);
    case Metric::kL1:
      return L1(other);
    case Metric::kHamming:
    case Metric::kJaccard:
      return OfBits(metric, other);
  }
  HELIOS_CHECK(false && "every metric is listed above");
  return 0;
}

}  // namespace helios::ann
