// Functions of the catalog as expressions call them.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "common/catalog/derived_data.h"
#include "common/catalog/routine.h"
#include "common/catalog/snapshot.h"
#include "common/expr/expr.h"
#include "common/expr/function.h"
#include "query/sql/ast/expr.h"
#include "query/sql/planner.h"

namespace helios::sql {

// What the function registry says of built-in functions, said of one in the catalog. Immutable, and
// kept with the snapshot.
struct RoutineFunction : catalog::DerivedData::Item {
  std::shared_ptr<const catalog::Object> record;  // Shared with the snapshots that have it.
  const catalog::Routine& routine() const { return static_cast<const catalog::Routine&>(*record); }
  // One of them, as Routine::returns_set tells.
  expr::ScalarFunction scalar;
  expr::TableFunction table;
  // Of an aggregate, beside `scalar`. It has no steps: the binder makes those for each call.
  expr::AggregateFunction aggregate{};
  // The columns that its output arguments, or RETURNS TABLE, make; empty: the result's type says
  // everything.
  std::vector<std::pair<std::string, SqlType>> fields;
};

using RoutinePtr = std::shared_ptr<const RoutineFunction>;

// Requires: the routine is one of the snapshot.
RoutinePtr FunctionOf(const catalog::Routine& routine,
                      const std::shared_ptr<const catalog::Snapshot>& snapshot);

// Those that a call of this name may mean, in the order of the search path.
std::vector<RoutinePtr> RoutinesNamed(const ast::NameList& name, const PlannerContext& context);

// Column 0, of type `from`, converted as an assignment does, or through its text if there is no
// such cast. `declared`: as catalog::Column::declared_type.
Result<expr::ExprPtr> BindAssignmentCast(SqlType from, std::string_view declared, SqlType to,
                                         PlannerContext& context);

// What the names in a piece of its body mean beside columns: its arguments, as parameters of the
// statement. `types`: the actual ones of its input.
VariableNames ArgumentNames(const catalog::Routine& routine, std::span<const SqlType> types,
                            const ast::Expr& body);
VariableNames ArgumentNames(const catalog::Routine& routine, std::span<const SqlType> types,
                            const ast::Statement& body);

// Those of a body in SQL. They live for ever. 0A000: this build lacks its dialect. 42704: there is
// no such dialect.
Result<const binder::Rules*> RulesOfBody(const catalog::Routine& routine);

// What binds a statement of the routine's body, as it was when the routine was made.
class BodyContext {
 public:
  BodyContext(const catalog::Routine& routine, const ast::Statement& statement,
              const PlannerContext& context);
  BodyContext(const BodyContext&) = delete;

  PlannerContext& planner() { return planner_; }

 private:
  VariableNames arguments_;
  PlannerContext planner_;
};

// The routine that the expression calls; null: it is no such call.
const RoutineFunction* RoutineOf(const expr::Expr& expr);

// The procedure that CALL names, with its arguments as expressions without columns: of the declared
// types, defaults included. 42883, 42809 for a function, 0A000 for sub-selects in arguments.
struct ProcedureCall {
  RoutinePtr procedure;
  std::vector<expr::ExprPtr> arguments;  // Output arguments too: NULL.
  // For each argument the expression that was written; null: there is none, its default counts.
  std::vector<const ast::Expr*> written;
  std::vector<plan::PrivilegeNeed> privileges;
  std::vector<Oid> parameter_types;  // Of $1, $2, ... in the arguments.
  // Under which it runs; kInvalidOid: its arguments have those of their types.
  Oid collation = kInvalidOid;
};
Result<ProcedureCall> BindProcedureCall(const ast::FunctionCall& call, PlannerContext& context);

}  // namespace helios::sql
