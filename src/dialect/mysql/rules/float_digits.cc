#include "dialect/mysql/rules/float_digits.h"

#include <memory>
#include <optional>
#include <utility>

#include "common/types/sized_types.h"

namespace helios::sql::mysql {

namespace {

// The widest that a type can be, so that no computed value is out of its range.
constexpr int kComputedPrecision = 255;
constexpr int kFloatDigitsMax = 30;

ExprPtr Relabeled(ExprPtr value, SqlType type) {
  if (value->type == type) return value;
  auto same = std::make_unique<expr::CastExpr>(type, expr::CastExpr::Method::kBinary,
                                               /*is_explicit_in=*/false);
  same->location = value->location;
  same->children.push_back(std::move(value));
  return same;
}

}  // namespace

int FloatDigitsAmong(std::span<const expr::Expr* const> operands) {
  int digits = 0;
  bool has_float = false;
  for (const expr::Expr* const operand : operands) {
    const std::optional<FloatDigits> own = FloatDigitsOf(operand->type);
    has_float |= own.has_value();
    digits = MoreDigits(digits, own.has_value()                   ? own->scale
                                : IsStringType(operand->type.oid) ? kUnknownDigits
                                                                  : DigitsOf(*operand));
  }
  return has_float ? digits : kUnknownDigits;
}

SqlType WithFloatDigits(SqlType type, int digits) {
  const bool is_double = type.oid == type_oid::kFloat8;
  if (digits == kUnknownDigits || digits > kFloatDigitsMax ||
      (!is_double && type.oid != type_oid::kFloat4)) {
    return type;
  }
  return FindSizedType(is_double ? "double" : "float", kComputedPrecision, digits).value_or(type);
}

ExprPtr WithFloatDigits(ExprPtr value, int digits) {
  const SqlType type = WithFloatDigits(value->type, digits);
  return Relabeled(std::move(value), type);
}

bool HasComputedDigits(SqlType type) {
  return FloatDigitsOf(type).value_or(FloatDigits()).precision == kComputedPrecision;
}

ExprPtr WithoutFloatDigits(ExprPtr value) {
  if (!FloatDigitsOf(value->type).has_value()) return value;
  const SqlType type{value->type.oid, -1};
  return Relabeled(std::move(value), type);
}

}  // namespace helios::sql::mysql
