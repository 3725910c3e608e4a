#include "query/ddl/objects/kind_actions.h"

#include <gtest/gtest.h>

namespace helios::compute {
namespace {

TEST(KindActionsTest, EachKindAnswersAllThatStatementsAsk) {
  for (const catalog::KindTraits& kind : catalog::kObjectKinds) {
    SCOPED_TRACE(std::string(kind.name));
    const KindActions& actions = ActionsOf(kind.kind);
    EXPECT_EQ(actions.kind, kind.kind);
    EXPECT_NE(actions.find, nullptr);
    EXPECT_NE(actions.find_dropped, nullptr);
    EXPECT_NE(actions.rename, nullptr);
    EXPECT_NE(actions.require_comment_right, nullptr);
    EXPECT_NE(actions.describe, nullptr);
    EXPECT_NE(actions.identify, nullptr);
    EXPECT_NE(actions.find_dependents, nullptr);
  }
}

TEST(KindActionsTest, WhatLiesInASchemaCanTellWhetherItsNameIsFreeThere) {
  for (const catalog::KindTraits& kind : catalog::kObjectKinds) {
    // An extension moves between schemas, although its name is the database's.
    const bool lies_in_schema =
        kind.scope != catalog::NameScope::kKind || kind.kind == catalog::ObjectKind::kExtension;
    EXPECT_EQ(ActionsOf(kind.kind).require_free != nullptr, lies_in_schema) << kind.name;
  }
}

}  // namespace
}  // namespace helios::compute
