// What the parts of the binder share while they bind one statement.
#pragma once

#include <deque>
#include <memory>
#include <span>
#include <vector>

#include "common/catalog/view_options.h"
#include "query/sql/ast/expr.h"
#include "query/sql/binder/internal/bound_columns.h"
#include "query/sql/binder/internal/needs.h"
#include "query/sql/binder/internal/recorded_names.h"
#include "query/sql/binder/internal/scope.h"
#include "query/sql/planner.h"
#include "query/sql/resolve/resolver.h"
#include "query/sql/resolve/type_rules.h"
#include "query/sql/stored/view_rules.h"
#include "query/sql/variables.h"

namespace helios::sql::binder {

using plan::NodePtr;

// The services that binding works with, and the owner of what it makes. Classes that bind a part of
// a statement (binder.h) borrow it.
//
// Thread safety: none. Lifetime: the planner's context and the plan outlive it.
class BindContext {
 public:
  // `rules`: of a client's own statement, PlannerContext::rules. All else is PostgreSQL's text.
  BindContext(PlannerContext& planner, plan::Plan* plan, const Rules& rules = PostgreSqlRules());
  BindContext(const BindContext&) = delete;

  PlannerContext& planner() { return planner_; }
  const catalog::Snapshot& snapshot() const { return *planner_.snapshot; }
  const catalog::CatalogTypeLookup& lookup() const { return *planner_.lookup; }

  plan::Plan& plan() { return plan_; }
  std::vector<plan::NodePtr>& subplans() { return plan_.subplans; }
  // Returns the number for SubplanExpr::subplan.
  uint32_t AddSubplan(plan::NodePtr node);

  TypeRules& types() { return types_; }
  // Whether users' objects compete with the built-in ones of the same name.
  bool SeesOverloads() {
    return !types_.names_are_granted() &&
           (planner_.variables == nullptr ? !planner_.is_of_server
                                          : planner_.variables->sees_overloads);
  }
  const Resolver& resolver() const { return resolver_; }
  BoundColumns& columns() { return columns_; }
  Needs& needs() { return needs_; }
  ParameterTypes& parameters() { return parameters_; }

  // A type as it is written. Asks for the privilege on its schema.
  Result<SqlType> ResolveType(const ast::TypeName& type);
  // The statement reads this column: asks for the privilege if it is one of a table. `in_row`: as a
  // part of the whole row.
  void NoteRead(uint32_t column, bool in_row = false);

  // From here on, notes what names mean in the statement itself (not in views that it reads).
  void RecordNames();
  // Where to note it; null: nowhere.
  RecordedNames* notes() { return notes_; }
  const RecordedNames& recorded() const { return recorded_; }

  // What the parameters stand for while the formula of a dialect is bound. Else null.
  const std::span<const ExprPtr>*& formula_arguments() { return formula_arguments_; }

  // As expr::ShareOperands. Forms inside a formula leave that to the formula as a whole.
  ExprPtr Share(ExprPtr whole, std::span<const ExprPtr> operands) const;
  // A COLLATE has been bound: operators compare those of their sides.
  bool& has_collate() { return has_collate_; }

  // Those of what is being bound: of the statement's dialect, in text of the catalog PostgreSQL's.
  const Rules& rules() const { return types_.rules(); }
  // Those by which the statement's values go into columns.
  const Rules& assignment_rules() const { return is_lenient_ ? rules().Lenient() : rules(); }
  void BeginWrite(bool is_lenient) {
    is_lenient_ = is_lenient;
    plan_.skips_violations |= is_lenient;
    plan_.fires_behind_each_row = rules().WritesInOrder();
  }
  bool SameName(NameKind kind, std::string_view written, std::string_view stored) const {
    return rules().SameName(kind, written, stored);
  }

  // Runs `bind` as for the query of a view: with the rights of who made it, under the view's own
  // rules (TypeRules::rules), and without notes.
  template <typename Function>
  auto InView(const catalog::Table& view, const Function& bind) -> decltype(bind()) {
    HELIOS_TRY(const Rules* const view_rules, RulesOfView(view));
    const Temporarily depth(needs_.view_depth(), needs_.view_depth() + 1);
    const Temporarily role(needs_.role(), catalog::ReadsAs(view));
    const Temporarily granted(types_.names_are_granted(), true);
    const Temporarily rules(types_.stored_rules(), view_rules);
    const Temporarily notes(notes_, static_cast<RecordedNames*>(nullptr));
    const Temporarily casts(types_.shown_casts(), static_cast<ShownCasts*>(nullptr));
    const Temporarily literals(types_.session_literals(), static_cast<SessionLiterals*>(nullptr));
    const Temporarily variables(planner_.variables, static_cast<const VariableNames*>(nullptr));
    return bind();
  }

  // These live as long as the context: locks, columns and other scopes refer to them.
  ScopeRelation* NewRelation();
  // A query level below `parent`, which may be null.
  QueryScope& NewScope(QueryScope* parent, CteScope* ctes);
  const ast::Statement& Keep(ast::StatementPtr tree);

 private:
  PlannerContext& planner_;
  plan::Plan& plan_;
  bool is_lenient_ = false;
  ParameterTypes parameters_;
  TypeRules types_;
  Resolver resolver_;
  BoundColumns columns_;
  Needs needs_;
  bool has_collate_ = false;
  const std::span<const ExprPtr>* formula_arguments_ = nullptr;
  RecordedNames recorded_;
  RecordedNames* notes_ = nullptr;
  std::deque<std::unique_ptr<ScopeRelation>> relations_;
  std::deque<std::unique_ptr<QueryScope>> scopes_;
  std::deque<ast::StatementPtr> trees_;
};

}  // namespace helios::sql::binder
