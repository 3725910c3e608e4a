#include "dialect/databricks/rules/decimals.h"

#include <algorithm>
#include <string_view>

#include "common/expr/function.h"
#include "common/types/numeric/numeric.h"

namespace helios::sql::dialect::databricks {
namespace {

constexpr int32_t kPrecisionMax = 38;
constexpr int32_t kScaleMin = 6;

struct Digits {
  int32_t whole = 0;
  int32_t scale = 0;
};

// Beyond the largest precision, the fraction gives way.
Digits Bounded(int32_t whole, int32_t scale) {
  scale = std::min(scale, std::max(kPrecisionMax - whole, kScaleMin));
  return {std::min(whole, kPrecisionMax - scale), scale};
}

std::optional<Digits> DigitsOf(const expr::Expr& value);

std::optional<Digits> DigitsOfResult(std::string_view name, const expr::Expr& left_value,
                                     const expr::Expr& right_value) {
  const std::optional<Digits> left = DigitsOf(left_value), right = DigitsOf(right_value);
  if (!left.has_value() || !right.has_value()) return std::nullopt;
  if (name == "+" || name == "-")
    return Bounded(std::max(left->whole, right->whole) + 1, std::max(left->scale, right->scale));
  if (name == "*") return Bounded(left->whole + right->whole + 1, left->scale + right->scale);
  if (name != "/") return std::nullopt;
  return Bounded(left->whole + right->scale,
                 std::max(kScaleMin, left->scale + right->whole + right->scale + 1));
}

std::optional<Digits> DigitsOf(const expr::Expr& value) {
  const auto [type, typmod] = value.type;
  if (type == type_oid::kNumeric && typmod >= 0)
    return Digits{NumericTypmodPrecision(typmod) - NumericTypmodScale(typmod),
                  NumericTypmodScale(typmod)};
  if (value.kind == expr::ExprKind::kConstant &&
      (type == type_oid::kInt4 || type == type_oid::kNumeric)) {
    const Value& constant = expr::As<expr::ConstantExpr>(value).value;
    if (constant.is_null()) return std::nullopt;
    const Numeric number = type == type_oid::kInt4 ? Numeric::FromInt64(constant.As<int32_t>())
                                                   : Numeric::Decode(constant.bytes());
    if (!number.is_finite()) return std::nullopt;
    return Digits{
        std::max(static_cast<int32_t>(number.CoefficientDigits().size()) - number.scale(), 0),
        number.scale()};
  }
  if (type == type_oid::kInt2) return Digits{5};
  if (type == type_oid::kInt4) return Digits{10};
  if (type == type_oid::kInt8) return Digits{20};
  if (type != type_oid::kNumeric) return std::nullopt;
  if (value.kind == expr::ExprKind::kCast || value.kind == expr::ExprKind::kNullIf)
    return DigitsOf(*value.children[0]);
  if (value.kind != expr::ExprKind::kFunction || value.children.size() < 2) return std::nullopt;
  const auto& call = expr::As<expr::FunctionExpr>(value);
  return DigitsOfResult(
      call.function->name == "pg_warehouse.spark_divide" ? "/" : call.operator_name,
      *value.children[0], *value.children[1]);
}

}  // namespace

std::optional<int32_t> ScaleOfQuotient(const expr::Expr& dividend, const expr::Expr& divisor) {
  const std::optional<Digits> digits = DigitsOfResult("/", dividend, divisor);
  return digits.has_value() ? std::optional(digits->scale) : std::nullopt;
}

}  // namespace helios::sql::dialect::databricks
