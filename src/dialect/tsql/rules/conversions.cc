// Conversions of bound expressions. Those that PostgreSQL makes alike stay its casts, which the
// optimizer knows.
#include <map>

#include "dialect/tsql/functions/formulas.h"
#include "dialect/tsql/rules/data_type.h"

namespace helios::sql::dialect::tsql {

namespace {

namespace t = type_oid;

bool AgreesWithPostgreSql(const binder::TypeRules& types, Oid source, Oid target) {
  const Kind given = warehouse::KindOf(types, source), wanted = warehouse::KindOf(types, target);
  if (source == t::kUuid && wanted == Kind::kText) return false;
  if (given >= Kind::kJson || wanted >= Kind::kJson || given == Kind::kInterval) return true;
  // PostgreSQL drops the blanks at the end of a char(n).
  if (given == wanted) return source != t::kBpchar || target == t::kBpchar;
  if (IsNumber(given) && IsNumber(wanted)) return wanted != Kind::kInteger;
  return HasDate(given) && HasDate(wanted) && given != Kind::kZoned && wanted != Kind::kZoned;
}

// T-SQL's order of types, as far as PostgreSQL does not convert between them itself.
int PrecedenceOf(Kind kind) {
  if (kind == Kind::kUnknown) return 0;
  if (kind == Kind::kBytes) return 1;
  if (kind == Kind::kText) return 2;
  if (kind == Kind::kBool) return 3;
  return IsNumber(kind) ? 4 : 5;
}

bool IsZeroOrOne(const expr::Expr& value) {
  if (value.kind != expr::ExprKind::kConstant || value.type.oid != t::kInt4) return false;
  const Value& constant = expr::As<expr::ConstantExpr>(value).value;
  return !constant.is_null() && constant.As<uint32_t>() <= 1;
}

}  // namespace

Result<expr::ExprPtr> Convert(binder::TypeRules& types, expr::ExprPtr value, SqlType target,
                              int32_t bits, int32_t style) {
  const int location = value->location;
  if (value->type.oid == t::kUnknown) {
    if (warehouse::KnownText(*value) == nullptr) {
      return types.Cast(std::move(value), target, location);
    }
    HELIOS_TRY(value, types.ResolveUnknown(std::move(value)));
  }
  const SqlType base = types.BaseType(value->type);
  if (base.oid != t::kBytea && target.oid != t::kBytea) {
    bits &= ~(expr::kTSqlUtf16 | expr::kTSqlCodePage);
  }
  const bool is_plain = (bits & ~(expr::kTSqlFromDateTime | expr::kTSqlFromMoney)) == 0;
  if (is_plain && value->type.oid == target.oid &&
      (target.typmod < 0 || target.typmod == value->type.typmod)) {
    return value;
  }
  if (base.oid >= kFirstUserOid || target.oid >= kFirstUserOid ||
      (is_plain && AgreesWithPostgreSql(types, base.oid, target.oid))) {
    return types.Cast(std::move(value), target, location);
  }
  if (base.oid != value->type.oid) {
    HELIOS_TRY(value, types.Cast(std::move(value), base, location));
  }
  // A constant stays one, so that an index can look it up. One that fails may be in a branch that
  // no row takes.
  if (value->kind == expr::ExprKind::kConstant &&
      warehouse::KindOf(types, target.oid) != Kind::kText) {
    Result<Value> known =
        expr::ConvertAsTSql(expr::As<expr::ConstantExpr>(*value).value, target, bits, style);
    if (known.ok()) {
      known->SetType(target);
      return expr::ExprPtr(std::make_unique<expr::ConstantExpr>(std::move(*known)));
    }
  }
  constexpr Oid kParameters[] = {t::kAny, t::kInt4, t::kInt4};
  expr::ExprPtr call =
      warehouse::CallKernel("pg_warehouse.tsql_convert", kParameters, target, std::move(value),
                            std::make_unique<expr::ConstantExpr>(Value::Int4(bits)));
  call->children.push_back(std::make_unique<expr::ConstantExpr>(Value::Int4(style)));
  return call;
}

const expr::Cast* FindImplicitCast(Oid source, Oid target) {
  static const auto casts = [] {
    constexpr Oid kAny[] = {t::kAny};
    const expr::ScalarFunction* const function =
        expr::FindFunction("pg_warehouse.tsql_implicit", kAny);
    HELIOS_CHECK(function != nullptr);
    std::map<std::pair<Oid, Oid>, expr::Cast> all;
    const auto add = [&](Oid from, std::initializer_list<Oid> targets) {
      for (const Oid to : targets) {
        all[{from, to}] = {from, to, expr::CastContext::kImplicit, expr::CastMethod::kFunction,
                           function};
      }
    };
    for (const Oid from : {t::kText, t::kVarchar, t::kBpchar, t::kBool}) {
      add(from, {t::kInt2, t::kInt4, t::kInt8, t::kNumeric, t::kFloat4, t::kFloat8});
      if (from == t::kBool) continue;
      add(from, {t::kBool, t::kDate, t::kTime, t::kTimestamp, t::kTimestamptz, t::kUuid});
    }
    return all;
  }();
  const auto found = casts.find({source, target});
  return found == casts.end() ? nullptr : &found->second;
}

Status MakeAlike(binder::TypeRules& types, expr::ExprPtr* left, expr::ExprPtr* right) {
  for (const auto& [value, other] : {std::pair(left, right), std::pair(right, left)}) {
    const Kind own = KindOf(types, **value), met = KindOf(types, **other);
    Oid target = types.BaseType((*other)->type.oid);
    const std::string* const declared = (*other)->declared_type.get();
    if (declared != nullptr && declared->ends_with("datetime") &&
        (own == Kind::kText || warehouse::KnownText(**value) != nullptr)) {
      constexpr Oid kParameters[] = {t::kTimestamp, t::kBool};
      HELIOS_TRY(*value, Convert(types, std::move(*value), {t::kTimestamp}));
      *value = warehouse::CallKernel(
          "pg_warehouse.tsql_round_datetime", kParameters, {t::kTimestamp}, std::move(*value),
          std::make_unique<expr::ConstantExpr>(Value::Bool(declared->starts_with("small"))));
      continue;
    }
    if (declared != nullptr && declared->ends_with(kPaddedMark) && own == Kind::kBytes) {
      constexpr Oid kParameters[] = {t::kBytea, t::kInt4};
      const int length = DataTypeOf({t::kBytea}, *declared).length;
      *value = warehouse::CallKernel("pg_warehouse.tsql_pad", kParameters, {t::kBytea},
                                     std::move(*value),
                                     std::make_unique<expr::ConstantExpr>(Value::Int4(length)));
      // Two such columns would pad each other.
      return Status::Ok();
    }
    // These two keep the type of a column, whose index is then of use.
    const bool is_bit = met == Kind::kBool && IsZeroOrOne(**value);
    const bool is_padded = own == Kind::kText && target == t::kBpchar;
    if (own == Kind::kBool && IsZeroOrOne(**other)) continue;
    if (!is_bit && !is_padded) {
      if (own == Kind::kUnknown || PrecedenceOf(own) >= PrecedenceOf(met)) continue;
      if (own == Kind::kBool && IsNumber(met)) target = t::kInt4;
      if (IsNumber(own) && met == Kind::kDate) target = t::kTimestamp;
    }
    HELIOS_TRY(*value, Convert(types, std::move(*value), {target}));
  }
  return Status::Ok();
}

}  // namespace helios::sql::dialect::tsql
