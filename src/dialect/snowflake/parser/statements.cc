#include "dialect/snowflake/parser/statements.h"

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "dialect/common/parser/expressions.h"
#include "dialect/common/parser/queries.h"
#include "dialect/common/system_views/catalog_queries.h"
#include "dialect/snowflake/parser/types.h"
#include "dialect/snowflake/system_views/show.h"

namespace helios::sql::dialect::snowflake {

namespace {

using warehouse::ReadFor;

ast::StatementPtr ReadUse(Parser& parser) {
  parser.Expect(Word::kUse);
  if (parser.Take(Word::kSchema)) return warehouse::ReadUseSchema(parser, kSystem);
  warehouse::Series series(parser);
  if (parser.Take("warehouse")) {
    const std::string name = SwapCase(warehouse::ReadDatabaseName(parser, kSystem));
    series.Add(MakeSet("snowflake.warehouse", name));
  } else if (parser.Take(Word::kRole)) {
    series.Add(MakeSet("role", warehouse::ReadDatabaseName(parser, kSystem)));
  } else if (parser.Is("secondary")) {
    parser.Refuse("USE SECONDARY ROLES");
  } else if (parser.Take(Word::kDatabase) || !parser.IsAhead(Word::kDot)) {
    return warehouse::ReadUseDatabase(parser, kSystem);
  } else {
    return warehouse::ReadUseSchema(parser, kSystem);
  }
  return series.Take(/*commits=*/false);
}

// `a` or `(a, b)`, as PerformStatement names them.
ast::NameList ReadVariableNames(Parser& parser) {
  ast::NameList names =
      parser.Is(Word::kLeftParen) ? parser.ReadNameList() : ast::NameList{parser.ReadLabel()};
  for (std::string& name : names) name = "@" + AsciiLower(name);
  return names;
}

// SET, and UNSET, which leaves NULL.
ast::StatementPtr ReadSetVariables(Parser& parser) {
  auto perform = Make<ast::PerformStatement>(parser.location());
  auto values = Make<ast::SelectStatement>(parser.location());
  const bool has_values = parser.Is(Word::kSet);
  parser.Advance();
  const bool is_list = parser.Is(Word::kLeftParen);
  perform->into = ReadVariableNames(parser);
  if (has_values) parser.Expect(Word::kEquals);
  if (!has_values) {
    for (size_t i = 0; i < perform->into.size(); ++i) {
      values->targets.emplace_back().expr = MakeNull(perform->location);
    }
  } else if (!is_list) {
    values->targets.emplace_back().expr = ReadExpr(parser);
  } else if (parser.IsAhead(Word::kSelect) || parser.IsAhead(Word::kWith)) {
    values = ReadQuery(parser);
  } else {
    ReadListInParentheses(parser, [&] { values->targets.emplace_back().expr = ReadExpr(parser); });
  }
  perform->query = std::move(values);
  return perform;
}

ast::StatementPtr RefuseScripting(Parser& parser) {
  parser.Refuse("a block of SQL scripting");
  return Make<ast::SelectStatement>(parser.location());
}

}  // namespace

std::span<const StatementRule> Statements() {
  static constexpr StatementRule kStatements[] = {
      {Word::kInsert, ReadFor<warehouse::ReadInsert, kSystem>},
      {Word::kUpdate, ReadFor<warehouse::ReadUpdate, kSystem>},
      {Word::kDelete, ReadFor<warehouse::ReadDelete, kSystem>},
      {Word::kMerge, ReadFor<warehouse::ReadMerge, kSystem>},
      {Word::kTruncate, ReadFor<warehouse::ReadTruncate, kSystem>},
      {Word::kCreate, ReadFor<warehouse::ReadCreate, kSystem>},
      {Word::kAlter, ReadFor<warehouse::ReadAlter, kSystem>},
      {Word::kDrop, ReadFor<warehouse::ReadDrop, kSystem>},
      {Word::kComment, ReadFor<warehouse::ReadCommentOn, kSystem>},
      {Word::kGrant, ReadFor<warehouse::ReadGrant, kSystem>},
      {Word::kRevoke, ReadFor<warehouse::ReadGrant, kSystem>},
      {Word::kBegin, warehouse::ReadTransaction},
      {Word::kStart, warehouse::ReadTransaction},
      {Word::kCommit, warehouse::ReadTransaction},
      {Word::kRollback, warehouse::ReadTransaction},
      {Word::kExecute, warehouse::ReadExecute},
      {Word::kExplain, warehouse::ReadExplain},
      {Word::kUse, ReadUse},
      {Word::kSet, ReadSetVariables},
      {Word::kUnset, ReadSetVariables},
      {Word::kShow, ReadShow},
      {Word::kDescribe, ReadDescribe},
      {Word::kDesc, ReadDescribe},
      {Word::kDeclare, RefuseScripting},
      {Word::kCall, warehouse::RefuseStatement},
      {Word::kUndrop, warehouse::RefuseStatement},
      // The door runs these itself. Here they are parts of another statement.
      {Word::kCopy, warehouse::RefuseStatement},
      {Word::kPut, warehouse::RefuseStatement},
      {Word::kGet, warehouse::RefuseStatement},
      {Word::kList, warehouse::RefuseStatement},
      {Word::kRemove, warehouse::RefuseStatement},
  };
  return kStatements;
}

ast::ExprPtr ReadSessionCall(Parser& parser, std::string_view name, int /*location*/) {
  std::string sql;
  if (name == "current_database" || name == "current_schema") {
    sql = warehouse::Shown(kSystem, fmt::format("pg_catalog.{}()", name));
  } else if (name == "current_role" || name == "current_user") {
    sql = warehouse::Shown(kSystem, name == "current_role" ? "CURRENT_USER" : "SESSION_USER");
  } else if (name == "current_warehouse") {
    sql = "NULLIF(pg_catalog.current_setting('snowflake.warehouse', true), '')";
  } else if (name == "current_version") {
    sql = fmt::format("'{}'::pg_catalog.text", kServerVersion);
  } else {
    return nullptr;
  }
  parser.Expect(Word::kRightParen);
  return warehouse::MakeExpression(parser, sql);
}

}  // namespace helios::sql::dialect::snowflake
