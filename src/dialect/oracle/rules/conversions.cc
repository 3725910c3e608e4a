// Conversions of bound expressions. Those that PostgreSQL makes alike stay its casts, which the
// optimizer knows.
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/base/ascii.h"
#include "dialect/oracle/errors/errors.h"
#include "dialect/oracle/functions/formulas.h"
#include "dialect/oracle/oracle.h"

namespace helios::sql::dialect::oracle {
namespace {

namespace t = type_oid;
using binder::TypeRules;
using expr::ExprPtr;

ExprPtr ConstantOf(Value value) { return std::make_unique<expr::ConstantExpr>(std::move(value)); }

// Requires: the registry has the function for exactly the types of the arguments.
template <typename... Arguments>
ExprPtr CallOf(std::string_view name, Arguments... arguments) {
  const std::vector<Oid> parameters = {arguments->type.oid...};
  const expr::ScalarFunction* const function = expr::FindFunction(name, parameters);
  HELIOS_CHECK(function != nullptr);
  auto call = std::make_unique<expr::FunctionExpr>(function, SqlType{function->result});
  (call->children.push_back(std::move(arguments)), ...);
  return call;
}

// What ALTER SESSION has set for values of the type, or else Oracle's default.
ExprPtr SessionFormatOf(const TypeRules& types, SqlType type) {
  const bool is_zoned = type.oid == t::kTimestamptz;
  const bool is_date = type.oid == t::kDate || type == kDateType;
  const char* const name = is_zoned  ? "oracle.nls_timestamp_tz_format"
                           : is_date ? "oracle.nls_date_format"
                                     : "oracle.nls_timestamp_format";
  auto set =
      std::make_unique<expr::NullIfExpr>(SqlType{t::kText}, types.Equality(t::kText)->function);
  set->children.push_back(
      CallOf("current_setting", ConstantOf(Value::Text(name)), ConstantOf(Value::Bool(true))));
  set->children.push_back(ConstantOf(Value::Text("")));
  auto format = std::make_unique<expr::CoalesceExpr>(SqlType{t::kText});
  format->children.push_back(std::move(set));
  format->children.push_back(ConstantOf(Value::Text(is_zoned  ? "DD-MON-RR HH.MI.SSXFF AM TZR"
                                                    : is_date ? "DD-MON-RR"
                                                              : "DD-MON-RR HH.MI.SSXFF AM")));
  return format;
}

Result<ExprPtr> ToText(TypeRules& types, ExprPtr value) {
  constexpr int32_t kTypmodOffset = 4;
  value = WithoutVarchar(std::move(value));
  SqlType type = IsDate(*value) ? kDateType : types.BaseType(value->type);
  // A TIMESTAMP(0) is stored as a DATE is, but has the format of timestamps.
  if (type == kDateType && value->declared_type != nullptr &&
      value->declared_type->starts_with(kWholeSeconds)) {
    type = {t::kTimestamp};
  }
  const Kind kind = KindOf(types, *value);
  if (kind == Kind::kInterval) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("an interval as a text is not supported")
        .Hint("Take its parts with EXTRACT.");
  }
  if (value->type == SqlType{t::kBpchar}) {
    // Its length is not known, and PostgreSQL's cast would drop its blanks.
    auto same = std::make_unique<expr::CastExpr>(SqlType{t::kText}, expr::CastExpr::Method::kBinary,
                                                 /*is_explicit_in=*/false);
    same->children.push_back(std::move(value));
    return ExprPtr(std::move(same));
  }
  const Oid plain = kind == Kind::kFloat                    ? Oid{t::kFloat8}
                    : HasDate(kind) && kind != Kind::kZoned ? Oid{t::kTimestamp}
                    : HasDate(kind) || kind == Kind::kDecimal || kind == Kind::kBytes
                        ? type.oid
                        : Oid{t::kText};
  if (value->type.oid != plain) {
    HELIOS_TRY(value, types.Cast(std::move(value), {plain}, -1));
  }
  if (kind == Kind::kDecimal) return CallOf("pg_warehouse.oracle_number_text", std::move(value));
  if (kind == Kind::kFloat) {
    return CallOf("pg_warehouse.oracle_float_text", std::move(value),
                  ConstantOf(Value::Int4(type.oid == t::kFloat4 ? 9 : 17)));
  }
  if (HasDate(kind)) {
    return CallOf(kind == Kind::kZoned ? "pg_warehouse.oracle_write_zoned"
                                       : "pg_warehouse.oracle_write_local",
                  std::move(value), SessionFormatOf(types, type));
  }
  if (kind == Kind::kBytes) {
    return CallOf("upper", CallOf("encode", std::move(value), ConstantOf(Value::Text("hex"))));
  }
  if (kind == Kind::kBool) return CallOf("upper", std::move(value));
  // PostgreSQL drops the blanks at the end of a CHAR.
  if (type.oid != t::kBpchar || type.typmod < kTypmodOffset) return value;
  return CallOf("rpad", std::move(value), ConstantOf(Value::Int4(type.typmod - kTypmodOffset)));
}

Result<ExprPtr> FromText(TypeRules& types, ExprPtr value, SqlType target) {
  const Kind wanted = warehouse::KindOf(types, target.oid);
  HELIOS_TRY(value, types.Cast(std::move(value), {t::kText}, -1));
  if (wanted == Kind::kBytes) return CallOf("pg_warehouse.oracle_raw", std::move(value));
  if (wanted == Kind::kInteger || wanted == Kind::kDecimal) {
    return CallOf("pg_warehouse.oracle_number", std::move(value));
  }
  if (!HasDate(wanted)) return value;
  return ReadDateTime(types, std::move(value), SessionFormatOf(types, target), target.oid);
}

}  // namespace

bool IsText(const TypeRules& types, const expr::Expr& value) {
  return KindOf(types, value) == Kind::kText || warehouse::KnownText(value) != nullptr;
}

bool IsDate(const expr::Expr& value) {
  return value.type.oid == t::kDate || value.type == kDateType ||
         (value.type == SqlType{t::kTimestamp} && value.kind == expr::ExprKind::kParameter);
}

ExprPtr WithoutVarchar(ExprPtr value) {
  const bool is_relabeled = value->kind == expr::ExprKind::kCast &&
                            value->type == SqlType{t::kVarchar} &&
                            value->children[0]->type.oid == t::kText;
  return std::move(is_relabeled ? value->children[0] : value);
}

Result<ExprPtr> ReadDateTime(TypeRules& types, ExprPtr text, ExprPtr format, Oid target) {
  // A format with the whole year and the month does not ask the clock. So the call is folded.
  const std::string* const known = warehouse::KnownText(*format);
  const std::string upper = known == nullptr ? "" : AsciiUpper(*known);
  const auto has = [&upper](std::string_view part) { return upper.find(part) != upper.npos; };
  const bool is_whole = has("YYYY") && (has("MM") || has("MON")) && !has("\"");
  ExprPtr now = is_whole ? ConstantOf(Value::Bytes({t::kUnknown}, "2000-01-01"))
                         : CallOf("statement_timestamp");
  HELIOS_TRY(now, types.Cast(std::move(now), {t::kTimestamp}, -1));
  return CallOf(target == t::kTimestamptz ? "pg_warehouse.oracle_read_zoned"
                                          : "pg_warehouse.oracle_read_local",
                std::move(text), std::move(format), std::move(now));
}

Result<ExprPtr> Convert(TypeRules& types, ExprPtr value, SqlType target) {
  const int location = value->location;
  if (target != kDateType) target.typmod = -1;
  const Kind given = KindOf(types, *value), wanted = warehouse::KindOf(types, target.oid);
  const bool is_text = IsText(types, *value);
  if (given == Kind::kUnknown && !is_text) return types.Cast(std::move(value), target, location);
  if ((IsNumber(given) && HasDate(wanted)) || (HasDate(given) && IsNumber(wanted))) {
    return Numbered(932, IsNumber(given) ? "inconsistent datatypes: expected DATE got NUMBER"
                                         : "inconsistent datatypes: expected NUMBER got DATE");
  }
  if (wanted == Kind::kText && (given != Kind::kText || target.oid != t::kBpchar)) {
    HELIOS_TRY(value, ToText(types, std::move(value)));
  } else if (is_text && wanted != Kind::kText) {
    HELIOS_TRY(value, FromText(types, std::move(value), target));
  } else if (given == Kind::kBool && IsNumber(wanted)) {
    HELIOS_TRY(value, types.Cast(std::move(value), {t::kInt4}, location));
  } else if (IsNumber(given) && wanted == Kind::kBool) {
    HELIOS_TRY(value, types.Cast(std::move(value), {t::kNumeric}, location));
    HELIOS_TRY(value, types.Cast(CallOf("sign", std::move(value)), {t::kInt4}, location));
  } else if (target == kDateType && value->type != kDateType && HasDate(given)) {
    // A cast would round the fraction of a second.
    HELIOS_TRY(value, types.Cast(std::move(value), {t::kTimestamp}, location));
    value = CallOf("date_trunc", ConstantOf(Value::Text("second")), std::move(value));
  }
  if (target == kDateType) value->declared_type = nullptr;  // It may have been a TIMESTAMP(0).
  if (value->type.oid == target.oid && (target.typmod < 0 || value->type == target)) return value;
  return types.Cast(std::move(value), target, location);
}

Result<ExprPtr> ToWholeSeconds(TypeRules& types, ExprPtr value) {
  HELIOS_TRY(value, Convert(types, std::move(value), {t::kTimestamp}));
  HELIOS_TRY(value, types.Cast(std::move(value), kDateType, -1));
  return binder::WithDeclaredType(std::move(value), kWholeSeconds);
}

Result<ExprPtr> ToNumber(TypeRules& types, ExprPtr value) {
  if (IsNumber(KindOf(types, *value))) return value;
  return Convert(types, std::move(value), {t::kNumeric});
}

Result<ExprPtr> ConvertLike(TypeRules& types, ExprPtr value, const expr::Expr& model) {
  const Kind kind = KindOf(types, model);
  if (IsText(types, model)) return Convert(types, std::move(value), {t::kText});
  if (IsNumber(kind)) return ToNumber(types, std::move(value));
  if (kind == Kind::kUnknown || !IsText(types, *value)) return value;
  return Convert(types, std::move(value), IsDate(model) ? kDateType : types.BaseType(model.type));
}

void KeepTypeOfChoice(expr::Expr* choice) {
  bool has_only_dates = true, has_clob = false;
  for (size_t i = 0; i < choice->children.size(); ++i) {
    const expr::Expr& result = *choice->children[i];
    const bool is_condition =
        choice->kind == expr::ExprKind::kCase && i % 2 == 0 && i + 1 < choice->children.size();
    if (is_condition) continue;
    const bool is_constant = result.kind == expr::ExprKind::kConstant;
    has_only_dates &=
        IsDate(result) || (is_constant && expr::As<expr::ConstantExpr>(result).value.is_null());
    has_clob |= result.kind == expr::ExprKind::kColumn && result.type.oid == t::kText;
  }
  if (choice->type.oid == t::kTimestamp && has_only_dates) choice->type = kDateType;
  if (choice->type.oid == t::kText && !has_clob) choice->type = {t::kVarchar};
}

}  // namespace helios::sql::dialect::oracle
