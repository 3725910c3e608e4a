#include "query/pl/internal/test_sql.h"

#include <charconv>

#include "common/base/sqlstate.h"
#include "common/types/array.h"
#include "common/types/io.h"
#include "common/types/record.h"
#include "common/types/record_field.h"

namespace helios::pl {
namespace {

TestHost::Node Constant(Value value) {
  return [value](const TestHost::Inputs&) -> Result<Value> { return value; };
}

int64_t Number(const Value& value) {
  return value.physical() == PhysicalType::kInt64 ? value.As<int64_t>() : value.As<int32_t>();
}

Result<Value> MakeNumber(SqlType type, int64_t number) {
  if (type.oid == type_oid::kInt8) return Value::Int8(number);
  if (number != static_cast<int32_t>(number)) return OutOfRange("integer");
  return Value::Int4(static_cast<int32_t>(number));
}

int Compare(const Value& a, const Value& b) {
  if (a.physical() == PhysicalType::kVarlen) return a.bytes().compare(b.bytes());
  if (a.physical() == PhysicalType::kBool) return a.As<uint8_t>() - b.As<uint8_t>();
  return Number(a) < Number(b) ? -1 : (Number(a) > Number(b) ? 1 : 0);
}

}  // namespace

bool TestBinder::Take(std::string_view text) {
  const Token& token = lexer_.Peek();
  if (token.kind == Token::Kind::kString || !EqualsIgnoringCase(lexer_.Text(token), text)) {
    return false;
  }
  lexer_.Next();
  return true;
}

void TestBinder::Expect(std::string_view text) {
  if (Take(text)) return;
  const Token& token = lexer_.Peek();
  Fail(Error(ErrorCode::kSyntaxError)
           .Message("syntax error at or near \"{}\"", lexer_.Text(token))
           .Position(static_cast<int>(token.begin) + 1));
}

Result<std::unique_ptr<Query>> TestBinder::Bind() {
  auto query = std::make_unique<TestQuery>();
  if (text_.kind == QueryKind::kStatement) {
    BindStatement(query.get());
  } else if (text_.kind == QueryKind::kAssignment) {
    BindAssignment(query.get());
  } else {
    query->value = Or();
    query->is_simple = true;
  }
  if (lexer_.Peek().kind != Token::Kind::kEnd) Expect("end of text");
  HELIOS_TRY(error_);
  return std::unique_ptr<Query>(std::move(query));
}

// `name[i] := value`, for arrays of one dimension that begin at 1.
void TestBinder::BindAssignment(TestQuery* query) {
  const BoundValue target = Name();
  Expect("[");
  const BoundValue index = Or();
  Expect("]");
  if (!Take(":=")) Expect("=");
  const BoundValue value = Or();
  query->value.type = target.type;
  query->value.node = [=](const TestHost::Inputs& inputs) -> Result<Value> {
    HELIOS_TRY(const Value old, target.node(inputs));
    HELIOS_TRY(const Value at, index.node(inputs));
    HELIOS_TRY(const Value element, value.node(inputs));
    ArrayBuilder array(FindType(target.type.oid)->element);
    const auto wanted = static_cast<uint32_t>(Number(at) - 1);
    const uint32_t size = old.is_null() ? 0 : ArrayReader(old.bytes()).size();
    for (uint32_t i = 0; i < std::max(size, wanted + 1); ++i) {
      if (i == wanted) {
        array.AddValue(element);
      } else if (i < size) {
        array.AddFrom(ArrayReader(old.bytes()), i);
      } else {
        array.AddNull();
      }
    }
    return Value::Bytes(target.type, array.Finish());
  };
}

BoundValue TestBinder::Binary(BoundValue left, BoundValue right, SqlType type, Combine combine) {
  return {[=](const TestHost::Inputs& inputs) -> Result<Value> {
            HELIOS_TRY(const Value a, left.node(inputs));
            HELIOS_TRY(const Value b, right.node(inputs));
            if (a.is_null() || b.is_null()) return Value::Null(type);
            return combine(a, b);
          },
          type};
}

BoundValue TestBinder::Or() {
  BoundValue left = And();
  while (Take("or")) {
    left = Binary(left, And(), {type_oid::kBool}, [](const Value& a, const Value& b) {
      return Value::Bool(a.As<uint8_t>() != 0 || b.As<uint8_t>() != 0);
    });
  }
  return left;
}

BoundValue TestBinder::And() {
  BoundValue left = Comparison();
  while (Take("and")) {
    left = Binary(left, Comparison(), {type_oid::kBool}, [](const Value& a, const Value& b) {
      return Value::Bool(a.As<uint8_t>() != 0 && b.As<uint8_t>() != 0);
    });
  }
  return left;
}

BoundValue TestBinder::Comparison() {
  BoundValue left = Sum();
  if (Take("is")) {
    const bool is_not = Take("not");
    Expect("null");
    return {[=](const TestHost::Inputs& inputs) -> Result<Value> {
              HELIOS_TRY(const Value value, left.node(inputs));
              return Value::Bool(value.is_null() != is_not);
            },
            {type_oid::kBool}};
  }
  if (Take("in")) {
    Expect("(");
    const std::vector<BoundValue> list = Arguments(")");
    return {[=](const TestHost::Inputs& inputs) -> Result<Value> {
              HELIOS_TRY(const Value value, left.node(inputs));
              for (const BoundValue& item : list) {
                HELIOS_TRY(const Value candidate, item.node(inputs));
                if (!value.is_null() && Compare(value, candidate) == 0) return Value::Bool(true);
              }
              return Value::Bool(false);
            },
            {type_oid::kBool}};
  }
  using Test = bool (*)(int);
  constexpr std::pair<std::string_view, Test> kTests[] = {
      {"=", [](int order) { return order == 0; }},  {"<>", [](int order) { return order != 0; }},
      {"<", [](int order) { return order < 0; }},   {">", [](int order) { return order > 0; }},
      {"<=", [](int order) { return order <= 0; }}, {">=", [](int order) { return order >= 0; }},
  };
  for (const auto& [sign, test] : kTests) {
    if (!Take(sign)) continue;
    return Binary(left, Sum(), {type_oid::kBool}, [test = test](const Value& a, const Value& b) {
      return Value::Bool(test(Compare(a, b)));
    });
  }
  return left;
}

BoundValue TestBinder::Sum() {
  BoundValue left = Product();
  for (;;) {
    if (Take("||")) {
      left = Binary(left, Product(), {type_oid::kText},
                    [this_host = &host_](const Value& a, const Value& b) -> Result<Value> {
                      return Value::Text(Show(a, *this_host) + Show(b, *this_host));
                    });
      continue;
    }
    const bool is_minus = Take("-");
    if (!is_minus && !Take("+")) return left;
    const SqlType type = left.type;
    left = Binary(left, Product(), type, [=](const Value& a, const Value& b) {
      return MakeNumber(type, is_minus ? Number(a) - Number(b) : Number(a) + Number(b));
    });
  }
}

BoundValue TestBinder::Product() {
  BoundValue left = Primary();
  for (;;) {
    const SqlType type = left.type;
    if (Take("*")) {
      left = Binary(left, Primary(), type, [=](const Value& a, const Value& b) {
        return MakeNumber(type, Number(a) * Number(b));
      });
    } else if (Take("/")) {
      left = Binary(left, Primary(), type, [=](const Value& a, const Value& b) -> Result<Value> {
        if (Number(b) == 0) return Error(ErrorCode::kDivisionByZero).Message("division by zero");
        return MakeNumber(type, Number(a) / Number(b));
      });
    } else {
      return left;
    }
  }
}

BoundValue TestBinder::Primary() {
  if (Take("(")) {
    BoundValue inner = Or();
    Expect(")");
    return inner;
  }
  if (Take("-")) {
    BoundValue zero{Constant(Value::Int4(0)), {type_oid::kInt4}};
    return Binary(zero, Primary(), zero.type, [](const Value&, const Value& b) {
      return MakeNumber({type_oid::kInt4}, -Number(b));
    });
  }
  const Token token = lexer_.Peek();
  if (token.kind == Token::Kind::kString) {
    lexer_.Next();
    return {Constant(Value::Text(*lexer_.StringValue(token))), {type_oid::kText}};
  }
  if (token.kind == Token::Kind::kInteger) {
    lexer_.Next();
    return {Constant(Value::Int4(*ParseInt32(lexer_.Text(token)))), {type_oid::kInt4}};
  }
  if (token.kind == Token::Kind::kParameter) {
    lexer_.Next();
    const auto found = scope_.FindParameter(*ParseInt32(lexer_.Text(token).substr(1)));
    if (!found) {
      Fail(Error(ErrorCode::kUndefinedParameter)
               .Message("there is no parameter {}", lexer_.Text(token)));
      return {};
    }
    return {[slot = found->slot](const TestHost::Inputs& inputs) -> Result<Value> {
              return inputs.values[slot];
            },
            found->type};
  }
  if (Take("true")) return {Constant(Value::Bool(true)), {type_oid::kBool}};
  if (Take("false")) return {Constant(Value::Bool(false)), {type_oid::kBool}};
  if (Take("null")) return {Constant(Value::Null({type_oid::kText})), {type_oid::kText}};
  if (Take("array")) return Array();
  return Name();
}

BoundValue TestBinder::Array() {
  Expect("[");
  const std::vector<BoundValue> items = Arguments("]");
  const SqlType element = items.empty() ? SqlType{type_oid::kInt4} : items[0].type;
  const SqlType type = {FindType(element.oid)->array};
  return {[=](const TestHost::Inputs& inputs) -> Result<Value> {
            ArrayBuilder array(element.oid);
            for (const BoundValue& item : items) {
              HELIOS_TRY(const Value value, item.node(inputs));
              array.AddValue(value);
            }
            return Value::Bytes(type, array.Finish());
          },
          type};
}

std::vector<BoundValue> TestBinder::Arguments(std::string_view end) {
  std::vector<BoundValue> arguments;
  if (Take(end)) return arguments;
  do {
    arguments.push_back(Or());
  } while (error_.ok() && Take(","));
  Expect(end);
  return arguments;
}

BoundValue TestBinder::Name() {
  const Token first = lexer_.Next();
  std::vector<std::string> names{lexer_.Name(first)};
  if (Take("(")) return Function(names[0]);
  while (Take(".")) names.push_back(lexer_.Name(lexer_.Next()));
  if (has_row_ && names.size() == 1 && names[0] == "v") {
    return {[](const TestHost::Inputs& inputs) -> Result<Value> { return inputs.row[0]; },
            {type_oid::kInt4}};
  }
  auto found = scope_.Find(names);
  if (!found.ok()) {
    Fail(std::move(found).status());
    return {};
  }
  if (!found->has_value()) {
    Fail(Error(ErrorCode::kUndefinedColumn)
             .Message("column \"{}\" does not exist", names[0])
             .Position(static_cast<int>(first.begin) + 1));
    return {};
  }
  const Reference reference = **found;
  const SqlType type = reference.value_type();
  return {[=](const TestHost::Inputs& inputs) -> Result<Value> {
            const Value& value = inputs.values[reference.slot];
            if (!reference.field) return value;
            if (value.is_null()) return Value::Null(type);
            return RecordField(value.bytes(), *reference.field, type, PhysicalTypeOf(type.oid));
          },
          type};
}

BoundValue TestBinder::Function(const std::string& name) {
  const std::vector<BoundValue> arguments = Arguments(")");
  const auto evaluate = [arguments](const TestHost::Inputs& inputs,
                                    std::vector<Value>* values) -> Status {
    for (const BoundValue& argument : arguments) {
      HELIOS_TRY(values->emplace_back(), argument.node(inputs));
    }
    return Status::Ok();
  };
  if (name == "fail") {
    return {[=](const TestHost::Inputs& inputs) -> Result<Value> {
              std::vector<Value> values;
              HELIOS_TRY(evaluate(inputs, &values));
              HELIOS_TRY(const ErrorCode code, ErrorCodeOf(values[0].bytes()));
              return Error(code).Message("{}", values[1].bytes()).Constraint("a_key");
            },
            {type_oid::kInt4}};
  }
  if (name == "row") {
    return {[=](const TestHost::Inputs& inputs) -> Result<Value> {
              std::vector<Value> values;
              HELIOS_TRY(evaluate(inputs, &values));
              return Value::Bytes({type_oid::kRecord}, EncodeRecord(values, ""));
            },
            {type_oid::kRecord}};
  }
  const auto found = host_.functions.find(name);
  if (found == host_.functions.end()) {
    Fail(Error(ErrorCode::kUndefinedFunction).Message("function {} does not exist", name));
    return {};
  }
  return {[=, routine = found->second.routine](const TestHost::Inputs& inputs) -> Result<Value> {
            std::vector<Value> values;
            HELIOS_TRY(evaluate(inputs, &values));
            Call call;
            call.arguments = values;
            return routine->Run(call);
          },
          found->second.signature.result};
}

std::vector<TestBinder::Item> TestBinder::Items() {
  std::vector<Item> items;
  do {
    Item item;
    item.name = lexer_.Peek().kind == Token::Kind::kWord ? lexer_.Name(lexer_.Peek()) : "?column?";
    item.value = Or();
    if (Take("as")) item.name = lexer_.Name(lexer_.Next());
    items.push_back(std::move(item));
  } while (error_.ok() && Take(","));
  return items;
}

void TestBinder::BindStatement(TestQuery* query) {
  if (Take("select")) return BindSelect(query);
  if (Take("insert")) return BindInsert(query);
  if (Take("call")) return BindCall(query);
  if (Take("delete")) {
    Expect("from");
    Expect("t");
    query->command = Query::Command::kModify;
    query->run = [&host = host_](std::span<const Value>, TestHost::Rowset*, int64_t* changed) {
      *changed = static_cast<int64_t>(host.table.size());
      host.table.clear();
      return Status::Ok();
    };
    return;
  }
  Expect("set");
  while (lexer_.Peek().kind != Token::Kind::kEnd) lexer_.Next();
  query->command = Query::Command::kUtility;
  query->run = [](std::span<const Value>, TestHost::Rowset*, int64_t*) { return Status::Ok(); };
}

namespace {

RowShapePtr ShapeOf(const auto& items) {
  auto shape = std::make_shared<RowShape>();
  for (const auto& item : items) {
    shape->names.push_back(item.name);
    shape->types.push_back(item.value.type);
  }
  return shape;
}

Status Project(const auto& items, const TestHost::Inputs& inputs, TestHost::Rowset* rows) {
  std::vector<Value> row;
  for (const auto& item : items) {
    HELIOS_TRY(row.emplace_back(), item.value.node(inputs));
  }
  rows->push_back(std::move(row));
  return Status::Ok();
}

}  // namespace

void TestBinder::BindSelect(TestQuery* query) {
  // The items see the columns of a FROM that follows them.
  has_row_ = AsciiLower(text_.text).find("from") != std::string::npos;
  const std::vector<Item> items = Items();
  has_row_ = false;
  std::optional<std::pair<BoundValue, BoundValue>> series;
  const bool has_from = Take("from");
  if (has_from && !Take("t")) {
    Expect("series");
    Expect("(");
    BoundValue first = Or();
    Expect(",");
    series.emplace(std::move(first), Or());
    Expect(")");
  }
  query->shape = ShapeOf(items);
  query->run = [=, &host = host_](std::span<const Value> values, TestHost::Rowset* rows,
                                  int64_t*) -> Status {
    if (!has_from) return Project(items, {values, {}}, rows);
    std::vector<int32_t> source = host.table;
    if (series) {
      source.clear();
      HELIOS_TRY(const Value first, series->first.node({values, {}}));
      HELIOS_TRY(const Value last, series->second.node({values, {}}));
      for (int64_t i = Number(first); i <= Number(last); ++i) {
        source.push_back(static_cast<int32_t>(i));
      }
    }
    for (const int32_t v : source) {
      const Value column = Value::Int4(v);
      HELIOS_TRY(Project(items, {values, std::span(&column, 1)}, rows));
    }
    return Status::Ok();
  };
}

void TestBinder::BindInsert(TestQuery* query) {
  for (const std::string_view word : {"into", "t", "values"}) Expect(word);
  std::vector<BoundValue> inserted;
  do {
    Expect("(");
    inserted.push_back(Or());
    Expect(")");
  } while (error_.ok() && Take(","));
  std::vector<Item> items;
  has_row_ = true;
  if (Take("returning")) {
    items = Items();
    query->shape = ShapeOf(items);
  }
  query->command = Query::Command::kModify;
  query->run = [=, &host = host_](std::span<const Value> values, TestHost::Rowset* rows,
                                  int64_t* changed) -> Status {
    for (const BoundValue& item : inserted) {
      HELIOS_TRY(const Value value, item.node({values, {}}));
      host.table.push_back(static_cast<int32_t>(Number(value)));
      ++*changed;
      if (!items.empty()) HELIOS_TRY(Project(items, {values, std::span(&value, 1)}, rows));
    }
    return Status::Ok();
  };
}

// The variables that take the output arguments are those that stand in their places.
void TestBinder::BindCall(TestQuery* query) {
  const std::string name = lexer_.Name(lexer_.Next());
  const auto found = host_.functions.find(name);
  HELIOS_CHECK(found != host_.functions.end());
  Expect("(");
  std::vector<BoundValue> inputs;
  for (const Argument& argument : found->second.signature.arguments) {
    if (argument.is_output()) {
      const std::string variable = lexer_.Name(lexer_.Peek());
      auto reference = scope_.Find(std::span(&variable, 1));
      query->outputs.push_back(**reference);
    }
    BoundValue value = Or();
    if (argument.is_input()) inputs.push_back(std::move(value));
    Take(",");
  }
  Expect(")");
  query->command = Query::Command::kCall;
  auto shape = std::make_shared<RowShape>();
  for (const Reference& output : query->outputs) {
    shape->names.emplace_back("out");
    shape->types.push_back(output.type);
  }
  if (!shape->types.empty()) query->shape = shape;
  query->run = [=, routine = found->second.routine](std::span<const Value> values,
                                                    TestHost::Rowset* rows, int64_t*) -> Status {
    std::vector<Value> arguments;
    for (const BoundValue& input : inputs) {
      HELIOS_TRY(arguments.emplace_back(), input.node({values, {}}));
    }
    Call call;
    call.arguments = arguments;
    HELIOS_TRY(const Value result, routine->Run(call));
    std::vector<Value> row;
    for (size_t i = 0; i < shape->types.size(); ++i) {
      const SqlType type = shape->types[i];
      row.push_back(RecordField(result.bytes(), i, type, PhysicalTypeOf(type.oid)));
    }
    if (!row.empty()) rows->push_back(std::move(row));
    return Status::Ok();
  };
}

}  // namespace helios::pl
