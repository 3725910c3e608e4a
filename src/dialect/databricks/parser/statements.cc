#include "dialect/databricks/parser/statements.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "dialect/common/parser/expressions.h"
#include "dialect/common/parser/queries.h"
#include "dialect/common/parser/text_source.h"
#include "dialect/common/system_views/catalog_queries.h"
#include "dialect/databricks/parser/types.h"
#include "dialect/databricks/system_views/show.h"
#include "query/sql/ast/maintenance.h"

namespace helios::sql::dialect::databricks {

namespace {

using warehouse::ReadFor;

ast::StatementPtr ReadUse(Parser& parser) {
  parser.Expect(Word::kUse);
  const bool is_name = parser.IsAhead(Word::kDot) || parser.Ahead().kind == TokenKind::kEnd;
  if (!is_name && parser.Take("catalog")) return warehouse::ReadUseDatabase(parser, kSystem);
  if (!is_name && !parser.Take(Word::kSchema)) parser.Take(Word::kDatabase);
  return warehouse::ReadUseSchema(parser, kSystem);
}

// Puts `with` in front of the queries that the statement has in its own WITH.
void PrependWith(std::unique_ptr<ast::WithClause> with, std::unique_ptr<ast::WithClause>* own) {
  if (*own != nullptr) {
    for (ast::CommonTable& table : (*own)->tables) with->tables.push_back(std::move(table));
  }
  *own = std::move(with);
}

// WITH, in front of a query or a write.
ast::StatementPtr ReadBehindWith(Parser& parser) {
  std::unique_ptr<ast::WithClause> with = ReadWith(parser);
  if (!parser.Is(Word::kInsert) && !parser.Is(Word::kUpdate) && !parser.Is(Word::kDelete) &&
      !parser.Is(Word::kMerge)) {
    if (parser.Is(Word::kWith)) parser.Fail();
    std::unique_ptr<ast::SelectStatement> query = ReadQuery(parser);
    if (query->with != nullptr) query = SelectFrom(std::move(query));
    query->with = std::move(with);
    return query;
  }
  ast::StatementPtr write = ReadStatement(parser);
  if (auto* const insert = ast::TryAs<ast::InsertStatement>(write.get())) {
    PrependWith(std::move(with), &insert->with);
  } else if (auto* const update = ast::TryAs<ast::UpdateStatement>(write.get())) {
    update->with = std::move(with);
  } else if (auto* const remove = ast::TryAs<ast::DeleteStatement>(write.get())) {
    remove->with = std::move(with);
  } else if (auto* const merge = ast::TryAs<ast::MergeStatement>(write.get())) {
    merge->with = std::move(with);
  } else {
    PrependWith(std::move(with), &ast::As<ast::SelectStatement>(*write).with);  // REPLACE WHERE
  }
  return write;
}

// --- SET and RESET

// A parameter of Databricks, and the setting that has its value.
struct KnownParameter {
  std::string_view key;           // With a dot at its end: all that begin so.
  std::string_view setting = {};  // Empty: one that nothing reads, since it changes no result.
  std::string_view only = {};     // The one value that it can have; empty: any.
};

constexpr KnownParameter kKnownParameters[] = {
    {"timezone", "timezone"},
    {"spark.sql.session.timezone", "timezone"},
    {"statement_timeout", "statement_timeout"},
    {"ansi_mode", "", "true"},
    {"spark.sql.ansi.enabled", "", "true"},
    {"spark.sql.sources.partitionoverwritemode", "", "static"},
    {"use_cached_result"},
    {"enable_photon"},
    {"max_file_partition_bytes"},
    {"query_tags"},
    {"spark.sql.shuffle.partitions"},
    {"spark.sql.autobroadcastjointhreshold"},
    {"spark.sql.adaptive."},
    {"spark.databricks.io.cache."},
    {"spark.databricks.delta.optimizewrite."},
    {"spark.databricks.delta.autocompact."},
};

struct SetParameter {
  std::string key;  // As it is written.
  std::string setting;
  std::string_view only;
};

SetParameter ReadParameterKey(Parser& parser) {
  const int location = parser.location();
  if (warehouse::TakeWords(parser, "time", "zone")) return {"timezone", "timezone", ""};
  std::string key = parser.ReadLabel();
  while (parser.Take(Word::kDot)) key += "." + parser.ReadLabel();
  const std::string lower = AsciiLower(key);
  for (const KnownParameter& known : kKnownParameters) {
    if (known.key.ends_with('.') ? !lower.starts_with(known.key) : lower != known.key) continue;
    return {key, known.setting.empty() ? "databricks." + lower : std::string(known.setting),
            known.only};
  }
  parser.Refuse("the parameter " + key, location);
  return {};
}

// All up to the end of the statement. One text loses its quotes.
std::string ReadParameterValue(Parser& parser) {
  const size_t begin = parser.token().begin;
  if (parser.Is(TokenKind::kText) || parser.Is(TokenKind::kName)) return parser.ReadText();
  if (warehouse::AtStatementEnd(parser)) parser.Fail();
  while (!warehouse::AtStatementEnd(parser) && !parser.Is(TokenKind::kBad)) parser.Advance();
  return std::string(parser.TextSince(begin));
}

ast::StatementPtr ReadSet(Parser& parser) {
  parser.Expect(Word::kSet);
  if (parser.Is("var") || parser.Is("variable")) parser.Refuse("SET VARIABLE");
  if (parser.Take("catalog")) return warehouse::ReadUseDatabase(parser, kSystem);
  if (!parser.Is(TokenKind::kWord) && !parser.Is(TokenKind::kName)) {
    parser.Refuse("SET without a parameter");
  }
  const bool is_zone = parser.Is("time");
  const SetParameter parameter = ReadParameterKey(parser);
  warehouse::CatalogQuery query(parser, kSystem);
  const auto value_of = [&query](std::string_view text) { return query.Value(std::string(text)); };
  const std::string setting = value_of(parameter.setting);
  std::string value =
      fmt::format("coalesce(nullif(current_setting({}, true), ''), {})", setting,
                  value_of(parameter.only.empty() ? "<undefined>" : parameter.only));
  if (is_zone || parser.Take(Word::kEquals)) {
    const int location = parser.location();
    std::string text = ReadParameterValue(parser);
    if (!parameter.only.empty() && !EqualsIgnoringCase(text, parameter.only)) {
      parser.Refuse(fmt::format("{} = {}", parameter.key, text), location);
    }
    const std::string shown = value_of(text);
    if (parameter.setting == "statement_timeout") text += "s";
    // An offset alone counts westwards to PostgreSQL.
    if (parameter.setting == "timezone" && (text.starts_with('+') || text.starts_with('-'))) {
      text[0] = text[0] == '+' ? '-' : '+';
    }
    value = fmt::format("CASE WHEN set_config({}, {}, false) IS NOT NULL THEN {} END", setting,
                        EqualsIgnoringCase(text, "local") ? "NULL" : value_of(text), shown);
  }
  return query.AsStatement(
      "", fmt::format("SELECT {} AS key, {} AS value", value_of(parameter.key), value));
}

ast::StatementPtr ReadReset(Parser& parser) {
  auto reset = Make<ast::SetStatement>(parser.location());
  parser.Expect(Word::kReset);
  if (warehouse::AtStatementEnd(parser)) parser.Refuse("RESET without a parameter");
  reset->set = ast::SetKind::kReset;
  reset->name = ReadParameterKey(parser).setting;
  return reset;
}

// --- upkeep

// ANALYZE TABLE t COMPUTE STATISTICS. All columns get theirs, whichever are named.
ast::StatementPtr ReadAnalyze(Parser& parser) {
  parser.Advance();
  if (!parser.Take(Word::kTable)) return warehouse::RefuseWord(parser, "ANALYZE");
  const ast::RelationName table = warehouse::ReadObjectName(parser, kSystem);
  if (parser.Is(Word::kPartition)) parser.Refuse("ANALYZE of a partition");
  parser.Expect("compute");
  parser.Take("delta");
  parser.Expect("statistics");
  if (!parser.Take("noscan") && parser.Take(Word::kFor)) {
    const bool is_all = parser.Take(Word::kAll);
    parser.Expect(Word::kColumns);
    if (!is_all) ReadList(parser, [&] { parser.ReadName(); });
  }
  warehouse::Series series(parser);
  auto analyze = Make<ast::VacuumStatement>(table.location);
  analyze->analyze_only = true;
  analyze->targets.push_back({.relation = table});
  series.Add(std::move(analyze));
  return series.Take();
}

// OPTIMIZE, VACUUM, REFRESH TABLE, CACHE TABLE and UNCACHE TABLE. The server lays rows out, frees
// space and caches by itself, so they only ask whether the table is there.
ast::StatementPtr ReadUpkeep(Parser& parser) {
  const Word word = parser.token().word;
  const std::string name = AsciiUpper(parser.token().text);
  parser.Advance();
  parser.Take("lazy");
  if (word != Word::kOptimize && word != Word::kVacuum && !parser.Take(Word::kTable)) {
    return warehouse::RefuseWord(parser, name);
  }
  const bool if_exists = word == Word::kUncache && TakeIfExists(parser);
  const ast::RelationName table = warehouse::ReadObjectName(parser, kSystem);
  if (word == Word::kOptimize || word == Word::kVacuum) {
    if (!parser.Take("full")) parser.Take("lite");
    if (parser.Take(Word::kWhere)) ReadExpr(parser);
    if (warehouse::TakeWords(parser, "zorder", "by")) warehouse::SkipParentheses(parser);
    if (parser.Take("retain")) {
      warehouse::ReadValue(parser);
      parser.Expect("hours");
    }
  }
  if (!warehouse::AtStatementEnd(parser)) return warehouse::RefuseWord(parser, name + " with");
  warehouse::Series series(parser);
  if (!if_exists) series.RequireTable(table);
  return series.Take(/*commits=*/false);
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
      {Word::kReplace, ReadFor<warehouse::ReadCreate, kSystem>},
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
      {Word::kWith, ReadBehindWith},
      {Word::kUse, ReadUse},
      {Word::kSet, ReadSet},
      {Word::kReset, ReadReset},
      {Word::kShow, ReadShow},
      {Word::kDescribe, ReadDescribe},
      {Word::kDesc, ReadDescribe},
      {Word::kAnalyze, ReadAnalyze},
      {Word::kOptimize, ReadUpkeep},
      {Word::kVacuum, ReadUpkeep},
      {Word::kRefresh, ReadUpkeep},
      {Word::kCache, ReadUpkeep},
      {Word::kUncache, ReadUpkeep},
      {Word::kCall, warehouse::RefuseStatement},
      {Word::kCopy, warehouse::RefuseStatement},
      {Word::kDeclare, warehouse::RefuseStatement},
      {Word::kGet, warehouse::RefuseStatement},
      {Word::kList, warehouse::RefuseStatement},
      {Word::kMsck, warehouse::RefuseStatement},
      {Word::kPut, warehouse::RefuseStatement},
      {Word::kRemove, warehouse::RefuseStatement},
      {Word::kRestore, warehouse::RefuseStatement},
      {Word::kUndrop, warehouse::RefuseStatement},
  };
  return kStatements;
}

ast::ExprPtr ReadSessionCall(Parser& parser, std::string_view name, int /*location*/) {
  std::string sql;
  if (name == "current_catalog") {
    sql = warehouse::Shown(kSystem, "pg_catalog.current_database()");
  } else if (name == "current_database" || name == "current_schema") {
    sql = warehouse::ShownSchema(kSystem, "pg_catalog.current_schema()");
  } else if (name == "current_user" || name == "session_user") {
    sql = warehouse::Shown(kSystem, "SESSION_USER");
  } else if (name == "current_timezone") {
    sql = "pg_catalog.current_setting('timezone')";
  } else {
    return nullptr;
  }
  parser.Expect(Word::kRightParen);
  return warehouse::MakeExpression(parser, sql);
}

}  // namespace helios::sql::dialect::databricks
