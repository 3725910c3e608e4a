#include "query/sql/stored/collation_keys.h"

#include <gtest/gtest.h>

#include "query/sql/test_catalog.h"

namespace helios::sql {
namespace {

// A table with an index on its only text, whose collation holds 'A' and 'a' to be equal.
class CollationKeysTest : public ::testing::Test {
 protected:
  static constexpr Oid kTable = kFirstUserOid, kIndex = kTable + 1, kCollation = kTable + 2;

  CollationKeysTest() {
    auto collation = std::make_shared<catalog::Collation>();
    collation->oid = kCollation;
    collation->name = "any_case";
    collation->schema = catalog::kPublicSchema;
    collation->locale = "und-u-ks-level2";
    collation->deterministic = false;
    table_->oid = table_->storage_id = kTable;
    table_->name = "t";
    table_->schema = catalog::kPublicSchema;
    table_->indexes = {kIndex};
    catalog::Column& column = table_->columns.emplace_back();
    column.number = 1;
    column.name = "a";
    column.type = {type_oid::kText};
    column.collation = kCollation;
    index_->oid = index_->storage_id = kIndex;
    index_->name = "t_a";
    index_->schema = catalog::kPublicSchema;
    index_->table = kTable;
    index_->unique = true;
    catalog::IndexKey& key = index_->keys.emplace_back();
    key.column = 1;
    key.type = column.type;
    Put({collation, table_, index_});
    NoteOrderVersions(*table_, context_, index_.get());
    Put({index_});
  }

  void Put(const std::vector<std::shared_ptr<const catalog::Object>>& objects) {
    catalog::Editor editor(snapshot_);
    for (const auto& object : objects) editor.Put(object);
    snapshot_ = editor.Finish(snapshot_->version() + 1);
    lookup_ = std::make_unique<catalog::CatalogTypeLookup>(
        snapshot_, std::vector<Oid>{catalog::kPublicSchema});
    format_.lookup = lookup_.get();
    context_.snapshot = snapshot_;
    context_.lookup = lookup_.get();
    context_.role = catalog::kBootstrapRole;
    context_.format = &format_;
    context_.row_count = [](hidb::SpaceId) -> uint64_t { return 100000; };
  }

  std::string Explain(std::string_view sql) {
    const auto statements = Parse(sql);
    const auto plan = PlanStatement(*(*statements)[0].statement, context_);
    if (!plan.ok()) return TestCatalog::ErrorText(plan.status());
    plan::ExplainOptions options;
    options.costs = false;
    return plan::Explain(**plan, options);
  }

  std::shared_ptr<const catalog::Snapshot> snapshot_ = TestCatalog().Context().snapshot;
  std::shared_ptr<catalog::Table> table_ = std::make_shared<catalog::Table>();
  std::shared_ptr<catalog::Index> index_ = std::make_shared<catalog::Index>();
  std::unique_ptr<catalog::CatalogTypeLookup> lookup_;
  TextFormat format_;
  PlannerContext context_;
};

TEST_F(CollationKeysTest, AnIndexOfThisVersionIsRead) {
  EXPECT_FALSE(HasOldOrder(*table_, *index_, context_));
  EXPECT_EQ(Explain("SELECT a FROM t WHERE a = 'x'"),
            "Index Scan using t_a on t\n"
            "  Index Cond: (key1 = collation_key('x'::text, 'und-u-ks-level2'::text))");
}

TEST_F(CollationKeysTest, AnIndexOfAnotherVersionIsNeitherReadNorWritten) {
  auto old = std::make_shared<catalog::Index>(*index_);
  old->options[std::string(kOrderVersionsOption)] = "1.2";
  Put({old});
  EXPECT_TRUE(HasOldOrder(*table_, *old, context_));
  EXPECT_EQ(Explain("SELECT a FROM t WHERE a = 'x'").find("Index"), std::string::npos);
  EXPECT_EQ(Explain("INSERT INTO t VALUES ('x')"),
            "55000 0 index \"t_a\" was filled by another version of ICU");
}

}  // namespace
}  // namespace helios::sql
