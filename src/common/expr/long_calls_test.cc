// Calls that may run long look at whether their statement is canceled, again and again. The clock
// cannot show that in a test. So the looks are counted, for arguments of a given size.
// test/protocol/measure_cancel.py measures by the clock.

#include <gtest/gtest.h>

#include <atomic>

#include "common/base/bounded_work.h"
#include "common/expr/evaluator.h"
#include "common/expr/function_registry.h"
#include "common/textsearch/configuration.h"
#include "common/types/array.h"
#include "common/types/io.h"

namespace helios::expr {
namespace {

constexpr size_t kTextBytes = 4 << 20;

Value Words() {
  static constexpr std::string_view kWords = "some words, \xc3\xa4\xc3\xb6\xc3\xbc; ";
  std::string text;
  while (text.size() < kTextBytes) text += kWords;
  return Value::Text(std::move(text));
}
Value Text(std::string_view text) { return Value::Text(std::string(text)); }
Value Repeated(std::string_view part, size_t count) {
  std::string text;
  for (size_t i = 0; i < count; ++i) text += part;
  return Value::Text(std::move(text));
}
Value Parsed(Oid type, const Value& text) {
  return ParseTextValue({type}, text.bytes(), TextFormat()).value();
}
Value Numbers(int32_t count) {
  ArrayBuilder builder(type_oid::kInt4);
  for (int32_t i = 0; i < count; ++i) builder.AddFixed<int32_t>(i);
  return Value::Bytes({FindType(type_oid::kInt4)->array}, builder.Finish());
}
Value Json() {
  return Parsed(type_oid::kJsonb,
                Text("[" + Repeated("{\"a\": [1, 2]}, ", 200'000).bytes() + "1]"));
}

const ScalarFunction* FindFunction(std::string_view name, const std::vector<Value>& arguments) {
  for (const ScalarFunction* function : ScalarFunctionsNamed(name)) {
    bool fits = function->arguments.size() == arguments.size();
    for (size_t i = 0; fits && i < arguments.size(); ++i) {
      const TypeInfo* declared = FindType(function->arguments[i]);
      fits = declared->oid == arguments[i].type().oid || declared->is_pseudo;
    }
    if (fits) return function;
  }
  return nullptr;
}

struct LongCall {
  std::string_view name;
  std::vector<Value> arguments;
  uint64_t looks_min;
  SqlType result = {};  // Of polymorphic functions.
};

ExprPtr Build(const LongCall& call) {
  const ScalarFunction* function = FindFunction(call.name, call.arguments);
  if (function == nullptr) return nullptr;
  const SqlType type = call.result.valid() ? call.result : SqlType{function->result};
  auto expr = std::make_unique<FunctionExpr>(function, type);
  for (const Value& argument : call.arguments) {
    expr->children.push_back(std::make_unique<ConstantExpr>(argument));
  }
  return expr;
}

std::vector<LongCall> LongCalls() {
  const Oid simple = textsearch::FindConfigurationNamed("simple")->oid;
  const Value words = Words();
  const Value numbers = Numbers(1'000'000);
  const Value json = Json();
  const SqlType ints = numbers.type();
  return {
      {"upper", {words}, 1},
      {"initcap", {words}, 1},
      {"reverse", {words}, 1},
      {"translate", {words, Text("abcdefghijklmnop"), Text("b")}, 1},
      {"replace", {words, Text("o"), Text("0")}, 1},
      {"lpad", {Text(""), Value::Int4(4'000'000), Text("ab")}, 1},
      {"repeat", {Text("ab"), Value::Int4(4'000'000)}, 1},
      {"split_part", {words, Text(" "), Value::Int4(-100'000)}, 1},
      {"btrim", {Repeated("ab", 2'000'000), Text("ab")}, 1},
      {"md5", {words}, 1},
      {"string_to_array", {words, Text(" ")}, 1},
      {"regexp_replace", {words, Text("[aeiou]+"), Text("-"), Text("g")}, 1},
      {"regexp_count", {words, Text("o")}, 1},
      {"regexp_split_to_array", {words, Text(" ")}, 1},
      {"array_to_string", {numbers, Text(",")}, 1},
      {"array_append", {numbers, Value::Int4(1)}, 1, ints},
      {"array_cat", {numbers, numbers}, 1, ints},
      {"array_remove", {numbers, Value::Int4(1)}, 1, ints},
      {"array_position", {numbers, Value::Int4(-1)}, 1},
      {"arraycontains", {Numbers(10'000), Numbers(10'000)}, 10},
      {"jsonb_pretty", {json}, 1},
      {"jsonb_strip_nulls", {json}, 1},
      {"factorial", {Value::Int8(20'000)}, 1},
      {"to_tsvector", {Value::Fixed({type_oid::kRegconfig}, simple), words}, 1},
  };
}

TEST(LongCalls, LookWhetherTheyAreCanceled) {
  for (const LongCall& call : LongCalls()) {
    const ExprPtr expr = Build(call);
    ASSERT_NE(expr, nullptr) << call.name;
    EvalContext context;
    const uint64_t before = LookCount();
    const Result<Value> value = EvaluateConstant(*expr, context);
    EXPECT_TRUE(value.ok()) << call.name << ": " << value.status().ToString();
    EXPECT_GE(LookCount() - before, call.looks_min) << call.name;

    const std::atomic<bool> canceled = true;
    context.canceled = &canceled;
    EXPECT_TRUE(EvaluateConstant(*expr, context).status().Is(ErrorCode::kQueryCanceled))
        << call.name;
  }
}

TEST(LongCalls, GiveUpWhereTheirMemoryEnds) {
  MemoryTracker memory("test", size_t{24} << 20);
  for (const LongCall& call :
       {LongCall{"repeat", {Text("ab"), Value::Int4(20'000'000)}, 0},
        LongCall{"string_to_array", {Words(), Value::Null({type_oid::kText})}, 0},
        LongCall{"lpad", {Text(""), Value::Int4(40'000'000), Text("a")}, 0}}) {
    EvalContext context;
    context.memory = &memory;
    EXPECT_TRUE(EvaluateConstant(*Build(call), context).status().Is(ErrorCode::kOutOfMemory))
        << call.name;
    EXPECT_EQ(memory.used_bytes(), 0u);
  }
}

}  // namespace
}  // namespace helios::expr
