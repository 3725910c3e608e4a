// Functions of the extension `vector`: distances, arithmetic by element, casts. Names, errors and
// results are pgvector's.

#include <algorithm>
#include <cmath>
#include <numbers>
#include <optional>

#include "common/distance/shown_distance.h"
#include "common/expr/kernel/families.h"
#include "common/types/array.h"
#include "common/types/bits.h"
#include "common/types/embedding.h"

namespace helios::expr {
namespace {

using ann::Metric;

constexpr Oid kVector = type_oid::kVector;
constexpr Oid kHalfvec = type_oid::kHalfvec;
constexpr Oid kSparsevec = type_oid::kSparsevec;

// --- Distances

template <Oid kType>
Status DifferentDimensions(uint32_t left, uint32_t right) {
  if constexpr (kType == type_oid::kBit) {
    return Error(ErrorCode::kDataException).Message("different bit lengths {} and {}", left, right);
  }
  return Error(ErrorCode::kDataException)
      .Message("different {} dimensions {} and {}", FindType(kType)->name, left, right);
}

// A bit string, as EmbeddingView shows the other types.
class PackedBits {
 public:
  PackedBits(Oid, std::string_view digits)
      : words_(PackBits(digits)), digit_count_(static_cast<uint32_t>(digits.size())) {}
  ann::VectorRef ref() const { return ann::BitVector(words_, digit_count_); }
  uint32_t dimension_count() const { return digit_count_; }

 private:
  const std::vector<uint64_t> words_;
  const uint32_t digit_count_;
};

template <Oid kType>
using View = std::conditional_t<kType == type_oid::kBit, PackedBits, EmbeddingView>;

// What is compared with every row: prepared once when it is the same for all.
template <Oid kType>
struct Side {
  Side(const Vector& vector, size_t row) : view(kType, vector.View(row)), distance(view.ref()) {}

  const View<kType> view;
  const ann::ShownDistance distance;
};

// `measure(distance, other)` of each pair. All metrics are symmetric: either side may be the one
// that is prepared.
template <Oid kType, typename Measure>
Status MeasurePairs(Arguments arguments, size_t row_count, Vector* out, Measure measure) {
  const bool swapped = arguments[1]->is_constant();
  const Vector& prepared = *arguments[swapped ? 1 : 0];
  const Vector& others = *arguments[swapped ? 0 : 1];
  std::optional<Side<kType>> side;
  for (size_t row = 0; row < row_count; ++row) {
    if (!out->validity().IsValid(row)) continue;
    if (!side.has_value() || !prepared.is_constant()) side.emplace(prepared, row);
    const View<kType> other(kType, others.View(row));
    const uint32_t left = side->view.dimension_count();
    const uint32_t right = other.dimension_count();
    if (left != right) {
      return DifferentDimensions<kType>(swapped ? right : left, swapped ? left : right);
    }
    out->Data<double>()[row] = measure(side->distance, other.ref());
  }
  return Status::Ok();
}

template <Oid kType, Metric kMetric>
Status Distance(FunctionCall&, Arguments arguments, size_t row_count, Vector* out) {
  return MeasurePairs<kType>(
      arguments, row_count, out,
      [](const ann::ShownDistance& from, const ann::VectorRef& to) { return from(kMetric, to); });
}
template <Oid kType>
Status InnerProduct(FunctionCall&, Arguments arguments, size_t row_count, Vector* out) {
  return MeasurePairs<kType>(arguments, row_count, out,
                             [](const ann::ShownDistance& from, const ann::VectorRef& to) {
                               return from.InnerProduct(to);
                             });
}
template <Oid kType>
Status L2Squared(FunctionCall&, Arguments arguments, size_t row_count, Vector* out) {
  return MeasurePairs<kType>(
      arguments, row_count, out,
      [](const ann::ShownDistance& from, const ann::VectorRef& to) { return from.L2Squared(to); });
}
// The angle between vectors of length 1, in half turns.
template <Oid kType>
Status Spherical(FunctionCall&, Arguments arguments, size_t row_count, Vector* out) {
  return MeasurePairs<kType>(arguments, row_count, out,
                             [](const ann::ShownDistance& from, const ann::VectorRef& to) {
                               const double cosine = std::clamp(from.InnerProduct(to), -1.0, 1.0);
                               return std::acos(cosine) / std::numbers::pi;
                             });
}

// --- One vector

template <Oid kType>
int32_t DimensionCount(std::string_view value) {
  return static_cast<int32_t>(EmbeddingView(kType, value).dimension_count());
}

template <Oid kType>
double Norm(std::string_view value) {
  const EmbeddingView view(kType, value);
  return std::sqrt(ann::SumPairs(view.ref(), view.ref()).left_squares);
}

template <Oid kType>
Result<std::string> Normalize(std::string_view value) {
  const double norm = Norm<kType>(value);
  const EmbeddingView view(kType, value);
  if constexpr (kType == kSparsevec) {
    if (norm == 0) return std::string(value);
    // What becomes too small for a float is left out.
    std::vector<uint32_t> indices;
    std::vector<float> values;
    for (size_t at = 0; at < view.ref().indices.size(); ++at) {
      const auto scaled = static_cast<float>(view.ref().elements<float>()[at] / norm);
      if (scaled == 0) continue;
      indices.push_back(view.ref().indices[at]);
      values.push_back(scaled);
    }
    return MakeSparseEmbedding(view.dimension_count(), indices, values);
  } else {
    std::vector<float> elements = EmbeddingFloats(kType, value);
    if (norm == 0) std::ranges::fill(elements, 0.0f);
    if (norm > 0) {
      for (float& element : elements) element = static_cast<float>(element / norm);
    }
    return MakeEmbedding(kType, elements);
  }
}

// '1' where an element is above 0.
template <Oid kType>
std::string BinaryQuantize(std::string_view value) {
  std::string digits;
  for (const float element : EmbeddingFloats(kType, value)) digits += element > 0 ? '1' : '0';
  return digits;
}

// As substring() counts: from 1, and what lies before the first is cut off.
template <Oid kType>
Result<std::string> Subvector(std::string_view value, int32_t start, int32_t count) {
  const std::vector<float> elements = EmbeddingFloats(kType, value);
  const auto size = static_cast<int64_t>(elements.size());
  const int64_t end = std::min(int64_t{start} + count, size + 1);
  const int64_t begin = std::max<int64_t>(start, 1);
  if (count < 1 || begin >= end) return MakeEmbedding(kType, {});
  return MakeEmbedding(kType, std::span(elements).subspan(static_cast<size_t>(begin - 1),
                                                          static_cast<size_t>(end - begin)));
}

// --- Two vectors, by element

Status OutOfRangeBy(std::string_view how) {
  return Error(ErrorCode::kNumericOutOfRange).Message("value out of range: {}", how);
}

template <Oid kType>
float Rounded(float value) {
  return kType == kHalfvec ? ann::FromHalf(ann::ToHalf(value)) : value;
}

template <Oid kType, char kOperator>
Result<std::string> Combine(std::string_view left_value, std::string_view right_value) {
  std::vector<float> left = EmbeddingFloats(kType, left_value);
  const std::vector<float> right = EmbeddingFloats(kType, right_value);
  if (left.size() != right.size()) {
    return DifferentDimensions<kType>(static_cast<uint32_t>(left.size()),
                                      static_cast<uint32_t>(right.size()));
  }
  for (size_t at = 0; at < left.size(); ++at) {
    const float a = left[at];
    const float b = right[at];
    left[at] = Rounded<kType>(kOperator == '+' ? a + b : (kOperator == '-' ? a - b : a * b));
    if (std::isinf(left[at])) return OutOfRangeBy("overflow");
    if (kOperator == '*' && left[at] == 0 && a != 0 && b != 0) return OutOfRangeBy("underflow");
  }
  return MakeEmbedding(kType, left);
}

template <Oid kType>
Result<std::string> Concatenate(std::string_view left, std::string_view right) {
  std::vector<float> elements = EmbeddingFloats(kType, left);
  const std::vector<float> rest = EmbeddingFloats(kType, right);
  elements.insert(elements.end(), rest.begin(), rest.end());
  return MakeEmbedding(kType, elements);
}

// --- Casts: (value, typmod, whether it is explicit)

Result<std::string> WithTypmod(SqlType type, std::string value) {
  HELIOS_TRY(CheckEmbeddingTypmod(type, value));
  return value;
}

template <Oid kFrom, Oid kTo>
Result<std::string> Convert(std::string_view value, int32_t typmod, bool) {
  HELIOS_TRY(std::string converted, ConvertEmbedding(kFrom, value, kTo));
  return WithTypmod({kTo, typmod}, std::move(converted));
}

Result<float> FloatOf(const ArrayReader& array, uint32_t index) {
  switch (array.element_type()) {
    case type_oid::kInt4:
      return static_cast<float>(array.Fixed<int32_t>(index));
    case type_oid::kFloat4:
      return array.Fixed<float>(index);
    case type_oid::kFloat8:
      return static_cast<float>(array.Fixed<double>(index));
    case type_oid::kNumeric:
      return NumericToFloat(Numeric::Decode(array.Bytes(index)));
    default:
      return Error(ErrorCode::kDataException).Message("unsupported array type");
  }
}

template <Oid kTo>
Result<std::string> FromArray(std::string_view value, int32_t typmod, bool) {
  const ArrayReader array(value);
  if (array.dimension_count() > 1) {
    return Error(ErrorCode::kDataException).Message("array must be 1-D");
  }
  std::vector<float> elements(array.size());
  for (uint32_t at = 0; at < array.size(); ++at) {
    if (array.IsNull(at)) {
      return Error(ErrorCode::kNullNotAllowed).Message("array must not contain nulls");
    }
    HELIOS_TRY(elements[at], FloatOf(array, at));
  }
  HELIOS_TRY(std::string converted, MakeEmbedding(kTo, elements));
  return WithTypmod({kTo, typmod}, std::move(converted));
}

// Of two sparse vectors, each as a bigint[] of indices and a real[] of values. Unlike those of a
// sparsevec, the indices have no bound. They may come in any order.
Result<double> SparseInnerProduct(std::string_view left_indices, std::string_view left_values,
                                  std::string_view right_indices, std::string_view right_values) {
  const ArrayReader indices[] = {ArrayReader(left_indices), ArrayReader(right_indices)};
  const ArrayReader values[] = {ArrayReader(left_values), ArrayReader(right_values)};
  for (const size_t side : {0, 1}) {
    if (indices[side].has_nulls() || values[side].has_nulls()) {
      return Error(ErrorCode::kNullNotAllowed).Message("array must not contain nulls");
    }
    if (indices[side].size() != values[side].size()) {
      return Error(ErrorCode::kDataException)
          .Message("sparse vector has {} indices but {} values", indices[side].size(),
                   values[side].size());
    }
  }
  // The shorter one is sorted, and each index of the longer one is looked up in it.
  const size_t shorter = indices[0].size() < indices[1].size() ? 0 : 1;
  const size_t longer = 1 - shorter;
  std::vector<std::pair<int64_t, float>> sorted(indices[shorter].size());
  for (uint32_t at = 0; at < sorted.size(); ++at) {
    sorted[at] = {indices[shorter].Fixed<int64_t>(at), values[shorter].Fixed<float>(at)};
  }
  const auto index_of = &std::pair<int64_t, float>::first;
  std::ranges::sort(sorted, {}, index_of);
  double sum = 0;
  for (uint32_t at = 0; at < indices[longer].size(); ++at) {
    const auto index = indices[longer].Fixed<int64_t>(at);
    for (auto same = std::ranges::lower_bound(sorted, index, {}, index_of);
         same != sorted.end() && same->first == index; ++same) {
      sum += static_cast<double>(same->second) * values[longer].Fixed<float>(at);
    }
  }
  return sum;
}

template <Oid kFrom>
std::string ToArray(std::string_view value, int32_t, bool) {
  ArrayBuilder builder(type_oid::kFloat4);
  for (const float element : EmbeddingFloats(kFrom, value)) builder.AddFixed(element);
  return builder.Finish();
}

// --- What avg() keeps, as functions of their own: {count, sum of each dimension}

Result<std::vector<double>> ReadState(std::string_view value, std::string_view function) {
  const ArrayReader array(value);
  if (array.dimension_count() != 1 || array.has_nulls() ||
      array.element_type() != type_oid::kFloat8) {
    return Error(ErrorCode::kDataException).Message("{}: expected state array", function);
  }
  std::vector<double> state(array.size());
  for (uint32_t at = 0; at < array.size(); ++at) state[at] = array.Fixed<double>(at);
  return state;
}

std::string StateArray(std::span<const double> state) {
  ArrayBuilder builder(type_oid::kFloat8);
  for (const double sum : state) builder.AddFixed(sum);
  return builder.Finish();
}

// The elements of one are added to the other's; the first of each is a count.
Result<std::string> AddStates(std::vector<double> state, std::span<const double> added, Oid type) {
  if (state.size() == 1) state.resize(added.size());
  if (added.size() > 1 && state.size() != added.size()) {
    return Error(ErrorCode::kDataException)
        .Message("expected {} dimensions, not {}", state.size() - 1, added.size() - 1);
  }
  if (state.size() > 1 + size_t{ann::kDimensionsMax}) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("{} cannot have more than {} dimensions", FindType(type)->name,
                 ann::kDimensionsMax);
  }
  for (size_t at = 0; at < added.size(); ++at) {
    state[at] += added[at];
    if (std::isinf(state[at])) return OutOfRangeBy("overflow");
  }
  return StateArray(state);
}

template <Oid kType>
Result<std::string> Accumulate(std::string_view state_value, std::string_view value) {
  HELIOS_TRY(std::vector<double> state,
             ReadState(state_value, kType == kVector ? "vector_accum" : "halfvec_accum"));
  const std::vector<float> elements = EmbeddingFloats(kType, value);
  std::vector<double> added = {1};
  added.insert(added.end(), elements.begin(), elements.end());
  return AddStates(std::move(state), added, kType);
}

Result<std::string> CombineStates(std::string_view left, std::string_view right) {
  HELIOS_TRY(std::vector<double> state, ReadState(left, "vector_combine"));
  HELIOS_TRY(const std::vector<double> added, ReadState(right, "vector_combine"));
  return AddStates(std::move(state), added, kVector);
}

template <Oid kType>
Result<std::optional<std::string>> Average(std::string_view state_value) {
  HELIOS_TRY(const std::vector<double> state,
             ReadState(state_value, kType == kVector ? "vector_avg" : "halfvec_avg"));
  if (state[0] == 0) return std::optional<std::string>();
  std::vector<float> elements;
  for (size_t at = 1; at < state.size(); ++at) {
    elements.push_back(static_cast<float>(state[at] / state[0]));
  }
  HELIOS_TRY(std::string average, MakeEmbedding(kType, elements));
  return std::optional(std::move(average));
}

#define HELIOS_DISTANCES(name, type)                                                               \
  {name "_l2_distance", Distance<type, Metric::kL2>}, {name "_inner_product", InnerProduct<type>}, \
      {name "_cosine_distance", Distance<type, Metric::kCosine>},                                  \
      {name "_l1_distance", Distance<type, Metric::kL1>},                                          \
      {name "_l2_squared_distance", L2Squared<type>}, {                                            \
    name "_negative_inner_product", Distance<type, Metric::kInnerProduct>                          \
  }
#define HELIOS_ELEMENTWISE(name, type)                                                         \
  {name "_l2_normalize", Map<Normalize<type>>},                                                \
      {name "_binary_quantize", Map<BinaryQuantize<type>>},                                    \
      {name "_subvector", Map<Subvector<type>>}, {name "_add", Map<Combine<type, '+'>>},       \
      {name "_sub", Map<Combine<type, '-'>>}, {name "_mul", Map<Combine<type, '*'>>},          \
      {name "_concat", Map<Concatenate<type>>}, {name "_spherical_distance", Spherical<type>}, \
      {name "_accum", Map<Accumulate<type>>}, {name "_avg", Map<Average<type>>}, {             \
    name "_to_float4", Map<ToArray<type>>                                                      \
  }

constexpr KernelEntry kKernels[] = {
    HELIOS_DISTANCES("vector", kVector),
    HELIOS_DISTANCES("halfvec", kHalfvec),
    HELIOS_DISTANCES("sparsevec", kSparsevec),
    {"hamming_distance", Distance<type_oid::kBit, Metric::kHamming>},
    {"jaccard_distance", Distance<type_oid::kBit, Metric::kJaccard>},
    HELIOS_ELEMENTWISE("vector", kVector),
    HELIOS_ELEMENTWISE("halfvec", kHalfvec),
    {"sparsevec_l2_normalize", Map<Normalize<kSparsevec>>},
    {"sparse_inner_product", Map<SparseInnerProduct>},
    {"vector_dims", Map<DimensionCount<kVector>>},
    {"halfvec_vector_dims", Map<DimensionCount<kHalfvec>>},
    {"vector_norm", Map<Norm<kVector>>},
    {"halfvec_l2_norm", Map<Norm<kHalfvec>>},
    {"sparsevec_l2_norm", Map<Norm<kSparsevec>>},
    {"vector_combine", Map<CombineStates>},
    {"vector_typmod", Map<Convert<kVector, kVector>>},
    {"halfvec_typmod", Map<Convert<kHalfvec, kHalfvec>>},
    {"sparsevec_typmod", Map<Convert<kSparsevec, kSparsevec>>},
    {"vector_to_halfvec", Map<Convert<kVector, kHalfvec>>},
    {"vector_to_sparsevec", Map<Convert<kVector, kSparsevec>>},
    {"halfvec_to_vector", Map<Convert<kHalfvec, kVector>>},
    {"halfvec_to_sparsevec", Map<Convert<kHalfvec, kSparsevec>>},
    {"sparsevec_to_vector", Map<Convert<kSparsevec, kVector>>},
    {"sparsevec_to_halfvec", Map<Convert<kSparsevec, kHalfvec>>},
    {"array_to_vector", Map<FromArray<kVector>>},
    {"array_to_halfvec", Map<FromArray<kHalfvec>>},
    {"array_to_sparsevec", Map<FromArray<kSparsevec>>},
};

}  // namespace

std::span<const KernelEntry> EmbeddingKernels() { return kKernels; }

}  // namespace helios::expr
