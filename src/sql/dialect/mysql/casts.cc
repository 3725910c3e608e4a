#include "sql/dialect/mysql/casts.h"

#include <algorithm>
#include <charconv>
#include <unordered_map>

#include "base/ascii.h"
#include "types/datetime/mysql_text.h"
#include "types/datetime/zone.h"
#include "types/io.h"
#include "types/numeric/numeric.h"

namespace helios::sql::mysql {

namespace {

namespace t = type_oid;
using binder::TypeRules;
using expr::CastContext;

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
// What has a text can be one unasked.
constexpr Oid kWithText[] = {t::kInt2,      t::kInt4,        t::kInt8, t::kFloat4,   t::kFloat8,
                             t::kNumeric,   t::kDate,        t::kTime, t::kInterval, t::kUuid,
                             t::kTimestamp, t::kTimestamptz, t::kJson, t::kJsonb};

uint64_t KeyOf(Oid source, Oid target) { return uint64_t{source} << 32 | target; }

std::unordered_map<uint64_t, expr::Cast> MakeCasts() {
  std::unordered_map<uint64_t, expr::Cast> casts;
  const auto add = [&casts](const CastByFunction& cast, CastContext context) {
    const Oid arguments[] = {cast.source};
    const expr::ScalarFunction* const function = expr::FindFunction(cast.function, arguments);
    HELIOS_CHECK(function != nullptr && function->result == cast.target);
    casts[KeyOf(cast.source, cast.target)] = {cast.source, cast.target, context,
                                              CastMethod::kFunction, function};
  };
  for (const CastByFunction& cast : kByFunction) add(cast, CastContext::kImplicit);
  for (const CastByFunction& cast : kWritten) add(cast, CastContext::kExplicit);
  for (const Oid source : kWithText) {
    casts[KeyOf(source, t::kText)] = {source, t::kText, CastContext::kImplicit, CastMethod::kText,
                                      nullptr};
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

// Whole numbers and fractions keep all their digits; what is none is a double.
Value NumberOf(std::string_view text) {
  while (text.starts_with(' ')) text.remove_prefix(1);
  while (text.ends_with(' ')) text.remove_suffix(1);
  int64_t whole = 0;
  const char* const end = text.data() + text.size();
  const auto read = std::from_chars(text.data(), end, whole);
  if (read.ec == std::errc() && read.ptr == end) {
    return whole == static_cast<int32_t>(whole) ? Value::Int4(static_cast<int32_t>(whole))
                                                : Value::Int8(whole);
  }
  const bool is_plain =
      !text.empty() && text.find_first_not_of("+-.0123456789") == std::string_view::npos;
  if (is_plain) {
    if (const Result<Numeric> number = Numeric::Parse(text); number.ok()) {
      return Value::Bytes({t::kNumeric}, number->Encode());
    }
  }
  double value = 0;
  std::from_chars(text.data(), end, value);
  return Value::Float8(value);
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

std::string QuotedInJson(std::string_view text) {
  std::string quoted = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') quoted += '\\';
    if (static_cast<uint8_t>(c) < 0x20) {
      quoted += fmt::format("\\u{:04x}", static_cast<int>(c));
    } else {
      quoted += c;
    }
  }
  return quoted + '"';
}

// The label of an enum that the text means, whatever its case. Nothing: there is none.
std::optional<std::string> FindLabel(const TypeRules& types, Oid type, std::string_view text) {
  for (const int64_t key : types.lookup()->EnumKeys(type)) {
    std::optional<std::string> label = types.lookup()->EnumLabel(type, key);
    if (label.has_value() && EqualsIgnoringCase(*label, text)) return label;
  }
  return std::nullopt;
}

// A text that is to be compared with a value of another type.
Result<ExprPtr> AdaptText(TypeRules& types, ExprPtr text, Oid other) {
  const int location = text->location;
  const std::string bytes = ConstantOf(*text)->bytes();
  if (IsClock(other) || other == t::kBytea) return text;
  if (IsDay(other)) {
    auto day = DayOf(types, bytes, other);
    if (!day.ok()) return binder::AtLocation(std::move(day).status(), location);
    return MakeConstant(std::move(*day), location);
  }
  if (IsNumber(NumberTypeOf(other))) return MakeConstant(NumberOf(bytes), location);
  if (other == t::kJson || other == t::kJsonb) {
    HELIOS_TRY(Value json, ParseTextValue({other}, QuotedInJson(bytes), types.format()));
    return MakeConstant(std::move(json), location);
  }
  if (!types.lookup()->EnumKeys(other).empty()) {
    const std::optional<std::string> label = FindLabel(types, other, bytes);
    // Labels are compared as texts. If there is none, no value is equal.
    if (!label.has_value()) return text;
    return MakeConstant(Value::Text(*label), location);
  }
  // A UUID or an address, as users of PostgreSQL have them.
  return types.Cast(std::move(text), {other, -1}, location);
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

Oid ComparedAs(Oid left, Oid right) {
  if (left == right || left == t::kUnknown || right == t::kUnknown) return kInvalidOid;
  if (IsText(left)) std::swap(left, right);
  if (IsText(right)) {
    if (IsText(left)) return kInvalidOid;
    if (IsDay(left)) return t::kTimestamp;
    if (IsClock(left)) return t::kInterval;
    if (left == t::kBytea) return t::kBytea;
    return IsNumber(NumberTypeOf(left)) ? Oid{t::kFloat8} : Oid{t::kText};
  }
  // PostgreSQL compares days with days, and numbers with numbers.
  if ((IsDay(left) || IsClock(left)) == (IsDay(right) || IsClock(right)) && left != t::kBool &&
      right != t::kBool && left != t::kBytea && right != t::kBytea) {
    return kInvalidOid;
  }
  const Oid l = NumberTypeOf(left), r = NumberTypeOf(right);
  if (!IsNumber(l) || !IsNumber(r)) return kInvalidOid;
  return l == t::kFloat8 || r == t::kFloat8     ? Oid{t::kFloat8}
         : l == t::kNumeric || r == t::kNumeric ? Oid{t::kNumeric}
                                                : Oid{t::kInt8};
}

Status AdaptConstant(TypeRules& types, const expr::Expr& other, ExprPtr* expr) {
  const Value* const value = ConstantOf(**expr);
  const Oid wanted = types.BaseType(other.type.oid);
  const Oid type = (*expr)->type.oid;
  if (value == nullptr || wanted == t::kUnknown || ConstantOf(other) != nullptr)
    return Status::Ok();
  if (type == t::kText && !IsText(wanted)) {
    HELIOS_TRY(*expr, AdaptText(types, std::move(*expr), wanted));
    return Status::Ok();
  }
  const int location = (*expr)->location;
  if (type == t::kBool && wanted != t::kBool && IsNumber(NumberTypeOf(wanted))) {
    *expr = MakeConstant(Value::Int4(value->As<uint8_t>() != 0 ? 1 : 0), location);
  } else if (type == t::kInt4 && wanted == t::kBool) {
    const int32_t number = value->As<int32_t>();
    if (number == 0 || number == 1) *expr = MakeConstant(Value::Bool(number == 1), location);
  } else if (type != t::kJsonb && wanted == t::kJsonb) {
    HELIOS_TRY(const std::string text, FormatTextValue(*value, types.format()));
    HELIOS_TRY(Value json, ParseTextValue({t::kJsonb}, text, types.format()));
    *expr = MakeConstant(std::move(json), location);
  }
  return Status::Ok();
}

}  // namespace helios::sql::mysql
