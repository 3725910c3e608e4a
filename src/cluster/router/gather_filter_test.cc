#include "cluster/router/gather_filter.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "common/expr/any_thread.h"
#include "common/expr/function_registry.h"

namespace helios::router {
namespace {

const SqlType kText{type_oid::kText};

// A session that knows one setting.
class Session final : public expr::SessionServices {
 public:
  Status Call(std::string_view, std::span<const Vector* const> arguments, size_t row, Vector* out,
              size_t out_row) override {
    if (arguments[0]->View(row) != "name") {
      return Error(ErrorCode::kUndefinedObject).Message("unknown setting");
    }
    out->SetString(out_row, "value");
    return Status::Ok();
  }
};

expr::ExprPtr Column() { return std::make_unique<expr::ColumnExpr>(0, kText); }
expr::ExprPtr Text(const std::string& text) {
  return std::make_unique<expr::ConstantExpr>(Value::Text(text));
}
expr::ExprPtr Setting(expr::ExprPtr name) {
  const std::vector<Oid> arguments = {type_oid::kText};
  auto call =
      std::make_unique<expr::FunctionExpr>(expr::FindFunction("current_setting", arguments), kText);
  call->children.push_back(std::move(name));
  return call;
}
expr::ExprPtr IsEqual(expr::ExprPtr left, expr::ExprPtr right) {
  auto equal = std::make_unique<expr::FunctionExpr>(
      expr::EqualityOperator(type_oid::kText)->function, SqlType{type_oid::kBool});
  equal->children.push_back(std::move(left));
  equal->children.push_back(std::move(right));
  return equal;
}
std::shared_ptr<const expr::Expr> All(std::vector<expr::ExprPtr> conjuncts) {
  auto all = std::make_shared<expr::AndExpr>();
  all->children = std::move(conjuncts);
  return all;
}

class DivideFilterTest : public testing::Test {
 protected:
  DivideFilterTest() { context_.session = &session_; }

  Session session_;
  expr::EvalContext context_;
};

TEST_F(DivideFilterTest, WhatAnyThreadMayEvaluateStaysAsItIs) {
  const std::shared_ptr<const expr::Expr> filter = IsEqual(Column(), Text("a"));
  const DividedFilter divided = DivideFilter(filter, context_);
  EXPECT_EQ(divided.anywhere, filter);
  EXPECT_EQ(divided.here, nullptr);
}

TEST_F(DivideFilterTest, AnAnswerOfTheSessionForAllRowsBecomesAConstant) {
  const DividedFilter divided = DivideFilter(IsEqual(Column(), Setting(Text("name"))), context_);
  ASSERT_NE(divided.anywhere, nullptr);
  EXPECT_EQ(divided.here, nullptr);
  EXPECT_TRUE(expr::Equal(*divided.anywhere, *IsEqual(Column(), Text("value"))));
}

TEST_F(DivideFilterTest, ConjunctsBehindOneThatAsksForEachRowStayWithIt) {
  std::vector<expr::ExprPtr> conjuncts;
  conjuncts.push_back(IsEqual(Column(), Text("a")));
  conjuncts.push_back(IsEqual(Text("value"), Setting(Column())));
  conjuncts.push_back(IsEqual(Column(), Text("b")));
  const DividedFilter divided = DivideFilter(All(std::move(conjuncts)), context_);
  ASSERT_NE(divided.anywhere, nullptr);
  EXPECT_TRUE(expr::Equal(*divided.anywhere, *IsEqual(Column(), Text("a"))));
  ASSERT_NE(divided.here, nullptr);
  EXPECT_EQ(divided.here->children.size(), 2u);
}

// No row may need it.
TEST_F(DivideFilterTest, AnErrorOfTheSessionWaitsForARow) {
  const DividedFilter divided = DivideFilter(IsEqual(Column(), Setting(Text("unknown"))), context_);
  EXPECT_EQ(divided.anywhere, nullptr);
  ASSERT_NE(divided.here, nullptr);
  EXPECT_FALSE(expr::IsForAnyThread(*divided.here));
}

}  // namespace
}  // namespace helios::router
