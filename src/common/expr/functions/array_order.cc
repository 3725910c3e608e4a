// Functions that arrange the first dimension of an array anew.
#include <algorithm>
#include <numeric>

#include "common/expr/kernel/array_values.h"
#include "common/expr/kernel/families.h"
#include "common/expr/kernel/random.h"
#include "common/types/compare.h"

namespace helios::expr {

namespace {

using Order = std::vector<uint32_t>;

Order PresentOrder(const ArrayReader& array) {
  Order order(array.size() == 0 ? 0 : array.dimension(0));
  std::iota(order.begin(), order.end(), 0);
  return order;
}

std::string Arrange(const ArrayReader& array, const Order& order, bool keeps_lower_bound = true) {
  ArrayBuilder builder(array.element_type(), array.element_physical());
  if (order.empty()) return builder.Finish();
  const uint32_t width = array.size() / array.dimension(0);
  for (const uint32_t item : order) {
    for (uint32_t i = 0; i < width; ++i) builder.AddFrom(array, item * width + i);
  }
  std::vector<int32_t> dimensions = DimensionsOf(array);
  std::vector<int32_t> lower_bounds = LowerBoundsOf(array);
  dimensions[0] = static_cast<int32_t>(order.size());
  if (!keeps_lower_bound) lower_bounds[0] = 1;
  return builder.Finish(dimensions, lower_bounds);
}

std::string ReverseArray(std::string_view bytes) {
  const ArrayReader array(bytes);
  Order order = PresentOrder(array);
  std::ranges::reverse(order);
  return Arrange(array, order);
}

Order RandomOrder(FunctionCall& call, const ArrayReader& array) {
  Order order = PresentOrder(array);
  for (size_t i = 1; i < order.size(); ++i) std::swap(order[i], order[RandomUpTo(call, i)]);
  return order;
}

std::string ShuffleArray(FunctionCall& call, std::string_view bytes) {
  const ArrayReader array(bytes);
  return Arrange(array, RandomOrder(call, array));
}

Result<std::string> SampleArray(FunctionCall& call, std::string_view bytes, int32_t count) {
  const ArrayReader array(bytes);
  Order order = RandomOrder(call, array);
  if (count < 0 || static_cast<size_t>(count) > order.size()) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("sample size must be between 0 and {}", order.size());
  }
  order.resize(count);
  return Arrange(array, order, /*keeps_lower_bound=*/false);
}

Result<std::string> SortArray(std::string_view bytes, bool descending, bool nulls_first) {
  const ArrayReader array(bytes);
  Order order = PresentOrder(array);
  if (order.size() < 2) return std::string(bytes);
  const CompareFunction compare = CompareFunctionOf(array.element_type(), array.element_physical());
  if (compare == nullptr) {
    return Error(ErrorCode::kUndefinedFunction)
        .Message("could not identify a comparison function for this type");
  }
  // Within a sub-array, NULL is the largest value.
  if (array.dimension_count() > 1) nulls_first = descending;
  const ArrayValues values(array);
  const uint32_t width = array.size() / array.dimension(0);
  StepCounter steps;
  std::ranges::stable_sort(order, [&](uint32_t left, uint32_t right) {
    steps.Add(width);
    for (uint32_t a = left * width, b = right * width; a < (left + 1) * width; ++a, ++b) {
      if (values.IsNull(a) != values.IsNull(b)) return values.IsNull(a) == nulls_first;
      const int sign = values.IsNull(a) ? 0 : compare(values.At(a), values.At(b));
      if (sign != 0) return (sign > 0) == descending;
    }
    return false;
  });
  return Arrange(array, order);
}

Result<std::string> SortInDirection(std::string_view bytes, bool descending) {
  return SortArray(bytes, descending, descending);
}
Result<std::string> SortAscending(std::string_view bytes) { return SortInDirection(bytes, false); }

constexpr KernelEntry kKernels[] = {
    {"array_reverse", Map<ReverseArray>},       {"array_shuffle", Map<ShuffleArray>},
    {"array_sample", Map<SampleArray>},         {"array_sort", Map<SortAscending>},
    {"array_sort_order", Map<SortInDirection>}, {"array_sort_order_nulls_first", Map<SortArray>},
};

}  // namespace

std::span<const KernelEntry> ArrayOrderKernels() { return kKernels; }

}  // namespace helios::expr
