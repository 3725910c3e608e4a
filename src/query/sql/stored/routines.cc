#include "query/sql/routines.h"

#include <algorithm>

#include "common/catalog/user_ranges.h"
#include "common/expr/range_constructor.h"
#include "common/expr/routine_call.h"
#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/call_binder.h"
#include "query/sql/binder/internal/collations.h"
#include "query/sql/binder/internal/guard.h"
#include "query/sql/dialect_registry.h"
#include "query/sql/name_rights.h"
#include "query/sql/resolve/formula_rules.h"
#include "query/sql/stored/describe_routine.h"

namespace helios::sql {

namespace {

using catalog::RoutineArgument;

// The function without its kernel: what calls are resolved by.
std::shared_ptr<RoutineFunction> Describe(std::shared_ptr<const catalog::Object> record) {
  auto function = std::make_shared<RoutineFunction>();
  function->record = std::move(record);
  const catalog::Routine& routine = function->routine();
  expr::ScalarFunction& scalar = function->scalar;
  scalar.oid = routine.oid;
  scalar.name = routine.name;
  scalar.result = routine.result.oid;
  scalar.strict = routine.strict;
  scalar.volatility = static_cast<expr::Volatility>(routine.volatility);
  scalar.kernel = routine.language == catalog::kInternalLanguage
                      ? expr::RangeConstructor(routine.body)
                      : expr::CallRoutine;
  // Whatever else has such a language fails when it is called.
  if (scalar.kernel == nullptr) scalar.kernel = expr::CallRoutine;
  scalar.needs_session = expr::IsRoutine(scalar);
  for (const RoutineArgument& argument : routine.arguments) {
    if (argument.is_output()) function->fields.emplace_back(argument.name, argument.type);
    // CALL gives output arguments too.
    if (!argument.is_input() && !routine.is_procedure()) continue;
    scalar.arguments.push_back(argument.type.oid);
    scalar.argument_names.push_back(argument.name);
    scalar.variadic |= argument.mode == RoutineArgument::Mode::kVariadic;
    if (!argument.default_sql.empty()) scalar.default_sql.push_back(argument.default_sql.text);
  }
  scalar.default_count = static_cast<uint32_t>(scalar.default_sql.size());
  for (size_t i = 0; i < function->fields.size(); ++i) {
    std::string& name = function->fields[i].first;
    if (name.empty()) name = "column" + std::to_string(i + 1);
  }
  if (function->fields.size() == 1 && !routine.is_procedure()) {
    // One output argument is the result, under its name.
    function->table.column_names = {function->fields[0].first};
    function->fields.clear();
  }
  return function;
}

void DescribeAggregate(RoutineFunction* function) {
  const expr::ScalarFunction& scalar = function->scalar;
  expr::AggregateFunction& aggregate = function->aggregate;
  aggregate.oid = scalar.oid;
  aggregate.name = scalar.name;
  aggregate.arguments = scalar.arguments;
  aggregate.result = scalar.result;
  aggregate.variadic = scalar.variadic;
}

void DescribeSet(RoutineFunction* function) {
  const expr::ScalarFunction& scalar = function->scalar;
  expr::TableFunction& table = function->table;
  table.oid = scalar.oid;
  table.name = scalar.name;
  table.arguments = scalar.arguments;
  table.variadic = scalar.variadic;
  table.strict = scalar.strict;
  table.volatility = scalar.volatility;
  table.result = scalar.result;
  table.default_count = scalar.default_count;
  table.default_sql = scalar.default_sql;
  table.start = nullptr;  // The session's: common/expr/routine_call.h.
  if (function->fields.empty()) {
    table.column_types = {scalar.result};
    return;
  }
  table.column_names.clear();
  for (const auto& [name, type] : function->fields) {
    table.column_names.push_back(name);
    table.column_types.push_back(type.oid);
  }
}

// Finds arguments by name: `a`, or `f.a` in function f. Parts of a value may follow.
std::optional<Variable> FindArgument(const catalog::Routine& routine,
                                     std::span<const SqlType> types, const ast::NameList& names) {
  const auto find = [&](const std::string& name, size_t name_count) -> std::optional<Variable> {
    uint32_t slot = 0;
    for (const RoutineArgument& argument : routine.arguments) {
      if (!argument.is_input()) continue;
      if (slot < types.size() && argument.name == name) {
        return Variable{.slot = slot,
                        .type = types[slot],
                        .name_count = name_count,
                        .declared_type = argument.declared_type};
      }
      ++slot;
    }
    return std::nullopt;
  };
  if (names.empty() || names[0].empty()) return std::nullopt;
  if (names.size() > 1 && names[0] == routine.name) {
    if (auto found = find(names[1], 2)) return found;
  }
  return find(names[0], 1);
}

template <typename Tree>
VariableNames NamesIn(const catalog::Routine& routine, std::span<const SqlType> types,
                      const Tree& body) {
  VariableNames names;
  ast::WalkExprs(body, [&](const ast::Expr& expr) {
    if (const auto* column = ast::TryAs<ast::ColumnRef>(&expr)) {
      if (auto found = FindArgument(routine, types, column->names)) {
        names.found.emplace(column->names, std::move(*found));
      }
    }
    return ast::WalkStep::kDescend;
  });
  return names;
}

}  // namespace

VariableNames ArgumentNames(const catalog::Routine& routine, std::span<const SqlType> types,
                            const ast::Expr& body) {
  return NamesIn(routine, types, body);
}

VariableNames ArgumentNames(const catalog::Routine& routine, std::span<const SqlType> types,
                            const ast::Statement& body) {
  return NamesIn(routine, types, body);
}

Result<const binder::Rules*> RulesOfBody(const catalog::Routine& routine) {
  if (routine.dialect.empty()) return &binder::PostgreSqlRules();
  const DialectParts* const parts = DialectOfRoutine(routine);
  if (parts != nullptr) HELIOS_TRY(parts->CheckBuilt());
  if (parts != nullptr && parts->stored_rules != nullptr) return &parts->stored_rules();
  return Error(ErrorCode::kUndefinedObject)
      .Message("dialect \"{}\" does not exist", routine.dialect);
}

BodyContext::BodyContext(const catalog::Routine& routine, const ast::Statement& statement,
                         const PlannerContext& context)
    : planner_(context) {
  planner_.parameter_types = routine.InputTypes();
  std::vector<SqlType> types;
  for (const Oid type : planner_.parameter_types) types.push_back({type, -1});
  arguments_ = ArgumentNames(routine, types, statement);
  arguments_.is_stored = true;
  planner_.variables = &arguments_;
}

RoutinePtr DescribeRoutine(std::shared_ptr<const catalog::Object> record) {
  return Describe(std::move(record));
}

RoutinePtr FunctionOf(const catalog::Routine& routine,
                      const std::shared_ptr<const catalog::Snapshot>& snapshot) {
  catalog::DerivedData* derived = catalog::DerivedOf(snapshot);
  if (derived != nullptr) {
    if (auto known = derived->Find(&routine)) {
      return std::static_pointer_cast<const RoutineFunction>(known);
    }
  }
  const std::shared_ptr<RoutineFunction> function =
      Describe(snapshot->objects().find(routine.oid)->second);
  if (routine.returns_set) DescribeSet(function.get());
  if (routine.is_aggregate()) DescribeAggregate(function.get());
  if (derived != nullptr) derived->Keep(&routine, function);
  return function;
}

std::vector<RoutinePtr> RoutinesNamed(const ast::NameList& name, const PlannerContext& context) {
  std::vector<Oid> schemas;
  if (name.size() < 2) {
    schemas = context.lookup->search_path();
  } else if (const catalog::Schema* schema = context.lookup->SchemaNamed(name[name.size() - 2])) {
    schemas = {schema->oid};
  }
  std::vector<RoutinePtr> routines;
  for (const Oid schema : schemas) {
    for (const catalog::Routine* routine : context.snapshot->FindRoutines(schema, name.back())) {
      if (name.size() < 2 && catalog::IsTemporarySchema(*context.snapshot, schema)) break;
      routines.push_back(FunctionOf(*routine, context.snapshot));
    }
  }
  return routines;
}

const RoutineFunction* RoutineOf(const expr::Expr& expr) {
  if (expr.kind != expr::ExprKind::kFunction ||
      !expr::IsRoutine(*expr::As<expr::FunctionExpr>(expr).function)) {
    return nullptr;
  }
  const auto* const call = dynamic_cast<const expr::RoutineCallExpr*>(&expr);
  return call == nullptr ? nullptr : static_cast<const RoutineFunction*>(call->owner.get());
}

Result<expr::ExprPtr> BindAssignmentCast(SqlType from, std::string_view declared, SqlType to,
                                         PlannerContext& context) {
  plan::Plan scratch;
  binder::BindContext binding(context, &scratch, *context.rules);
  binder::TypeRules& types = binding.types();
  const auto column = [&] {
    return binder::WithDeclaredType(types.Typed(std::make_unique<expr::ColumnExpr>(0, from)),
                                    declared);
  };
  if (context.rules->AssignsArguments()) {
    Result<expr::ExprPtr> assigned = types.CoerceAssignment(column(), to, "", -1);
    if (assigned.ok()) return binder::Guard(binding, std::move(*assigned));
  }
  HELIOS_TRY(expr::ExprPtr cast, types.TryCoerce(column(), to, expr::CastContext::kAssignment, -1));
  if (cast != nullptr) return binder::Guard(binding, std::move(cast));
  HELIOS_TRY(cast, types.Cast(column(), {type_oid::kText, -1}, -1));
  return types.Cast(std::move(cast), to, -1);
}

Result<ProcedureCall> BindProcedureCall(const ast::FunctionCall& call, PlannerContext& context) {
  plan::Plan scratch;
  binder::BindContext binding(context, &scratch, *context.rules);
  binder::QueryScope scope;
  scope.clause = binder::Clause::kCallArgument;
  Result<binder::ResolvedCall> found = binder::CallBinder(binding, call, scope).ResolveProcedure();
  if (!found.ok()) return RefuseClosed(std::move(found).status(), context);
  binder::ResolvedCall resolved = std::move(found).value();
  ProcedureCall result;
  result.procedure = resolved.callable.routine;
  const std::vector<size_t>& order = resolved.callable.order;
  for (size_t i = 0; i < resolved.arguments.size(); ++i) {
    const size_t from = order.empty() ? i : order[i];
    result.written.push_back(from < call.args.size() ? call.args[from].get() : nullptr);
  }
  for (const Oid type : binding.parameters().types) {
    result.parameter_types.push_back(type == type_oid::kUnknown ? Oid{type_oid::kText} : type);
  }
  if (binding.has_collate()) {
    binder::CollationPass pass(binding);
    HELIOS_TRY(const binder::Collated inputs, pass.VisitArguments(&resolved.arguments));
    result.collation = binder::CollationInside(inputs);
  }
  result.arguments = std::move(resolved.arguments);
  for (const expr::ExprPtr& argument : result.arguments) {
    if (argument != nullptr) binder::NoteCalls(binding, *argument);
  }
  result.privileges = std::move(scratch.privileges);
  return result;
}

}  // namespace helios::sql
