#include "query/session/object_types.h"

#include <gtest/gtest.h>

#include <set>

namespace helios::compute {
namespace {

using sql::ast::ObjectType;

std::vector<ObjectType> AllTypes() {
  std::vector<ObjectType> types;
  for (int type = 0; type <= static_cast<int>(ObjectType::kView); ++type) {
    types.push_back(static_cast<ObjectType>(type));
  }
  return types;
}

TEST(ObjectTypesTest, SqlHasAWordForEachKindOfTheCatalog) {
  // SQL names these through their publication, or through their server.
  std::set<catalog::ObjectKind> named = {catalog::ObjectKind::kPublishedTable,
                                         catalog::ObjectKind::kPublishedSchema,
                                         catalog::ObjectKind::kUserMapping};
  for (const ObjectType type : AllTypes()) {
    const std::optional<catalog::ObjectKind> kind = KindOf(type);
    if (!kind.has_value()) continue;
    named.insert(*kind);
    EXPECT_EQ(KindCalled(WordOf(type)), kind) << WordOf(type);
  }
  for (const catalog::KindTraits& kind : catalog::kObjectKinds) {
    EXPECT_TRUE(named.contains(kind.kind)) << kind.name;
  }
}

TEST(ObjectTypesTest, PartsHaveTheWordOfTheStatementThatChangesThem) {
  EXPECT_EQ(WordOf(ObjectType::kColumn), "TABLE");
  EXPECT_EQ(KindOf(ObjectType::kColumn), std::nullopt);
  EXPECT_EQ(KindCalled("TABLE"), catalog::ObjectKind::kTable);
  EXPECT_FALSE(IsRelation(ObjectType::kColumn));
  EXPECT_TRUE(IsRelation(ObjectType::kMaterializedView));
}

TEST(ObjectTypesTest, AnArticleFitsItsNoun) {
  EXPECT_EQ(WithArticle("index"), "an index");
  EXPECT_EQ(WithArticle("materialized view"), "a materialized view");
}

}  // namespace
}  // namespace helios::compute
