#include "dialect/pg/system_views/system_catalog.h"

#include <gtest/gtest.h>

namespace helios::compute {
namespace {

// A table that is listed shows its rows, or is known to have none.
TEST(SystemCatalog, EveryTableHasRowsOrIsEmptyOnPurpose) {
  const catalog::Snapshot snapshot(catalog::kHeliosDatabase);
  for (const catalog::SystemTable* table : snapshot.system_tables()) {
    EXPECT_NE(HasRowsOf(table->name), !table->view_sql.empty()) << table->name;
  }
}

catalog::SystemTable Example() {
  catalog::SystemTable table;
  table.name = "example";
  table.columns = {{"oid", {type_oid::kOid}},         {"name", {type_oid::kName}},
                   {"kind", {type_oid::kChar}},       {"ratio", {type_oid::kFloat4}},
                   {"keys", {type_oid::kInt2Vector}}, {"note", {type_oid::kText}},
                   {"count", {type_oid::kInt8}}};
  return table;
}

// (note, oid, name, kind, ratio, count, oid) of a row.
std::string RowOf(const Chunk& chunk, size_t row) {
  const auto text = [&](size_t column) {
    return chunk.column(column).IsNull(row) ? "NULL" : std::string(chunk.column(column).View(row));
  };
  const std::string count =
      chunk.column(5).IsNull(row) ? "NULL" : std::to_string(chunk.column(5).At<int64_t>(row));
  return fmt::format("{}|{}|{}|{}|{}|{}|{}", text(0), chunk.column(1).At<int32_t>(row), text(2),
                     text(3), chunk.column(4).At<float>(row), count,
                     chunk.column(6).At<int32_t>(row));
}

TEST(SystemCatalog, ColumnsThatAreNotSetHaveTheirDefaults) {
  const catalog::SystemTable table = Example();
  const std::vector<uint32_t> columns = {5, 0, 1, 2, 3, 6, 0};
  SystemRowBuilder rows(table, columns, {});
  rows.End();
  rows.Set("note", "n");
  rows.Set("kind", 'k');
  rows.Set("ratio", 2);
  rows.Set("oid", 7);
  rows.Set("keys", std::vector<int16_t>{1, 2});
  rows.End();
  rows.CountFromZero();
  rows.SetOrNull("note", "");
  rows.End();
  const std::vector<Chunk> chunks = rows.Take();
  ASSERT_EQ(chunks.size(), 1u);
  ASSERT_EQ(chunks[0].row_count(), 3u);
  EXPECT_EQ(RowOf(chunks[0], 0), "NULL|0|||0|NULL|0");
  EXPECT_EQ(RowOf(chunks[0], 1), "n|7||k|2|NULL|7");
  EXPECT_EQ(RowOf(chunks[0], 2), "NULL|0|||0|0|0");
}

}  // namespace
}  // namespace helios::compute
