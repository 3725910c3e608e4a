// Any bytes as a page of any type: reading them ends with values or with an error.

#include <cstddef>
#include <cstdint>
#include <string>

#include "common/base/check.h"
#include "storage/column/internal/page_reader.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace helios;          // NOLINT: a fuzzer of one function.
  using namespace helios::column;  // NOLINT
  static constexpr ColumnSpec kSpecs[] = {
      {1, {type_oid::kBool}, PhysicalType::kBool},
      {1, {type_oid::kInt4}, PhysicalType::kInt32},
      {1, {type_oid::kInt8}, PhysicalType::kInt64},
      {1, {type_oid::kFloat4}, PhysicalType::kFloat32},
      {1, {type_oid::kFloat8}, PhysicalType::kFloat64},
      {1, {type_oid::kUuid}, PhysicalType::kFixed16},
      {1, {type_oid::kNumeric}, PhysicalType::kVarlen},
      {1, {type_oid::kText}, PhysicalType::kVarlen},
      {1, {type_oid::kBpchar, 14}, PhysicalType::kVarlen},
  };
  if (size < 3) return 0;
  const ColumnSpec& spec = kSpecs[data[0] % std::size(kSpecs)];
  const uint32_t row_count = 1 + (data[1] | uint32_t{data[2]} << 8) % kUnitRowsMin;
  const auto page =
      std::make_shared<std::string>(reinterpret_cast<const char*>(data) + 3, size - 3);
  SectionReader sections;
  auto reader = PageReader::Open(spec, row_count, *page, page, &sections);
  if (!reader.ok()) return 0;
  Vector vector;
  for (uint32_t first = 0; first < row_count; first += kVectorRowsMax) {
    const size_t count = std::min<size_t>(row_count - first, kVectorRowsMax);
    if (!(*reader)->Read({first, count, nullptr}, &vector).ok()) return 0;
    const Selection selection = {static_cast<SelectionIndex>(count - 1)};
    if (!(*reader)->Read({first, 1, &selection}, &vector).ok()) return 0;
  }
  Vector single(spec.type, spec.physical);
  // It may find damage that Read does not: that looks at the low 16 bits of a code.
  const Status status = (*reader)->ReadRow(row_count - 1, 0, &single);
  HELIOS_CHECK(status.ok() || status.Is(ErrorCode::kDataCorrupted));
  return 0;
}
