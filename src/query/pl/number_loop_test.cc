// Loops that run as flat programs answer as those that run by statements.
#include <gtest/gtest.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <sstream>
#include <string>

#include "common/expr/expr.h"
#include "common/expr/function_registry.h"
#include "query/pl/internal/test_host.h"

namespace helios::pl {
namespace {

// Knows what its expressions are made of: names and integers with operators between them, to be
// read from left to right.
class NumbersHost : public TestHost {
 public:
  explicit NumbersHost(bool shows_expressions) : shows_expressions_(shows_expressions) {}

  int evaluated_count = 0;

  Result<std::unique_ptr<Query>> Prepare(const QueryText& text, const Scope& scope) override {
    HELIOS_TRY(std::unique_ptr<Query> query, TestHost::Prepare(text, scope));
    expressions_[query.get()] =
        text.kind == QueryKind::kExpression ? Read(text.text, scope) : nullptr;
    return query;
  }
  Status Evaluate(Query& query, std::span<const Value> values, Value* out) override {
    ++evaluated_count;
    return TestHost::Evaluate(query, values, out);
  }
  std::shared_ptr<const expr::Expr> FindExpression(Query& query) override {
    return shows_expressions_ ? expressions_[&query] : nullptr;
  }

 private:
  static expr::ExprPtr ReadOperand(const std::string& word, const Scope& scope) {
    int32_t number = 0;
    const auto read = std::from_chars(word.data(), word.data() + word.size(), number);
    if (read.ec == std::errc() && read.ptr == word.data() + word.size()) {
      return std::make_unique<expr::ConstantExpr>(Value::Int4(number));
    }
    const auto found = scope.Find(std::span(&word, 1));
    if (!found.ok() || !found->has_value()) return nullptr;
    return std::make_unique<expr::ParameterExpr>((*found)->slot, (*found)->type);
  }
  // Null: it is made of more.
  static std::shared_ptr<const expr::Expr> Read(const std::string& text, const Scope& scope) {
    std::istringstream words(text);
    std::string word;
    words >> word;
    expr::ExprPtr left = ReadOperand(word, scope);
    std::string sign;
    while (left != nullptr && words >> sign >> word) {
      expr::ExprPtr right = ReadOperand(word, scope);
      if (right == nullptr) return nullptr;
      const auto operators = expr::OperatorsNamed(sign);
      const auto found = std::ranges::find_if(operators, [&](const expr::Operator* candidate) {
        return candidate->left == left->type.oid && candidate->right == right->type.oid;
      });
      if (found == operators.end()) return nullptr;
      auto call =
          std::make_unique<expr::FunctionExpr>((*found)->function, SqlType{(*found)->result});
      call->children.push_back(std::move(left));
      call->children.push_back(std::move(right));
      left = std::move(call);
    }
    return left;
  }

  const bool shows_expressions_;
  std::map<const Query*, std::shared_ptr<const expr::Expr>> expressions_;  // Shared with loops.
};

constexpr std::string_view kBodies[] = {
    R"(declare s int := 0; t int := 0; begin
         for i in 1..5000 loop
           s := s + i; if i / 3 * 3 = i then t := t + 1; elsif i / 5 * 5 = i then t := t - 1;
           else s := s - 1; end if;
         end loop; raise notice '% % %', s, t, found; end)",
    // Errors, and what the variables hold then.
    R"(declare a int := 1; n int := 0; begin
         for i in 1..3000 loop n := i; if i > 2900 then a := a * 2; end if; end loop;
       exception when numeric_value_out_of_range then raise notice '% %', a, n; end)",
    R"(declare a int := 0; b int := 0; begin
         loop a := a + 1; b := 2000 - a; b := 7 / b; end loop;
       exception when division_by_zero then raise notice '% %', a, b; end)",
    R"(declare a int not null := 0; b int; begin
         while a < 9000 loop a := a + 1; if a = 7000 then a := b; end if; end loop; end)",
    // Ways out of loops, and FOUND.
    R"(declare y int := 0; n int := 0; m int; begin
         <<o>> for i in 1..2000 loop
           m := i / 2 * 2; m := i - m;
           for j in 1..m loop continue o when i < 500; exit o when i = 1901; end loop;
           if found then y := y + 1; else n := n + 1; end if;
         end loop; raise notice '% % %', y, n, found; end)",
    R"(declare s int := 0; begin
         <<o>> loop
           for i in 1..50 loop s := s + i; exit o when s > 100000; exit when i = 40; end loop;
         end loop; raise notice '% %', s, found; end)",
    R"(declare s int := 0; begin
         for i in 1..30 loop
           for j in 1..1000 loop s := s + j; if s > 700000 then return; end if; end loop;
           raise notice '%', s;
         end loop; end)",
    // Parts that run late, or do more than compute.
    R"(declare s int := 0; begin
         for i in 1..4000 loop
           s := s + i; if i = 3000 then raise notice '%', s; end if;
           if i > 3500 then s := s - 7; end if;
         end loop; raise notice '%', s; end)",
    R"(declare s int := 0; u int; begin
         for i in reverse 4000..1 by 3 loop
           declare x int := i / 7; y int; begin
             if y = y then s := 0; end if;
             y := x; continue when y = 100; s := s + y; if u > s then s := 0; end if;
           end;
         end loop; raise notice '%', s; end)",
    R"(declare s int := 0; begin
         for i in 1..2000 loop case when i < 1999 then s := s + i; end case; end loop;
       exception when case_not_found then raise notice '%', s; end)",
};

TEST(NumberLoop, AnswersAsStatementsDo) {
  int fewer_count = 0;
  for (const std::string_view body : kBodies) {
    NumbersHost with_programs(true);
    NumbersHost by_statements(false);
    EXPECT_EQ(RunBlock(with_programs, body), RunBlock(by_statements, body)) << body;
    fewer_count += with_programs.evaluated_count * 2 < by_statements.evaluated_count ? 1 : 0;
  }
  EXPECT_GE(fewer_count, 7);
}

TEST(NumberLoop, CanBeCanceled) {
  NumbersHost host(true);
  host.steps_left = 1000;
  EXPECT_EQ(RunBlock(host, "declare a int := 0; begin loop a := 1 - a; end loop; end"),
            "57014 canceling statement due to user request\n");
  EXPECT_LT(host.evaluated_count, 100);
}

}  // namespace
}  // namespace helios::pl
