// CREATE FUNCTION in SQL. The body is a tree with the dialect's rules, and finds its tables when it
// runs.
#include <algorithm>

#include "dialect/common/parser/expressions.h"
#include "dialect/common/parser/queries.h"
#include "dialect/common/statements/definitions.h"
#include "dialect/common/statements/readers.h"
#include "query/sql/ast/util.h"
#include "query/sql/deparse/deparse.h"

namespace helios::sql::dialect::warehouse {

namespace {

struct SqlFunction {
  std::vector<ast::FunctionParameter> parameters;  // With the columns of a table that it gives.
  std::optional<ColumnType> scalar;                // None: it gives a table.
  bool is_strict = false;
  std::optional<std::string> comment;
};

// `a NUMBER`, of a parameter or of a column of the result.
void ReadTypedName(Parser& parser, const System& system, ast::ParameterMode mode,
                   SqlFunction* function) {
  ast::FunctionParameter& parameter = function->parameters.emplace_back();
  parameter.mode = mode;
  parameter.name = parser.ReadName();
  ColumnType type = system.read_type(parser);
  parameter.type = std::move(type.type);
  parameter.declared_type = std::move(type.declared);
  // The catalog drops the digits of a decimal, on which those of Databricks' results depend.
  const ast::ExprList& digits = parameter.type.modifiers;
  if (!system.is_snowflake && mode == ast::ParameterMode::kIn && digits.size() == 2 &&
      parameter.type.array_bounds.empty()) {
    parameter.declared_type =
        fmt::format("decimal({},{})", Deparse(*digits[0]), Deparse(*digits[1]));
  }
  if (mode == ast::ParameterMode::kIn && parser.Take(Word::kDefault)) {
    parameter.default_value = ReadExpr(parser);
  }
  if (parser.Take(Word::kComment)) ReadString(parser);
}

void ReadSignature(Parser& parser, const System& system, SqlFunction* function) {
  parser.Expect(Word::kLeftParen);
  if (!parser.Is(Word::kRightParen)) {
    ReadList(parser, [&] { ReadTypedName(parser, system, ast::ParameterMode::kIn, function); });
  }
  parser.Expect(Word::kRightParen);
  if (!parser.Take("returns")) parser.Refuse("a function without RETURNS");
  if (!parser.Take(Word::kTable)) {
    function->scalar = system.read_type(parser);
    return;
  }
  if (!parser.Is(Word::kLeftParen)) parser.Refuse("RETURNS TABLE without columns");
  ReadListInParentheses(
      parser, [&] { ReadTypedName(parser, system, ast::ParameterMode::kTable, function); });
}

ast::TypeName ResultOf(const SqlFunction& function) {
  if (function.scalar.has_value()) return ast::Clone(function.scalar->type);
  const bool has_one_column = std::ranges::count(function.parameters, ast::ParameterMode::kTable,
                                                 &ast::FunctionParameter::mode) == 1;
  ast::TypeName row =
      has_one_column ? ast::Clone(function.parameters.back().type) : MakeType("record", -1);
  row.set_of = true;
  return row;
}

// Without its database.
ast::ObjectName FunctionNamed(ast::RelationName name) {
  name.catalog.clear();
  return ObjectNamed(NamesOf(name));
}

ast::ObjectName SignatureOf(const ast::RelationName& name, const SqlFunction& function) {
  ast::ObjectName object = FunctionNamed(name);
  object.has_args = true;
  for (const ast::FunctionParameter& parameter : function.parameters) {
    if (parameter.mode != ast::ParameterMode::kIn) continue;
    object.args.emplace_back().type = ast::Clone(parameter.type);
  }
  return object;
}

// False: none is here. What only lets an optimizer call the function less often is passed over.
bool ReadCharacteristic(Parser& parser, SqlFunction* function) {
  if (parser.Take("language")) {
    if (!parser.Take("sql")) RefuseWord(parser, "a function in");
  } else if (parser.Take(Word::kComment)) {
    parser.Take(Word::kEquals);
    function->comment = ReadString(parser);
  } else if (parser.Take("strict")) {
    function->is_strict = true;
  } else if (parser.Is("returns") || parser.Is("called")) {
    function->is_strict = TakeWords(parser, "returns", "null");
    parser.Take("called");
    parser.Expect(Word::kOn, Word::kNull);
    parser.Expect("input");
  } else if (TakeWords(parser, "reads", "sql")) {
    parser.Expect("data");
  } else {
    return parser.Take("volatile") || parser.Take("immutable") || parser.Take("memoizable") ||
           parser.Take("deterministic") || TakeWords(parser, "not", "deterministic") ||
           TakeWords(parser, "contains", "sql");
  }
  return true;
}

std::unique_ptr<ast::SelectStatement> ReadFunctionBody(Parser& parser,
                                                       const SqlFunction& function) {
  if (!function.scalar.has_value()) return ReadQuery(parser);
  const int location = parser.location();
  if (parser.Is(Word::kBegin) || parser.Is(Word::kDeclare))
    parser.Refuse("a block of SQL scripting");
  ast::ExprPtr value;
  if (BeginsQuery(parser)) {
    auto query = Make<ast::Subquery>(location);
    query->subquery_kind = ast::SubqueryKind::kScalar;
    query->query = ReadQuery(parser);
    value = std::move(query);
  } else {
    value = ReadExpr(parser);
  }
  const ColumnType& result = *function.scalar;
  value =
      MakeOwnCast(parser, std::move(value), ast::Clone(result.type), /*is_try=*/false, location);
  if (result.declared.contains('<')) {
    value = MakeOwn(parser, "_declared", location, std::move(value), MakeText(result.declared, -1));
  }
  auto select = Make<ast::SelectStatement>(location);
  select->targets.emplace_back().expr = std::move(value);
  return select;
}

// Snowflake has the body in quotes.
std::unique_ptr<ast::SelectStatement> ReadQuotedBody(Parser& parser, const SqlFunction& function) {
  const int location = parser.location();
  const std::string text = ReadString(parser);
  Parser inner(text, parser.syntax(), parser.lexis());
  std::unique_ptr<ast::SelectStatement> body = ReadFunctionBody(inner, function);
  if (!inner.AtEnd()) inner.Fail();
  if (inner.has_failed()) {
    Status error = inner.error();
    error.mutable_info().position = location + 1;
    parser.Fail(std::move(error));
  }
  return body;
}

}  // namespace

ast::StatementPtr ReadCreateFunction(Parser& parser, const System& system,
                                     const CreateWords& words) {
  if (words.is_temporary) parser.Refuse("a temporary function");
  if (words.is_secure) parser.Refuse("a secure function");
  const bool if_not_exists = !words.or_replace && TakeIfNotExists(parser);
  const ast::RelationName name = ReadObjectName(parser, system);
  SqlFunction function;
  ReadSignature(parser, system, &function);
  while (ReadCharacteristic(parser, &function)) {
  }
  const bool is_quoted = parser.Take(Word::kAs);
  if (!is_quoted && !parser.Take("return")) return RefuseWord(parser, "a function with");
  auto body = is_quoted ? ReadQuotedBody(parser, function) : ReadFunctionBody(parser, function);
  Series series(parser);
  if (parser.has_failed()) return series.Take();
  // Its names mean what they mean now, whichever schema a caller uses.
  bool reads_tables = false;
  ast::WalkRelations(*body, [&](const ast::RelationName&) { reads_tables = true; });
  ast::ObjectName signature = SignatureOf(name, function);
  auto create = Make<ast::CreateFunctionStatement>(name.location);
  create->or_replace = words.or_replace;
  create->name = signature.names;
  create->returns = std::make_unique<ast::TypeName>(ResultOf(function));
  create->parameters = std::move(function.parameters);
  create->options = {MakeOption("language", "sql"), MakeFlagOption("strict", function.is_strict)};
  create->body.push_back(std::move(body));
  create->has_body = create->binds_late = true;
  create->dialect = system.dialect;
  if (function.scalar.has_value()) create->declared_result = function.scalar->declared;
  if (reads_tables) create->options.push_back({.name = "set", .text = "search_path"});
  series.RequireDatabase(name.catalog);
  series.AddMain(std::move(create));
  series.set_skips_duplicate(if_not_exists);
  AddComment(ast::ObjectType::kFunction, std::move(signature), function.comment, &series);
  return series.Take();
}

ast::ObjectName ReadFunctionName(Parser& parser, const System& system, Series* series) {
  const ast::RelationName name = ReadObjectName(parser, system);
  series->RequireDatabase(name.catalog);
  ast::ObjectName function = FunctionNamed(name);
  function.has_args = parser.Take(Word::kLeftParen);
  if (!function.has_args) return function;
  if (!parser.Is(Word::kRightParen)) {
    ReadList(parser, [&] { function.args.emplace_back().type = system.read_type(parser).type; });
  }
  parser.Expect(Word::kRightParen);
  return function;
}

}  // namespace helios::sql::dialect::warehouse
