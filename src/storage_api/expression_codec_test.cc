// Expressions that travel: each kind comes back as it was, and nothing that arrives can end the
// process.

#include <gtest/gtest.h>

#include <functional>
#include <random>

#include "common/expr/function_registry.h"
#include "common/types/array.h"
#include "common/types/io.h"
#include "storage_api/internal/expression_decoder.h"
#include "storage_api/internal/expression_encoder.h"

namespace helios::hidb {
namespace {

using expr::Expr;
using expr::ExprPtr;

constexpr SqlType kBool{type_oid::kBool};
constexpr SqlType kInt4{type_oid::kInt4};
constexpr SqlType kText{type_oid::kText};
constexpr SqlType kInt4Array{type_oid::kInt4Array};

ExprPtr Constant(Value value) { return std::make_unique<expr::ConstantExpr>(std::move(value)); }
ExprPtr Number(int32_t value) { return Constant(Value::Int4(value)); }
ExprPtr Column(uint32_t index, SqlType type) {
  return std::make_unique<expr::ColumnExpr>(index, type);
}
template <typename T, typename... Children>
ExprPtr With(std::unique_ptr<T> node, Children... children) {
  (node->children.push_back(std::move(children)), ...);
  return node;
}
template <typename... Children>
ExprPtr Call(std::string_view name, std::vector<Oid> types, SqlType result, Children... children) {
  const expr::ScalarFunction* const function = expr::FindFunction(name, types);
  EXPECT_NE(function, nullptr) << name;
  return With(std::make_unique<expr::FunctionExpr>(function, result), std::move(children)...);
}
ExprPtr IsEqual(ExprPtr left, ExprPtr right) {
  auto equal =
      std::make_unique<expr::FunctionExpr>(expr::EqualityOperator(left->type.oid)->function, kBool);
  return With(std::move(equal), std::move(left), std::move(right));
}
ExprPtr Numbers(std::initializer_list<int32_t> numbers) {
  ArrayBuilder builder(type_oid::kInt4);
  for (const int32_t number : numbers) builder.AddFixed(number);
  return Constant(Value::Bytes(kInt4Array, builder.Finish()));
}

class ExpressionCodecTest : public testing::Test {
 protected:
  ExpressionCodecTest() {
    Vector& numbers = rows_.column(0);
    Vector& names = rows_.column(1);
    Vector& arrays = rows_.column(2);
    const auto array = Numbers({7, 8, 9});
    for (int32_t row = 0; row < 4; ++row) {
      numbers.Set<int32_t>(static_cast<size_t>(row), row);
      names.SetString(static_cast<size_t>(row), row % 2 == 0 ? "even" : "a rather long odd name");
      expr::As<expr::ConstantExpr>(*array).value.Store(&arrays, static_cast<size_t>(row));
    }
    numbers.SetNull(3);
    rows_.SetRowCount(4);
    context_.parameters = parameters_;
  }

  // What the expression gives for each row, as text; or its error.
  std::vector<std::string> Evaluate(const Expr& expression, expr::EvalContext& context) {
    Vector result;
    expr::Evaluator evaluator(expression, context);
    if (const Status status = evaluator.Evaluate(rows_, &result); !status.ok()) {
      return {status.ToString()};
    }
    std::vector<std::string> texts;
    for (size_t row = 0; row < rows_.row_count(); ++row) {
      std::string& text = texts.emplace_back("NULL");
      if (result.IsNull(row)) continue;
      text.clear();
      if (const Status status = FormatText(result, row, context.text_format, &text); !status.ok()) {
        text = status.ToString();
      }
    }
    return texts;
  }

  // The expression as it arrives; null when it does not travel.
  ExprPtr Send(const Expr& expression) {
    request_.Clear();
    ExpressionEncoder encoder(context_, columns_, &request_);
    messages::Expression message;
    if (!encoder.Encode(expression, &message)) return nullptr;
    arrived_.clear();
    for (const messages::Value& value : request_.parameters()) {
      arrived_.push_back(*DecodeValue(value, nullptr));
    }
    Result<ExprPtr> decoded = ExpressionDecoder(columns_, arrived_, nullptr).Decode(message);
    EXPECT_TRUE(decoded.ok()) << decoded.status().ToString();
    return decoded.ok() ? std::move(*decoded) : nullptr;
  }

  void ExpectSame(const Expr& expression) {
    const ExprPtr arrived = Send(expression);
    ASSERT_NE(arrived, nullptr) << ToString(expression);
    EXPECT_TRUE(Equal(expression, *arrived)) << ToString(expression);
    expr::EvalContext there;
    there.parameters = arrived_;
    EXPECT_EQ(Evaluate(expression, context_), Evaluate(*arrived, there)) << ToString(expression);
  }

  const std::vector<TypeForm> columns_ = {{kInt4, PhysicalType::kInt32},
                                          {kText, PhysicalType::kVarlen},
                                          {kInt4Array, PhysicalType::kVarlen}};
  Chunk rows_{std::vector<SqlType>{kInt4, kText, kInt4Array}};
  const std::vector<Value> parameters_ = {Value::Int4(2), Value::Text("even")};
  expr::EvalContext context_;
  messages::PredicatePushdownRequest request_;
  std::vector<Value> arrived_;
};

// One of each kind, and of each form that a kind has.
std::vector<ExprPtr> Samples() {
  const expr::ScalarFunction* const equal = expr::EqualityOperator(type_oid::kInt4)->function;
  const auto number = [] { return Column(0, kInt4); };
  const auto is_two = [&] { return IsEqual(number(), Number(2)); };
  std::vector<ExprPtr> samples;
  samples.push_back(Number(5));
  samples.push_back(Constant(Value::Null(kInt4)));
  samples.push_back(number());
  samples.push_back(std::make_unique<expr::ParameterExpr>(0, kInt4));
  samples.push_back(Call("int4pl", {type_oid::kInt4, type_oid::kInt4}, kInt4, number(),
                         std::make_unique<expr::ParameterExpr>(0, kInt4)));
  samples.push_back(With(std::make_unique<expr::AndExpr>(), is_two(), is_two()));
  samples.push_back(With(std::make_unique<expr::OrExpr>(), is_two(), is_two()));
  samples.push_back(With(std::make_unique<expr::NotExpr>(), is_two()));
  for (const bool negated : {false, true}) {
    samples.push_back(With(std::make_unique<expr::IsNullExpr>(negated), number()));
    for (const auto test : {expr::IsBoolExpr::Test::kTrue, expr::IsBoolExpr::Test::kFalse,
                            expr::IsBoolExpr::Test::kUnknown}) {
      samples.push_back(With(std::make_unique<expr::IsBoolExpr>(test, negated), is_two()));
    }
    samples.push_back(
        With(std::make_unique<expr::IsDistinctExpr>(equal, negated), number(), Number(2)));
    samples.push_back(
        With(std::make_unique<expr::InListExpr>(equal, negated), number(), Number(2), Number(3)));
    samples.push_back(
        With(std::make_unique<expr::MinMaxExpr>(kInt4, negated), number(), Number(1)));
    samples.push_back(
        With(std::make_unique<expr::ScalarArrayOpExpr>(equal, negated), number(), Numbers({1, 2})));
  }
  samples.push_back(With(std::make_unique<expr::NullIfExpr>(kInt4, equal), number(), Number(2)));
  samples.push_back(With(std::make_unique<expr::CoalesceExpr>(kInt4), number(), Number(9)));
  samples.push_back(
      With(std::make_unique<expr::CaseExpr>(kInt4), is_two(), number(), is_two(), Number(1)));
  samples.push_back(With(std::make_unique<expr::CastExpr>(kText, expr::CastExpr::Method::kText,
                                                          /*is_explicit=*/true),
                         number()));
  samples.push_back(With(std::make_unique<expr::ArrayExpr>(kInt4Array, type_oid::kInt4), number()));
  ExprPtr row =
      With(std::make_unique<expr::RowExpr>(SqlType{type_oid::kRecord}), number(), Column(1, kText));
  samples.push_back(row->Clone());
  samples.push_back(With(std::make_unique<expr::FieldSelectExpr>(kText, 1), std::move(row)));
  samples.push_back(
      With(std::make_unique<expr::SubscriptExpr>(kInt4), Column(2, kInt4Array), Number(2)));
  auto slice = std::make_unique<expr::SubscriptExpr>(kInt4Array);
  slice->slice = true;
  slice->omitted = {false, true};
  samples.push_back(With(std::move(slice), Column(2, kInt4Array), Number(2), Number(0)));
  return samples;
}

TEST_F(ExpressionCodecTest, EveryKindArrivesAsItWas) {
  for (const ExprPtr& sample : Samples()) ExpectSame(*sample);
}

TEST_F(ExpressionCodecTest, AParameterTravelsOnce) {
  const auto parameter = [] { return std::make_unique<expr::ParameterExpr>(1, kText); };
  const ExprPtr arrived =
      Send(*With(std::make_unique<expr::OrExpr>(), IsEqual(Column(1, kText), ExprPtr(parameter())),
                 IsEqual(ExprPtr(parameter()), Column(1, kText))));
  ASSERT_NE(arrived, nullptr);
  ASSERT_EQ(arrived_.size(), 1u);
  EXPECT_EQ(arrived_[0].bytes(), "even");
}

// A session that knows who asks, and nothing else.
class Session : public expr::SessionServices {
 public:
  Status Call(std::string_view function, std::span<const Vector* const>, size_t, Vector* out,
              size_t out_row) override {
    if (function != "current_user") {
      return Error(ErrorCode::kUndefinedObject).Message("no {} here", function);
    }
    out->SetString(out_row, "even");
    return Status::Ok();
  }
};

TEST_F(ExpressionCodecTest, WhatTheSessionKnowsTravelsAsItsValue) {
  Session session;
  context_.session = &session;
  const SqlType name{type_oid::kName};
  const ExprPtr sent = With(std::make_unique<expr::CastExpr>(kText, expr::CastExpr::Method::kBinary,
                                                             /*is_explicit=*/false),
                            Call("current_user", {}, name));
  const ExprPtr arrived = Send(*IsEqual(Column(1, kText), sent->Clone()));
  ASSERT_NE(arrived, nullptr);
  expr::EvalContext there;
  EXPECT_EQ(Evaluate(*arrived, there), (std::vector<std::string>{"t", "f", "t", "f"}));
}

TEST_F(ExpressionCodecTest, AnErrorOfTheSessionCountsWhereItsValueIsNeeded) {
  Session session;
  context_.session = &session;
  const auto setting = [] {
    return Call("current_setting", {type_oid::kText}, kText, Constant(Value::Text("x")));
  };
  const auto guarded = [&](int32_t number) {
    return With(std::make_unique<expr::CaseExpr>(kText), IsEqual(Column(0, kInt4), Number(number)),
                setting(), Constant(Value::Text("else")));
  };
  expr::EvalContext there;
  const ExprPtr unneeded = Send(*guarded(77));
  ASSERT_NE(unneeded, nullptr);
  EXPECT_EQ(Evaluate(*unneeded, there), std::vector<std::string>(4, "else"));
  const ExprPtr needed = Send(*guarded(2));
  ASSERT_NE(needed, nullptr);
  EXPECT_EQ(Evaluate(*needed, there), Evaluate(*guarded(2), context_));
  EXPECT_NE(Evaluate(*needed, there)[0].find("no current_setting here"), std::string::npos);
}

TEST_F(ExpressionCodecTest, WhatAsksTheSessionForEachRowStays) {
  Session session;
  context_.session = &session;
  EXPECT_EQ(Send(*Call("current_setting", {type_oid::kText}, kText, Column(1, kText))), nullptr);
  EXPECT_EQ(Send(*Call("random", {}, SqlType{type_oid::kFloat8})), nullptr);
  // The name of a table.
  const SqlType regclass{type_oid::kRegclass};
  ExprPtr table = With(std::make_unique<expr::CastExpr>(regclass, expr::CastExpr::Method::kBinary,
                                                        /*is_explicit=*/true),
                       Column(0, kInt4));
  EXPECT_EQ(Send(*With(std::make_unique<expr::CastExpr>(kText, expr::CastExpr::Method::kText,
                                                        /*is_explicit=*/true),
                       std::move(table))),
            nullptr);
}

TEST_F(ExpressionCodecTest, WhatIsTooDeepStays) {
  ExprPtr sum = Column(0, kInt4);
  for (int i = 0; i < kExpressionDepthMax; ++i) {
    sum = Call("int4pl", {type_oid::kInt4, type_oid::kInt4}, kInt4, std::move(sum), Number(1));
  }
  EXPECT_EQ(Send(*sum), nullptr);
  EXPECT_NE(Send(*sum->children[0]), nullptr);
}

// A message with something changed is refused, or is another expression that can be evaluated.
TEST_F(ExpressionCodecTest, DamageDoesNotEndTheProcess) {
  constexpr uint32_t kSeed = 20;
  SCOPED_TRACE(testing::Message() << "seed " << kSeed);
  std::mt19937 random(kSeed);
  for (const ExprPtr& sample : Samples()) {
    request_.Clear();
    messages::Expression message;
    ASSERT_TRUE(ExpressionEncoder(context_, columns_, &request_).Encode(*sample, &message));
    const std::string bytes = message.SerializeAsString();
    for (int round = 0; round < 300; ++round) {
      std::string damaged = bytes;
      damaged[random() % damaged.size()] = static_cast<char>(random());
      messages::Expression read;
      if (!read.ParseFromString(damaged)) continue;
      const Result<ExprPtr> decoded =
          ExpressionDecoder(columns_, parameters_, nullptr).Decode(read);
      if (decoded.ok()) Evaluate(**decoded, context_);
    }
  }
}

}  // namespace
}  // namespace helios::hidb
