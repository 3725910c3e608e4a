#include <algorithm>

#include "common/expr/evaluator.h"
#include "common/types/polymorphic_type.h"
#include "query/sql/aggregates.h"
#include "query/sql/binder/internal/bind_context.h"
#include "query/sql/name_rights.h"
#include "query/sql/routines.h"
#include "query/sql/stored/extension_functions.h"

namespace helios::sql {

namespace {

using binder::Callable;
using binder::CallArgument;
using binder::Resolver;

Status RequireSchema(const ast::NameList& name, const PlannerContext& context) {
  if (name.size() < 2) return Status::Ok();
  if (const catalog::Schema* schema = context.lookup->SchemaNamed(name[name.size() - 2])) {
    return RequireNames({{schema->oid, catalog::Privilege::kUsage, kInvalidOid, {}}}, context);
  }
  return Error(ErrorCode::kInvalidSchemaName)
      .Message("schema \"{}\" does not exist", name[name.size() - 2]);
}

std::string Dotted(const ast::NameList& name) {
  std::string text;
  for (const std::string& part : name) text += (text.empty() ? "" : ".") + part;
  return text;
}

// Makes `declared` the types that the function gets, and gives that of its result.
Result<Oid> SettleTypes(const Resolver& resolver, std::span<const Oid> types, Oid result,
                        std::vector<Oid>* declared) {
  // A polymorphic argument is one of the same name there: the call will tell the type of both.
  if (std::ranges::any_of(types, IsPolymorphicType)) return result;
  return resolver.ResolvePolymorphic(types, declared, result, -1);
}

}  // namespace

Result<AggregateStep> FindAggregateStep(const ast::NameList& name, std::span<const Oid> types,
                                        PlannerContext& context) {
  HELIOS_TRY(RequireSchema(name, context));
  plan::Plan scratch;
  binder::BindContext binding(context, &scratch);
  std::vector<CallArgument> arguments;
  for (const Oid type : types) arguments.push_back({type, ""});
  const std::string registered = RegisteredName(name, *context.lookup);
  const std::vector<RoutinePtr> routines = RoutinesNamed(name, context);
  Resolver::FunctionQuery query;
  query.name = registered;
  query.written_name = Dotted(name);
  query.arguments = arguments;
  query.variadic = true;  // A list of arguments is an array here too.
  query.routines = routines;
  const Result<Callable> found = binding.resolver().FindFunction(query);
  const bool is_missing = !found.ok() && (found.status().Is(ErrorCode::kUndefinedFunction) ||
                                          found.status().Is(ErrorCode::kAmbiguousFunction));
  if (!found.ok() && !is_missing) return found.status();
  const bool is_function = found.ok() && (found->scalar != nullptr || found->table != nullptr) &&
                           found->defaults.empty() && found->arguments.size() == types.size() &&
                           (found->routine == nullptr || !found->routine->routine().is_procedure());
  if (!is_function) {
    return Error(ErrorCode::kUndefinedFunction)
        .Message("function {} does not exist",
                 binding.resolver().Signature(query.written_name, arguments));
  }
  if (found->table != nullptr) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("function {} returns a set",
                 binding.resolver().Signature(query.written_name, arguments));
  }
  AggregateStep step;
  step.function = found->scalar->oid;
  step.is_strict = found->scalar->strict;
  std::vector<Oid> declared = found->arguments;
  HELIOS_TRY(step.result.oid, SettleTypes(binding.resolver(), types, found->result, &declared));
  for (size_t i = 0; i < types.size(); ++i) {
    if (declared[i] == type_oid::kAny || IsPolymorphicType(declared[i]) ||
        binding.types().IsBinaryCoercible(types[i], declared[i])) {
      continue;
    }
    for (size_t k = 0; k < types.size(); ++k) arguments[k].type = declared[k];
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("function {} requires run-time type coercion",
                 binding.resolver().Signature(query.written_name, arguments));
  }
  return step;
}

Status CheckAggregateStart(const std::string& text, SqlType type, PlannerContext& context) {
  plan::Plan scratch;
  binder::BindContext binding(context, &scratch);
  auto written = std::make_unique<expr::ConstantExpr>(Value::Bytes({type_oid::kUnknown}, text));
  HELIOS_TRY(const expr::ExprPtr state, binding.types().Cast(std::move(written), type, -1));
  expr::EvalContext evaluation;
  evaluation.text_format = *context.format;
  // A domain refuses it here. What only a session can evaluate, the calls will tell.
  Status status = expr::EvaluateConstant(*state, evaluation).status();
  return status.Is(ErrorCode::kCheckViolation) ? status : Status::Ok();
}

}  // namespace helios::sql
