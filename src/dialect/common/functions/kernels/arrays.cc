// Arrays as lists and sets. Snowflake's arrays come here as arrays of jsonb.
#include <numeric>

#include "common/expr/kernel/array_values.h"
#include "common/types/compare.h"
#include "dialect/common/functions/kernels/families.h"

namespace helios::expr {
namespace {

// The elements of an array with their order. Lifetime: the bytes outlive it.
class OrderedElements {
 public:
  explicit OrderedElements(std::string_view bytes)
      : array_(bytes),
        values_(array_),
        compare_(CompareFunctionOf(array_.element_type(), array_.element_physical())) {}

  Status CheckOrder() const {
    if (compare_ != nullptr) return Status::Ok();
    return Error(ErrorCode::kUndefinedFunction).Message("the elements of the array have no order");
  }

  // NULL is above all values. Requires: CheckOrder, and elements of one type.
  int Compare(uint32_t own, const OrderedElements& other, uint32_t index) const {
    CountSteps(1);
    const bool is_null = values_.IsNull(own), is_other_null = other.values_.IsNull(index);
    if (is_null || is_other_null) return int{is_null} - int{is_other_null};
    return compare_(values_.At(own), other.values_.At(index));
  }
  bool IsNull(uint32_t index) const { return values_.IsNull(index); }

  std::vector<uint32_t> Indexes() const {
    std::vector<uint32_t> indexes(array_.size());
    std::iota(indexes.begin(), indexes.end(), 0);
    return indexes;
  }
  // Equal elements keep their order.
  std::vector<uint32_t> SortedIndexes() const {
    std::vector<uint32_t> indexes = Indexes();
    std::ranges::stable_sort(indexes,
                             [&](uint32_t a, uint32_t b) { return Compare(a, *this, b) < 0; });
    return indexes;
  }
  std::string Pick(const std::vector<uint32_t>& indexes) const {
    ArrayBuilder picked(array_.element_type(), array_.element_physical());
    for (const uint32_t index : indexes) picked.AddFrom(array_, index);
    return picked.Finish();
  }

 private:
  const ArrayReader array_;
  const ArrayValues values_;
  const CompareFunction compare_;
};

Result<std::string> SortElements(std::string_view bytes, bool is_ascending, bool nulls_first) {
  const OrderedElements elements(bytes);
  HELIOS_TRY(elements.CheckOrder());
  std::vector<uint32_t> indexes = elements.SortedIndexes();
  const auto nulls = std::ranges::find_if(indexes, [&](uint32_t i) { return elements.IsNull(i); });
  if (!is_ascending) std::reverse(indexes.begin(), nulls);
  if (nulls_first) std::rotate(indexes.begin(), nulls, indexes.end());
  return elements.Pick(indexes);
}

// Each value where it comes first.
Result<std::string> DistinctElements(std::string_view bytes) {
  const OrderedElements elements(bytes);
  HELIOS_TRY(elements.CheckOrder());
  std::vector<uint32_t> indexes = elements.SortedIndexes();
  const auto are_equal = [&](uint32_t a, uint32_t b) {
    return elements.Compare(a, elements, b) == 0;
  };
  indexes.erase(std::unique(indexes.begin(), indexes.end(), are_equal), indexes.end());
  std::ranges::sort(indexes);
  return elements.Pick(indexes);
}

// The elements that have a partner among the others, or those that have none. Each of the others
// is the partner of one element.
Result<std::string> ElementsAmong(std::string_view bytes, std::string_view other_bytes,
                                  bool has_partner) {
  const OrderedElements elements(bytes), others(other_bytes);
  HELIOS_TRY(elements.CheckOrder());
  const std::vector<uint32_t> partners = others.SortedIndexes();
  auto partner = partners.begin();
  std::vector<uint32_t> kept;
  for (const uint32_t index : elements.SortedIndexes()) {
    while (partner != partners.end() && elements.Compare(index, others, *partner) > 0) ++partner;
    const bool is_found =
        partner != partners.end() && elements.Compare(index, others, *partner) == 0;
    if (is_found) ++partner;
    if (is_found == has_partner) kept.push_back(index);
  }
  std::ranges::sort(kept);
  return elements.Pick(kept);
}

std::string ReverseElements(std::string_view bytes) {
  const OrderedElements elements(bytes);
  std::vector<uint32_t> indexes = elements.Indexes();
  std::ranges::reverse(indexes);
  return elements.Pick(indexes);
}

}  // namespace

std::span<const KernelEntry> WarehouseArrayKernels() {
  static constexpr KernelEntry kKernels[] = {
      {"warehouse_sort", Map<SortElements>},
      {"warehouse_distinct", Map<DistinctElements>},
      {"warehouse_among", Map<ElementsAmong>},
      {"warehouse_reverse", Map<ReverseElements>},
  };
  return kKernels;
}

}  // namespace helios::expr
