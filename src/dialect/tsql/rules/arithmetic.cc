// + - * / and %. The types of the operands say what each does, and how many digits a decimal result
// has. The rules for these are those that Microsoft publishes under "Precision, scale, and length".
#include <algorithm>
#include <optional>

#include "common/types/numeric/numeric.h"
#include "dialect/tsql/functions/formulas.h"
#include "dialect/tsql/rules/data_type.h"

namespace helios::sql::dialect::tsql {

namespace {

namespace t = type_oid;

constexpr int kDecimalDigitsMax = 38, kQuotientScaleMin = 6;

struct Digits {
  int precision = 0;
  int scale = 0;
};

SqlType DecimalOf(Digits digits) {
  const Result<int32_t> typmod = NumericTypmod(digits.precision, digits.scale);
  return {t::kNumeric, typmod.ok() ? *typmod : -1};
}

// None: each value has digits of its own.
std::optional<Digits> DigitsOf(const expr::Expr& value) {
  const Oid type = value.type.oid;
  if (type == t::kNumeric && value.type.typmod >= 0) {
    return Digits{NumericTypmodPrecision(value.type.typmod), NumericTypmodScale(value.type.typmod)};
  }
  const Value* const constant = value.kind == expr::ExprKind::kConstant
                                    ? &expr::As<expr::ConstantExpr>(value).value
                                    : nullptr;
  if (constant != nullptr && !constant->is_null() && (type == t::kNumeric || type == t::kInt4)) {
    const Numeric number = type == t::kInt4 ? Numeric::FromInt64(constant->As<int32_t>())
                                            : Numeric::Decode(constant->bytes());
    if (!number.is_finite()) return std::nullopt;
    const auto count = static_cast<int>(number.CoefficientDigits().size());
    return Digits{std::max({count, number.scale(), 1}), number.scale()};
  }
  if (type == t::kNumeric) return std::nullopt;
  return Digits{type == t::kInt2 ? 5 : type == t::kInt4 ? 10 : 19, 0};
}

Digits ExactDigits(char sign, Digits a, Digits b) {
  const int scale = std::max(a.scale, b.scale);
  if (sign == '*') return {a.precision + b.precision + 1, a.scale + b.scale};
  if (sign == '%') return {std::min(a.precision - a.scale, b.precision - b.scale) + scale, scale};
  if (sign != '/') {
    return {std::max(a.precision - a.scale, b.precision - b.scale) + scale + 1, scale};
  }
  const int fraction = std::max(kQuotientScaleMin, a.scale + b.precision + 1);
  return {a.precision - a.scale + b.scale + fraction, fraction};
}

// Digits behind the point give way to those before it.
Digits Bounded(char sign, Digits digits) {
  if (digits.precision <= kDecimalDigitsMax) return digits;
  const int left = kDecimalDigitsMax - (digits.precision - digits.scale);
  const int scale = sign == '+' || sign == '-'
                        ? std::clamp(left + 1, 0, std::max(digits.scale, 0))
                        : std::max(left, std::min(digits.scale, kQuotientScaleMin));
  return {kDecimalDigitsMax, scale};
}

const char* FormulaOfSign(char sign) {
  return sign == '+'   ? "_sum"
         : sign == '-' ? "_difference"
         : sign == '*' ? "_product"
         : sign == '/' ? "_quotient"
                       : "_rest";
}

Result<expr::ExprPtr> MakeDecimal(binder::FormulaBinder& binder, char sign, Operands operands) {
  const std::optional<Digits> a = DigitsOf(*operands[0]), b = DigitsOf(*operands[1]);
  if (!a.has_value() || !b.has_value()) {
    return MakeFormulaCall(binder, FormulaOfSign(sign), std::move(operands));
  }
  const Digits exact = ExactDigits(sign, *a, *b), digits = Bounded(sign, exact);
  if (sign == '/') {
    operands.push_back(std::make_unique<expr::ConstantExpr>(Value::Int4(digits.scale)));
  }
  HELIOS_TRY(expr::ExprPtr result,
             MakeFormulaCall(binder, FormulaOfSign(sign), std::move(operands)));
  if (exact.precision > kDecimalDigitsMax) {
    return binder.types().Cast(std::move(result), DecimalOf(digits), -1);
  }
  // Each result has these digits already.
  result->type = DecimalOf(digits);
  return result;
}

}  // namespace

Result<expr::ExprPtr> MakeArithmetic(binder::FormulaBinder& binder, char sign, Operands operands) {
  binder::TypeRules& types = binder.types();
  const auto has = [&](Kind kind) {
    return KindOf(types, *operands[0]) == kind || KindOf(types, *operands[1]) == kind;
  };
  for (size_t i = 0; i < 2; ++i) {
    const Kind own = KindOf(types, *operands[i]), met = KindOf(types, *operands[1 - i]);
    const bool is_literal = warehouse::KnownText(*operands[i]) != nullptr;
    if (own == Kind::kBool || own == Kind::kUnknown) {
      const Oid type = own == Kind::kBool      ? Oid{t::kInt4}
                       : is_literal            ? Oid{t::kText}
                       : met == Kind::kUnknown ? Oid{t::kInt4}
                                               : operands[1 - i]->type.oid;
      HELIOS_TRY(operands[i], Convert(types, std::move(operands[i]), {type}));
    }
  }
  HELIOS_TRY(MakeAlike(types, &operands[0], &operands[1]));
  const int money_count = IsMoney(binder, *operands[0]) + IsMoney(binder, *operands[1]);
  if (money_count == 2 || (money_count == 1 && has(Kind::kInteger))) {
    constexpr int32_t kMoneyScale = 4;
    if (sign == '/') {
      operands.push_back(std::make_unique<expr::ConstantExpr>(Value::Int4(kMoneyScale)));
    }
    HELIOS_TRY(expr::ExprPtr result,
               MakeFormulaCall(binder, FormulaOfSign(sign), std::move(operands)));
    return MakeMoney(binder, std::move(result));
  }
  if (has(Kind::kDecimal) && !has(Kind::kFloat)) {
    return MakeDecimal(binder, sign, std::move(operands));
  }
  return MakeFormulaCall(binder, FormulaOfSign(sign), std::move(operands));
}

SqlType TypeOfTotal(SqlType added, bool is_average) {
  if (added.oid == t::kInt2 || added.oid == t::kInt4) return {t::kInt4};
  if (added.oid == t::kInt8) return {t::kInt8};
  if (added.oid != t::kNumeric || added.typmod < 0) return {};
  const int scale = NumericTypmodScale(added.typmod);
  if (scale < 0 || scale > kDecimalDigitsMax) return {};
  return DecimalOf({kDecimalDigitsMax, std::max(scale, is_average ? kQuotientScaleMin : 0)});
}

bool IsMoney(binder::FormulaBinder& binder, const expr::Expr& value) {
  return value.type.oid == t::kNumeric && binder.DeclaredType(value).ends_with("money");
}

Result<expr::ExprPtr> MakeMoney(binder::FormulaBinder& binder, expr::ExprPtr number) {
  HELIOS_TRY(number, Convert(binder.types(), std::move(number), StoredType({TypeKind::kMoney})));
  return binder::WithDeclaredType(std::move(number), "money");
}

}  // namespace helios::sql::dialect::tsql
