#include "dialect/mysql/rules/choices.h"

#include <algorithm>
#include <utility>

#include "dialect/mysql/rules/bound.h"
#include "dialect/mysql/rules/float_digits.h"

namespace helios::sql::mysql {

namespace {

namespace t = type_oid;

// The result before it has got the type of the others.
ExprPtr* AsWritten(ExprPtr* result) {
  const auto* const cast = BoundAs<expr::CastExpr>(result->get());
  const bool is_added =
      cast != nullptr && !cast->is_explicit && cast->type.oid != cast->children[0]->type.oid;
  return is_added ? &(*result)->children.front() : result;
}

// IFNULL(price, 0) is 0.00.
ExprPtr WithDigitsOfResults(ExprPtr choice) {
  if (choice->type.typmod >= 0 && choice->type.oid != t::kNumeric) return choice;
  if (WithDigits(choice->type.oid, 0).typmod < 0) return choice;
  int digits = 0;
  bool has_quotient = false;
  for (const ExprPtr* const result : ResultsOf(*choice)) {
    digits = MoreDigits(digits, DigitsOf(**result));
    has_quotient |= IsShownQuotient(**result);
  }
  if (digits == kUnknownDigits || (choice->type.typmod >= 0 && !has_quotient)) return choice;
  if (!has_quotient) return RoundTo(std::move(choice), digits);
  for (ExprPtr& arm : choice->children) arm = Unrounded(std::move(arm));
  choice->type.typmod = -1;
  return ShowQuotient(std::move(choice), digits);
}

}  // namespace

std::vector<ExprPtr*> ResultsOf(expr::Expr& choice) {
  std::vector<ExprPtr*> results;
  const size_t count = choice.children.size();
  for (size_t i = 0; i < count; ++i) {
    const bool is_condition = choice.kind == expr::ExprKind::kCase && i % 2 == 0 && i + 1 < count;
    if (!is_condition) results.push_back(&choice.children[i]);
  }
  return results;
}

ExprPtr FinishResults(ExprPtr choice) {
  std::vector<const expr::Expr*> written;
  for (ExprPtr* const result : ResultsOf(*choice)) {
    ExprPtr* const source = AsWritten(result);
    if (choice->type.oid == t::kText && ZeroFillOf(**source) != 0) {
      *result = ZeroFilledText(std::move(*source));
    } else {
      written.push_back(source->get());
    }
  }
  const int float_digits = choice->type.typmod < 0 ? FloatDigitsAmong(written) : kUnknownDigits;
  return WithFloatDigits(WithDigitsOfResults(std::move(choice)), float_digits);
}

bool ConvertsEachResult(const Converter& converter, expr::Expr& value, Oid target) {
  if (value.kind != expr::ExprKind::kCase || value.type.oid == target) return false;
  const bool wants_number = IsNumeric(KindOfType(converter.types(), target));
  if (wants_number ? value.type.oid != t::kText : target != t::kText) return false;
  return std::ranges::any_of(ResultsOf(value), [&](ExprPtr* result) {
    expr::Expr& written = **AsWritten(result);
    if (ConvertsEachResult(converter, written, target)) return true;
    if (!wants_number) return ZeroFillOf(written) != 0;
    return converter.KindOf(written) == ValueKind::kEnum ||
           LabelsOf(converter.types(), written).has_value();
  });
}

Result<ExprPtr> ConvertEachResult(const Converter& converter, ExprPtr choice, Oid target) {
  for (ExprPtr* const result : ResultsOf(*choice)) {
    HELIOS_TRY(*result, converter.To(std::move(*AsWritten(result)), target));
  }
  choice->type = {target, -1};
  choice->physical = converter.types().Physical(target);
  return choice;
}

}  // namespace helios::sql::mysql
