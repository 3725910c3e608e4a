#include "storage_api/internal/vector_forms.h"

#include <gtest/gtest.h>

#include <set>

#include "common/types/value.h"

namespace helios::hidb {
namespace {

// Goal: whatever forms are chosen, the rows stay what they are, and every form is chosen.
TEST(VaryForms, KeepsTheRows) {
  constexpr size_t kRows = 50;
  std::set<VectorKind> kinds;
  for (uint64_t seed = 0; seed < 40; ++seed) {
    Chunk rows;
    Vector numbers({type_oid::kInt4}, PhysicalType::kInt32, kRows);
    Vector names({type_oid::kText}, PhysicalType::kVarlen, kRows);
    Vector same({type_oid::kInt8}, PhysicalType::kInt64, kRows);
    for (size_t row = 0; row < kRows; ++row) {
      numbers.Set<int32_t>(row, static_cast<int32_t>(row));
      names.SetString(row, "a name that is long enough " + std::to_string(row % 7));
      if (row % 5 == 0) names.SetNull(row);
      same.Set<int64_t>(row, 7);
    }
    rows.AddColumn(std::move(numbers));
    rows.AddColumn(std::move(names));
    rows.AddColumn(std::move(same));
    rows.SetRowCount(kRows);
    VaryForms(seed * 0x9e3779b97f4a7c15, /*takes_scaled=*/false, &rows);
    for (const Vector& column : rows.columns()) kinds.insert(column.kind());
    for (size_t row = 0; row < kRows; ++row) {
      ASSERT_EQ(rows.column(0).At<int32_t>(row), static_cast<int32_t>(row));
      ASSERT_EQ(rows.column(1).IsNull(row), row % 5 == 0);
      if (row % 5 != 0) {
        ASSERT_EQ(rows.column(1).View(row),
                  "a name that is long enough " + std::to_string(row % 7));
      }
      ASSERT_EQ(rows.column(2).At<int64_t>(row), 7);
    }
  }
  EXPECT_EQ(kinds.size(), 3);
}

}  // namespace
}  // namespace helios::hidb
