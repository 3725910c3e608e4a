// Calls of functions, and of sets in select lists.
#include "common/base/error_reasons.h"
#include "common/expr/internal_functions.h"
#include "common/expr/routine_call.h"
#include "common/types/polymorphic_type.h"
#include "query/sql/binder/internal/aggregates.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/call_binder.h"
#include "query/sql/binder/internal/dialect_exprs.h"
#include "query/sql/binder/internal/formula_calls.h"
#include "query/sql/binder/internal/guard.h"
#include "query/sql/binder/internal/own_rules.h"
#include "query/sql/binder/internal/routine_calls.h"
#include "query/sql/binder/internal/stored_names.h"
#include "query/sql/binder/internal/whole_row.h"
#include "query/sql/built_in_procedures.h"
#include "query/sql/plan/walk.h"
#include "query/sql/resolve/database_names.h"
#include "query/sql/stored/extension_functions.h"

namespace helios::sql::binder {

namespace {
namespace t = type_oid;
using expr::ExprKind;

constexpr Oid kPgCollationFor = 3162;  // pg_proc.oid

Oid OidOf(const Callable& callable) {
  if (callable.scalar != nullptr) return callable.scalar->oid;
  if (callable.table != nullptr) return callable.table->oid;
  if (callable.aggregate != nullptr) return callable.aggregate->oid;
  return callable.window == nullptr ? kInvalidOid : callable.window->oid;
}

// Reads text into a type that only the call knows, and knows no conditions of domains.
bool PopulatesRecord(const Callable& callable) {
  const std::string_view name = callable.scalar != nullptr  ? callable.scalar->name
                                : callable.table != nullptr ? callable.table->name
                                                            : std::string_view();
  return callable.routine == nullptr && name.find("populate_record") != std::string_view::npos;
}

bool IsOfServer(std::string_view name) {
  return !expr::ScalarFunctionsNamed(name).empty() || !expr::TableFunctionsNamed(name).empty() ||
         !expr::AggregatesNamed(name).empty() || !expr::WindowFunctionsNamed(name).empty();
}
// Converts the arguments to the types of the routine's, if there are as many.
Status AssignArguments(TypeRules& types, const catalog::Routine& routine,
                       std::vector<ExprPtr>* values, std::vector<CallArgument>* listed) {
  if (routine.arguments.size() != values->size()) return Status::Ok();
  for (size_t i = 0; i < values->size(); ++i) {
    const catalog::RoutineArgument& argument = routine.arguments[i];
    const TypeInfo* const info = FindType(argument.type.oid);
    if (info != nullptr && info->is_pseudo) continue;
    ExprPtr& value = (*values)[i];
    // What stands for an output has a value of no meaning.
    if (!argument.is_input() && value->kind != ExprKind::kParameter) {
      value = std::make_unique<expr::ConstantExpr>(Value::Null({t::kUnknown}));
    }
    if (const ExprRules* const rules = ExprRulesOf(types.rules())) {
      HELIOS_TRY(value, rules->ForParameter(types, std::move(value), argument.declared_type));
    }
    HELIOS_TRY(value, types.CoerceAssignment(std::move(value), argument.type, argument.name, -1));
    (*listed)[i].type = value->type.oid;
  }
  return Status::Ok();
}

}  // namespace

std::vector<RoutinePtr> CallBinder::RoutinesMeant(BindContext& context,
                                                  const ast::FunctionCall& call) {
  if (call.sql_syntax || context.formula_arguments() != nullptr) return {};
  if (const catalog::Routine* bound = context.snapshot().FindRoutine(call.binding.object)) {
    return {FunctionOf(*bound, context.planner().snapshot)};
  }
  // Text that is stored has the schema of each user's function. Without one it means the server's,
  // whatever users have made since.
  if (!context.SeesOverloads() && call.name.size() < 2 &&
      (IsOfServer(call.name.back()) ||
       ExtensionOfFunction(call.name, context.lookup()) != nullptr)) {
    return {};
  }
  return RoutinesWritten(context, call.name);
}

Status CallBinder::BindArguments(ResolvedCall* resolved, std::vector<CallArgument>* listed) {
  bool named = false;
  for (const ast::ExprPtr& arg : call_.args) {
    const auto* named_argument = ast::TryAs<ast::NamedArgument>(arg.get());
    if (named && named_argument == nullptr) {
      return Error(ErrorCode::kSyntaxError)
          .Message("positional argument cannot follow named argument")
          .Position(PositionOf(arg->location));
    }
    ExprPtr bound = std::move(given_);
    if (bound == nullptr) {
      HELIOS_TRY(bound, BindExpr(context_, *arg, scope_));
    }
    // Parameters of type void are left out, as in PostgreSQL: pgjdbc declares the output parameters
    // of a call so.
    if (bound->kind == ExprKind::kParameter && bound->type.oid == t::kVoid) continue;
    listed->push_back({bound->type.oid, named_argument == nullptr ? "" : named_argument->name});
    named = named_argument != nullptr;
    if (RecordedNames* notes = context_.notes(); notes != nullptr && !routines_.empty()) {
      notes->argument_types[arg.get()] = bound->type.oid;
    }
    resolved->arguments.push_back(std::move(bound));
  }
  if (!call_.within_group) return Status::Ok();
  for (const ast::SortItem& item : call_.order_by) {
    HELIOS_TRY(ExprPtr bound, BindExpr(context_, *item.expr, scope_));
    listed->push_back({bound->type.oid, ""});
    resolved->arguments.push_back(std::move(bound));
  }
  return Status::Ok();
}

Status CallBinder::CheckSchema(const std::string& registered, const std::string& written,
                               const std::vector<CallArgument>& arguments) const {
  if (call_.name.size() < 2 || !routines_.empty()) return Status::Ok();
  const std::string& schema = call_.name[call_.name.size() - 2];
  if (schema == "pg_catalog" || !expr::TableFunctionsNamed(registered).empty() ||
      !expr::ScalarFunctionsNamed(registered).empty() ||
      !expr::AggregatesNamed(registered).empty()) {
    return Status::Ok();
  }
  if (context_.lookup().SchemaNamed(schema) == nullptr) {
    return Error(ErrorCode::kInvalidSchemaName, ErrorReason::kUnknownSchema)
        .Message("schema \"{}\" does not exist", schema)
        .Position(PositionOf(call_.location));
  }
  return Error(ErrorCode::kUndefinedFunction, ErrorReason::kUnknownFunction)
      .Message("function {} does not exist", context_.resolver().Signature(written, arguments))
      .Hint(
          "No function matches the given name and argument types. You might need to add "
          "explicit type casts.")
      .Position(PositionOf(call_.location))
      .Schema(schema);
}

void CallBinder::NoteNeeds(const Callable& callable) {
  const Oid function = OidOf(callable);
  if (callable.routine != nullptr) {
    // What a view calls, its reader calls.
    context_.needs().AddPrivilegeAs(kInvalidOid, function, catalog::Privilege::kExecute);
    context_.needs().AddDependency(function);
    const catalog::Schema* schema =
        context_.snapshot().FindSchema(callable.routine->record->schema);
    const bool is_named = call_.name.size() > 1 && !types_.names_are_granted();
    if (is_named && schema != nullptr) context_.needs().AddSchema(*schema);
    if (RecordedNames* notes = context_.notes()) notes->objects[&call_] = function;
    return;
  }
  // What a view calls, its reader calls.
  NeedExecute(context_, kInvalidOid, function);
  if (callable.scalar != nullptr) {
    context_.has_collate() |= callable.scalar->oid == kPgCollationFor;
    context_.planner().shows_open_transactions |= expr::ShowsOpenTransactions(*callable.scalar);
  }
}

// The name alone will do where a call with these types finds the same function by it.
void CallBinder::NoteShownSchema(const ResolvedCall& resolved) {
  RecordedNames* const notes = context_.notes();
  if (notes == nullptr || !types_.names_are_granted() || call_.sql_syntax || call_.location < 0) {
    return;
  }
  const Callable& callable = resolved.callable;
  const ast::NameList name = {call_.name.back()};
  const std::vector<RoutinePtr> routines = RoutinesNamed(name, context_.planner());
  const bool is_named = std::ranges::any_of(call_.args, [](const ast::ExprPtr& arg) {
    return arg->kind == ast::ExprKind::kNamedArgument;
  });
  if (is_named || (callable.routine == nullptr && routines.empty())) return;
  const bool is_of_extension =
      callable.routine == nullptr && ExtensionOfFunction(call_.name, context_.lookup()) != nullptr;
  if (is_of_extension) return;  // It has a name of its own in stored text.
  std::vector<CallArgument> arguments;
  for (const SqlType& type : resolved.types) arguments.push_back({type.oid, ""});
  Resolver::FunctionQuery query;
  query.name = IsOfServer(name[0]) ? std::string_view(name[0]) : "";
  query.written_name = name[0];
  query.arguments = arguments;
  query.star = call_.star;
  query.variadic = call_.variadic || callable.expanded_variadic;
  query.routines = routines;
  query.sees_newer = routines.empty() || context_.planner().settings.postgresql_version > 15;
  query.procedure = is_procedure_;
  const Result<Callable> found = context_.resolver().FindFunction(query);
  const bool is_found = found.ok() && OidOf(*found) == OidOf(callable);
  std::string schema = "pg_catalog";
  if (callable.routine != nullptr) {
    schema = context_.snapshot().FindSchema(callable.routine->record->schema)->name;
  }
  notes->shown_schemas[call_.location] = is_found ? "" : schema;
}

bool CallBinder::MayBeRoutineSet() const {
  return std::ranges::any_of(
      routines_, [](const RoutinePtr& routine) { return routine->routine().returns_set; });
}

Result<ResolvedCall> CallBinder::ResolveProcedure() {
  is_procedure_ = true;
  return Resolve();
}

Status CallBinder::CheckKind(const Callable& callable,
                             const std::vector<CallArgument>& arguments) const {
  const bool is_procedure =
      callable.routine != nullptr
          ? callable.routine->routine().is_procedure()
          : callable.scalar != nullptr && IsBuiltInProcedure(callable.scalar->oid);
  if (is_procedure == is_procedure_) return Status::Ok();
  return Error(ErrorCode::kWrongObjectType)
      .Message("{} is {} procedure", context_.resolver().Signature(call_.name.back(), arguments),
               is_procedure ? "a" : "not a")
      .Hint("{}",
            is_procedure ? "To call a procedure, use CALL." : "To call a function, use SELECT.")
      .Position(PositionOf(call_.location));
}

Result<ResolvedCall> CallBinder::Resolve() {
  ResolvedCall resolved;
  std::vector<CallArgument> arguments;
  HELIOS_TRY(BindArguments(&resolved, &arguments));
  if (routines_.size() == 1 && context_.rules().AssignsArguments()) {
    HELIOS_TRY(AssignArguments(types_, routines_[0]->routine(), &resolved.arguments, &arguments));
  }
  std::string written;
  for (const std::string& part : call_.name) written += (written.empty() ? "" : ".") + part;
  if (call_.sql_syntax) written = "pg_catalog." + call_.name.back();
  if (call_.name.size() == 3 && IsOtherDatabase(context_.snapshot(), call_.name[0])) {
    return OtherDatabase(written).Position(PositionOf(call_.location));
  }
  const std::string registered = RegisteredName(call_.name, context_.lookup());
  HELIOS_TRY(CheckSchema(registered, written, arguments));
  const bool is_named = !arguments.empty() && !arguments.back().name.empty();
  Resolver::FunctionQuery query;
  query.name = registered;
  query.written_name = written;
  query.arguments = arguments;
  query.star = call_.star;
  query.variadic = call_.variadic;
  query.location = call_.location;
  query.may_cast = !call_.star && !call_.distinct && call_.order_by.empty() && !is_named &&
                   call_.filter == nullptr && call_.over == nullptr && !is_procedure_;
  query.routines = routines_;
  // Other dialects mean something else by some of these names, but not by these two.
  const bool is_extreme = call_.name.back() == "min" || call_.name.back() == "max";
  query.sees_newer = (is_extreme || &context_.rules() == &PostgreSqlRules()) &&
                     (routines_.empty() || context_.planner().settings.postgresql_version > 15);
  query.procedure = is_procedure_;
  Result<Callable> callable = context_.resolver().FindFunction(query);
  if (!callable.ok()) {
    if (query.may_cast && !call_.variadic) {
      HELIOS_TRY(field_, FindField(&resolved));
    }
    return std::move(callable).status();
  }
  resolved.callable = std::move(callable).value();
  if (resolved.callable.scalar != nullptr && resolved.callable.routine == nullptr &&
      resolved.callable.scalar->is_of_dialect &&
      resolved.callable.arguments == std::vector{t::kInternal}) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("function {} cannot be called here", written)
        .Position(PositionOf(call_.location));
  }
  HELIOS_TRY(CheckKind(resolved.callable, arguments));
  const catalog::Extension* extension = resolved.callable.routine != nullptr
                                            ? nullptr
                                            : ExtensionOfFunction(call_.name, context_.lookup());
  if (extension != nullptr) context_.needs().AddDependency(extension->oid);
  if (resolved.callable.cast_target.valid()) return resolved;
  NoteNeeds(resolved.callable);
  HELIOS_TRY(CoerceArguments(context_, &resolved, call_.location));
  HELIOS_TRY(SettleFields(&resolved));
  NoteShownSchema(resolved);
  return resolved;
}

Result<Oid> CallBinder::TypeInCall(const ResolvedCall& resolved, Oid declared) const {
  std::vector<Oid> arguments = resolved.callable.arguments;
  std::vector<Oid> actual;
  for (const SqlType& type : resolved.types) actual.push_back(type.oid);
  arguments.resize(actual.size(), t::kAny);
  return context_.resolver().ResolvePolymorphic(actual, &arguments, declared, call_.location);
}

Status CallBinder::SettleFields(ResolvedCall* resolved) const {
  Callable& callable = resolved->callable;
  const auto is_open = [](const auto& field) { return IsPolymorphicType(field.second.oid); };
  if (callable.routine == nullptr || callable.scalar == nullptr ||
      std::ranges::none_of(callable.routine->fields, is_open)) {
    return Status::Ok();
  }
  auto settled = std::make_shared<RoutineFunction>(*callable.routine);
  for (auto& [name, type] : settled->fields) {
    HELIOS_TRY(type.oid, TypeInCall(*resolved, type.oid));
  }
  callable.scalar = &settled->scalar;
  callable.routine = std::move(settled);
  return Status::Ok();
}

Status CallBinder::CheckPlain() const {
  const std::string& name = call_.name.back();
  const auto wrong = [&](std::string_view text) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("{} {}", text, name + " is not an aggregate function")
        .Position(PositionOf(call_.location))
        .ToStatus();
  };
  if (call_.star) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("{}(*) specified, but {} is not an aggregate function", name, name)
        .Position(PositionOf(call_.location));
  }
  if (call_.distinct) return wrong("DISTINCT specified, but");
  if (call_.within_group) return wrong("WITHIN GROUP specified, but");
  if (!call_.order_by.empty()) return wrong("ORDER BY specified, but");
  if (call_.filter != nullptr) return wrong("FILTER specified, but");
  if (call_.over != nullptr) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("OVER specified, but {} is not a window function nor an aggregate function", name)
        .Position(PositionOf(call_.location));
  }
  return Status::Ok();
}

Status CallBinder::SpreadVariadic(ResolvedCall* resolved) const {
  const expr::ScalarFunction* spread = expr::WithSpreadArray(resolved->callable.scalar);
  if (spread == resolved->callable.scalar) return Status::Ok();
  const ExprPtr& list = resolved->arguments.back();
  if (!types_.IsArray(list->type.oid)) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("VARIADIC argument must be an array")
        .Position(PositionOf(call_.args.back()->location));
  }
  resolved->callable.scalar = spread;
  return Status::Ok();
}

Result<ExprPtr> CallBinder::FindField(ResolvedCall* resolved) {
  if (call_.name.size() != 1 || resolved->arguments.size() != 1) return ExprPtr();
  ExprPtr& row = resolved->arguments[0];
  if (!HasField(context_, *row, call_.name[0])) return ExprPtr();
  if (RecordedNames* notes = context_.notes()) notes->fields_as_calls.insert(&call_);
  return SelectField(context_, std::move(row), call_.name[0], call_.location);
}

Result<ExprPtr> CallBinder::BindOn(ExprPtr argument) {
  given_ = std::move(argument);
  return Bind();
}

Result<ExprPtr> CallBinder::Bind() {
  if (call_.args.empty() && call_.name.size() == 1 && call_.name[0] == "merge_action") {
    for (const QueryScope* level = &scope_; level != nullptr; level = level->parent) {
      if (level->merge_action != kNoColumn) return context_.columns().Make(level->merge_action);
    }
  }
  if (const Rules* const own = OwnRulesOf(call_)) {
    return BindByRules(context_, *own, *call_.args[0], scope_);
  }
  if (const ExprRules* const maker = given_ == nullptr ? MakerOfCall(context_, call_) : nullptr) {
    return BindDialectCall(context_, *maker, call_, scope_);
  }
  if (const FormulaRules* const formulas = FormulasOfCall(call_)) {
    return BindFormulaCall(context_, *formulas, call_, scope_);
  }
  const bool may_be_aggregate = !expr::AggregatesNamed(call_.name.back()).empty() ||
                                std::ranges::any_of(routines_, [](const RoutinePtr& routine) {
                                  return routine->routine().is_aggregate();
                                });
  if (!may_be_aggregate) {
    Result<ResolvedCall> resolved = Resolve();
    if (field_ != nullptr) return std::move(field_);
    if (!resolved.ok()) return std::move(resolved).status();
    return Finish(std::move(resolved).value());
  }
  const bool is_aggregate = call_.over == nullptr;
  auto resolved = [&] {
    const Temporarily inside(scope_.inside_aggregate, scope_.inside_aggregate || is_aggregate);
    const Temporarily sets(scope_.no_sets, kAggregateArguments);
    return Resolve();
  }();
  if (field_ != nullptr) return std::move(field_);
  if (!resolved.ok()) return std::move(resolved).status();
  return Finish(std::move(resolved).value());
}

Result<ExprPtr> CallBinder::Finish(ResolvedCall resolved) {
  const Callable& callable = resolved.callable;
  if (callable.window != nullptr || callable.aggregate != nullptr) {
    const ExprRules* const rules = ExprRulesOf(types_.rules());
    const SqlType type =
        rules == nullptr || callable.routine != nullptr
            ? SqlType()
            : rules->TypeOverRows(call_.name.back(), resolved.arguments, resolved.result);
    // rank() is a window function too, not only the aggregate of WITHIN GROUP.
    const auto bind =
        callable.window != nullptr || call_.over != nullptr ? BindWindowCall : BindAggregate;
    HELIOS_TRY(ExprPtr value, bind(context_, call_, std::move(resolved), scope_));
    if (type.typmod >= 0 && value->kind == ExprKind::kColumn) {
      value->type = context_.columns()[expr::As<expr::ColumnExpr>(*value).index].type = type;
    }
    return value;
  }
  if (callable.cast_target.valid()) {
    return types_.Cast(std::move(resolved.arguments[0]), callable.cast_target, call_.location);
  }
  HELIOS_TRY(CheckPlain());
  if (callable.table != nullptr) return BindSet(std::move(resolved));
  if (call_.variadic) HELIOS_TRY(SpreadVariadic(&resolved));
  if (callable.routine != nullptr)
    return BindRoutineCall(context_, std::move(resolved), scope_, call_.location);
  // ts_rewrite may run a statement.
  context_.planner().calls_routines |= expr::IsRoutine(*callable.scalar);
  const bool populates_record = PopulatesRecord(callable);
  ExprPtr value = MakeScalarCall(types_, std::move(resolved), call_.location);
  return populates_record ? types_.AskDomains(std::move(value)) : std::move(value);
}

Result<ExprPtr> CallBinder::BindSet(ResolvedCall resolved) {
  HELIOS_TRY(CheckSetReturning(scope_, call_.location));
  BoundColumns& columns = context_.columns();
  if (resolved.callable.routine != nullptr) {
    context_.planner().calls_routines = true;
    context_.plan().kept.push_back(resolved.callable.routine);
  }
  PendingSet pending;
  pending.function = resolved.callable.table;
  pending.arguments = std::move(resolved.arguments);
  const expr::TableFunction& function = *pending.function;
  for (Oid column : function.column_types) {
    HELIOS_TRY(const Oid type, TypeInCall(resolved, column));
    pending.column_types.push_back({type, -1});
  }
  SqlType type =
      pending.column_types.size() == 1 ? pending.column_types[0] : SqlType{t::kRecord, -1};
  pending.id = columns.Add(call_.name.back(), type, &scope_);
  columns.records().NoteElements(pending.id, pending.arguments);
  if (pending.column_types.size() > 1) {
    auto& fields = columns.records()[pending.id];
    for (size_t i = 0; i < pending.column_types.size(); ++i) {
      fields.emplace_back(function.column_names[i], pending.column_types[i]);
    }
  }
  scope_.sets.push_back(std::move(pending));
  ExprPtr value = columns.Make(scope_.sets.back().id, call_.location);
  return PopulatesRecord(resolved.callable) ? types_.AskDomains(std::move(value))
                                            : std::move(value);
}

void BuildSets(BindContext& context, QueryScope& scope, NodePtr* node) {
  // Sets whose arguments use other sets come in a later step.
  std::vector<bool> done(scope.sets.size(), false);
  for (size_t left = scope.sets.size(); left > 0;) {
    auto step = std::make_unique<plan::ProjectSetNode>();
    for (uint32_t id : (*node)->ids) {
      step->ids.push_back(id);
      plan::ProjectSetNode::Item item;
      item.scalar = context.columns().Make(id);
      step->items.push_back(std::move(item));
    }
    plan::IdSet waiting;
    for (size_t i = 0; i < scope.sets.size(); ++i) {
      if (!done[i]) waiting.insert(scope.sets[i].id);
    }
    for (size_t i = 0; i < scope.sets.size(); ++i) {
      if (done[i]) continue;
      plan::IdSet used;
      for (const ExprPtr& argument : scope.sets[i].arguments) {
        plan::CollectIds(*argument, context.subplans(), &used);
      }
      if (plan::Intersects(used, waiting)) continue;
      done[i] = true;
      --left;
      plan::ProjectSetNode::Item item;
      item.function = scope.sets[i].function;
      item.arguments = std::move(scope.sets[i].arguments);
      item.column_types = scope.sets[i].column_types;
      step->items.push_back(std::move(item));
      step->ids.push_back(scope.sets[i].id);
    }
    step->children.push_back(std::move(*node));
    *node = std::move(step);
  }
}

}  // namespace helios::sql::binder
