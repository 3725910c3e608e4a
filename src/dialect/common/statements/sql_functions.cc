// CREATE FUNCTION in SQL. The body is stored as PostgreSQL's text, and finds its tables when it
// runs.
#include "common/types/text.h"
#include "dialect/common/parser/expressions.h"
#include "dialect/common/parser/queries.h"
#include "dialect/common/statements/definitions.h"
#include "query/sql/ast/util.h"
#include "query/sql/deparse/deparse.h"

namespace helios::sql::dialect::warehouse {

namespace {

struct SqlFunction {
  ast::NameList parameters;       // As PostgreSQL defines them.
  ast::NameList parameter_types;  // What tells it from others of its name.
  std::string returns;
  std::optional<ast::TypeName> scalar;  // None: it gives a table.
  bool is_strict = false;
  std::optional<std::string> comment;
};

std::string AsItIs(std::string_view text) { return std::string(text); }

// `a NUMBER`, of a parameter or of a column of the result. Appends its type to `types`.
std::string ReadTypedName(Parser& parser, const System& system, ast::NameList* types) {
  const std::string name = QuoteIdentifier(parser.ReadName());
  types->push_back(Deparse(system.read_type(parser).type));
  std::string definition = name + " " + types->back();
  if (parser.Take(Word::kDefault)) {
    const ast::ExprPtr value = ReadExpr(parser);
    if (!parser.has_failed()) definition += " DEFAULT " + Deparse(*value);
  }
  if (parser.Take(Word::kComment)) ReadString(parser);
  return definition;
}

void ReadSignature(Parser& parser, const System& system, SqlFunction* function) {
  parser.Expect(Word::kLeftParen);
  if (!parser.Is(Word::kRightParen)) {
    ReadList(parser, [&] {
      function->parameters.push_back(ReadTypedName(parser, system, &function->parameter_types));
    });
  }
  parser.Expect(Word::kRightParen);
  if (!parser.Take("returns")) parser.Refuse("a function without RETURNS");
  if (!parser.Take(Word::kTable)) {
    function->scalar = system.read_type(parser).type;
    function->returns = Deparse(*function->scalar);
    return;
  }
  ast::NameList columns, types;
  if (!parser.Is(Word::kLeftParen)) parser.Refuse("RETURNS TABLE without columns");
  ReadListInParentheses(parser, [&] { columns.push_back(ReadTypedName(parser, system, &types)); });
  function->returns = fmt::format("TABLE ({})", ListOf(columns, AsItIs));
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
  auto cast = Make<ast::Cast>(location);
  cast->type = ast::Clone(*function.scalar);
  if (BeginsQuery(parser)) {
    auto value = Make<ast::Subquery>(location);
    value->subquery_kind = ast::SubqueryKind::kScalar;
    value->query = ReadQuery(parser);
    cast->operand = std::move(value);
  } else {
    cast->operand = ReadExpr(parser);
  }
  auto select = Make<ast::SelectStatement>(location);
  select->targets.emplace_back().expr = std::move(cast);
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
  const auto body =
      is_quoted ? ReadQuotedBody(parser, function) : ReadFunctionBody(parser, function);
  Series series(parser);
  if (parser.has_failed()) return series.Take();
  // Its names mean what they mean now, whichever schema a caller uses.
  bool reads_tables = false;
  ast::WalkRelations(*body, [&](const ast::RelationName&) { reads_tables = true; });
  series.RequireDatabase(name.catalog);
  series.AddMain(fmt::format(
      "CREATE {}FUNCTION {}({}) RETURNS {} LANGUAGE sql {} {} AS {}",
      words.or_replace ? "OR REPLACE " : "", QuoteRelation(name),
      ListOf(function.parameters, AsItIs), function.returns, function.is_strict ? "STRICT" : "",
      reads_tables ? "SET search_path FROM CURRENT" : "", QuoteLiteral(Deparse(*body))));
  series.set_skips_duplicate(if_not_exists);
  AddComment(
      fmt::format("FUNCTION {}({})", QuoteRelation(name), ListOf(function.parameter_types, AsItIs)),
      function.comment, &series);
  return series.Take();
}

std::string ReadFunctionName(Parser& parser, const System& system, Series* series) {
  const ast::RelationName name = ReadObjectName(parser, system);
  series->RequireDatabase(name.catalog);
  if (!parser.Take(Word::kLeftParen)) return QuoteRelation(name);
  ast::NameList types;
  if (!parser.Is(Word::kRightParen)) {
    ReadList(parser, [&] { types.push_back(Deparse(system.read_type(parser).type)); });
  }
  parser.Expect(Word::kRightParen);
  return fmt::format("{}({})", QuoteRelation(name), ListOf(types, AsItIs));
}

}  // namespace helios::sql::dialect::warehouse
