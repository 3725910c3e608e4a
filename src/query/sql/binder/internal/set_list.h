#pragma once

#include <unordered_set>
#include <vector>

#include "query/sql/ast/dml.h"
#include "query/sql/binder/internal/bound_query.h"
#include "query/sql/binder/internal/dml_target.h"
#include "query/sql/binder/internal/foreign_key_locks.h"

namespace helios::sql::binder {

// Binds a list of SET: of UPDATE, of ON CONFLICT DO UPDATE, of MERGE.
class SetListBinder {
 public:
  // `current`: ids of the row's columns before the assignments, in layout order.
  SetListBinder(BindContext& context, TargetBinder& targets, const Target& target,
                const std::vector<uint32_t>& current, QueryScope& scope)
      : context_(context), targets_(targets), target_(target), current_(current), scope_(scope) {}

  // Before Bind, where the statement can do so: Rules::WritesInOrder.
  void FollowOrder() { is_in_order_ = context_.rules().WritesInOrder(); }
  // Appends to `set`. `node`: what gives the rows, where a sub-select for several columns can be
  // joined; null: which rows are updated shows only as they are written.
  Status Bind(const std::vector<ast::Assignment>& assignments, NodePtr* node, Assignments* set);

 private:
  // (a, b) = (1, 2), and (a, b) = (SELECT ...)
  Status BindRow(const ast::Assignment& assignment, const ast::Row& row, Assignments* set);
  Status BindSubquery(const ast::Assignment& assignment, const ast::Subquery& subquery,
                      NodePtr* node, Assignments* set);
  // Joins the sub-select to the rows: one run of it for each row gives all the values.
  Result<std::vector<ExprPtr>> JoinSubquery(const ast::Subquery& subquery, NodePtr* node);
  // `bound`: the value if it is bound already, or null.
  Status BindOne(const ast::AssignmentTarget& name, const ast::Expr& value, ExprPtr bound,
                 Assignments* set);
  Result<ExprPtr> BindValue(const ast::Expr& value, ExprPtr bound, uint32_t position,
                            bool overrides_identity);
  Status NoteAssignedReads(const expr::Expr& value);
  Status Add(const ast::AssignmentTarget& name, ExprPtr value, Assignments* set);

  BindContext& context_;
  TargetBinder& targets_;
  const Target& target_;
  const std::vector<uint32_t>& current_;
  QueryScope& scope_;
  bool is_in_order_ = false;
  std::unordered_set<uint32_t> whole_columns_;  // Positions that an assignment has set as a whole.
};

}  // namespace helios::sql::binder
