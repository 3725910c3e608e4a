#include "dialect/mysql/rules/expression_rules.h"

#include <algorithm>

#include "common/catalog/collation.h"
#include "dialect/mysql/functions/typed_calls.h"
#include "dialect/mysql/parser/readers.h"
#include "dialect/mysql/rules/casts.h"
#include "dialect/mysql/rules/choices.h"
#include "dialect/mysql/rules/float_digits.h"
#include "dialect/mysql/rules/store.h"

namespace helios::sql::mysql {

namespace {

namespace t = type_oid;
using binder::TypeRules;

bool IsComparisonName(std::string_view op) {
  return op == "=" || op == "<>" || op == "<" || op == "<=" || op == ">" || op == ">=";
}

// Of results of CASE, UNION and the like that have different types.
Oid TypeForBoth(const TypeRules& types, Oid left, Oid right) {
  if (left == right || right == t::kUnknown) return left;
  if (left == t::kUnknown) return right;
  const ValueKind one = KindOfType(types, left), other = KindOfType(types, right);
  if (one == ValueKind::kBytes || other == ValueKind::kBytes) return t::kBytea;
  if (IsNumeric(one) && IsNumeric(other)) {
    const auto is_small = [](Oid type) {
      return type == t::kBool || type == t::kInt2 || type == t::kInt4;
    };
    if (is_small(left) && is_small(right)) return t::kInt4;
    return WiderNumber(NumberTypeOf(left), NumberTypeOf(right));
  }
  if (HasDate(one) && HasDate(other)) return t::kTimestamp;
  if (one == ValueKind::kTime && other == ValueKind::kTime) return t::kInterval;
  return t::kText;
}

}  // namespace

const ExpressionRules& DefaultExpressionRules() {
  static const ExpressionRules rules(DefaultModes());
  return rules;
}

Oid ExpressionRules::LiteralType(const ast::Constant& literal) const {
  if (literal.constant_kind == ast::ConstantKind::kString) return t::kText;
  const bool has_exponent = literal.constant_kind == ast::ConstantKind::kFloat &&
                            literal.text.find_first_of("eE") != std::string::npos;
  return has_exponent ? Oid{t::kFloat8} : Rules::LiteralType(literal);
}

Oid ExpressionRules::text_collation() const {
  static const Oid collation = std::ranges::find(catalog::PredefinedCollations(), kDefaultCollation,
                                                 &catalog::Collation::name)
                                   ->oid;
  return collation;
}

const expr::Cast* ExpressionRules::FindCast(Oid source, Oid target) const {
  const expr::Cast* const own = FindOwnCast(source, target);
  return own != nullptr ? own : Rules::FindCast(source, target);
}

Status ExpressionRules::AdaptOperands(TypeRules& types, std::string_view name, ExprPtr* left,
                                      ExprPtr* right) const {
  if (left == nullptr || !IsComparisonName(name)) return Status::Ok();
  const Converter converter(types, modes_, (*right)->location);
  return MakeComparable(converter, /*is_equality=*/name == "=" || name == "<>", left, right);
}

Result<const expr::Operator*> ExpressionRules::FindOperator(
    const binder::Resolver& resolver, const binder::OperatorQuery& query) const {
  // Two labels of an enum could be texts as well, which leaves the operator open.
  Result<const expr::Operator*> found = Rules::FindOperator(resolver, query);
  if (found.ok()) return found;
  const bool are_alike =
      query.left == query.right || query.left == t::kUnknown || query.right == t::kUnknown;
  if (!found.status().Is(ErrorCode::kAmbiguousFunction) || !are_alike ||
      std::max(query.left, query.right) < kFirstUserOid) {
    return found;
  }
  binder::OperatorQuery of_labels = query;
  of_labels.left = of_labels.right = t::kAnyEnum;
  return Rules::FindOperator(resolver, of_labels);
}

// Else `code = 0` would also take the rows whose text is no number at all.
ExprPtr ExpressionRules::ConditionOfWrite(TypeRules& types, ExprPtr condition) const {
  if (!IsStrict(modes_)) return condition;
  const Converter converter(types, modes_, condition->location);
  return expr::Rewrite(std::move(condition), [&converter](ExprPtr part) {
    if (part->kind == expr::ExprKind::kFunction &&
        expr::As<expr::FunctionExpr>(*part).function->name == "mysql._double" &&
        converter.KindOf(*part->children[0]) == ValueKind::kText) {
      return converter.Call("mysql._strict_double",
                            converter.Call("mysql._text", std::move(part->children[0])));
    }
    return part;
  });
}

ExprPtr ExpressionRules::RecursionLimit(TypeRules& types) const {
  const Converter converter(types, modes_, -1);
  return converter.Call("mysql.system_number",
                        converter.Constant(Value::Text("cte_max_recursion_depth")),
                        converter.Constant(Value::Text("session")));
}

ExprPtr ExpressionRules::ForColumn(TypeRules& types, ExprPtr value, Oid type) const {
  if (IsNumeric(KindOfType(types, type))) value = Unrounded(std::move(value));
  if (!IsStrict(modes_) || !Has(modes_, Mode::kErrorForDivisionByZero) || value->children.empty()) {
    return value;
  }
  const Converter converter(types, modes_, value->location);
  return expr::Rewrite(std::move(value), [&converter](ExprPtr part) {
    constexpr std::string_view kDivisions[] = {"mysql._quotient", "mysql.div", "mysql.divide",
                                               "mysql.mod"};
    if (part->kind == expr::ExprKind::kFunction &&
        std::ranges::binary_search(kDivisions,
                                   expr::As<expr::FunctionExpr>(*part).function->name)) {
      part->children[1] = converter.Call("mysql._divisor", std::move(part->children[1]));
    }
    return part;
  });
}

Result<Oid> ExpressionRules::CommonType(const TypeRules& types, std::span<const SqlType> all,
                                        std::span<const int> locations,
                                        std::string_view construct) const {
  const auto has = [&](ValueKind kind) {
    return std::ranges::any_of(all,
                               [&](SqlType one) { return KindOfType(types, one.oid) == kind; });
  };
  if (construct.empty()) {
    // IN compares each item by itself, unless they are all of a kind.
    const bool is_special = has(ValueKind::kEnum) || has(ValueKind::kJson) || has(ValueKind::kTime);
    if (is_special || (has(ValueKind::kBytes) && has(ValueKind::kUnknown))) return kInvalidOid;
    return Rules::CommonType(types, all, locations, construct);
  }
  if (has(ValueKind::kOther) && !has(ValueKind::kText)) {
    return Rules::CommonType(types, all, locations, construct);
  }
  Oid common = t::kUnknown;
  for (const SqlType& type : all) common = TypeForBoth(types, common, types.BaseType(type.oid));
  return common == t::kUnknown ? Oid{t::kText} : common;
}

Result<ExprPtr> ExpressionRules::Condition(TypeRules& types, ExprPtr value,
                                           std::string_view construct) const {
  const Converter converter(types, modes_, value->location);
  const ValueKind kind = converter.KindOf(*value);
  if (types.BaseType(value->type.oid) == t::kBool || kind == ValueKind::kUnknown ||
      kind == ValueKind::kOther) {
    return Rules::Condition(types, std::move(value), construct);
  }
  // JSON is compared with JSON's 0. Only IF and CASE make a number of it.
  const Oid type = kind == ValueKind::kJson && construct != "CASE/WHEN" && construct != "assignment"
                       ? Oid{t::kJsonb}
                       : converter.NumberType(*value);
  HELIOS_TRY(value, converter.To(Unrounded(std::move(value)), type));
  HELIOS_TRY(ExprPtr zero, converter.To(converter.Constant(Value::Int4(0)), type));
  return converter.Apply("<>", std::move(value), std::move(zero));
}

bool ExpressionRules::MakesCall(std::string_view name) const { return IsTypedCall(name); }

Result<ExprPtr> ExpressionRules::MakeCall(TypeRules& types, std::string_view name,
                                          std::vector<ExprPtr> arguments, int location) const {
  TypeRules own = Own(types);
  return MakeTypedCall(Converter(own, modes_, location), name, std::move(arguments));
}

Result<ExprPtr> ExpressionRules::MakeOperator(TypeRules& types, std::string_view name,
                                              ExprPtr* left, ExprPtr* right, int location) const {
  if (IsComparisonName(name)) return ExprPtr();
  TypeRules own = Own(types);
  return MakeTypedOperator(Converter(own, modes_, location), name, left, right);
}

ExprPtr ExpressionRules::FinishChoice(ExprPtr choice) const {
  return FinishResults(std::move(choice));
}

SqlType ExpressionRules::TypeOverRows(std::string_view name, std::span<const ExprPtr> arguments,
                                      Oid result) const {
  constexpr std::string_view kKeepDigits[] = {
      "any_value", "first_value", "lag", "last_value", "lead", "max", "min", "nth_value", "sum"};
  // A default of LAG may have other digits.
  if (arguments.empty() || arguments.size() > 2 || !std::ranges::binary_search(kKeepDigits, name)) {
    return {result, -1};
  }
  const SqlType type = arguments[0]->type;
  if (name != "sum" && type.oid == result && type.typmod >= 0) return type;
  return WithFloatDigits(WithDigits(result, DigitsOf(*arguments[0])),
                         FloatDigitsAmong(*arguments[0]));
}

// Labels sort by their numbers. A column that is made of a variable has only texts.
Result<ExprPtr> ExpressionRules::SortValue(TypeRules& types, ExprPtr value) const {
  std::optional<Labels> labels = LabelsOf(types, *value);
  if (!labels.has_value() || labels->owner == Labels::Owner::kVariable ||
      value->kind == expr::ExprKind::kCast) {
    return value;
  }
  const Converter converter(types, modes_, value->location);
  return converter.NumberOf(std::move(value), std::move(*labels));
}

Result<ExprPtr> ExpressionRules::ForParameter(TypeRules& types, ExprPtr value,
                                              std::string_view declared) const {
  if (!IsNumeric(KindOfType(types, value->type.oid)) || !ParseDeclaredLabels(declared))
    return value;
  return AsLabelNumber(types, std::move(value));
}

Result<ExprPtr> ExpressionRules::ForComputedColumn(TypeRules& types, ExprPtr value, SqlType type,
                                                   std::string_view column) const {
  TypeRules own = Own(types);
  value = ForColumn(own, std::move(value), type.oid);
  if (KindOfType(own, value->type.oid) == ValueKind::kJson &&
      IsNumeric(KindOfType(own, type.oid))) {
    const Converter converter(own, modes_, value->location);
    HELIOS_TRY(value, converter.To(std::move(value), t::kNumeric));
  }
  HELIOS_TRY(value, Store(own, std::move(value), type, column, {.is_strict = true}));
  return Rules::Assign(own, std::move(value), type, column, -1);
}

SqlType ExpressionRules::WidenForRecursion(SqlType type) const {
  if (IsIntegerType(type.oid) || type.oid == t::kBool) return {t::kInt8, -1};
  if (type.oid == t::kVarchar || type.oid == t::kBpchar) return {t::kText, -1};
  return {type.oid == t::kFloat4 ? Oid{t::kFloat8} : type.oid, -1};
}

}  // namespace helios::sql::mysql
