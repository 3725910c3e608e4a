// Operators, conditions and assignments. Calls are in formula_calls.cc.
#include "dialect/common/rules/expression_rules.h"

#include <algorithm>

namespace helios::sql::dialect::warehouse {

namespace t = type_oid;

namespace {

bool IsPliable(Kind kind) {
  return kind == Kind::kUnknown || kind == Kind::kText || kind == Kind::kJson;
}

// What a text or a variant becomes that meets a value of this type. It may have a fraction.
Oid TypeToMeet(const binder::TypeRules& types, Oid type) {
  const Kind kind = KindOf(types, type);
  if (kind == Kind::kInteger) return t::kNumeric;
  return kind == Kind::kFloat ? t::kFloat8 : kind == Kind::kText ? t::kText : types.BaseType(type);
}

Status Become(const Converter& converter, Oid type, expr::ExprPtr* value) {
  HELIOS_TRY(*value, converter.To(std::move(*value), {type}));
  return Status::Ok();
}

// Lets `value` become what `other` is, if it is the one that yields.
Status YieldTo(binder::TypeRules& types, const Converter& converter, const expr::Expr& other,
               expr::ExprPtr* value) {
  const Kind own = converter.KindOf(**value), met = converter.KindOf(other);
  const std::string* const text = KnownText(**value);
  if (own == Kind::kJson && (met == Kind::kText || KnownText(other) != nullptr)) {
    return Become(converter, t::kText, value);
  }
  if (IsNumber(own) && met == Kind::kBool) return Become(converter, t::kBool, value);
  if (!IsPliable(own) || IsPliable(met) || (own == Kind::kUnknown && text == nullptr)) {
    return Status::Ok();
  }
  // A whole number keeps the type of a column, whose index is then of use.
  constexpr size_t kSafeDigits = 18;
  const bool is_whole = text != nullptr && text->size() <= kSafeDigits &&
                        text->find_first_not_of("+-0123456789") == std::string::npos;
  return Become(converter,
                is_whole && met == Kind::kInteger ? t::kInt8 : TypeToMeet(types, other.type.oid),
                value);
}

}  // namespace

const expr::Cast* ExpressionRules::FindCast(Oid source, Oid target) const {
  const expr::Cast* const own = FindImplicitCast(source, target, vendor_);
  return own != nullptr ? own : Rules::FindCast(source, target);
}

Status ExpressionRules::AdaptArithmetic(const Converter& converter, std::string_view name,
                                        expr::ExprPtr* left, expr::ExprPtr* right) const {
  for (const auto& [value, other] : {std::pair(left, right), std::pair(right, left)}) {
    const Kind own = converter.KindOf(**value), met = converter.KindOf(**other);
    const bool is_open = own == Kind::kUnknown && KnownText(**value) == nullptr;
    if (is_open && met != Kind::kUnknown) continue;  // PostgreSQL finds a type for it.
    if (IsPliable(own) && (met == Kind::kInterval || HasDate(met)) && name != "*") {
      HELIOS_TRY(
          Become(converter, HasDate(met) ? (*other)->type.oid : converter.timestamp_type(), value));
    } else if (IsPliable(own)) {
      HELIOS_TRY(*value, converter.ToNumber(std::move(*value)));
    } else if (IsNumber(own) && met == Kind::kDate) {
      HELIOS_TRY(Become(converter, t::kInt4, value));
    } else if (own == Kind::kInteger && met == Kind::kInteger && vendor_ == Vendor::kSnowflake) {
      // Snowflake has one type of whole numbers.
      HELIOS_TRY(Become(converter, t::kInt8, value));
    }
  }
  return Status::Ok();
}

Status ExpressionRules::AdaptOperands(binder::TypeRules& types, std::string_view name,
                                      expr::ExprPtr* left, expr::ExprPtr* right) const {
  const Converter converter(types, vendor_);
  const bool is_arithmetic = name == "+" || name == "-" || name == "*";
  if (left == nullptr) {
    if (is_arithmetic) {
      HELIOS_TRY(*right, converter.ToNumber(std::move(*right)));
    }
    return Status::Ok();
  }
  if (is_arithmetic) return AdaptArithmetic(converter, name, left, right);
  constexpr std::string_view kComparisons[] = {"=", "<>", "<", "<=", ">", ">="};
  if (std::ranges::find(kComparisons, name) == std::end(kComparisons)) return Status::Ok();
  HELIOS_TRY(YieldTo(types, converter, **right, left));
  return YieldTo(types, converter, **left, right);
}

Result<Oid> ExpressionRules::CommonType(const binder::TypeRules& types,
                                        std::span<const SqlType> all,
                                        std::span<const int> locations,
                                        std::string_view construct) const {
  std::vector<SqlType> firm;
  bool has_text = false, has_json = false;
  for (const SqlType& type : all) {
    const Kind kind = KindOf(types, type.oid);
    has_text |= kind == Kind::kText;
    has_json |= kind == Kind::kJson;
    if (!IsPliable(kind)) firm.push_back(type);
  }
  // IN then compares each item by itself.
  if (construct.empty() && (has_json || (has_text && !firm.empty()))) return kInvalidOid;
  if (firm.empty() && has_text && has_json) return t::kText;
  if (firm.empty() || (!has_text && !has_json))
    return Rules::CommonType(types, all, locations, construct);
  HELIOS_TRY(const Oid common, Rules::CommonType(types, firm, {}, construct));
  const Oid met = TypeToMeet(types, common);
  if (FindImplicitCast(t::kText, met, vendor_) != nullptr) return met;
  return Rules::CommonType(types, all, locations, construct);
}

Result<expr::ExprPtr> ExpressionRules::Condition(binder::TypeRules& types, expr::ExprPtr value,
                                                 std::string_view construct) const {
  if (vendor_ == Vendor::kSnowflake && IsNumber(KindOf(types, value->type.oid))) {
    return Converter(types, vendor_).To(std::move(value), {t::kBool});
  }
  return Rules::Condition(types, std::move(value), construct);
}

Result<expr::ExprPtr> ExpressionRules::Assign(binder::TypeRules& types, expr::ExprPtr value,
                                              SqlType type, std::string_view column,
                                              int location) const {
  const Converter converter(types, vendor_);
  const Kind given = converter.KindOf(*value), wanted = KindOf(types, type.oid);
  // A literal for a variant is read as JSON, as PostgreSQL does.
  const bool is_plain =
      given == Kind::kUnknown &&
      (wanted == Kind::kJson || wanted == Kind::kText || KnownText(*value) == nullptr);
  const bool is_converted = IsPliable(given) || (given == Kind::kArray && wanted == Kind::kArray) ||
                            (IsNumber(given) && wanted == Kind::kInteger) ||
                            converter.DiffersFromPostgreSql(given, wanted);
  if (!is_plain && is_converted && given != Kind::kOther &&
      (given != wanted || given == Kind::kArray)) {
    // Lengths and domains are the assignment's to check.
    HELIOS_TRY(value, converter.To(std::move(value), {types.BaseType(type.oid)}));
  }
  return Rules::Assign(types, std::move(value), type, column, location);
}

}  // namespace helios::sql::dialect::warehouse
