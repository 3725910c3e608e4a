// Databricks' table functions and joins, and the clauses that order rows for Spark.
#include <algorithm>

#include "common/base/ascii.h"
#include "dialect/databricks/parser/query_readers.h"

namespace helios::sql::dialect::databricks {

namespace {

using warehouse::MakeAlias;

ast::FromPtr ItemOfGenerator(Parser& parser, ast::ExprPtr call, std::unique_ptr<ast::Alias> alias) {
  auto item = Make<ast::FromFunction>(call->location);
  item->alias =
      alias != nullptr ? std::move(alias) : MakeAlias(fmt::format("_rows_{}", call->location));
  if (parser.has_failed()) return item;
  std::vector<GeneratedColumn> columns = ColumnsOfGenerator(parser, *call, item->alias->columns);
  if (columns.empty()) parser.Refuse("this function as a generator", call->location);
  item->alias->columns.clear();
  item->rows_from = columns.size() > 1;
  for (GeneratedColumn& column : columns) {
    item->functions.emplace_back().call = std::move(column.call);
    item->alias->columns.push_back(std::move(column.name));
  }
  return item;
}

// range(end), range(start, end[, step[, partitions]]), behind the parenthesis.
ast::FromPtr ReadRange(Parser& parser, int location) {
  ast::ExprList given = warehouse::ReadCallArguments(parser);
  if (given.empty() || given.size() > 4) parser.FailBefore();
  if (given.size() < 2) given.insert(given.begin(), MakeInteger(0, -1));
  while (given.size() < 3) given.push_back(MakeInteger(1, -1));
  given.resize(3);
  for (ast::ExprPtr& bound : given) bound = MakeCast(std::move(bound), "int8", location);
  ast::ExprPtr sign =
      MakeCall({"pg_catalog", "sign"}, location, warehouse::CopyOf(parser, *given[2]));
  given[1] = MakeOperator({"-"}, std::move(given[1]), MakeCast(std::move(sign), "int8", location),
                          location);
  auto item = Make<ast::FromFunction>(location);
  item->functions.emplace_back().call =
      MakeCall({"pg_catalog", "generate_series"}, location, std::move(given));
  item->alias = warehouse::ReadAliasWithColumns(parser);
  if (item->alias == nullptr) item->alias = MakeAlias(fmt::format("_range_{}", location));
  if (item->alias->columns.empty()) item->alias->columns = {"id"};
  return item;
}

// Behind LATERAL VIEW.
void ReadLateralView(Parser& parser, ast::FromJoin* join) {
  if (parser.Take(Word::kOuter)) join->join = ast::JoinKind::kLeft;
  ast::ExprPtr call = ReadExpr(parser, power::kOperand);
  auto alias =
      MakeAlias(parser.IsAlias() ? parser.ReadName() : fmt::format("_rows_{}", join->location));
  if (parser.Take(Word::kAs) || parser.IsAlias()) {
    ReadList(parser, [&] { alias->columns.push_back(parser.ReadName()); });
  }
  join->right = ItemOfGenerator(parser, std::move(call), std::move(alias));
  join->on = MakeTruth(true, -1);
}

}  // namespace

ast::FromPtr ReadOwnItem(Parser& parser) {
  if (!parser.Is(TokenKind::kWord) || !parser.IsAhead(Word::kLeftParen))
    return warehouse::ReadValuesItem(parser);
  const Parser::Level level(parser);
  const int location = parser.location();
  const std::string name = AsciiLower(parser.token().text);
  if (name == "read_files" || name == "read_kafka") parser.Refuse(name);
  if (parser.Take(Word::kRange, Word::kLeftParen)) return ReadRange(parser, location);
  if (!IsGenerator(name)) return warehouse::ReadValuesItem(parser);
  ast::ExprPtr call = ReadExpr(parser, power::kOperand);
  return ItemOfGenerator(parser, std::move(call), warehouse::ReadAliasWithColumns(parser));
}

bool RefuseTableOption(Parser& parser, ast::FromTable* table) {
  constexpr std::string_view kFormats[] = {"avro", "binaryfile", "csv",  "delta", "json",
                                           "orc",  "parquet",    "text", "xml"};
  const ast::RelationName& name = table->relation;
  if (name.name.find('/') != std::string::npos &&
      std::ranges::find(kFormats, AsciiLower(name.schema)) != std::end(kFormats)) {
    parser.Refuse("a query over files", table->location);
  }
  const bool may_travel = parser.Is("version") || parser.Is(Word::kTimestamp) ||
                          parser.Is("system_time") || parser.Is("system_version");
  if (parser.Is(TokenKind::kVariable) || (may_travel && parser.IsAhead(Word::kAs)))
    parser.Refuse("time travel");
  return false;
}

bool ReadOwnJoin(Parser& parser, ast::FromPtr* left) {
  const bool has_left =
      parser.Is(Word::kLeft) && (parser.IsAhead(Word::kSemi) || parser.IsAhead(Word::kAnti));
  const bool is_view = parser.Is(Word::kLateral) && parser.IsAhead(Word::kView);
  if (!has_left && !is_view && !parser.Is(Word::kSemi) && !parser.Is(Word::kAnti)) return false;
  auto join = Make<ast::FromJoin>(parser.location());
  {
    const Parser::Level level(parser);
    if (has_left || is_view) parser.Advance();
    const bool is_anti = parser.Is(Word::kAnti);
    parser.Advance();
    if (is_view) {
      ReadLateralView(parser, join.get());
    } else {
      parser.Expect(Word::kJoin);
      ReadSemiJoin(parser, is_anti, join.get());
    }
  }
  parser.AddHeight();
  join->left = std::move(*left);
  *left = std::move(join);
  return true;
}

// A result is one partition here. So DISTRIBUTE BY changes nothing, and SORT BY sorts all rows.
void ReadSelectEnd(Parser& parser, ast::SelectStatement* select) {
  MoveSemiJoins(select);
  warehouse::ReadQualify(parser, select);
  if (parser.Take(Word::kDistribute, Word::kBy)) ReadExprs(parser);
  if (parser.Take(Word::kSort, Word::kBy) || parser.Take(Word::kCluster, Word::kBy)) {
    select->order_by = ReadSortItems(parser);
  }
  if (parser.Is(Word::kPipe)) parser.Refuse("the operator |>");
}

ast::ExprPtr MakeColumnOfDefault(const ast::NameList& names, int location) {
  if (names.size() < 3 || !EqualsIgnoringCase(names[names.size() - 3], "default")) return nullptr;
  ast::NameList stored = names;
  stored[names.size() - 3] = "public";
  return MakeColumn(std::move(stored), location);
}

void NameDefaultSchema(ast::RelationName* relation) {
  if (EqualsIgnoringCase(relation->schema, "default")) relation->schema = "public";
}

}  // namespace helios::sql::dialect::databricks
