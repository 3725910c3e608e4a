// Numerics in scaled form give what the functions of numeric give, value by value.

#include <gtest/gtest.h>

#include <array>
#include <functional>

#include "common/expr/evaluator.h"
#include "common/expr/function_registry.h"
#include "common/types/numeric/numeric.h"
#include "common/types/numeric/scaled.h"

namespace helios::expr {
namespace {

constexpr SqlType kNumeric = {type_oid::kNumeric};
constexpr SqlType kInt4 = {type_oid::kInt4};
constexpr SqlType kText = {type_oid::kText};

ExprPtr Column(uint32_t index, SqlType type) { return std::make_unique<ColumnExpr>(index, type); }
ExprPtr Call(std::string_view name, std::vector<Oid> arguments, std::vector<ExprPtr> children) {
  const ScalarFunction* const function = FindFunction(name, arguments);
  HELIOS_CHECK(function != nullptr);
  auto call = std::make_unique<FunctionExpr>(function, SqlType{function->result});
  call->children = std::move(children);
  return call;
}
ExprPtr OfNumerics(std::string_view name) {
  std::vector<ExprPtr> children;
  children.push_back(Column(0, kNumeric));
  children.push_back(Column(1, kNumeric));
  return Call(name, {type_oid::kNumeric, type_oid::kNumeric}, std::move(children));
}

using Numbers = std::vector<std::string>;

Chunk Pairs(const Numbers& left, const Numbers& right) {
  const SqlType types[] = {kNumeric, kNumeric};
  Chunk chunk(types);
  for (size_t row = 0; row < left.size() * right.size(); ++row) {
    const std::string& a = left[row / right.size()];
    const std::string& b = right[row % right.size()];
    chunk.column(0).SetString(row, Numeric::Parse(a).value().Encode());
    chunk.column(1).SetString(row, Numeric::Parse(b).value().Encode());
  }
  chunk.column(0).SetNull(1);
  chunk.SetRowCount(left.size() * right.size());
  return chunk;
}

const std::vector<std::pair<Numbers, Numbers>> kInputs = {
    {{"1.50", "-2.25", "0.00"}, {"3.1", "0.0", "-7.9"}},
    {{"92233720368547758.07", "1.00"}, {"92233720368547758.07", "-1.00"}},  // Sums overflow.
    {{"4000000000.5", "2.0"}, {"4000000000.25", "0.00"}},                   // Products do.
    {{"1.5", "NaN", "1.50"}, {"2", "Infinity"}},
};

TEST(Numbers, ArithmeticIsThatOfNumeric) {
  using Function = std::function<Result<Numeric>(const Numeric&, const Numeric&)>;
  const std::vector<std::pair<std::string_view, Function>> functions = {
      {"numeric_add", Numeric::Add},
      {"numeric_sub", Numeric::Subtract},
      {"numeric_mul", Numeric::Multiply}};
  for (const auto& [left, right] : kInputs) {
    const Chunk input = Pairs(left, right);
    for (const auto& [name, function] : functions) {
      const ExprPtr expr = OfNumerics(name);
      EvalContext context;
      Evaluator evaluator(*expr, context);
      Vector out;
      Vector scaled;
      ASSERT_TRUE(evaluator.Evaluate(input, &out).ok());
      ASSERT_TRUE(evaluator.EvaluateNumbers(input, &scaled).ok());
      ASSERT_FALSE(IsScaled(out));
      EncodeNumbers(input.row_count(), &scaled);
      EXPECT_TRUE(out.IsNull(1));
      for (size_t row = 0; row < input.row_count(); ++row) {
        if (row == 1) continue;
        const Numeric a = Numeric::Decode(input.column(0).View(row));
        const Numeric b = Numeric::Decode(input.column(1).View(row));
        const std::string expected = function(a, b).value().ToString();
        EXPECT_EQ(Numeric::Decode(out.View(row)).ToString(), expected) << name << " " << row;
        EXPECT_EQ(Numeric::Decode(scaled.View(row)).ToString(), expected) << name << " " << row;
      }
    }
  }
}

TEST(Numbers, ComparisonsAreThoseOfNumeric) {
  const std::vector<std::pair<std::string_view, std::function<bool(int)>>> functions = {
      {"numeric_eq", [](int order) { return order == 0; }},
      {"numeric_ne", [](int order) { return order != 0; }},
      {"numeric_lt", [](int order) { return order < 0; }},
      {"numeric_ge", [](int order) { return order >= 0; }}};
  for (const auto& [left, right] : kInputs) {
    const Chunk input = Pairs(left, right);
    for (const auto& [name, function] : functions) {
      const ExprPtr expr = OfNumerics(name);
      EvalContext context;
      Evaluator evaluator(*expr, context);
      Selection rows;
      ASSERT_TRUE(evaluator.Select(input, &rows).ok());
      Selection expected;
      for (size_t row = 0; row < input.row_count(); ++row) {
        if (row == 1) continue;
        const Numeric a = Numeric::Decode(input.column(0).View(row));
        const Numeric b = Numeric::Decode(input.column(1).View(row));
        if (function(Numeric::Compare(a, b))) expected.push_back(static_cast<SelectionIndex>(row));
      }
      EXPECT_EQ(rows, expected) << name;
    }
  }
}

TEST(Numbers, SumsOfBothFormsAddUp) {
  EvalContext context;
  Arena arena;
  const AggregateFunction* sum = nullptr;
  for (const AggregateFunction* candidate : AggregatesNamed("sum")) {
    if (candidate->arguments == std::vector<Oid>{type_oid::kNumeric}) sum = candidate;
  }
  ASSERT_NE(sum, nullptr);
  std::vector<uint64_t> memory(sum->state_bytes / 8 + 1);
  auto* const state = reinterpret_cast<uint8_t*>(memory.data());
  sum->init(state);
  const SqlType types[] = {kNumeric};
  AggregateCall call{context, types, kNumeric, arena};
  const Chunk input = Pairs({"1.25", "2.25"}, {"0.5", "7.5"});
  Vector scaled = input.column(1);
  ASSERT_TRUE(ScaleNumbers(4, &scaled));
  const std::array<const Vector*, 1> both = {&scaled};
  std::vector<uint8_t*> states(4, state);
  ASSERT_TRUE(sum->update(call, both, 4, states.data()).ok());
  ASSERT_TRUE(sum->update_one(call, both, 4, state).ok());
  const std::array<const Vector*, 1> encoded = {&input.column(1)};
  ASSERT_TRUE(sum->update_one(call, encoded, 4, state).ok());
  Vector out(kNumeric);
  ASSERT_TRUE(sum->finalize(call, &states[0], 1, &out, 0).ok());
  EXPECT_EQ(Numeric::Decode(out.View(0)).ToString(), "48.0");
  sum->destroy(state);
}

// Row i shows entry codes[i] of {10, 0, 5}.
Chunk EntriesOfInts(Selection codes) {
  Vector entries(kInt4);
  entries.Set<int32_t>(0, 10);
  entries.Set<int32_t>(1, 0);
  entries.Set<int32_t>(2, 5);
  Chunk chunk;
  chunk.SetRowCount(codes.size());
  chunk.AddColumn(
      Vector::OfEntries(entries, 3, std::make_shared<const Selection>(std::move(codes))));
  return chunk;
}

TEST(Numbers, AFunctionIsCalledForEntriesAndFailsOnlyForRows) {
  std::vector<ExprPtr> children;
  children.push_back(std::make_unique<ConstantExpr>(Value::Int4(100)));
  children.push_back(Column(0, kInt4));
  const ExprPtr expr = Call("int4div", {type_oid::kInt4, type_oid::kInt4}, std::move(children));
  EvalContext context;
  Evaluator evaluator(*expr, context);
  Vector out;
  // The entry 0 is nobody's: nothing is divided by it.
  ASSERT_TRUE(evaluator.Evaluate(EntriesOfInts({0, 2, 2}), &out).ok());
  EXPECT_EQ(out.At<int32_t>(0), 10);
  EXPECT_EQ(out.At<int32_t>(2), 20);
  EXPECT_TRUE(evaluator.Evaluate(EntriesOfInts({0, 1}), &out).Is(ErrorCode::kDivisionByZero));
}

TEST(Numbers, AFilterOfEntriesKeepsTheirRows) {
  Vector entries(kText);
  entries.SetString(0, "forest green");
  entries.SetString(1, "blue");
  entries.SetNull(2);
  std::vector<ExprPtr> children;
  children.push_back(Column(0, kText));
  children.push_back(std::make_unique<ConstantExpr>(Value::Text("forest%")));
  const ExprPtr expr = Call("textlike", {type_oid::kText, type_oid::kText}, std::move(children));
  EvalContext context;
  Evaluator evaluator(*expr, context);
  for (const Selection& codes : {Selection{1, 0, 2, 0}, Selection{0, 1, 1, 0}}) {
    Chunk chunk;
    chunk.SetRowCount(codes.size());
    chunk.AddColumn(Vector::OfEntries(entries, 3, std::make_shared<const Selection>(codes)));
    Selection rows;
    ASSERT_TRUE(evaluator.Select(chunk, &rows).ok());
    Selection expected;
    for (size_t row = 0; row < codes.size(); ++row) {
      if (codes[row] == 0) expected.push_back(static_cast<SelectionIndex>(row));
    }
    EXPECT_EQ(rows, expected);
  }
}

}  // namespace
}  // namespace helios::expr
