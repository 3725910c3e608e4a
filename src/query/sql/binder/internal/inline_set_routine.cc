#include <algorithm>
#include <memory>
#include <utility>

#include "common/expr/routine_call.h"
#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/inline_routine.h"
#include "query/sql/definition/load.h"
#include "query/sql/plan/walk.h"
#include "query/sql/routines.h"

namespace helios::sql::binder {
namespace {

// Each level is bound twice.
constexpr size_t kSetDepthMax = 4;

bool MayInline(BindContext& context, const catalog::Routine& routine,
               const plan::TableFunctionNode::Call& call) {
  const std::vector<Oid>& outer = context.planner().inlined;
  // Inside a view, names and rights are not those of the caller, as they are in a function.
  const bool is_callers = context.notes() == nullptr && context.needs().view_depth() == 0 &&
                          context.needs().role() == kInvalidOid &&
                          !context.types().names_are_granted() && !context.planner().is_of_server &&
                          &context.rules() == &PostgreSqlRules();
  return is_callers && context.planner().settings.enable_optimizer &&
         !context.planner().keep_row_keys && !context.has_collate() && routine.language == "sql" &&
         routine.volatility != 'v' && !routine.strict && !routine.security_definer &&
         routine.settings.empty() && routine.dialect.empty() && !call.expand_record &&
         outer.size() < kSetDepthMax && std::ranges::find(outer, routine.oid) == outer.end() &&
         std::ranges::none_of(call.arguments, [](const ExprPtr& one) {
           return expr::ContainsVolatile(*one) || expr::ContainsSubplan(*one) ||
                  expr::CallsRoutines(*one);
         });
}

// The types that the query must give: the function's columns, or the fields of its row.
std::vector<SqlType> WantedTypes(BindContext& context, const plan::TableFunctionNode::Call& call,
                                 const catalog::UserType** row) {
  const bool is_row =
      call.column_types.size() == 1 && context.types().IsComposite(call.column_types[0].oid);
  *row = is_row ? context.snapshot().FindUserType(call.column_types[0].oid) : nullptr;
  if (*row == nullptr) return call.column_types;
  std::vector<SqlType> types;
  types.reserve((*row)->fields.size());
  for (const catalog::Column& field : (*row)->fields) types.push_back(field.type);
  return types;
}

// What is wrong with the body is told when it runs, if it does.
bool GivesTypes(const ast::SelectStatement& select, PlannerContext planner,
                const std::vector<SqlType>& types) {
  plan::Plan scratch;
  BindContext binding(planner, &scratch);
  const Result<BoundQuery> query = BindQuery(binding, select, nullptr, nullptr);
  const auto only_reads = [](const plan::TableLockNeed& lock) {
    return lock.mode == hidb::TableLockMode::kAccessShare;
  };
  return query.ok() && !scratch.writes && !binding.has_collate() &&
         std::ranges::all_of(scratch.locks, only_reads) &&
         binding.parameters().types.size() <= planner.parameter_types.size() &&
         std::ranges::equal(query->columns, types, [&](const ResultColumn& column, SqlType type) {
           const SqlType own = binding.columns()[column.id].type;
           return own.oid == type.oid && type.oid != type_oid::kRecord &&
                  (type.typmod < 0 || type.typmod == own.typmod);
         });
}

void PutArguments(plan::Node& node, const std::vector<ExprPtr>& arguments) {
  plan::ForEachExpr(node, [&](ExprPtr& root) {
    root = expr::Rewrite(std::move(root), [&](ExprPtr part) {
      if (part->kind != expr::ExprKind::kParameter) return part;
      return arguments[expr::As<expr::ParameterExpr>(*part).slot]->Clone();
    });
  });
  for (const plan::NodePtr& child : node.children) PutArguments(*child, arguments);
}

}  // namespace

Result<plan::NodePtr> InlineSetRoutine(BindContext& context,
                                       const plan::TableFunctionNode& functions) {
  const plan::TableFunctionNode::Call& call = functions.calls[0];
  if (functions.calls.size() > 1 || functions.with_ordinality || call.function == nullptr)
    return plan::NodePtr();
  const catalog::Routine* const routine = context.snapshot().FindRoutine(call.function->oid);
  if (routine == nullptr || !MayInline(context, *routine, call)) return plan::NodePtr();
  auto statements = LoadBody(*routine, context.planner().snapshot);
  if (!statements.ok() || statements->size() != 1) return plan::NodePtr();
  const auto* const select =
      ast::TryAs<ast::SelectStatement>(&context.Keep(std::move(statements->front())));
  if (select == nullptr || select->into != nullptr) return plan::NodePtr();

  std::vector<SqlType> types;
  std::vector<Oid> oids;
  for (const ExprPtr& argument : call.arguments) {
    types.push_back({argument->type.oid});
    oids.push_back(argument->type.oid);
  }
  VariableNames names = ArgumentNames(*routine, types, *select);
  names.is_stored = !routine->analyzed_body.empty();
  PlannerContext& planner = context.planner();
  std::vector<Oid> open = planner.inlined;
  open.push_back(routine->oid);
  const Temporarily inlined(planner.inlined, std::move(open));
  const Temporarily variables(planner.variables, static_cast<const VariableNames*>(&names));
  const Temporarily declared(planner.parameter_types, oids);
  const Temporarily parameters(context.parameters().types, oids);
  const catalog::UserType* row_type = nullptr;
  if (!GivesTypes(*select, planner, WantedTypes(context, call, &row_type))) return plan::NodePtr();

  const size_t first_subplan = context.subplans().size();
  HELIOS_TRY(BoundQuery query, BindQuery(context, *select, nullptr, nullptr));
  PutArguments(*query.node, call.arguments);
  for (const plan::NodePtr& subplan : std::span(context.subplans()).subspan(first_subplan)) {
    if (subplan != nullptr) PutArguments(*subplan, call.arguments);
  }
  auto project = std::make_unique<plan::ProjectNode>();
  project->ids = functions.ids;
  for (const ResultColumn& column : query.columns)
    project->expressions.push_back(context.columns().Make(column.id));
  if (row_type != nullptr) {
    auto row = std::make_unique<expr::RowExpr>(call.column_types[0]);
    for (const catalog::Column& field : row_type->fields) row->field_names.push_back(field.name);
    row->children = std::exchange(project->expressions, {});
    project->expressions.push_back(context.types().Typed(std::move(row)));
  }
  project->children.push_back(std::move(query.node));
  return plan::NodePtr(std::move(project));
}

}  // namespace helios::sql::binder
