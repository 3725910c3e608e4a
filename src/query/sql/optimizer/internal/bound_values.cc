#include "query/sql/optimizer/internal/bound_values.h"

#include <memory>
#include <optional>
#include <utility>

#include "common/expr/function_registry.h"
#include "common/types/datetime/datetime.h"
#include "common/types/datetime/zone.h"
#include "common/types/numeric/numeric.h"
#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/passes.h"

namespace helios::sql::optimizer {
namespace {

using expr::As;
using expr::ExprKind;
using expr::ExprPtr;
namespace t = type_oid;

ExprPtr MakeInteger(int64_t value, Oid type) {
  if (type == t::kInt2) {
    if (value < INT16_MIN || value > INT16_MAX) return nullptr;
    return std::make_unique<expr::ConstantExpr>(
        Value::Fixed({t::kInt2, -1}, static_cast<int16_t>(value)));
  }
  if (type == t::kInt4) {
    if (value < INT32_MIN || value > INT32_MAX) return nullptr;
    return std::make_unique<expr::ConstantExpr>(Value::Int4(static_cast<int32_t>(value)));
  }
  return std::make_unique<expr::ConstantExpr>(Value::Int8(value));
}

// Null: there is no such cast by a function.
ExprPtr CastTo(Oid type, ExprPtr value) {
  if (value->type.oid == type) return value;
  const expr::Cast* const known = expr::FindCast(value->type.oid, type);
  if (known == nullptr || known->function == nullptr) return nullptr;
  auto cast =
      std::make_unique<expr::CastExpr>(SqlType{type}, expr::CastExpr::Method::kFunction, false);
  cast->function = known->function;
  cast->children.push_back(std::move(value));
  return cast;
}

// Whether the operators between the two types compare as they would after that cast.
bool Widens(Oid from, Oid to) {
  return (from == t::kInt2 && to == t::kInt4) || (IsIntegerType(from) && to == t::kInt8) ||
         (from == t::kDate && to == t::kTimestamp) || (from == t::kFloat4 && to == t::kFloat8) ||
         ((from == t::kDate || from == t::kTimestamp) && to == t::kTimestamptz) ||
         (from == t::kName && to == t::kText);
}

int64_t LargestOf(Oid type) {
  return type == t::kInt8 ? INT64_MAX : type == t::kInt4 ? INT32_MAX : INT16_MAX;
}

// The integer as a narrower one; NULL where it does not fit.
ExprPtr NarrowOrNull(const expr::Expr& value, Oid type) {
  auto fits = std::make_unique<expr::AndExpr>();
  fits->children.push_back(CallOperator(">=", CastTo(t::kInt8, value.Clone()),
                                        MakeInteger(-LargestOf(type) - 1, t::kInt8)));
  fits->children.push_back(
      CallOperator("<=", CastTo(t::kInt8, value.Clone()), MakeInteger(LargestOf(type), t::kInt8)));
  auto choice = std::make_unique<expr::CaseExpr>(SqlType{type});
  choice->children.push_back(std::move(fits));
  choice->children.push_back(CastTo(type, value.Clone()));
  return choice;
}

// The integer of the type that is nearest to the number.
ExprPtr NearestInteger(const expr::Expr& value, Oid type) {
  const Oid from = value.type.oid;
  ExprPtr bounded = value.Clone();
  for (const int64_t bound : {-LargestOf(type) - 1, LargestOf(type)}) {
    auto choice = std::make_unique<expr::MinMaxExpr>(SqlType{from}, /*greatest=*/bound < 0);
    choice->children.push_back(std::move(bounded));
    choice->children.push_back(from != t::kNumeric
                                   ? MakeInteger(bound, from)
                                   : std::make_unique<expr::ConstantExpr>(
                                         Value::Bytes({from}, Numeric::FromInt64(bound).Encode())));
    bounded = std::move(choice);
  }
  return CastTo(type, std::move(bounded));
}

// The local time of a moment. Where clocks are set, local times do not follow the order of moments,
// so a bound gives way by more than any such step.
BoundValue LocalTimeOf(const expr::Expr& moment, BoundSide side, const PassContext& context) {
  ExprPtr local = CastTo(t::kTimestamp, moment.Clone());
  const TimeZone* const zone = context.planner.format->zone;
  if (moment.type.oid == t::kTimestamp || zone == nullptr || zone->name() == "UTC")
    return {std::move(local)};
  if (side == BoundSide::kEqual) return {};
  Interval step{};
  step.days = side == BoundSide::kLower ? -1 : 1;
  return {CallOperator("+", std::move(local),
                       std::make_unique<expr::ConstantExpr>(Value::Fixed({t::kInterval}, step))),
          false};
}

ExprPtr WithoutTextCasts(const expr::Expr& value) {
  return expr::Rewrite(value.Clone(), [](ExprPtr part) {
    const bool relabels = part->kind == ExprKind::kCast && IsTextLike(part->type.oid) &&
                          IsTextLike(part->children[0]->type.oid) &&
                          As<expr::CastExpr>(*part).method == expr::CastExpr::Method::kBinary;
    return relabels ? std::move(part->children[0]) : std::move(part);
  });
}

}  // namespace

BoundValue ValueForKey(const expr::Expr& value, const expr::Expr& part, BoundSide side,
                       const PassContext& context) {
  const Oid from = value.type.oid;
  const Oid to = part.type.oid;
  if (from == to) return {value.Clone()};
  if (const auto integer = IntegerOf(value); integer && IsIntegerType(to)) {
    if (ExprPtr fitting = MakeInteger(*integer, to)) return {std::move(fitting)};
  }
  if (Widens(from, to)) return {CastTo(to, value.Clone())};
  if (IsIntegerType(to) && IsIntegerType(from) && side == BoundSide::kEqual)
    return {NarrowOrNull(value, to)};
  if (IsIntegerType(to) && (IsIntegerType(from) || from == t::kNumeric))
    return {NearestInteger(value, to), false};
  if ((to == t::kDate || to == t::kTimestamp) && Widens(to, from)) {
    BoundValue local = LocalTimeOf(value, side, context);
    if (local.value == nullptr || to == t::kTimestamp) return local;
    return {CastTo(to, std::move(local.value)), false};
  }
  const expr::Cast* const known = from < kFirstUserOid ? expr::FindCast(from, to) : nullptr;
  const bool relabels = (IsTextLike(from) && IsTextLike(to)) ||
                        (value.physical == part.physical && known != nullptr &&
                         known->method == expr::CastMethod::kBinary);
  if (!relabels) return {};
  auto cast = std::make_unique<expr::CastExpr>(SqlType{to}, expr::CastExpr::Method::kBinary, false);
  cast->physical = part.physical;
  cast->children.push_back(value.Clone());
  return {std::move(cast)};
}

ExprPtr MapElements(ExprPtr array, ExprPtr element) {
  if (element->kind == ExprKind::kColumn) return array;
  auto mapped = std::make_unique<expr::CastExpr>(SqlType{FindType(element->type.oid)->array},
                                                 expr::CastExpr::Method::kArray, false);
  mapped->element = std::move(element);
  mapped->children.push_back(std::move(array));
  return mapped;
}

bool HasHashableTypes(const expr::Expr& equality) {
  const Oid a = equality.children[0]->type.oid;
  const Oid b = equality.children[1]->type.oid;
  return a == b || Widens(a, b) || Widens(b, a);
}

void MakeKeyTypesEqual(ExprPtr* left, ExprPtr* right, bool keeps_nulls) {
  const Oid type = (*left)->type.oid;
  const Oid other = (*right)->type.oid;
  if (type == other || Widens(other, type)) {
    *right = CastTo(type, std::move(*right));
  } else if (IsIntegerType(type) && !keeps_nulls) {
    *right = NarrowOrNull(**right, type);
  } else {
    *left = CastTo(other, std::move(*left));
  }
}

ExprPtr AsKeyOf(SqlType type, ExprPtr value) {
  const Oid given = value->type.oid;
  if (given == type.oid || (IsTextLike(given) && IsTextLike(type.oid))) return value;
  if (!IsIntegerType(given) || !IsIntegerType(type.oid)) return nullptr;
  return Widens(given, type.oid) ? CastTo(type.oid, std::move(value))
                                 : NarrowOrNull(*value, type.oid);
}

bool IsSameValue(const expr::Expr& a, const expr::Expr& b) {
  if (a.kind == ExprKind::kColumn && b.kind == ExprKind::kColumn)
    return As<expr::ColumnExpr>(a).index == As<expr::ColumnExpr>(b).index;
  if (a.kind != b.kind && a.kind != ExprKind::kCast && b.kind != ExprKind::kCast) return false;
  return expr::Equal(a, b) || expr::Equal(*WithoutTextCasts(a), *WithoutTextCasts(b));
}

}  // namespace helios::sql::optimizer
