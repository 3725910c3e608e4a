#include "query/sql/binder/internal/declared_types.h"

#include <algorithm>
#include <optional>

#include "common/expr/let.h"
#include "common/types/numeric/numeric.h"
#include "query/sql/resolve/formula_rules.h"

namespace helios::sql::binder {

namespace {

// NULL, a whole number among decimals, and a text among timestamps take the type of the others.
bool YieldsToOthers(const expr::Expr& value) {
  if (value.declared_type != nullptr) return false;
  const Oid type = value.type.oid;
  if (value.kind == expr::ExprKind::kCast) {
    const Oid source = value.children[0]->type.oid;
    return (type == type_oid::kNumeric && IsIntegerType(source)) ||
           (type == type_oid::kTimestamp && IsStringType(source));
  }
  if (value.kind != expr::ExprKind::kConstant) return false;
  const Value& constant = expr::As<expr::ConstantExpr>(value).value;
  return constant.is_null() ||
         (type == type_oid::kNumeric && Numeric::Decode(constant.bytes()).scale() == 0);
}

// Thread safety: none. Lifetime: the context and the values outlive it.
class DeclaredTypeFinder {
 public:
  // `shared`: the Let whose body is looked at, or null.
  DeclaredTypeFinder(BindContext& context, const expr::Expr* shared)
      : context_(context), shared_(shared) {}

  std::string_view Of(const expr::Expr& value) const {
    using enum expr::ExprKind;
    if (value.declared_type != nullptr) return *value.declared_type;
    switch (value.kind) {
      case kCase:
      case kCoalesce:
      case kMinMax:
        return OfAny(value.children, /*has_conditions=*/value.kind == kCase);
      case kNullIf:
        return Of(*value.children[0]);
      case kLet:
        return DeclaredTypeFinder(context_, &value).Of(expr::BodyOf(value));
      case kLetValue: {
        const size_t index = expr::As<expr::LetValueExpr>(value).index;
        if (shared_ == nullptr || index + 1 >= shared_->children.size()) return {};
        const expr::Expr& source = *shared_->children[index];
        return source.type == value.type ? DeclaredTypeOf(context_, source) : std::string_view();
      }
      default:
        return {};
    }
  }

  std::string_view OfAny(std::span<const ExprPtr> values, bool has_conditions) const {
    const FormulaRules* const rules = FormulaRulesOf(context_.rules());
    if (rules == nullptr) return {};
    std::optional<FormulaRules::Branch> common;
    for (size_t i = 0; i < values.size(); ++i) {
      const bool is_condition = has_conditions && i % 2 == 0 && i + 1 < values.size();
      if (is_condition || YieldsToOthers(*values[i])) continue;
      FormulaRules::Branch branch{values[i]->type, Of(*values[i])};
      if (common.has_value()) {
        if (common->type.oid != branch.type.oid) return {};
        branch.declared = rules->CommonDeclared(*common, branch);
        if (common->type != branch.type) branch.type.typmod = -1;
      }
      common = branch;
    }
    return common.has_value() ? common->declared : std::string_view();
  }

 private:
  BindContext& context_;
  const expr::Expr* const shared_;
};

}  // namespace

std::string_view DeclaredTypeOf(BindContext& context, const expr::Expr& value) {
  return DeclaredTypeFinder(context, nullptr).Of(value);
}

std::string_view DeclaredTypeOfAny(BindContext& context, std::span<const ExprPtr> values) {
  return DeclaredTypeFinder(context, nullptr).OfAny(values, /*has_conditions=*/false);
}

std::string_view DeclaredTypeOverRows(BindContext& context, std::string_view function,
                                      SqlType result, std::span<const ExprPtr> arguments) {
  constexpr std::string_view kKeeping[] = {"avg", "first_value", "lag",       "last_value", "lead",
                                           "max", "min",         "nth_value", "sum"};
  // A third argument is a default of any type.
  const bool keeps =
      !arguments.empty() && arguments.size() < 3 && arguments[0]->type.oid == result.oid &&
      std::ranges::count(kKeeping, function) != 0 && FormulaRulesOf(context.rules()) != nullptr;
  return keeps ? DeclaredTypeOf(context, *arguments[0]) : std::string_view();
}

}  // namespace helios::sql::binder
