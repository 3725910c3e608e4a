// What may follow an item of FROM, and VALUES as one.
#include "dialect/common/statements/readers.h"

namespace helios::sql::dialect::warehouse {

namespace {

// Null: it is a join.
std::unique_ptr<ast::Alias>* AliasOfItem(ast::FromItem& item) {
  if (auto* const table = ast::TryAs<ast::FromTable>(&item)) return &table->alias;
  if (auto* const query = ast::TryAs<ast::FromSubquery>(&item)) return &query->alias;
  if (auto* const function = ast::TryAs<ast::FromFunction>(&item)) return &function->alias;
  return nullptr;
}

// The alias by which the rows of the item stay known when a query is put around it.
std::unique_ptr<ast::Alias> OuterAliasOf(ast::FromItem& item) {
  const std::unique_ptr<ast::Alias>* const alias = AliasOfItem(item);
  if (alias != nullptr && *alias != nullptr) return MakeAlias((*alias)->name);
  const auto* const table = ast::TryAs<ast::FromTable>(&item);
  return table == nullptr ? nullptr : MakeAlias(table->relation.name);
}

// Behind SAMPLE: BERNOULLI (10) SEED (1), (10 PERCENT), (5 ROWS).
ast::FromPtr ReadSample(Parser& parser, ast::FromPtr item) {
  auto sample = std::make_unique<ast::TableSample>();
  const int location = sample->location = parser.location();
  const bool by_blocks = parser.Take(Word::kSystem) || parser.Take("block");
  if (!by_blocks && !parser.Take("bernoulli")) parser.Take(Word::kRow);
  sample->method = {by_blocks ? "system" : "bernoulli"};
  parser.Expect(Word::kLeftParen);
  if (parser.Is("bucket")) parser.Refuse("a sample by buckets");
  ast::ExprPtr size = ReadExpr(parser);
  const bool counts_rows = parser.Take(Word::kRows);
  if (!counts_rows) parser.Take("percent");
  parser.Expect(Word::kRightParen);
  if (parser.Take("seed") || parser.Take(Word::kRepeatable))
    sample->repeatable = ReadExpr(parser, power::kOperand);
  auto* const table = ast::TryAs<ast::FromTable>(item.get());
  if (table != nullptr && table->sample == nullptr && !counts_rows) {
    sample->args.push_back(std::move(size));
    table->sample = std::move(sample);
    if (table->alias == nullptr) table->alias = ReadOptionalAlias(parser);
    return item;
  }
  if (sample->repeatable != nullptr) parser.Refuse("a seed for this sample", location);
  std::unique_ptr<ast::Alias> alias = ReadOptionalAlias(parser);
  if (alias == nullptr) alias = OuterAliasOf(*item);
  std::unique_ptr<ast::SelectStatement> query = SelectAllOf(std::move(item));
  ast::ExprPtr draw = MakeCall({"pg_catalog", "random"}, location);
  if (counts_rows) {
    query->order_by.emplace_back().expr = std::move(draw);
    query->limit = std::move(size);
  } else {
    draw = MakeOperator({"*"}, std::move(draw), MakeInteger(100, -1), location);
    query->where = MakeOperator({"<"}, std::move(draw), std::move(size), location);
  }
  return MakeItem(std::move(query), std::move(alias));
}

// The view of information_schema that the table is, or the table with the names of its columns.
ast::FromPtr FinishTableItem(Parser& parser, ast::FromPtr item) {
  auto* const table = ast::TryAs<ast::FromTable>(item.get());
  if (table == nullptr) return item;
  if (table->alias != nullptr && table->alias->columns.empty() && parser.Is(Word::kLeftParen)) {
    table->alias->columns = parser.ReadNameList();
  }
  ast::FromPtr view = FlavorOf(parser).read_schema_view(parser, table->relation);
  if (view == nullptr) return item;
  if (std::unique_ptr<ast::Alias>* const alias = AliasOfItem(*view)) {
    *alias = table->alias != nullptr ? std::move(table->alias) : MakeAlias(table->relation.name);
  }
  return view;
}

// Databricks calls the columns of VALUES col1, col2 and so on.
void NameColumnsOfValues(ast::FromItem& item) {
  auto* const query = ast::TryAs<ast::FromSubquery>(&item);
  const auto* const select =
      query == nullptr ? nullptr : ast::TryAs<ast::SelectStatement>(query->query.get());
  if (select == nullptr || select->values.empty() || query->alias == nullptr) return;
  ast::NameList& columns = query->alias->columns;
  while (columns.size() < select->values[0].size())
    columns.push_back(fmt::format("col{}", columns.size() + 1));
}

}  // namespace

std::unique_ptr<ast::Alias> ReadAliasWithColumns(Parser& parser) {
  std::unique_ptr<ast::Alias> alias = ReadOptionalAlias(parser);
  if (alias != nullptr) alias->columns = parser.ReadOptionalNameList();
  return alias;
}

ast::FromPtr ReadValuesItem(Parser& parser) {
  if (!parser.Is(Word::kValues)) return nullptr;
  const Parser::Level level(parser);
  std::unique_ptr<ast::SelectStatement> rows = ReadRows(parser);
  return MakeItem(std::move(rows), ReadAliasWithColumns(parser));
}

ast::FromPtr ReadItemEnd(Parser& parser, ast::FromPtr item) {
  if (parser.has_failed()) return item;
  item = FinishTableItem(parser, std::move(item));
  if (!IsSnowflake(parser)) NameColumnsOfValues(*item);
  while (true) {
    if (parser.Take(Word::kTablesample) || (IsSnowflake(parser) && parser.Take(Word::kSample))) {
      item = ReadSample(parser, std::move(item));
    } else if (parser.Take(Word::kPivot)) {
      item = ReadPivot(parser, std::move(item));
    } else if (parser.Take(Word::kUnpivot)) {
      item = ReadUnpivot(parser, std::move(item));
    } else {
      if (parser.Is(Word::kMatchRecognize)) parser.Refuse("MATCH_RECOGNIZE");
      return item;
    }
    parser.AddHeight();
    parser.AddHeight();
  }
}

}  // namespace helios::sql::dialect::warehouse
