// Aggregates and GROUPING.
#include <algorithm>
#include <array>

#include "common/base/error_reasons.h"
#include "query/sql/binder/internal/aggregates.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/calls.h"
#include "query/sql/binder/internal/declared_types.h"
#include "query/sql/binder/internal/user_aggregates.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::binder {

namespace {
namespace t = type_oid;
using expr::As;
using expr::ExprKind;

// Those of users are made for each call. Arguments of the same types have the same steps.
bool SameFunction(const expr::AggregateFunction& a, const expr::AggregateFunction& b) {
  return &a == &b || (a.oid >= kFirstUserOid && a.oid == b.oid);
}

bool SameCall(const plan::AggregateNode::Call& a, const plan::AggregateNode::Call& b) {
  if (!SameFunction(*a.function, *b.function) || a.distinct != b.distinct ||
      a.arguments.size() != b.arguments.size() || a.order_by.size() != b.order_by.size() ||
      (a.filter == nullptr) != (b.filter == nullptr)) {
    return false;
  }
  for (size_t i = 0; i < a.arguments.size(); ++i) {
    if (!expr::Equal(*a.arguments[i], *b.arguments[i]) || expr::ContainsVolatile(*a.arguments[i]) ||
        expr::ContainsSubplan(*a.arguments[i])) {
      return false;
    }
  }
  for (size_t i = 0; i < a.order_by.size(); ++i) {
    if (!expr::Equal(*a.order_by[i].expression, *b.order_by[i].expression) ||
        a.order_by[i].descending != b.order_by[i].descending ||
        a.order_by[i].nulls_first != b.order_by[i].nulls_first) {
      return false;
    }
  }
  return a.filter == nullptr || expr::Equal(*a.filter, *b.filter);
}

bool OwnsOneOf(BindContext& context, const QueryScope& level, const plan::IdSet& ids) {
  return std::ranges::any_of(ids,
                             [&](uint32_t id) { return context.columns().OwnerOf(id) == &level; });
}

// The innermost query that has one of the columns: an aggregate over them belongs to it. Without
// any it is the query where the call stands.
QueryScope* InnermostOwner(BindContext& context, QueryScope& scope, const plan::IdSet& ids) {
  QueryScope* owner = &scope;
  while (owner != nullptr && !OwnsOneOf(context, *owner, ids)) owner = owner->parent;
  return owner == nullptr ? &scope : owner;
}

// Binds one call of an aggregate.
class AggregateBinder {
 public:
  AggregateBinder(BindContext& context, const ast::FunctionCall& call, ResolvedCall resolved,
                  QueryScope& scope)
      : context_(context),
        types_(context.types()),
        call_(call),
        name_(call.name.back()),
        resolved_(std::move(resolved)),
        scope_(scope) {}

  Result<ExprPtr> Bind();

 private:
  Status CheckForm() const;
  // The row that is supposed to be there has the types of the rows that are.
  Status UnifyHypothetical();
  Status BindOrder();
  void PassRecordsAsJson();
  Status CheckDistinct() const;
  Status BindFilter();
  Result<QueryScope*> FindOwner();
  // 42803 when one of the columns in direct arguments belongs to a query inside `owner`.
  Status CheckDirectArguments(const QueryScope& owner, const plan::IdSet& ids) const;

  BindContext& context_;
  TypeRules& types_;
  const ast::FunctionCall& call_;
  const std::string& name_;
  ResolvedCall resolved_;
  QueryScope& scope_;
  plan::AggregateNode::Call bound_;
};

Status AggregateBinder::CheckForm() const {
  if (bound_.function->is_ordered_set && !call_.within_group) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("WITHIN GROUP is required for ordered-set aggregate {}", name_)
        .Position(PositionOf(call_.location));
  }
  if (!bound_.function->is_ordered_set && call_.within_group) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("{} is not an ordered-set aggregate, so it cannot have WITHIN GROUP", name_)
        .Position(PositionOf(call_.location));
  }
  if (call_.args.empty() && !call_.star && !call_.within_group) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("{}(*) must be used to call a parameterless aggregate function", name_)
        .Position(PositionOf(call_.location));
  }
  return Status::Ok();
}

Status AggregateBinder::UnifyHypothetical() {
  const size_t direct_count = call_.args.size();
  std::vector<ExprPtr>& arguments = resolved_.arguments;
  if (direct_count != call_.order_by.size()) {
    std::vector<CallArgument> types;
    types.reserve(arguments.size());
    for (const ExprPtr& argument : arguments) types.push_back({argument->type.oid, ""});
    return Error(ErrorCode::kUndefinedFunction, ErrorReason::kUnknownFunction)
        .Message("function {} does not exist", context_.resolver().Signature(name_, types))
        .Hint(
            "To use the hypothetical-set aggregate {}, the number of hypothetical direct arguments "
            "(here {}) must match the number of ordering columns (here {}).",
            name_, direct_count, call_.order_by.size())
        .Position(PositionOf(call_.location));
  }
  for (size_t i = 0; i < direct_count; ++i) {
    ExprPtr& direct = arguments[i];
    ExprPtr& sorted = arguments[direct_count + i];
    std::vector<ExprPtr> pair;
    pair.push_back(std::move(sorted));
    pair.push_back(std::move(direct));
    HELIOS_TRY(const Oid common, types_.CommonType(pair, "WITHIN GROUP"));
    HELIOS_TRY(sorted, types_.CoerceToCommon(std::move(pair[0]), common, "WITHIN GROUP"));
    HELIOS_TRY(direct, types_.CoerceToCommon(std::move(pair[1]), common, "WITHIN GROUP"));
  }
  return Status::Ok();
}

Status AggregateBinder::BindOrder() {
  if (call_.within_group) {
    bound_.direct_argument_count = static_cast<uint32_t>(call_.args.size());
  }
  for (size_t i = 0; i < call_.order_by.size(); ++i) {
    const ast::SortItem& item = call_.order_by[i];
    ExprPtr value;
    if (call_.within_group) {
      value = resolved_.arguments[call_.args.size() + i]->Clone();
    } else {
      HELIOS_TRY(value, BindExpr(context_, *item.expr, scope_));
    }
    HELIOS_TRY(plan::SortKey key, MakeSortKey(types_, std::move(value), item));
    bound_.order_by.push_back(std::move(key));
  }
  return Status::Ok();
}

void AggregateBinder::PassRecordsAsJson() {
  const auto is_of = [this](std::string_view family) { return name_.starts_with(family); };
  if (std::ranges::none_of(
          std::array{"json_agg", "jsonb_agg", "json_object_agg", "jsonb_object_agg"}, is_of))
    return;
  // Only the expression of a record knows its fields' names: it becomes json before it is passed as
  // a value. The typmod tells json_agg, which shows rows on lines of their own.
  const Oid record[] = {t::kRecord};
  for (ExprPtr& argument : bound_.arguments) {
    if (argument->type.oid != t::kRecord) continue;
    auto row_as_json = std::make_unique<expr::FunctionExpr>(
        expr::FindFunction("row_to_json", record), SqlType{t::kJson, expr::kJsonOfRowTypmod});
    row_as_json->children.push_back(std::move(argument));
    argument = std::move(row_as_json);
  }
}

Status AggregateBinder::CheckDistinct() const {
  if (!call_.distinct) return Status::Ok();
  for (const ExprPtr& argument : bound_.arguments) {
    HELIOS_TRY(RequireEquality(types_, argument->type.oid, argument->location));
  }
  if (types_.rules().SortsDistinctByOthers()) return Status::Ok();
  for (const plan::SortKey& key : bound_.order_by) {
    // An expression that is an argument too may be cast there.
    const auto is_key = [&](const ExprPtr& argument) {
      const expr::Expr* plain = argument.get();
      while (plain->kind == ExprKind::kCast && !expr::Equal(*plain, *key.expression)) {
        plain = plain->children[0].get();
      }
      return expr::Equal(*plain, *key.expression);
    };
    if (std::any_of(bound_.arguments.begin(), bound_.arguments.end(), is_key)) continue;
    return Error(ErrorCode::kInvalidColumnReference)
        .Message("in an aggregate with DISTINCT, ORDER BY expressions must appear in argument list")
        .Position(PositionOf(key.expression->location));
  }
  return Status::Ok();
}

Status AggregateBinder::BindFilter() {
  if (call_.filter == nullptr) return Status::Ok();
  const Temporarily clause(scope_.clause, Clause::kFilter);
  HELIOS_TRY(bound_.filter, BindExpr(context_, *call_.filter, scope_));
  HELIOS_TRY(bound_.filter, types_.CoerceBoolean(std::move(bound_.filter), "FILTER"));
  return Status::Ok();
}

Status AggregateBinder::CheckDirectArguments(const QueryScope& owner,
                                             const plan::IdSet& ids) const {
  for (const QueryScope* level = &scope_; level != &owner; level = level->parent) {
    if (!OwnsOneOf(context_, *level, ids)) continue;
    return Error(ErrorCode::kGroupingError)
        .Message(
            "outer-level aggregate cannot contain a lower-level variable in its direct "
            "arguments")
        .Position(PositionOf(call_.location));
  }
  return Status::Ok();
}

Result<QueryScope*> AggregateBinder::FindOwner() {
  plan::IdSet ids;
  plan::IdSet direct;
  for (size_t i = 0; i < bound_.arguments.size(); ++i) {
    const bool is_direct = i < bound_.direct_argument_count;
    plan::CollectIds(*bound_.arguments[i], context_.subplans(), is_direct ? &direct : &ids);
  }
  for (const plan::SortKey& key : bound_.order_by) {
    plan::CollectIds(*key.expression, context_.subplans(), &ids);
  }
  if (bound_.filter != nullptr) plan::CollectIds(*bound_.filter, context_.subplans(), &ids);
  QueryScope* const owner = InnermostOwner(context_, scope_, ids);
  HELIOS_TRY(CheckDirectArguments(*owner, direct));
  ids.merge(direct);
  for (const PendingAggregate& other : owner->aggregates) {
    if (!ids.contains(other.id)) continue;
    return Error(ErrorCode::kGroupingError, ErrorReason::kMisplacedAggregate)
        .Message("aggregate function calls cannot be nested")
        .Position(PositionOf(call_.location));
  }
  for (const PendingWindow& other : owner->windows) {
    if (!ids.contains(other.id)) continue;
    return Error(ErrorCode::kGroupingError, ErrorReason::kMisplacedAggregate)
        .Message("aggregate function calls cannot contain window function calls")
        .Position(PositionOf(call_.location));
  }
  HELIOS_TRY(CheckAggregate(*owner, call_.location));
  return owner;
}

Result<ExprPtr> AggregateBinder::Bind() {
  HELIOS_TRY(bound_.function, FunctionFor(context_, resolved_, nullptr, call_.location));
  bound_.distinct = call_.distinct;
  bound_.type = {resolved_.result, -1};
  HELIOS_TRY(CheckForm());
  if (bound_.function->is_hypothetical) HELIOS_TRY(UnifyHypothetical());
  {
    const Temporarily inside(scope_.inside_aggregate, true);
    HELIOS_TRY(BindOrder());
    bound_.arguments = std::move(resolved_.arguments);
    PassRecordsAsJson();
    HELIOS_TRY(CheckDistinct());
    HELIOS_TRY(BindFilter());
  }
  HELIOS_TRY(QueryScope* const owner, FindOwner());
  for (const PendingAggregate& other : owner->aggregates) {
    if (SameCall(other.call, bound_)) return context_.columns().Make(other.id, call_.location);
  }
  const uint32_t id = context_.columns().Add(name_, bound_.type, owner);
  context_.columns().Declare(id,
                             DeclaredTypeOverRows(context_, name_, bound_.type, bound_.arguments));
  owner->aggregates.push_back({std::move(bound_), id});
  return context_.columns().Make(id, call_.location);
}

}  // namespace

Result<ExprPtr> BindAggregate(BindContext& context, const ast::FunctionCall& call,
                              ResolvedCall resolved, QueryScope& scope) {
  return AggregateBinder(context, call, std::move(resolved), scope).Bind();
}

Result<ExprPtr> BindGrouping(BindContext& context, const ast::Grouping& grouping,
                             QueryScope& scope) {
  PendingGrouping pending;
  if (grouping.args.size() > 31) {
    return Error(ErrorCode::kTooManyArguments)
        .Message("GROUPING must have fewer than 32 arguments")
        .Position(PositionOf(grouping.location));
  }
  plan::IdSet ids;
  for (const ast::ExprPtr& arg : grouping.args) {
    HELIOS_TRY(ExprPtr bound, BindExpr(context, *arg, scope));
    plan::CollectIds(*bound, context.subplans(), &ids);
    pending.arguments.push_back(std::move(bound));
  }
  QueryScope& owner = *InnermostOwner(context, scope, ids);
  pending.id = context.columns().Add("grouping", {t::kInt4, -1}, &owner);
  pending.location = grouping.location;
  owner.groupings.push_back(std::move(pending));
  return context.columns().Make(owner.groupings.back().id, grouping.location);
}

}  // namespace helios::sql::binder
