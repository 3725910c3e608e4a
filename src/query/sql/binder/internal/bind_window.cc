// Window functions: calls with OVER.
#include "common/base/error_reasons.h"
#include "query/sql/binder/internal/aggregates.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/declared_types.h"
#include "query/sql/binder/internal/user_aggregates.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::binder {

namespace {
namespace t = type_oid;
using expr::As;
using expr::ExprKind;
using Frame = plan::WindowFrame;

Frame::Mode ModeOf(ast::FrameUnit unit) {
  switch (unit) {
    case ast::FrameUnit::kRows:
      return Frame::Mode::kRows;
    case ast::FrameUnit::kRange:
      return Frame::Mode::kRange;
    case ast::FrameUnit::kGroups:
      break;
  }
  return Frame::Mode::kGroups;
}

const char* NameOf(Frame::Mode mode) {
  return mode == Frame::Mode::kRange ? "RANGE" : mode == Frame::Mode::kRows ? "ROWS" : "GROUPS";
}

// Binds one call and its window.
class WindowBinder {
 public:
  WindowBinder(BindContext& context, const ast::FunctionCall& call, QueryScope& scope)
      : context_(context), types_(context.types()), call_(call), scope_(scope) {}

  Result<ExprPtr> Bind(ResolvedCall resolved);

 private:
  // What may not be written together with OVER.
  Status CheckForm(const Callable& callable) const;
  Status BindFilter();
  Status CheckNotNested() const;
  Status BindSpec(const ast::WindowSpec& spec);
  // The definition in the WINDOW clause that `spec` names, or starts from. 42704, 42P20.
  Result<const ast::WindowSpec*> FindBase(const ast::WindowSpec& spec,
                                          const std::string& name) const;
  Status BindPartition(const ast::WindowSpec& spec);
  Status BindOrder(const ast::WindowSpec& spec);
  Status BindFrame(const ast::WindowSpec& spec);
  Status BindOffset(const ast::WindowSpec& spec, const ast::FrameBound& bound, ExprPtr* offset);
  // The offset of a RANGE, and the functions that shift the order key by it.
  Status BindRange(const ast::FrameBound& bound, ExprPtr offset, ExprPtr* slot);

  BindContext& context_;
  TypeRules& types_;
  const ast::FunctionCall& call_;
  QueryScope& scope_;
  PendingWindow window_;
};

Status WindowBinder::CheckForm(const Callable& callable) const {
  const std::string& name = call_.name.back();
  const int position = PositionOf(call_.location);
  if (call_.over == nullptr) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("window function {} requires an OVER clause", name)
        .Position(position);
  }
  if (call_.distinct) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("DISTINCT is not implemented for window functions")
        .Position(position);
  }
  if (!call_.order_by.empty()) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("aggregate ORDER BY is not implemented for window functions")
        .Position(position);
  }
  if (callable.aggregate != nullptr && callable.aggregate->is_ordered_set) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("WITHIN GROUP is required for ordered-set aggregate {}", name)
        .Position(position);
  }
  if (call_.filter != nullptr && callable.window != nullptr) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("FILTER is not implemented for non-aggregate window functions")
        .Position(position);
  }
  if (callable.aggregate != nullptr && call_.args.empty() && !call_.star) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("{}(*) must be used to call a parameterless aggregate function", name)
        .Position(position);
  }
  return CheckWindowCall(scope_, call_.location);
}

Status WindowBinder::BindFilter() {
  if (call_.filter == nullptr) return Status::Ok();
  const Temporarily clause(scope_.clause, Clause::kFilter);
  ExprPtr& filter = window_.call.filter;
  HELIOS_TRY(filter, BindExpr(context_, *call_.filter, scope_));
  HELIOS_TRY(filter, types_.CoerceBoolean(std::move(filter), "FILTER"));
  return Status::Ok();
}

Status WindowBinder::CheckNotNested() const {
  plan::IdSet used;
  for (const ExprPtr& argument : window_.call.arguments) {
    plan::CollectIds(*argument, context_.subplans(), &used);
  }
  for (const PendingWindow& other : scope_.windows) {
    if (!used.contains(other.id)) continue;
    return Error(ErrorCode::kWindowingError)
        .Message("window function calls cannot be nested")
        .Position(PositionOf(call_.location));
  }
  return Status::Ok();
}

Result<const ast::WindowSpec*> WindowBinder::FindBase(const ast::WindowSpec& spec,
                                                      const std::string& name) const {
  const ast::WindowSpec* found = nullptr;
  if (scope_.window_clause != nullptr) {
    for (const ast::WindowSpec& candidate : *scope_.window_clause) {
      if (&candidate == &spec) continue;
      if (context_.SameName(NameKind::kColumn, name, candidate.name)) found = &candidate;
    }
  }
  if (found == nullptr) {
    return Error(ErrorCode::kUndefinedObject, ErrorReason::kUnknownWindow)
        .Message("window \"{}\" does not exist", name)
        .Position(PositionOf(spec.location));
  }
  if (!spec.is_reference && found->has_frame) {
    return Error(ErrorCode::kWindowingError)
        .Message("cannot copy window \"{}\" because it has a frame clause", name)
        .Position(PositionOf(spec.location));
  }
  return found;
}

Status WindowBinder::BindSpec(const ast::WindowSpec& spec) {
  const std::string& base = spec.is_reference ? spec.name : spec.base_window;
  if (!base.empty()) {
    HELIOS_TRY(const ast::WindowSpec* found, FindBase(spec, base));
    HELIOS_TRY(BindSpec(*found));
    if (spec.is_reference) return Status::Ok();
    const char* overridden = !spec.partition_by.empty()                            ? "PARTITION BY"
                             : !spec.order_by.empty() && !window_.order_by.empty() ? "ORDER BY"
                                                                                   : nullptr;
    if (overridden != nullptr) {
      return Error(ErrorCode::kWindowingError)
          .Message("cannot override {} clause of window \"{}\"", overridden, base)
          .Position(PositionOf(spec.location));
    }
  }
  HELIOS_TRY(BindPartition(spec));
  HELIOS_TRY(BindOrder(spec));
  return BindFrame(spec);
}

Status WindowBinder::BindPartition(const ast::WindowSpec& spec) {
  const Temporarily clause(scope_.clause, Clause::kWindowPartition);
  for (const ast::ExprPtr& key : spec.partition_by) {
    HELIOS_TRY(ExprPtr bound, BindExpr(context_, *key, scope_));
    HELIOS_TRY(bound, types_.ResolveUnknown(std::move(bound)));
    if (types_.Less(bound->type.oid) == nullptr) {
      return Error(ErrorCode::kUndefinedFunction, ErrorReason::kUnknownOperator)
          .Message("could not identify an ordering operator for type {}",
                   types_.Name(bound->type.oid))
          .Position(PositionOf(key->location));
    }
    window_.partition_by.push_back(std::move(bound));
  }
  return Status::Ok();
}

Status WindowBinder::BindOrder(const ast::WindowSpec& spec) {
  const Temporarily clause(scope_.clause, Clause::kWindowOrder);
  for (const ast::SortItem& item : spec.order_by) {
    HELIOS_TRY(ExprPtr bound, BindExpr(context_, *item.expr, scope_));
    HELIOS_TRY(plan::SortKey key, MakeSortKey(types_, std::move(bound), item));
    window_.order_by.push_back(std::move(key));
  }
  return Status::Ok();
}

Status WindowBinder::BindFrame(const ast::WindowSpec& spec) {
  if (!spec.has_frame) return Status::Ok();
  Frame& frame = window_.call.frame;
  frame.mode = ModeOf(spec.unit);
  frame.start = static_cast<Frame::Bound>(spec.start.bound);
  frame.end = static_cast<Frame::Bound>(spec.end.bound);
  frame.exclude = static_cast<Frame::Exclude>(spec.exclusion);
  if (frame.mode == Frame::Mode::kGroups && window_.order_by.empty()) {
    return Error(ErrorCode::kWindowingError)
        .Message("GROUPS mode requires an ORDER BY clause")
        .Position(PositionOf(spec.location));
  }
  HELIOS_TRY(BindOffset(spec, spec.start, &frame.start_offset));
  return BindOffset(spec, spec.end, &frame.end_offset);
}

Status WindowBinder::BindOffset(const ast::WindowSpec& spec, const ast::FrameBound& bound,
                                ExprPtr* offset) {
  if (bound.offset == nullptr) return Status::Ok();
  const Frame::Mode mode = window_.call.frame.mode;
  ExprPtr value;
  {
    const Temporarily clause(scope_.clause, Clause::kWindowFrame);
    HELIOS_TRY(value, BindExpr(context_, *bound.offset, scope_));
  }
  HELIOS_TRY(CheckNoVariables(context_, *value, scope_, NameOf(mode), bound.offset->location));
  if (mode != Frame::Mode::kRange) {
    HELIOS_TRY(*offset, types_.CoerceInt8(std::move(value), NameOf(mode)));
    return Status::Ok();
  }
  if (window_.order_by.size() != 1) {
    return Error(ErrorCode::kWindowingError)
        .Message("RANGE with offset PRECEDING/FOLLOWING requires exactly one ORDER BY column")
        .Position(PositionOf(spec.location));
  }
  return BindRange(bound, std::move(value), offset);
}

Status WindowBinder::BindRange(const ast::FrameBound& bound, ExprPtr offset, ExprPtr* slot) {
  const int location = bound.offset->location;
  const SqlType key = window_.order_by[0].expression->type;
  if (offset->type.oid == t::kUnknown) {
    // An undecided literal shifts times by an interval, and numbers by one of their kind.
    const bool is_time = types_.Category(key.oid) == TypeCategory::kDateTime;
    const SqlType shift{is_time ? Oid{t::kInterval} : key.oid, -1};
    HELIOS_TRY(offset,
               types_.TryCoerce(std::move(offset), shift, CastContext::kImplicit, location));
  }
  // The bounds of a frame are PostgreSQL's sums, which take the key as it is.
  const Temporarily granted(types_.names_are_granted(), true);
  for (const char* op : {"-", "+"}) {
    auto probe = std::make_unique<expr::ColumnExpr>(0, key);
    probe->physical = types_.Physical(key.oid);
    auto shifted = MakeOperator(context_, op, std::move(probe), offset->Clone(), -1);
    if (!shifted.ok() || shifted.value()->kind != ExprKind::kFunction ||
        shifted.value()->children[0]->kind != ExprKind::kColumn) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message(
              "RANGE with offset PRECEDING/FOLLOWING is not supported for column type {} "
              "and offset type {}",
              types_.Name(key.oid), types_.Name(offset->type.oid))
          .Hint("Cast the offset value to an appropriate type.")
          .Position(PositionOf(location));
    }
    const auto* function = As<expr::FunctionExpr>(*shifted.value()).function;
    (op[0] == '-' ? window_.call.frame.minus : window_.call.frame.plus) = function;
    *slot = std::move(shifted.value()->children[1]);
  }
  return Status::Ok();
}

Result<ExprPtr> WindowBinder::Bind(ResolvedCall resolved) {
  HELIOS_TRY(CheckForm(resolved.callable));
  window_.call.window = resolved.callable.window;
  window_.call.type = {resolved.result, -1};
  window_.call.arguments = std::move(resolved.arguments);
  HELIOS_TRY(BindFilter());
  HELIOS_TRY(CheckNotNested());
  HELIOS_TRY(BindSpec(*call_.over));
  if (resolved.callable.aggregate != nullptr) {
    HELIOS_TRY(window_.call.aggregate,
               FunctionFor(context_, resolved, &window_.call, call_.location));
  }
  const uint32_t id = context_.columns().Add(call_.name.back(), window_.call.type, &scope_);
  context_.columns().Declare(id, DeclaredTypeOverRows(context_, call_.name.back(),
                                                      window_.call.type, window_.call.arguments));
  window_.id = id;
  scope_.windows.push_back(std::move(window_));
  return context_.columns().Make(id, call_.location);
}
}  // namespace

Result<ExprPtr> BindWindowCall(BindContext& context, const ast::FunctionCall& call,
                               ResolvedCall resolved, QueryScope& scope) {
  return WindowBinder(context, call, scope).Bind(std::move(resolved));
}

}  // namespace helios::sql::binder
