// A semi join is read as a join with one row without columns, on EXISTS of the right side. The
// optimizer makes a hash join of EXISTS only in WHERE, so the condition moves there if it can.
#include "dialect/databricks/parser/query_readers.h"

namespace helios::sql::dialect::databricks {

namespace {

constexpr std::string_view kSemiAlias = "_semi_";

// USING (a, b): the right side's columns get other names, so that a and b mean the left side's.
void MatchByColumns(const ast::NameList& columns, ast::SelectStatement* matches) {
  const int location = matches->location;
  auto keys = Make<ast::SelectStatement>(location);
  keys->from = std::exchange(matches->from, {});
  for (const std::string& column : columns) {
    const std::string key = fmt::format("_key_{}", keys->targets.size());
    keys->targets.push_back({MakeColumn({"_right", column}, location), key, location});
    ast::ExprPtr same =
        MakeOperator({"="}, MakeColumn({key}, location), MakeColumn({column}, location), location);
    matches->where = matches->where == nullptr
                         ? std::move(same)
                         : MakeBoolean(ast::BooleanOp::kAnd, std::move(matches->where),
                                       std::move(same), location);
  }
  keys->from[0] = warehouse::MakeItem(warehouse::SelectAllOf(std::move(keys->from[0])),
                                      warehouse::MakeAlias("_right"));
  matches->from.push_back(warehouse::MakeItem(std::move(keys), warehouse::MakeAlias("_keys")));
}

}  // namespace

void ReadSemiJoin(Parser& parser, bool is_anti, ast::FromJoin* join) {
  const int location = join->location;
  auto matches = Make<ast::SelectStatement>(location);
  matches->targets.push_back({MakeInteger(1, -1), "", location});
  matches->from.push_back(ReadFromItem(parser));
  ReadJoinCondition(parser, join);
  matches->where = std::move(join->on);
  if (!join->using_columns.empty())
    MatchByColumns(std::exchange(join->using_columns, {}), matches.get());
  auto test = Make<ast::Subquery>(location);
  test->subquery_kind = ast::SubqueryKind::kExists;
  test->query = std::move(matches);
  join->on = is_anti ? MakeNot(std::move(test), location) : std::move(test);
  join->right =
      warehouse::MakeItem(Make<ast::SelectStatement>(location),
                          warehouse::MakeAlias(fmt::format("{}{}", kSemiAlias, location)));
}

void MoveSemiJoins(ast::SelectStatement* select) {
  for (ast::FromPtr& item : select->from) {
    ast::FromPtr* place = &item;
    // Below a right or a full join, rows that a condition removes come back as NULLs.
    while (auto* const join = ast::TryAs<ast::FromJoin>(place->get())) {
      if (join->join != ast::JoinKind::kInner && join->join != ast::JoinKind::kLeft) break;
      const auto* const right = ast::TryAs<ast::FromSubquery>(join->right.get());
      const bool is_semi = right != nullptr && right->alias != nullptr &&
                           right->alias->name.starts_with(kSemiAlias) &&
                           ast::As<ast::SelectStatement>(*right->query).targets.empty() &&
                           join->on != nullptr;
      if (!is_semi) {
        place = &join->left;
        continue;
      }
      select->where = select->where == nullptr
                          ? std::move(join->on)
                          : MakeBoolean(ast::BooleanOp::kAnd, std::move(select->where),
                                        std::move(join->on), join->location);
      ast::FromPtr left = std::move(join->left);
      *place = std::move(left);
    }
  }
}

}  // namespace helios::sql::dialect::databricks
