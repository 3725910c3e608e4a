// OLD and NEW of rules.
#pragma once

#include <set>

#include "common/catalog/rule.h"
#include "query/sql/binder/internal/bind_context.h"
#include "query/sql/binder/internal/bound_query.h"
#include "query/sql/binder/internal/foreign_key_locks.h"

namespace helios::sql::binder {

// The rules of a table that fire for the event in this session.
std::vector<const catalog::Rule*> RulesThatFire(BindContext& context, const catalog::Table& table,
                                                catalog::Rule::Event event);

// Adds a relation with new columns like the table's.
ScopeRelation* AddRowOf(BindContext& context, QueryScope& scope, const std::string& name,
                        const catalog::Table& table);

// A scope with the relations `old` and `new`.
QueryScope& NewRuleScope(BindContext& context, const catalog::Table& table);

// 42P17 unless an action returns what has the types of the table's columns.
Status CheckRuleReturning(BindContext& context, const catalog::Table& table,
                          const BoundQuery& action);

// Runs `bind` with the rights of the table's owner, as for text of the catalog.
template <typename Function>
auto InRule(BindContext& context, const catalog::Table& table, const Function& bind) {
  catalog::Table owned;
  owned.owner = table.owner;
  return context.InView(owned, bind);
}

// What a statement is about to write.
struct RuleRows {
  NodePtr node;
  std::vector<uint32_t> ids;  // The table's columns: of the old row, for INSERT of the new one.
  const Assignments* set = nullptr;  // Of UPDATE.
};

// Positions among the columns of `old`, followed by those of `new`.
using RuleColumns = std::set<size_t>;
// Those that a column reference in a rule means. Empty: it is of another relation.
RuleColumns ColumnsMeant(const ast::Expr& expr, const catalog::Table& table);
Result<RuleColumns> ColumnsOfCondition(BindContext& context, const catalog::Rule& rule);

// The rows that meet the rule's condition. Of the columns of `old` and `new`, all but those that
// are `used` are NULL, so that their volatile functions are not called.
Result<BoundQuery> RowsOfRule(BindContext& context, const catalog::Rule& rule, RuleRows rows,
                              const RuleColumns& used);

// The rows that no conditional INSTEAD rule takes.
Result<NodePtr> RowsLeftByRules(BindContext& context, const catalog::Table& table,
                                catalog::Rule::Event event, RuleRows rows);

ExprPtr NullLike(const expr::Expr& value);

}  // namespace helios::sql::binder
