// Constructors, operators and functions of ranges and multiranges. As common/types/range.h treats
// both alike, many kernels serve an operator for every pair of them.

#include <algorithm>
#include <cstring>

#include "common/expr/internal/range_functions.h"
#include "common/expr/range_constructor.h"
#include "common/types/array.h"
#include "common/types/datetime/datetime.h"
#include "common/types/range.h"
#include "common/types/type_lookup.h"

namespace helios::expr {
namespace {

Result<const RangeType*> TypeOf(SqlType type, const FunctionCall& call) {
  const TypeLookup* const lookup = call.context.text_format.lookup;
  const TypeLookup::UserType* user = nullptr;
  while (!HoldsRanges(type.oid) && lookup != nullptr &&
         (user = lookup->FindUserType(type.oid)) != nullptr) {
    type = user->base;  // Of a domain.
  }
  const RangeType* const known = FindRangeType(type.oid, lookup);
  if (known != nullptr) return known;
  return Error(ErrorCode::kInternal).Message("cache lookup failed for range type {}", type.oid);
}

const void* PlaceOf(const Vector& vector, size_t row) {
  return vector.RawData() + vector.Position(row) * PhysicalWidth(vector.physical());
}

// --- constructors ---

struct Brackets {
  bool has_lower = true;
  bool has_upper = false;
};
Result<Brackets> ParseBrackets(const Vector& texts, size_t row) {
  if (texts.IsNull(row)) {
    return Error(ErrorCode::kDataException)
        .Message("range constructor flags argument must not be null");
  }
  const std::string_view text = texts.View(row);
  if (text.size() == 2 && (text[0] == '[' || text[0] == '(') &&
      (text[1] == ']' || text[1] == ')')) {
    return Brackets{text[0] == '[', text[1] == ']'};
  }
  return Error(ErrorCode::kSyntaxError)
      .Message("invalid range bound flags")
      .Hint("Valid values are \"[]\", \"[)\", \"(]\", and \"()\".");
}

// A NULL is no bound.
Status ConstructRange(FunctionCall& call, Arguments arguments, size_t row_count, Vector* out) {
  HELIOS_TRY(const RangeType* const found, TypeOf(call.result_type, call));
  const RangeType& type = *found;
  const auto bound = [&](size_t argument, size_t row, bool is_lower, bool is_inclusive) {
    const Vector& values = *arguments[argument];
    return MakeBound(type, values.IsNull(row) ? nullptr : PlaceOf(values, row), is_lower,
                     is_inclusive);
  };
  std::string encoded;
  for (size_t row = 0; row < row_count; ++row) {
    Brackets brackets;
    if (arguments.size() > 2) {
      HELIOS_TRY(brackets, ParseBrackets(*arguments[2], row));
    }
    HELIOS_TRY(const Range range, MakeRange(type, bound(0, row, true, brackets.has_lower),
                                            bound(1, row, false, brackets.has_upper)));
    encoded.clear();
    AppendRange(range, &encoded);
    out->SetString(row, encoded);
  }
  return Status::Ok();
}

Status EmptyMultirange(FunctionCall&, Arguments, size_t row_count, Vector* out) {
  for (size_t row = 0; row < row_count; ++row) out->SetString(row, "");
  return Status::Ok();
}
std::string MultirangeOfOne(std::string_view range) { return MakeMultirange(range); }
Result<std::string> MultirangeOfArray(std::string_view bytes) {
  const ArrayReader array(bytes);
  if (array.dimension_count() > 1) {
    return Error(ErrorCode::kCardinalityViolation)
        .Message("multiranges cannot be constructed from multidimensional arrays");
  }
  std::string ranges;
  for (uint32_t i = 0; i < array.size(); ++i) {
    if (array.IsNull(i)) {
      return Error(ErrorCode::kNullNotAllowed)
          .Message("multirange values cannot contain null members");
    }
    ranges.append(array.Bytes(i));
  }
  return MakeMultirange(ranges);
}

// --- parts ---

// lower() and upper(): a value of the subtype, NULL where there is no bound.
template <bool kLower>
Status Bound(FunctionCall&, Arguments arguments, size_t row_count, Vector* out) {
  for (size_t row = 0; row < row_count; ++row) {
    if (!out->validity().IsValid(row)) continue;
    RangeBound lower;
    RangeBound upper;
    const bool is_filled = FindExtent(arguments[0]->View(row), &lower, &upper);
    const RangeBound& bound = kLower ? lower : upper;
    if (!is_filled || bound.is_infinite) {
      out->SetNull(row);
    } else if (out->physical() == PhysicalType::kVarlen) {
      out->SetString(row, bound.bytes);
    } else if (bound.type != kInvalidOid) {
      const size_t width = PhysicalWidth(out->physical());
      if (bound.bytes.size() != width) {
        return Error(ErrorCode::kDataCorrupted).Message("malformed range value");
      }
      std::memcpy(out->RawData() + row * width, bound.bytes.data(), width);
    } else if (out->physical() == PhysicalType::kInt64) {
      out->Data<int64_t>()[row] = bound.number;
    } else {
      out->Data<int32_t>()[row] = static_cast<int32_t>(bound.number);
    }
  }
  return Status::Ok();
}

template <bool kLower, bool RangeBound::*kFact>
bool BoundIs(std::string_view ranges) {
  RangeBound lower;
  RangeBound upper;
  return FindExtent(ranges, &lower, &upper) && (kLower ? lower : upper).*kFact;
}
bool IsEmpty(std::string_view ranges) {
  RangeBound lower;
  RangeBound upper;
  return !FindExtent(ranges, &lower, &upper);
}

// --- operators ---

bool IsContained(std::string_view inner, std::string_view outer) {
  return RangesContain(outer, inner);
}
bool IsBehind(std::string_view left, std::string_view right) { return RangesBefore(right, left); }

// Ranges and a value of their subtype, in either order.
template <size_t kRanges>
Status ContainsValue(FunctionCall& call, Arguments arguments, size_t row_count, Vector* out) {
  HELIOS_TRY(const RangeType* const type, TypeOf(call.argument_types[kRanges], call));
  const Vector& ranges = *arguments[kRanges];
  const Vector& values = *arguments[1 - kRanges];
  uint8_t* const result = out->Data<uint8_t>();
  for (size_t row = 0; row < row_count; ++row) {
    if (!out->validity().IsValid(row)) continue;
    const RangeBound value = MakeBound(*type, PlaceOf(values, row), true, true);
    result[row] = RangesContainValue(ranges.View(row), value) ? 1 : 0;
  }
  return Status::Ok();
}

std::string MergeTwo(std::string_view left, std::string_view right) {
  return MergeRanges(std::string(left).append(right));
}
std::string UniteMultiranges(std::string_view left, std::string_view right) {
  return MakeMultirange(std::string(left).append(right));
}

// --- support functions that pg_range names ---

// Values are canonical as they are.
std::string_view Canonical(std::string_view range) { return range; }

template <typename T>
double Difference(T left, T right) {
  return static_cast<double>(left) - static_cast<double>(right);
}
Result<double> NumericDifference(const Numeric& left, const Numeric& right) {
  HELIOS_TRY(const Numeric difference, Numeric::Subtract(left, right));
  return NumericToDouble(difference);
}
double SecondsBetween(int64_t left, int64_t right) {
  return Difference(left, right) / static_cast<double>(kMicrosPerSecond);
}

constexpr KernelEntry kKernels[] = {
    {"int4range_canonical", Map<Canonical>},
    {"int8range_canonical", Map<Canonical>},
    {"daterange_canonical", Map<Canonical>},
    {"int4range_subdiff", Map<Difference<int32_t>>},
    {"int8range_subdiff", Map<Difference<int64_t>>},
    {"numrange_subdiff", Map<NumericDifference>},
    {"daterange_subdiff", Map<Difference<int32_t>>},
    {"tsrange_subdiff", Map<SecondsBetween>},
    {"tstzrange_subdiff", Map<SecondsBetween>},
    {"range_constructor2", ConstructRange},
    {"range_constructor3", ConstructRange},
    {"multirange_constructor0", EmptyMultirange},
    {"multirange_constructor1", Map<MultirangeOfOne>},
    {"multirange_constructor2", Map<MultirangeOfArray>},
    {"range_lower", Bound<true>},
    {"range_upper", Bound<false>},
    {"range_empty", Map<IsEmpty>},
    {"range_lower_inc", Map<BoundIs<true, &RangeBound::is_inclusive>>},
    {"range_upper_inc", Map<BoundIs<false, &RangeBound::is_inclusive>>},
    {"range_lower_inf", Map<BoundIs<true, &RangeBound::is_infinite>>},
    {"range_upper_inf", Map<BoundIs<false, &RangeBound::is_infinite>>},
    {"multirange_lower", Bound<true>},
    {"multirange_upper", Bound<false>},
    {"multirange_empty", Map<IsEmpty>},
    {"multirange_lower_inc", Map<BoundIs<true, &RangeBound::is_inclusive>>},
    {"multirange_upper_inc", Map<BoundIs<false, &RangeBound::is_inclusive>>},
    {"multirange_lower_inf", Map<BoundIs<true, &RangeBound::is_infinite>>},
    {"multirange_upper_inf", Map<BoundIs<false, &RangeBound::is_infinite>>},
    {"range_contains_elem", ContainsValue<0>},
    {"multirange_contains_elem", ContainsValue<0>},
    {"elem_contained_by_range", ContainsValue<1>},
    {"elem_contained_by_multirange", ContainsValue<1>},
    {"range_contains", Map<RangesContain>},
    {"range_contains_multirange", Map<RangesContain>},
    {"multirange_contains_range", Map<RangesContain>},
    {"multirange_contains_multirange", Map<RangesContain>},
    {"range_contained_by", Map<IsContained>},
    {"range_contained_by_multirange", Map<IsContained>},
    {"multirange_contained_by_range", Map<IsContained>},
    {"multirange_contained_by_multirange", Map<IsContained>},
    {"range_overlaps", Map<RangesOverlap>},
    {"range_overlaps_multirange", Map<RangesOverlap>},
    {"multirange_overlaps_range", Map<RangesOverlap>},
    {"multirange_overlaps_multirange", Map<RangesOverlap>},
    {"range_before", Map<RangesBefore>},
    {"range_before_multirange", Map<RangesBefore>},
    {"multirange_before_range", Map<RangesBefore>},
    {"multirange_before_multirange", Map<RangesBefore>},
    {"range_after", Map<IsBehind>},
    {"range_after_multirange", Map<IsBehind>},
    {"multirange_after_range", Map<IsBehind>},
    {"multirange_after_multirange", Map<IsBehind>},
    {"range_overleft", Map<RangesNotRightOf>},
    {"range_overleft_multirange", Map<RangesNotRightOf>},
    {"multirange_overleft_range", Map<RangesNotRightOf>},
    {"multirange_overleft_multirange", Map<RangesNotRightOf>},
    {"range_overright", Map<RangesNotLeftOf>},
    {"range_overright_multirange", Map<RangesNotLeftOf>},
    {"multirange_overright_range", Map<RangesNotLeftOf>},
    {"multirange_overright_multirange", Map<RangesNotLeftOf>},
    {"range_adjacent", Map<RangesTouch>},
    {"range_adjacent_multirange", Map<RangesTouch>},
    {"multirange_adjacent_range", Map<RangesTouch>},
    {"multirange_adjacent_multirange", Map<RangesTouch>},
    {"range_union", Map<UniteRanges>},
    {"range_intersect", Map<IntersectRanges>},
    {"range_minus", Map<SubtractRange>},
    {"range_merge", Map<MergeTwo>},
    {"range_merge_from_multirange", Map<MergeRanges>},
    {"multirange_union", Map<UniteMultiranges>},
    {"multirange_intersect", Map<IntersectMultiranges>},
    {"multirange_minus", Map<SubtractMultirange>},
};

// --- unnest ---

// Keeps a copy: the argument's vector may be gone when later rows are asked for.
class MultirangeRows : public TableFunctionState {
 public:
  explicit MultirangeRows(std::string_view bytes) : bytes_(bytes), rest_(bytes_) {}
  Status Next(Chunk* out) override {
    size_t count = 0;
    std::string encoded;
    for (Range range; count < kVectorRowsMax && TakeRange(&rest_, &range); ++count) {
      encoded.clear();
      AppendRange(range, &encoded);
      out->column(0).SetString(count, encoded);
    }
    out->SetRowCount(count);
    return Status::Ok();
  }

 private:
  const std::string bytes_;
  std::string_view rest_;
};
Result<std::unique_ptr<TableFunctionState>> StartUnnest(EvalContext&, Arguments arguments,
                                                        size_t row, std::span<const SqlType>) {
  return std::make_unique<MultirangeRows>(arguments[0]->View(row));
}

constexpr TableKernelEntry kTableKernels[] = {{"multirange_unnest", StartUnnest}};

}  // namespace

std::span<const KernelEntry> RangeKernels() { return kKernels; }
ScalarKernel RangeConstructor(std::string_view source) {
  const auto* const found = std::ranges::find(kKernels, source, &KernelEntry::key);
  return found == std::end(kKernels) ? nullptr : found->kernel;
}
std::span<const TableKernelEntry> RangeFunctions() { return kTableKernels; }

}  // namespace helios::expr
