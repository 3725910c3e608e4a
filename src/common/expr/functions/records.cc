// Comparisons of records by the bytes of their fields, *= and its kin; what records have to have in
// common to be compared at all.
#include "common/expr/internal/records.h"

#include <algorithm>
#include <cstring>

#include "common/types/compare.h"
#include "common/types/io.h"
#include "common/types/record.h"

namespace helios::expr {
namespace {

using Field = RecordReader::Field;

Status DissimilarTypes(const Field& left, const Field& right, size_t position,
                       const TypeLookup* lookup) {
  return Error(ErrorCode::kDatatypeMismatch)
      .Message("cannot compare dissimilar column types {} and {} at record column {}",
               FormatType({left.type}, lookup), FormatType({right.type}, lookup), position + 1);
}

Status DifferentCounts() {
  return Error(ErrorCode::kDatatypeMismatch)
      .Message("cannot compare record types with different numbers of columns");
}

bool HaveOneOrder(const Field& left, const Field& right) {
  return left.type == right.type ||
         (left.physical == right.physical && CompareFunctionOf(left.type, left.physical) ==
                                                 CompareFunctionOf(right.type, right.physical));
}

// As PostgreSQL orders its words and pointers: numbers by their bits, all else byte by byte.
int CompareImages(const Field& left, const Field& right) {
  if (left.is_null || right.is_null) return left.is_null - right.is_null;
  const std::string_view a = left.bytes;
  const std::string_view b = right.bytes;
  if (left.physical == PhysicalType::kVarlen || a.size() > sizeof(uint64_t)) return a.compare(b);
  uint64_t a_bits = 0;
  uint64_t b_bits = 0;
  std::memcpy(&a_bits, a.data(), a.size());
  std::memcpy(&b_bits, b.data(), b.size());
  return (a_bits > b_bits) - (a_bits < b_bits);
}

Result<int> CompareRecordImages(FunctionCall& call, std::string_view left_bytes,
                                std::string_view right_bytes) {
  const RecordReader left(left_bytes);
  const RecordReader right(right_bytes);
  const size_t common = std::min(left.field_count(), right.field_count());
  for (size_t i = 0; i < common; ++i) {
    const Field& a = left.field(i);
    const Field& b = right.field(i);
    if (a.type != b.type) return DissimilarTypes(a, b, i, call.context.text_format.lookup);
    if (const int order = CompareImages(a, b); order != 0) return order;
  }
  if (left.field_count() != right.field_count()) return DifferentCounts();
  return 0;
}

template <bool (*kTest)(int)>
Result<bool> Compare(FunctionCall& call, std::string_view left, std::string_view right) {
  HELIOS_TRY(const int order, CompareRecordImages(call, left, right));
  return kTest(order);
}

bool IsEqual(int order) { return order == 0; }
bool IsNotEqual(int order) { return order != 0; }
bool IsLess(int order) { return order < 0; }
bool IsLessOrEqual(int order) { return order <= 0; }
bool IsGreater(int order) { return order > 0; }
bool IsGreaterOrEqual(int order) { return order >= 0; }

constexpr KernelEntry kKernels[] = {
    {"record_image_eq", Map<Compare<IsEqual>>},
    {"record_image_ne", Map<Compare<IsNotEqual>>},
    {"record_image_lt", Map<Compare<IsLess>>},
    {"record_image_le", Map<Compare<IsLessOrEqual>>},
    {"record_image_gt", Map<Compare<IsGreater>>},
    {"record_image_ge", Map<Compare<IsGreaterOrEqual>>},
    {"btrecordimagecmp", Map<CompareRecordImages>},
};

}  // namespace

Status CheckComparable(std::string_view left_bytes, std::string_view right_bytes,
                       const TypeLookup* lookup) {
  const RecordReader left(left_bytes);
  const RecordReader right(right_bytes);
  const size_t common = std::min(left.field_count(), right.field_count());
  size_t odd = 0;
  while (odd < common && HaveOneOrder(left.field(odd), right.field(odd))) ++odd;
  if (odd == common && left.field_count() == right.field_count()) return Status::Ok();
  if (EqualFieldCount(left_bytes, right_bytes) < odd) return Status::Ok();
  return odd < common ? DissimilarTypes(left.field(odd), right.field(odd), odd, lookup)
                      : DifferentCounts();
}

std::span<const KernelEntry> RecordKernels() { return kKernels; }

}  // namespace helios::expr
