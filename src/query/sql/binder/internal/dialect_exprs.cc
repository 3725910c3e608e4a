#include "query/sql/binder/internal/dialect_exprs.h"

#include "query/sql/binder/internal/binder.h"
#include "query/sql/dialect_registry.h"

namespace helios::sql::binder {

namespace {

// The statement's own rules if they have the schema, since they know its modes. Null: no dialect's.
const ExprRules* RulesOfSchema(const BindContext& context, std::string_view schema) {
  for (const DialectParts& parts : RegisteredDialects()) {
    if (parts.expression_rules == nullptr || schema != parts.expression_rules().schema()) continue;
    const ExprRules* const own = ExprRulesOf(context.rules());
    return own != nullptr && own->schema() == schema ? own : &parts.expression_rules();
  }
  return nullptr;
}

}  // namespace

const ExprRules* MakerOfCall(const BindContext& context, const ast::FunctionCall& call) {
  if (call.name.size() < 2) return nullptr;
  const ExprRules* const rules = RulesOfSchema(context, call.name[call.name.size() - 2]);
  return rules != nullptr && rules->MakesCall(call.name.back()) ? rules : nullptr;
}

Result<ExprPtr> BindDialectCall(BindContext& context, const ExprRules& rules,
                                const ast::FunctionCall& call, QueryScope& scope) {
  if (call.star || call.distinct || call.variadic || !call.order_by.empty() ||
      call.filter != nullptr || call.over != nullptr) {
    return Error(ErrorCode::kSyntaxError)
        .Message("{} is not an aggregate function", call.name.back())
        .Position(PositionOf(call.location));
  }
  std::vector<ExprPtr> arguments;
  arguments.reserve(call.args.size());
  for (const ast::ExprPtr& written : call.args) {
    HELIOS_TRY(ExprPtr argument, BindExpr(context, *written, scope));
    context.has_collate() |=
        context.types().Category(argument->type.oid) == TypeCategory::kString ||
        context.types().IsEnum(argument->type.oid);
    arguments.push_back(std::move(argument));
  }
  Result<ExprPtr> made =
      rules.MakeCall(context.types(), call.name.back(), std::move(arguments), call.location);
  if (!made.ok()) return AtLocation(std::move(made).status(), call.location);
  return made;
}

Result<ExprPtr> MakeDialectOperator(BindContext& context, std::string_view name, ExprPtr* left,
                                    ExprPtr* right, int location) {
  const size_t dot = name.find('.');
  const ExprRules* const rules = dot == std::string_view::npos
                                     ? ExprRulesOf(context.rules())
                                     : RulesOfSchema(context, name.substr(0, dot));
  if (rules == nullptr) return ExprPtr();
  return rules->MakeOperator(context.types(), name, left, right, location);
}

ExprPtr FinishChoice(const BindContext& context, ExprPtr choice) {
  const ExprRules* const rules = ExprRulesOf(context.rules());
  return rules == nullptr ? std::move(choice) : rules->FinishChoice(std::move(choice));
}

}  // namespace helios::sql::binder
