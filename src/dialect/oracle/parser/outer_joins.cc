// (+) as LEFT JOIN. The tables without the mark are joined first. Each other one follows once all
// tables that its conditions name are there. Those conditions leave WHERE and become its ON.
#include <algorithm>
#include <set>
#include <utility>

#include "dialect/common/statements/readers.h"
#include "dialect/oracle/errors/errors.h"
#include "dialect/oracle/parser/queries.h"
#include "dialect/oracle/parser/readers.h"

namespace helios::sql::dialect::oracle {
namespace {

struct JoinedItem {
  std::string name;
  ast::FromPtr item;  // Null once it has been joined.
  ast::ExprPtr on;
  std::set<std::string> partners;  // Empty names stand for columns without their table.
};

// Gives the condition to the table whose columns have the mark.
void PlaceOuterCondition(Parser& parser, ast::ExprPtr condition, std::vector<JoinedItem>* items) {
  const int location = condition->location;
  std::set<std::string> marked, partners;
  ast::WalkExprs(*condition, [&](ast::Expr& part) {
    const auto* const either = ast::TryAs<ast::Boolean>(&part);
    if (either != nullptr && either->op == ast::BooleanOp::kOr) {
      parser.Fail(Numbered(1719, "outer join operator (+) not allowed in operand of OR or IN"));
    } else if (part.kind == ast::ExprKind::kSubquery) {
      parser.Fail(Numbered(1799, "a column may not be outer-joined to a subquery"));
    }
    ast::FunctionCall* const mark = AsFormula(&part, "_outer");
    const auto* const column = ast::TryAs<ast::ColumnRef>(
        mark != nullptr && !mark->args.empty() ? mark->args[0].get() : &part);
    if (column == nullptr) return ast::WalkStep::kDescend;
    const size_t count = column->names.size();
    (mark != nullptr ? marked : partners).insert(count > 1 ? column->names[count - 2] : "");
    return ast::WalkStep::kSkip;
  });
  if (marked.contains("")) return parser.Refuse("(+) behind a column without its table", location);
  if (marked.size() != 1) {
    return parser.Fail(Numbered(1468, "a predicate may reference only one outer-joined table"));
  }
  const auto owner = std::ranges::find(*items, *marked.begin(), &JoinedItem::name);
  if (owner == items->end()) {
    return parser.Fail(Numbered(1705, "an outer join cannot be specified on a correlation column"));
  }
  ReplaceFormula(&condition, "_outer",
                 [](ast::FunctionCall& mark) { return std::move(mark.args[0]); });
  owner->partners.merge(partners);
  AddConjunct(&owner->on, std::move(condition));
}

// The joins have another order than FROM, which `*` must keep.
void SpellOutStars(ast::SelectStatement& select, const std::vector<JoinedItem>& items) {
  for (ast::TargetItem& target : std::exchange(select.targets, {})) {
    const auto* const star = ast::TryAs<ast::ColumnRef>(target.expr.get());
    if (star == nullptr || !star->star || !star->names.empty()) {
      select.targets.push_back(std::move(target));
      continue;
    }
    for (const JoinedItem& one : items) {
      select.targets.push_back(
          {warehouse::MakeStar(one.name, target.location), "", target.location});
    }
  }
}

void JoinItem(Parser& parser, JoinedItem& one, ast::FromPtr* joined) {
  if (*joined == nullptr) {
    *joined = std::move(one.item);
    return;
  }
  auto join = Make<ast::FromJoin>(one.item->location);
  join->join = one.on != nullptr ? ast::JoinKind::kLeft : ast::JoinKind::kInner;
  join->left = std::move(*joined);
  join->right = std::move(one.item);
  join->on = std::move(one.on);
  *joined = std::move(join);
  parser.AddHeight();
}

}  // namespace

void TranslateOuterJoins(Parser& parser, ast::SelectStatement& select) {
  constexpr size_t kTablesMax = 200;
  if (select.where == nullptr || !HasFormula(*select.where, "_outer")) return;
  if (select.from.size() > kTablesMax) return parser.Refuse("(+) among so many tables");
  std::vector<JoinedItem> items;
  for (ast::FromPtr& item : std::exchange(select.from, {})) {
    items.push_back({NameOfItem(*item), std::move(item), nullptr, {}});
    if (!items.back().name.empty()) continue;
    return parser.Fail(Numbered(25156, "old style outer join (+) cannot be used with ANSI joins"));
  }
  for (ast::ExprPtr& condition : TakeConjuncts(&select.where)) {
    if (HasFormula(*condition, "_outer")) {
      PlaceOuterCondition(parser, std::move(condition), &items);
    } else {
      AddConjunct(&select.where, std::move(condition));
    }
  }
  SpellOutStars(select, items);
  ast::FromPtr joined;
  for (JoinedItem& one : items) {
    // The mark means nothing at a table that no condition joins with another one.
    const bool has_partner = std::ranges::any_of(one.partners, [&](const std::string& name) {
      return name.empty() ? items.size() > 1
                          : std::ranges::count(items, name, &JoinedItem::name) > 0;
    });
    if (one.on != nullptr && !has_partner) AddConjunct(&select.where, std::move(one.on));
    if (one.on == nullptr) JoinItem(parser, one, &joined);
  }
  const auto is_ready = [&items](const JoinedItem& one) {
    return one.item != nullptr && std::ranges::none_of(items, [&one](const JoinedItem& other) {
             return other.item != nullptr && one.partners.contains(other.name);
           });
  };
  for (auto next = std::ranges::find_if(items, is_ready); next != items.end() && joined != nullptr;
       next = std::ranges::find_if(items, is_ready)) {
    JoinItem(parser, *next, &joined);
  }
  if (std::ranges::any_of(items, [](const JoinedItem& one) { return one.item != nullptr; })) {
    return parser.Fail(Numbered(1416, "two tables cannot be outer-joined to each other"));
  }
  if (joined != nullptr) select.from.push_back(std::move(joined));
}

}  // namespace helios::sql::dialect::oracle
