#include "common/expr/number_program.h"

#include <gtest/gtest.h>

#include <limits>
#include <utility>

#include "common/expr/evaluator.h"
#include "common/expr/function_registry.h"
#include "common/expr/number_builder.h"
#include "common/types/io.h"
#include "common/types/numeric/numeric.h"

namespace helios::expr {
namespace {

constexpr SqlType kInt4 = {type_oid::kInt4};
constexpr SqlType kInt8 = {type_oid::kInt8};
constexpr SqlType kNumeric = {type_oid::kNumeric};

ExprPtr Parameter(uint32_t slot, SqlType type) {
  return std::make_unique<ParameterExpr>(slot, type);
}

ExprPtr Call(const ScalarFunction& function, std::vector<ExprPtr> arguments) {
  auto call = std::make_unique<FunctionExpr>(&function, SqlType{function.result});
  call->children = std::move(arguments);
  return call;
}

// A numeric from its text.
Value NumericOf(std::string_view text) {
  Vector vector(kNumeric, PhysicalType::kVarlen, 1);
  EXPECT_TRUE(ParseText(kNumeric, text, TextFormat(), &vector, 0).ok());
  return Value::FromVector(vector, 0);
}

// The ends of each type, and what lies between them.
std::vector<Value> ValuesOf(Oid type) {
  std::vector<Value> values = {Value::Null({type})};
  const auto add_integers = [&]<typename T>(T) {
    for (const int64_t value : {-7, -1, 0, 1, 2, 33, 64}) {
      values.push_back(Value::Fixed({type}, static_cast<T>(value)));
    }
    values.push_back(Value::Fixed({type}, std::numeric_limits<T>::min()));
    values.push_back(Value::Fixed({type}, std::numeric_limits<T>::max()));
  };
  switch (type) {
    case type_oid::kBool:
      values.push_back(Value::Bool(false));
      values.push_back(Value::Bool(true));
      break;
    case type_oid::kInt2:
      add_integers(int16_t{});
      break;
    case type_oid::kInt4:
      add_integers(int32_t{});
      break;
    case type_oid::kInt8:
      add_integers(int64_t{});
      break;
    case type_oid::kFloat8:
      for (const double value : {-2.5, -0.0, 0.0, 0.5, 1.5, 1e-300, 1e300, 3e9}) {
        values.push_back(Value::Float8(value));
      }
      values.push_back(Value::Float8(std::numeric_limits<double>::infinity()));
      values.push_back(Value::Float8(std::numeric_limits<double>::quiet_NaN()));
      break;
    default:
      for (const std::string_view text : {"0", "-1.50", "3", "0.000000001", "9223372036854775807",
                                          "123456789012345678901", "NaN"}) {
        values.push_back(NumericOf(text));
      }
  }
  return values;
}

// What the general evaluator says; null: an error.
std::unique_ptr<Value> GeneralAnswer(const Expr& expr, std::span<const Value> parameters) {
  EvalContext context;
  context.parameters = parameters;
  Result<Value> value = EvaluateConstant(expr, context);
  return value.ok() ? std::make_unique<Value>(std::move(value).value()) : nullptr;
}

// Returns whether the program answered.
bool CheckAnswer(const Expr& expr, std::span<const Value> parameters, std::string_view what) {
  const auto evaluator = NumberEvaluator::Make(expr);
  if (evaluator == nullptr) return false;
  Value value;
  const bool is_answered = evaluator->Evaluate(parameters, &value);
  const auto general = GeneralAnswer(expr, parameters);
  if (is_answered) {
    EXPECT_TRUE(general != nullptr && value.SameAs(*general)) << what;
  }
  return is_answered;
}

TEST(NumberEvaluator, AnswersAsTheGeneralOneOrNotAtAll) {
  size_t answer_count = 0;
  for (const Operator* const candidate : AllOperators()) {
    if (candidate->function == nullptr || !HasNumbers({candidate->right})) continue;
    const bool is_prefix = candidate->left == kInvalidOid;
    if (!is_prefix && !HasNumbers({candidate->left})) continue;
    for (const Value& right : ValuesOf(candidate->right)) {
      if (is_prefix) {
        std::vector<ExprPtr> arguments;
        arguments.push_back(Parameter(0, {candidate->right}));
        const ExprPtr call = Call(*candidate->function, std::move(arguments));
        answer_count += CheckAnswer(*call, std::span(&right, 1), candidate->function->name);
        continue;
      }
      for (const Value& left : ValuesOf(candidate->left)) {
        std::vector<ExprPtr> arguments;
        arguments.push_back(Parameter(0, {candidate->left}));
        arguments.push_back(Parameter(1, {candidate->right}));
        const ExprPtr call = Call(*candidate->function, std::move(arguments));
        const Value parameters[] = {left, right};
        answer_count += CheckAnswer(*call, parameters, candidate->function->name);
      }
    }
  }
  EXPECT_GT(answer_count, 5000U);
}

TEST(NumberEvaluator, ConvertsAsCastsDo) {
  size_t answer_count = 0;
  for (const Cast* const cast : AllCasts()) {
    if (!HasNumbers({cast->source}) || !HasNumbers({cast->target})) continue;
    if (cast->method != CastMethod::kFunction) continue;
    CastExpr expr({cast->target}, CastExpr::Method::kFunction, /*is_explicit_in=*/false);
    expr.function = cast->function;
    expr.children.push_back(Parameter(0, {cast->source}));
    for (const Value& value : ValuesOf(cast->source)) {
      answer_count += CheckAnswer(expr, std::span(&value, 1), cast->function->name);
      Value converted = value;
      if (value.is_null() || !ConvertNumber({cast->target}, &converted)) continue;
      const auto general = GeneralAnswer(expr, std::span(&value, 1));
      ASSERT_NE(general, nullptr);
      EXPECT_TRUE(converted.SameAs(*general)) << cast->function->name;
    }
  }
  EXPECT_GT(answer_count, 50U);
}

TEST(NumberEvaluator, RoundsToPrecisionAndScale) {
  size_t answer_count = 0;
  for (const auto& [precision, scale] : {std::pair{5, 2}, {3, 0}, {19, 4}, {30, 12}, {4, 4}}) {
    const SqlType type{type_oid::kNumeric, NumericTypmod(precision, scale).value()};
    CastExpr expr(type, CastExpr::Method::kLength, /*is_explicit_in=*/false);
    expr.children.push_back(Parameter(0, kNumeric));
    for (const std::string_view text :
         {"0", "0.00", "1.005", "-1.005", "1.0049", "999.994", "999.995", "-999.5", "0.99995", "7",
          "-9223372036854775808", "123456789012345.5", "NaN"}) {
      const Value value = NumericOf(text);
      answer_count += CheckAnswer(expr, std::span(&value, 1), text);
      Value converted = value;
      if (!ConvertNumber(type, &converted)) continue;
      const auto general = GeneralAnswer(expr, std::span(&value, 1));
      EXPECT_TRUE(general != nullptr && converted.SameAs(*general)) << text;
    }
  }
  EXPECT_GT(answer_count, 30U);
}

TEST(NumberEvaluator, RecoversAfterFailures) {
  const Oid types[] = {type_oid::kInt4, type_oid::kInt4};
  std::vector<ExprPtr> arguments;
  arguments.push_back(Parameter(0, kInt4));
  arguments.push_back(Parameter(1, kInt4));
  const ExprPtr quotient = Call(*FindFunction("int4div", types), std::move(arguments));
  const auto evaluator = NumberEvaluator::Make(*quotient);
  ASSERT_NE(evaluator, nullptr);
  Value value = Value::Text("untouched");
  const Value by_zero[] = {Value::Int4(6), Value::Int4(0)};
  EXPECT_FALSE(evaluator->Evaluate(by_zero, &value));
  EXPECT_EQ(value.bytes(), "untouched");
  const Value by_three[] = {Value::Int4(6), Value::Int4(3)};
  ASSERT_TRUE(evaluator->Evaluate(by_three, &value));
  EXPECT_EQ(value.As<int32_t>(), 2);
}

// The variable is both read and written: while a < 100000 loop a := a + 1; end loop.
TEST(NumberProgram, PausesAndGoesOn) {
  NumberBuilder builder;
  const auto variable = builder.Variable(0, kInt8);
  ASSERT_TRUE(variable);
  const NumberBuilder::Operand one = builder.Integer(1, kInt8);
  const NumberBuilder::Operand limit = builder.Integer(100000, kInt8);
  const NumberBuilder::Operand goes_on = builder.Temporary({type_oid::kBool});
  using Op = NumberProgram::Op;
  builder.Append({.op = Op::kLess, .to = goes_on.at, .a = variable->at, .b = limit.at});
  const uint32_t exit = builder.Append({.op = Op::kJumpIfNotTrue, .a = goes_on.at});
  builder.Append({.op = Op::kAdd, .to = variable->at, .a = variable->at, .b = one.at});
  builder.Append({.op = Op::kRepeat, .target = 0});
  builder.LandHere(exit);
  builder.Append({.op = Op::kDone});
  const NumberProgram program = builder.Finish();

  std::vector<Number> registers = program.MakeRegisters();
  const Value parameters[] = {Value::Int8(5)};
  ASSERT_TRUE(program.Load(parameters, &registers));
  NumberProgram::Place place;
  int pause_count = -1;
  NumberProgram::Outcome outcome;
  do {
    ++pause_count;
    place.repeats_left = 1000;
    outcome = program.Run(&registers, &place);
  } while (outcome == NumberProgram::Outcome::kPaused);
  EXPECT_EQ(outcome, NumberProgram::Outcome::kDone);
  EXPECT_EQ(pause_count, 99);
  EXPECT_EQ(registers[variable->at].bits, 100000);
}

}  // namespace
}  // namespace helios::expr
