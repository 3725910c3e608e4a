// TABLESAMPLE.
#include "common/expr/function_registry.h"
#include "common/expr/internal_functions.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/from_binder.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::binder {

namespace t = type_oid;

namespace {

// SYSTEM_ROWS: the first so many in a random order.
Result<NodePtr> DrawRows(BindContext& context, const ast::TableSample& sample, QueryScope& scope,
                         NodePtr rows) {
  if (sample.repeatable != nullptr)
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("tablesample method system_rows does not support REPEATABLE");
  auto first = std::make_unique<plan::LimitNode>();
  auto sort = std::make_unique<plan::SortNode>();
  first->ids = sort->ids = rows->ids;
  QueryScope& outside = context.NewScope(scope.parent, scope.ctes);
  outside.clause = Clause::kLimit;
  HELIOS_TRY(first->limit, BindExpr(context, *sample.args[0], outside));
  HELIOS_TRY(first->limit, context.types().CoerceInt8(std::move(first->limit), "TABLESAMPLE"));
  auto random = std::make_unique<expr::FunctionExpr>(expr::FindFunction("random", {}),
                                                     SqlType{t::kFloat8, -1});
  sort->keys.emplace_back().expression = std::move(random);
  sort->children.push_back(std::move(rows));
  first->children.push_back(std::move(sort));
  return NodePtr(std::move(first));
}

}  // namespace

// Each row is drawn for itself, for SYSTEM too: storage has no pages that could be drawn.
Result<NodePtr> FromBinder::BindSample(const ast::TableSample& sample,
                                       const ScopeRelation& relation, NodePtr node) {
  const std::string& method = sample.method.back();
  const bool counts_rows =
      method == "system_rows" && context_.snapshot().FindExtension("tsm_system_rows") != nullptr;
  if (!counts_rows && method != "bernoulli" && method != "system") {
    return Error(ErrorCode::kUndefinedObject)
        .Message("tablesample method {} does not exist", method)
        .Position(PositionOf(sample.location));
  }
  if (sample.args.size() != 1) {
    return Error(ErrorCode::kInvalidTablesampleArgument)
        .Message("tablesample method {} requires 1 argument, not {}", method, sample.args.size())
        .Position(PositionOf(sample.location));
  }
  auto call = std::make_unique<expr::FunctionExpr>(expr::SampleFunction(), SqlType{t::kBool, -1});
  TypeRules& types = context_.types();
  const Temporarily clause(scope_.clause, Clause::kFromFunction);
  if (counts_rows) return DrawRows(context_, sample, scope_, std::move(node));
  for (const ast::Expr* argument : {sample.args[0].get(), sample.repeatable.get()}) {
    if (argument == nullptr) continue;
    HELIOS_TRY(ExprPtr bound, BindExpr(context_, *argument, scope_));
    const Oid source = bound->type.oid;
    const Oid wanted = call->children.empty() ? t::kFloat4 : t::kFloat8;
    HELIOS_TRY(bound, types.TryCoerce(std::move(bound), {wanted, -1}, CastContext::kAssignment,
                                      argument->location));
    if (bound == nullptr) {
      return Error(ErrorCode::kDatatypeMismatch)
          .Message("argument of {} must be type {}, not type {}",
                   call->children.empty() ? "TABLESAMPLE" : "REPEATABLE",
                   call->children.empty() ? "real" : "double precision", types.Name(source))
          .Position(PositionOf(argument->location));
    }
    HELIOS_TRY(bound, types.Cast(std::move(bound), {t::kFloat8, -1}, argument->location));
    call->children.push_back(std::move(bound));
  }
  if (sample.repeatable != nullptr && relation.row_key != kNoColumn) {
    call->children.push_back(columns_.Make(relation.row_key));
  }
  return plan::MakeFilter(std::move(node), std::move(call));
}

}  // namespace helios::sql::binder
