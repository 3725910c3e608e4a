#include "sql/dialect/mysql/casts.h"

#include <algorithm>
#include <unordered_map>

#include "base/ascii.h"
#include "types/datetime/mysql_text.h"
#include "types/datetime/zone.h"
#include "types/io.h"

namespace helios::sql::mysql {

namespace {

namespace t = type_oid;
using binder::TypeRules;
using expr::CastContext;
using expr::CastExpr;
using expr::CastMethod;
using expr::ExprPtr;

// --- the table of casts

// By one of MySQL's functions.
struct CastByFunction {
  Oid source, target;
  std::string_view function;
};
constexpr CastByFunction kByFunction[] = {
    {t::kBool, t::kInt4, "int4"},
    {t::kBool, t::kInt8, "mysql.int8_of"},
    {t::kBool, t::kText, "mysql.text_of"},
    {t::kText, t::kFloat8, "mysql.to_double"},
    {t::kText, t::kDate, "mysql.date_of"},
    {t::kText, t::kTimestamp, "mysql.timestamp_of"},
    {t::kText, t::kInterval, "mysql.time_of"},
    {t::kDate, t::kInt8, "mysql.int8_of"},
    {t::kTime, t::kInt8, "mysql.int8_of"},
    {t::kTimestamp, t::kInt8, "mysql.int8_of"},
    {t::kBytea, t::kInt8, "mysql.int8_of"},
    {t::kBytea, t::kText, "mysql.text_of"},
    {t::kTimestamptz, t::kTimestamp, "timestamp"},
};
// Only where they are written: CAST('12 apples' AS SIGNED).
constexpr CastByFunction kWritten[] = {
    {t::kText, t::kInt8, "mysql.to_int8"},
    {t::kText, t::kNumeric, "mysql.to_numeric"},
};
// What has a text can be one unasked, and a binary string too.
constexpr Oid kWithText[] = {t::kInt2,      t::kInt4,        t::kInt8, t::kFloat4,   t::kFloat8,
                             t::kNumeric,   t::kDate,        t::kTime, t::kInterval, t::kUuid,
                             t::kTimestamp, t::kTimestamptz, t::kJson, t::kJsonb,    t::kBit};
// By the functions that convert a value of any type.
constexpr CastByFunction kOfAnyType[] = {
    {t::kBool, t::kBytea, "mysql._bytes"},    {t::kBool, t::kNumeric, "mysql._decimal"},
    {t::kBool, t::kFloat8, "mysql._double"},  {t::kBit, t::kInt8, "mysql._integer"},
    {t::kBit, t::kNumeric, "mysql._decimal"}, {t::kBit, t::kFloat8, "mysql._double"},
};

uint64_t KeyOf(Oid source, Oid target) { return uint64_t{source} << 32 | target; }

std::unordered_map<uint64_t, expr::Cast> MakeCasts() {
  std::unordered_map<uint64_t, expr::Cast> casts;
  const auto add = [&casts](const CastByFunction& cast, CastContext context) {
    const Oid arguments[] = {cast.source};
    const Oid any[] = {t::kAny};
    const expr::ScalarFunction* function = expr::FindFunction(cast.function, arguments);
    if (function == nullptr) function = expr::FindFunction(cast.function, any);
    HELIOS_CHECK(function != nullptr && function->result == cast.target);
    casts[KeyOf(cast.source, cast.target)] = {cast.source, cast.target, context,
                                              CastMethod::kFunction, function};
  };
  for (const CastByFunction& cast : kByFunction) add(cast, CastContext::kImplicit);
  for (const CastByFunction& cast : kWritten) add(cast, CastContext::kExplicit);
  for (const CastByFunction& cast : kOfAnyType) add(cast, CastContext::kImplicit);
  for (const Oid source : kWithText) {
    add({source, t::kText, "mysql._text"}, CastContext::kImplicit);
    add({source, t::kBytea, "mysql._bytes"}, CastContext::kImplicit);
  }
  casts[KeyOf(t::kText, t::kBytea)] = {t::kText, t::kBytea, CastContext::kImplicit,
                                       CastMethod::kBinary, nullptr};
  return casts;
}

bool IsText(Oid type) {
  return type == t::kText || type == t::kVarchar || type == t::kBpchar || type == t::kName;
}
bool IsDay(Oid type) {
  return type == t::kDate || type == t::kTimestamp || type == t::kTimestamptz;
}
bool IsClock(Oid type) { return type == t::kTime || type == t::kInterval; }

// --- constants

const Value* ConstantOf(const expr::Expr& expr) {
  if (expr.kind != expr::ExprKind::kConstant) return nullptr;
  const Value& value = expr::As<expr::ConstantExpr>(expr).value;
  return value.is_null() ? nullptr : &value;
}

ExprPtr MakeConstant(Value value, int location) {
  auto constant = std::make_unique<expr::ConstantExpr>(std::move(value));
  constant->location = location;
  return constant;
}

Error NotADate(std::string_view text, Oid type) {
  return Error(ErrorCode::kInvalidDatetimeFormat)
      .Message("Incorrect {} value: '{}'", type == t::kDate ? "DATE" : "DATETIME", text);
}

// As a date if both are one, else with its time.
Result<Value> DayOf(const TypeRules& types, std::string_view text, Oid type) {
  const std::optional<MySqlDateTime> read = ReadMySqlDateTime(text);
  if (!read.has_value()) return NotADate(text, type);
  if (type == t::kDate && !read->has_time) {
    return Value::Fixed({t::kDate}, DateFromTimestamp(read->timestamp));
  }
  if (type != t::kTimestamptz) return Value::Fixed({t::kTimestamp}, read->timestamp);
  const TimeZone* const zone = types.format().zone;
  HELIOS_TRY(const int64_t utc,
             TimestamptzFromTimestamp(read->timestamp, zone == nullptr ? TimeZone::Utc() : *zone));
  return Value::Fixed({t::kTimestamptz}, utc);
}

// The label of an enum that the text means, whatever its case. Nothing: there is none.
std::optional<std::string> FindLabel(const TypeRules& types, Oid type, std::string_view text) {
  for (const int64_t key : types.lookup()->EnumKeys(type)) {
    std::optional<std::string> label = types.lookup()->EnumLabel(type, key);
    if (label.has_value() && EqualsIgnoringCase(*label, text)) return label;
  }
  return std::nullopt;
}

}  // namespace

const expr::Cast* FindOwnCast(Oid source, Oid target) {
  // Enums have texts: CONCAT(state, '!').
  static const expr::Cast of_user{kInvalidOid, t::kText, CastContext::kImplicit, CastMethod::kText,
                                  nullptr};
  if (source >= kFirstUserOid && target == t::kText) return &of_user;
  static const std::unordered_map<uint64_t, expr::Cast> casts = MakeCasts();
  const Oid known_source = IsText(source) ? Oid{t::kText} : source;
  if (known_source == target) return nullptr;
  const auto found = casts.find(KeyOf(known_source, target));
  return found == casts.end() ? nullptr : &found->second;
}

Oid NumberTypeOf(Oid type) {
  switch (type) {
    case t::kBool:
    case t::kInt2:
    case t::kInt4:
    case t::kInt8:
    case t::kDate:
    case t::kTime:
    case t::kTimestamp:
    case t::kBytea:
      return t::kInt8;
    case t::kText:
    case t::kVarchar:
    case t::kBpchar:
    case t::kName:
    case t::kFloat4:
    case t::kFloat8:
      return t::kFloat8;
    default:
      return type;
  }
}

bool IsNumber(Oid type) { return type == t::kInt8 || type == t::kNumeric || type == t::kFloat8; }

namespace {

// By the input function of the type, which refuses what it cannot read.
ExprPtr ReadText(ExprPtr text, SqlType type) {
  auto cast = std::make_unique<CastExpr>(type, CastExpr::Method::kText, /*is_explicit=*/false);
  cast->location = text->location;
  cast->children.push_back(std::move(text));
  return cast;
}

Result<ExprPtr> StoreText(TypeRules& types, ExprPtr value, Oid type, bool is_strict) {
  const int location = value->location;
  const Value* const constant = ConstantOf(*value);
  if (constant != nullptr && IsDay(type)) {
    auto day = DayOf(types, constant->bytes(), type);
    if (day.ok()) return MakeConstant(std::move(*day), location);
    return binder::AtLocation(std::move(day).status(), location);
  }
  if (const auto label =
          constant == nullptr ? std::nullopt : FindLabel(types, type, constant->bytes())) {
    value = MakeConstant(Value::Text(*label), location);
  }
  switch (type) {
    case t::kInt2:
    case t::kInt4:
    case t::kInt8:
      if (is_strict) return ReadText(std::move(value), {t::kNumeric});  // 1.5 is 2.
      return types.Cast(std::move(value), {t::kNumeric, -1}, location);
    case t::kNumeric:
    case t::kFloat4:
    case t::kFloat8:
      if (is_strict) return ReadText(std::move(value), {type});
      return types.Cast(std::move(value), {t::kNumeric, -1}, location);
    case t::kBytea:
      return types.CoerceArgument(std::move(value), type);
    case t::kBool:
    case t::kDate:
    case t::kTime:
    case t::kTimestamp:
    case t::kTimestamptz:
    case t::kInterval:
      return ReadText(std::move(value), {type});
    default:
      return types.Cast(std::move(value), {type, -1}, location);
  }
}

}  // namespace

Result<ExprPtr> Store(TypeRules& types, ExprPtr value, SqlType column_type, bool is_strict) {
  const Oid source = types.BaseType(value->type.oid);
  const Oid type = types.BaseType(column_type.oid);
  if (source == type || source == t::kUnknown || IsText(type)) return value;
  if (IsText(source)) return StoreText(types, std::move(value), type, is_strict);
  const int location = value->location;
  const Oid number = NumberTypeOf(source);
  if (IsNumber(source) || source == t::kInt2 || source == t::kInt4 || source == t::kFloat4) {
    if (type == t::kBool) return types.rules().Condition(types, std::move(value), "assignment");
    if (IsDay(type) || IsClock(type)) {
      HELIOS_TRY(value, types.CoerceArgument(std::move(value), t::kText));  // 20240131
      return ReadText(std::move(value), {type});
    }
  }
  const bool becomes_number = IsNumber(NumberTypeOf(type)) && !IsDay(type) && !IsClock(type);
  if (IsNumber(number) && becomes_number && (source == t::kBool || source == t::kBytea)) {
    return types.Cast(std::move(value), {number, -1}, location);
  }
  return value;
}

}  // namespace helios::sql::mysql
