// What the steps of queries.h share.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "dialect/common/statements/readers.h"
#include "dialect/oracle/parser/queries.h"
#include "dialect/oracle/parser/readers.h"

namespace helios::sql::dialect::oracle {
namespace {

void CollectGroupExprs(std::vector<ast::GroupingItem>& items, std::vector<ast::ExprPtr*>* all) {
  for (ast::GroupingItem& item : items) {
    if (item.expr != nullptr) all->push_back(&item.expr);
    CollectGroupExprs(item.items, all);
  }
}

// Of a FROM with one item, which keeps its name and all its columns.
Carried CarryAllColumns(ast::SelectStatement& select, std::string alias,
                        const ast::NameList& hidden) {
  for (ast::TargetItem& target : select.targets) {
    const auto* const star = ast::TryAs<ast::ColumnRef>(target.expr.get());
    if (star == nullptr || !star->star || hidden.empty()) continue;
    ast::ExprList parts;
    parts.push_back(MakeText(star->names.empty() ? "" : star->names.back(), -1));
    for (const std::string& name : hidden) {
      parts.push_back(MakeText("exclude", -1));
      parts.push_back(MakeText(name, -1));
    }
    target.expr = MakeCall({binder::kWarehouseSchema, binder::kColumnsCall}, target.location,
                           std::move(parts));
  }
  Carried carried;
  carried.items.emplace_back().expr = warehouse::MakeStar(alias, select.location);
  carried.alias = std::move(alias);
  return carried;
}

}  // namespace

std::string NameOfItem(const ast::FromItem& item) {
  if (const auto* const table = ast::TryAs<ast::FromTable>(&item)) {
    return table->alias != nullptr ? table->alias->name : table->relation.name;
  }
  const auto* const query = ast::TryAs<ast::FromSubquery>(&item);
  return query != nullptr && query->alias != nullptr ? query->alias->name : "";
}

ast::ExprList TakeConjuncts(ast::ExprPtr* condition) {
  ast::ExprList conjuncts;
  ast::ExprPtr whole = std::move(*condition);
  auto* const list = ast::TryAs<ast::Boolean>(whole.get());
  if (list == nullptr || list->op != ast::BooleanOp::kAnd) {
    if (whole != nullptr) conjuncts.push_back(std::move(whole));
    return conjuncts;
  }
  for (ast::ExprPtr& operand : list->args) {
    for (ast::ExprPtr& part : TakeConjuncts(&operand)) conjuncts.push_back(std::move(part));
  }
  return conjuncts;
}

void AddConjunct(ast::ExprPtr* all, ast::ExprPtr condition) {
  const int location = condition->location;
  *all = *all == nullptr
             ? std::move(condition)
             : MakeBoolean(ast::BooleanOp::kAnd, std::move(*all), std::move(condition), location);
}

bool HasFormula(ast::Expr& expr, std::string_view name) {
  return !ast::WalkExprs(expr, [name](ast::Expr& part) {
    if (AsFormula(&part, name) != nullptr) return ast::WalkStep::kStop;
    auto* const query = ast::TryAs<ast::Subquery>(&part);
    if (query == nullptr) return ast::WalkStep::kDescend;
    return query->left != nullptr && HasFormula(*query->left, name) ? ast::WalkStep::kStop
                                                                    : ast::WalkStep::kSkip;
  });
}

void ReplaceParts(ast::ExprPtr* expr, const ast::ExprReplacer& replace) {
  ast::ReplaceExprs(*expr, replace);
  if (ast::ExprPtr root = replace(**expr)) *expr = std::move(root);
}

void ReplaceFormula(ast::ExprPtr* expr, std::string_view name,
                    const std::function<ast::ExprPtr(ast::FunctionCall&)>& replace) {
  ReplaceParts(expr, [&](ast::Expr& part) {
    ast::FunctionCall* const call = AsFormula(&part, name);
    return call != nullptr ? replace(*call) : nullptr;
  });
}

std::vector<ast::ExprPtr*> ClausesOf(ast::SelectStatement& select) {
  std::vector<ast::ExprPtr*> all;
  all.reserve(select.targets.size() + select.order_by.size());
  for (ast::TargetItem& target : select.targets) all.push_back(&target.expr);
  if (select.where != nullptr) all.push_back(&select.where);
  CollectGroupExprs(select.group_by, &all);
  if (select.having != nullptr) all.push_back(&select.having);
  for (ast::SortItem& item : select.order_by) all.push_back(&item.expr);
  return all;
}

namespace {

// Only those columns are carried then, so the query needs no right on others.
bool NamesEachColumn(ast::SelectStatement& select) {
  // a and t.a would become two columns, which differ to GROUP BY and DISTINCT.
  std::set<size_t> name_counts;
  const auto is_plain = [&name_counts](const ast::Expr& part) {
    const auto* const column = ast::TryAs<ast::ColumnRef>(&part);
    if (column != nullptr) name_counts.insert(column->names.size());
    const bool is_open =
        part.kind == ast::ExprKind::kSubquery || (column != nullptr && column->star);
    return is_open || name_counts.size() > 1 ? ast::WalkStep::kStop : ast::WalkStep::kDescend;
  };
  return std::ranges::all_of(ClausesOf(select), [&](const ast::ExprPtr* clause) {
    return ast::WalkExprs(std::as_const(**clause), is_plain);
  });
}

}  // namespace

// Several tables have columns of one name, so each column that is named gets a name of its own.
Carried CarryColumns(Parser& parser, ast::SelectStatement& select, const ast::NameList& hidden,
                     std::string_view what) {
  if (select.from.size() == 1 && !NameOfItem(*select.from[0]).empty() && !NamesEachColumn(select)) {
    return CarryAllColumns(select, NameOfItem(*select.from[0]), hidden);
  }
  Carried carried = {.alias = "(rows)"};
  for (ast::TargetItem& target : select.targets) {
    const auto* const column = ast::TryAs<ast::ColumnRef>(target.expr.get());
    if (column != nullptr && !column->star && target.name.empty()) {
      target.name = column->names.back();
    }
  }
  std::map<ast::NameList, std::string> names;
  for (ast::ExprPtr* const clause : ClausesOf(select)) {
    const bool sorts = std::ranges::any_of(
        select.order_by, [clause](const ast::SortItem& item) { return &item.expr == clause; });
    ast::WalkExprs(**clause, [&](ast::Expr& part) {
      auto* const column = ast::TryAs<ast::ColumnRef>(&part);
      if (part.kind == ast::ExprKind::kSubquery || (column != nullptr && column->star)) {
        parser.Refuse(fmt::format("{} over a join, with * or a sub-select,", what), part.location);
        return ast::WalkStep::kStop;
      }
      if (column == nullptr) return ast::WalkStep::kDescend;
      const std::string& last = column->names.back();
      const bool is_item = sorts && column->names.size() == 1 &&
                           std::ranges::count(select.targets, last, &ast::TargetItem::name) > 0;
      if (is_item || std::ranges::count(hidden, last) > 0) return ast::WalkStep::kDescend;
      const auto [entry, is_new] =
          names.try_emplace(column->names, fmt::format("({} {})", names.size(), last));
      if (is_new) carried.items.push_back({ast::Clone(part), entry->second, part.location});
      column->names = {entry->second};
      return ast::WalkStep::kDescend;
    });
  }
  return carried;
}

}  // namespace helios::sql::dialect::oracle
