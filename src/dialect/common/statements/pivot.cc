// PIVOT is a query with a filtered aggregate for each value, grouped by the columns that it does
// not name. UNPIVOT joins each row with a list of its values.
#include <set>

#include "dialect/common/statements/readers.h"
#include "query/sql/ast/util.h"

namespace helios::sql::dialect::warehouse {

namespace {

struct PivotPart {
  ast::ExprPtr expr;
  std::string name;
};

// `relation.* EXCLUDE (names)`
ast::TargetItem StarWithout(std::string relation, const std::set<std::string>& names,
                            int location) {
  ast::ExprList parts;
  parts.push_back(MakeText(std::move(relation), -1));
  for (const std::string& name : names) {
    parts.push_back(MakeText("exclude", -1));
    parts.push_back(MakeText(name, location));
  }
  return {MakeCall({binder::kWarehouseSchema, binder::kColumnsCall}, location, std::move(parts)),
          "", location};
}

void CollectColumnNames(const ast::Expr& expr, std::set<std::string>* names) {
  ast::WalkExprs(expr, [names](const ast::Expr& part) {
    const auto* const column = ast::TryAs<ast::ColumnRef>(&part);
    if (column != nullptr && !column->names.empty()) names->insert(column->names.back());
    return part.kind == ast::ExprKind::kSubquery ? ast::WalkStep::kSkip : ast::WalkStep::kDescend;
  });
}

std::string ReadPartAlias(Parser& parser) {
  return parser.Take(Word::kAs) || parser.IsAlias() ? parser.ReadLabel() : "";
}

// Snowflake names a column as the value is written, with its quotes.
std::vector<PivotPart> ReadPivotValues(Parser& parser) {
  std::vector<PivotPart> values;
  ReadListInParentheses(parser, [&] {
    if (parser.Is(Word::kAny) || BeginsQuery(parser))
      parser.Refuse("PIVOT over values that the data decides");
    const size_t begin = parser.token().begin;
    ast::ExprPtr value = ReadExpr(parser);
    const auto* const constant = ast::TryAs<ast::Constant>(value.get());
    std::string written(parser.TextSince(begin));
    if (IsSnowflake(parser)) {
      written = SwapCase(written);
    } else if (constant != nullptr && constant->constant_kind == ast::ConstantKind::kString) {
      written = constant->text;
    }
    std::string alias = ReadPartAlias(parser);
    values.push_back({std::move(value), alias.empty() ? std::move(written) : std::move(alias)});
  });
  return values;
}

}  // namespace

ast::FromPtr ReadPivot(Parser& parser, ast::FromPtr item) {
  constexpr size_t kColumnsMax = 1600;
  auto query = Make<ast::SelectStatement>(parser.location());
  const int location = query->location;
  parser.Expect(Word::kLeftParen);
  std::vector<PivotPart> aggregates;
  ReadList(parser, [&] { aggregates.push_back({ReadExpr(parser), ReadPartAlias(parser)}); });
  parser.Expect(Word::kFor);
  const ast::ExprPtr key = ReadExpr(parser, power::kTerm);
  parser.Expect(Word::kIn);
  const std::vector<PivotPart> values = ReadPivotValues(parser);
  ast::ExprPtr fallback;
  if (parser.Take(Word::kDefault, Word::kOn)) {
    parser.Expect(Word::kNull);
    fallback = ReadExpr(parser, power::kOperand);
  }
  parser.Expect(Word::kRightParen);
  if (values.size() * aggregates.size() > kColumnsMax)
    parser.Refuse("PIVOT with so many columns", location);
  if (parser.has_failed()) return item;
  std::set<std::string> used;
  CollectColumnNames(*key, &used);
  for (const PivotPart& aggregate : aggregates) CollectColumnNames(*aggregate.expr, &used);
  query->targets.push_back(StarWithout("", used, location));
  for (const PivotPart& value : values) {
    for (const PivotPart& aggregate : aggregates) {
      ast::ExprPtr cell = CopyOf(parser, *aggregate.expr);
      ForEachAggregate(*cell, [&](ast::FunctionCall& call) {
        AddFilter(call, MakeIsSame(CopyOf(parser, *key), CopyOf(parser, *value.expr), location));
      });
      if (fallback != nullptr) {
        auto first = Make<ast::Coalesce>(location);
        first->args.push_back(std::move(cell));
        first->args.push_back(CopyOf(parser, *fallback));
        cell = std::move(first);
      }
      const bool has_suffix =
          aggregates.size() > 1 || (IsSnowflake(parser) && !aggregate.name.empty());
      query->targets.push_back(
          {std::move(cell), has_suffix ? value.name + "_" + aggregate.name : value.name, location});
    }
  }
  query->from.push_back(std::move(item));
  query->group_by.emplace_back().expr =
      MakeCall({binder::kWarehouseSchema, binder::kAllItemsCall}, location);
  return MakeItem(std::move(query), ReadAliasWithColumns(parser));
}

ast::FromPtr ReadUnpivot(Parser& parser, ast::FromPtr item) {
  auto query = Make<ast::SelectStatement>(parser.location());
  const int location = query->location;
  const bool keeps_nulls = parser.Take("include");
  if (keeps_nulls || parser.Take(Word::kExclude)) parser.Expect(Word::kNulls);
  parser.Expect(Word::kLeftParen);
  if (parser.Is(Word::kLeftParen)) parser.Refuse("UNPIVOT into several columns");
  const std::string value_name = parser.ReadName();
  parser.Expect(Word::kFor);
  const std::string key_name = parser.ReadName();
  parser.Expect(Word::kIn);
  std::set<std::string> used;
  auto pairs = Make<ast::SelectStatement>(location);
  ReadListInParentheses(parser, [&] {
    const int column_location = parser.location();
    const std::string column = parser.ReadName();
    const bool has_alias =
        parser.Take(Word::kAs) || parser.IsAlias() || parser.Is(TokenKind::kText);
    const bool is_name = !parser.Is(TokenKind::kText);
    const std::string label = has_alias ? parser.ReadText() : column;
    ast::ExprList& row = pairs->values.emplace_back();
    row.push_back(MakeText(IsSnowflake(parser) && is_name ? SwapCase(label) : label, -1));
    row.push_back(MakeColumn({"_source", column}, column_location));
    used.insert(column);
  });
  parser.Expect(Word::kRightParen);
  query->targets.push_back(StarWithout("_source", used, location));
  query->targets.push_back({MakeStar("_pairs", location), "", location});
  query->from.push_back(MakeItem(SelectAllOf(std::move(item)), MakeAlias("_source")));
  query->from.push_back(MakeItem(std::move(pairs), MakeAlias("_pairs", {key_name, value_name})));
  ast::As<ast::FromSubquery>(*query->from.back()).lateral = true;
  if (!keeps_nulls) query->where = MakeIsNotNull(MakeColumn({"_pairs", value_name}, location));
  return MakeItem(std::move(query), ReadAliasWithColumns(parser));
}

}  // namespace helios::sql::dialect::warehouse
