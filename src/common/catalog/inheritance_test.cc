#include "common/catalog/inheritance.h"

#include <gtest/gtest.h>

#include "common/catalog/partition_tree.h"

namespace helios::catalog {
namespace {

std::shared_ptr<Table> MakeTable(Oid oid, std::vector<Oid> inherits,
                                 const std::vector<std::string>& columns = {"a"}) {
  auto table = std::make_shared<Table>();
  table->oid = oid;
  table->name = std::to_string(oid);
  table->schema = kPublicSchema;
  table->owner = kBootstrapRole;
  table->inherits = std::move(inherits);
  for (const std::string& name : columns) {
    Column& column = table->columns.emplace_back();
    column.number = static_cast<int16_t>(table->columns.size());
    column.name = name;
    column.type = {type_oid::kInt4, -1};
  }
  return table;
}

std::vector<Oid> OidsOf(const std::vector<const Table*>& tables) {
  std::vector<Oid> oids;
  for (const Table* table : tables) oids.push_back(table->oid);
  return oids;
}

// Three tables inherit from 20000, and 20002 inherits from the two others as well.
std::shared_ptr<const Snapshot> MakeFamily() {
  Editor editor(EmptySnapshot());
  editor.Put(MakeTable(20000, {}));
  editor.Put(MakeTable(20001, {20000}));
  editor.Put(MakeTable(20002, {20003, kInvalidOid, 20001, 20000}, {"a", "b"}));
  editor.Put(MakeTable(20003, {20000}, {"a", "b"}));
  editor.Put(MakeTable(20004, {}));
  return editor.Finish(1);
}

TEST(InheritanceTest, ATableComesBehindAllThatItInheritsFrom) {
  const std::shared_ptr<const Snapshot> snapshot = MakeFamily();
  const Table& top = *snapshot->FindTable(20000);
  EXPECT_EQ(OidsOf(ChildrenOf(*snapshot, top)), (std::vector<Oid>{20001, 20002, 20003}));
  EXPECT_EQ(OidsOf(InheritanceTree(*snapshot, top)),
            (std::vector<Oid>{20000, 20001, 20003, 20002}));
  EXPECT_EQ(OidsOf(InheritanceTree(*snapshot, *snapshot->FindTable(20004))),
            (std::vector<Oid>{20004}));
  EXPECT_EQ(OidsOf(ParentsOf(*snapshot, *snapshot->FindTable(20002))),
            (std::vector<Oid>{20003, 20001, 20000}));
}

TEST(InheritanceTest, ColumnsAreCountedByTheParentsThatHaveThem) {
  const std::shared_ptr<const Snapshot> snapshot = MakeFamily();
  const Table& lowest = *snapshot->FindTable(20002);
  EXPECT_EQ(InheritedCount(*snapshot, lowest, *lowest.FindColumn("a")), 3);
  EXPECT_EQ(InheritedCount(*snapshot, lowest, *lowest.FindColumn("b")), 1);
}

TEST(InheritanceTest, ANewChildMakesAnotherTree) {
  const std::shared_ptr<const Snapshot> before = MakeFamily();
  Editor editor(before);
  editor.Put(MakeTable(20005, {20003}));
  const std::shared_ptr<const Snapshot> now = editor.Finish(2);
  EXPECT_FALSE(IsSameTree(*before, *now, 20000));
  EXPECT_TRUE(IsSameTree(*before, *now, 20001));
}

TEST(InheritanceTest, WhatIsInheritedComesBackFromItsRecord) {
  const std::shared_ptr<Table> table = MakeTable(20002, {20003, kInvalidOid, 20001});
  table->columns[0].is_local = false;
  Constraint& check = table->constraints.emplace_back();
  check.oid = 20009;
  check.name = "positive";
  check.is_local = false;
  const Result<std::shared_ptr<const Object>> decoded = DecodeObject(EncodeObject(*table));
  ASSERT_TRUE(decoded.ok()) << decoded.status().ToString();
  const auto& read = static_cast<const Table&>(**decoded);
  EXPECT_EQ(read.inherits, table->inherits);
  EXPECT_FALSE(read.columns[0].is_local);
  EXPECT_FALSE(read.constraints[0].is_local);
  const auto older = DecodeObject(EncodeObject(*MakeTable(20000, {})));
  ASSERT_TRUE(older.ok());
  EXPECT_TRUE(static_cast<const Table&>(**older).columns[0].is_local);
}

}  // namespace
}  // namespace helios::catalog
