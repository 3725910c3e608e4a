#include "dialect/common/rules/converter.h"

#include <map>

#include "dialect/common/functions/kernels/conversions.h"

namespace helios::sql::dialect::warehouse {

namespace t = type_oid;

namespace {

using ImplicitCasts = std::map<std::pair<Oid, Oid>, expr::Cast>;

ImplicitCasts MakeImplicitCasts(std::string_view kernel) {
  constexpr Oid kAny[] = {t::kAny};
  const expr::ScalarFunction* const function = expr::FindFunction(kernel, kAny);
  HELIOS_CHECK(function != nullptr);
  ImplicitCasts casts;
  const auto add = [&](Oid source, Oid target) {
    casts[{source, target}] = {source, target, expr::CastContext::kImplicit,
                               expr::CastMethod::kFunction, function};
  };
  for (const Oid source : {t::kText, t::kVarchar, t::kJsonb}) {
    for (const Oid target :
         {t::kNumeric, t::kFloat8, t::kBool, t::kDate, t::kTimestamp, t::kTimestamptz}) {
      add(source, target);
    }
  }
  add(t::kJsonb, t::kText);
  return casts;
}

// Whether PostgreSQL may read a literal as another value than the vendor does.
bool IsReadOtherwise(const std::string& text, Kind wanted, Vendor vendor) {
  const bool is_databricks = vendor == Vendor::kDatabricks;
  if (!HasDate(wanted) && wanted != Kind::kTime) return is_databricks && wanted == Kind::kBool;
  return text.find_first_not_of("0123456789") == std::string::npos ||
         expr::WithoutNanoseconds(text) != text || (is_databricks && text.find('-') != 4);
}

}  // namespace

Kind KindOf(const binder::TypeRules& types, Oid type) {
  static constexpr std::pair<Oid, Kind> kKinds[] = {
      {t::kUnknown, Kind::kUnknown},   {t::kText, Kind::kText},
      {t::kVarchar, Kind::kText},      {t::kBpchar, Kind::kText},
      {t::kName, Kind::kText},         {t::kBool, Kind::kBool},
      {t::kInt2, Kind::kInteger},      {t::kInt4, Kind::kInteger},
      {t::kInt8, Kind::kInteger},      {t::kNumeric, Kind::kDecimal},
      {t::kFloat4, Kind::kFloat},      {t::kFloat8, Kind::kFloat},
      {t::kDate, Kind::kDate},         {t::kTimestamp, Kind::kTimestamp},
      {t::kTimestamptz, Kind::kZoned}, {t::kTime, Kind::kTime},
      {t::kInterval, Kind::kInterval}, {t::kBytea, Kind::kBytes},
      {t::kJsonb, Kind::kJson},
  };
  const auto* const known =
      std::ranges::find(kKinds, types.BaseType(type), &std::pair<Oid, Kind>::first);
  if (known != std::end(kKinds)) return known->second;
  return types.IsArray(type) ? Kind::kArray : Kind::kOther;
}

const std::string* KnownText(const expr::Expr& value) {
  const bool is_text = value.type.oid == t::kUnknown || value.type.oid == t::kText;
  if (value.kind != expr::ExprKind::kConstant || !is_text) return nullptr;
  const Value& constant = expr::As<expr::ConstantExpr>(value).value;
  return constant.is_null() ? nullptr : &constant.bytes();
}

const expr::Cast* FindImplicitCast(Oid source, Oid target, Vendor vendor) {
  static const ImplicitCasts of_snowflake = MakeImplicitCasts("pg_warehouse.as_snowflake");
  static const ImplicitCasts of_databricks = MakeImplicitCasts("pg_warehouse.as_databricks");
  const ImplicitCasts& casts = vendor == Vendor::kSnowflake ? of_snowflake : of_databricks;
  const auto found = casts.find({source, target});
  return found == casts.end() ? nullptr : &found->second;
}

expr::ExprPtr CallKernel(std::string_view name, std::span<const Oid> parameters, SqlType result,
                         expr::ExprPtr first, expr::ExprPtr second) {
  const expr::ScalarFunction* const function = expr::FindFunction(name, parameters);
  HELIOS_CHECK(function != nullptr);
  auto call = std::make_unique<expr::FunctionExpr>(function, result);
  call->location = first->location;
  call->children.push_back(std::move(first));
  if (second != nullptr) call->children.push_back(std::move(second));
  return call;
}

bool Converter::DiffersFromPostgreSql(Kind source, Kind target) const {
  const bool is_databricks = vendor_ == Vendor::kDatabricks;
  if (source == target || target == Kind::kOther) return false;
  if (source == Kind::kJson || target == Kind::kJson) return true;
  if (target == Kind::kText) {
    return source == Kind::kTimestamp || source == Kind::kZoned || source == Kind::kBytes ||
           source == Kind::kArray || (source == Kind::kFloat && is_databricks);
  }
  if (source == Kind::kText) {
    return target == Kind::kBytes || HasDate(target) || target == Kind::kTime ||
           target == (is_databricks ? Kind::kBool : Kind::kInteger);
  }
  if (IsNumber(source)) return target == Kind::kBool || HasDate(target);
  return IsNumber(target) && (source == Kind::kBool || (source == Kind::kZoned && is_databricks));
}

Result<expr::ExprPtr> Converter::WithoutFraction(expr::ExprPtr value) const {
  const bool stays_float = vendor_ == Vendor::kDatabricks && KindOf(*value) == Kind::kFloat;
  if (!stays_float &&
      KindOf(*value) == Kind::kFloat) {  // Its cast to numeric keeps only 15 digits.
    HELIOS_TRY(value, types_.Cast(std::move(value), {t::kText}, -1));
  }
  const Oid type[] = {stays_float ? t::kFloat8 : t::kNumeric};
  HELIOS_TRY(value, types_.Cast(std::move(value), {type[0]}, -1));
  if (vendor_ == Vendor::kSnowflake) return value;
  return CallKernel("trunc", type, {type[0]}, std::move(value));
}

Result<expr::ExprPtr> Converter::To(expr::ExprPtr value, SqlType target, bool is_try) const {
  const int location = value->location;
  const Kind wanted = warehouse::KindOf(types_, target.oid);
  if (value->type.oid == target.oid && (target.typmod < 0 || target.typmod == value->type.typmod)) {
    return value;
  }
  if (KindOf(*value) == Kind::kUnknown) {
    const std::string* const text = KnownText(*value);
    // Where PostgreSQL reads the literal alike, it becomes a constant that an index can look up.
    const bool differs = text != nullptr && IsReadOtherwise(*text, wanted, vendor_);
    if (text == nullptr ||
        (wanted != Kind::kJson && wanted != Kind::kBytes && !differs && !is_try)) {
      Result<expr::ExprPtr> read = types_.Cast(value->Clone(), target, location);
      const bool has_second_try = DiffersFromPostgreSql(Kind::kText, wanted);
      if (read.ok() || text == nullptr || !has_second_try) return read;
    }
    HELIOS_TRY(value, types_.ResolveUnknown(std::move(value)));
  }
  const Kind given = KindOf(*value);
  const bool may_fail = (given == Kind::kText || IsNumber(given)) && wanted != Kind::kOther;
  if (target.oid >= kFirstUserOid ||
      !((is_try && may_fail) || DiffersFromPostgreSql(given, wanted))) {
    if (wanted == Kind::kInteger && (given == Kind::kDecimal || given == Kind::kFloat)) {
      HELIOS_TRY(value, WithoutFraction(std::move(value)));
    }
    return types_.Cast(std::move(value), target, location);
  }
  const SqlType base = types_.BaseType(value->type);
  if (base.oid != value->type.oid) {
    HELIOS_TRY(value, types_.Cast(std::move(value), base, location));
  }
  const int32_t bits = (vendor_ == Vendor::kDatabricks ? expr::kConvertsAsDatabricks : 0) |
                       (is_try ? expr::kConvertsOrGivesNull : 0);
  const bool asks_session = HasDate(wanted) || wanted == Kind::kArray || given == Kind::kZoned ||
                            given == Kind::kArray || given == Kind::kOther;
  constexpr Oid kParameters[] = {t::kAny, t::kInt4};
  return CallKernel(asks_session ? "pg_warehouse.convert_zoned" : "pg_warehouse.convert",
                    kParameters, target, std::move(value),
                    std::make_unique<expr::ConstantExpr>(Value::Int4(bits)));
}

Result<expr::ExprPtr> Converter::ToNumber(expr::ExprPtr value) const {
  const Kind kind = KindOf(*value);
  if (IsNumber(kind) || kind == Kind::kInterval) return value;
  // Snowflake reads the digits of a text or a variant as they are. Databricks takes a double.
  const bool is_exact = vendor_ == Vendor::kSnowflake || kind == Kind::kJson;
  return To(std::move(value), {is_exact ? t::kNumeric : t::kFloat8});
}

}  // namespace helios::sql::dialect::warehouse
