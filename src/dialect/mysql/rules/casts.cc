#include "dialect/mysql/rules/casts.h"

#include <algorithm>
#include <unordered_map>

namespace helios::sql::mysql {

namespace {

namespace t = type_oid;

using expr::CastContext;

using expr::CastMethod;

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
    {t::kBpchar, t::kBytea, "mysql._bytes"},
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

}  // namespace

const expr::Cast* FindOwnCast(Oid source, Oid target) {
  // Enums have texts: CONCAT(state, '!').
  static const expr::Cast of_user{kInvalidOid, t::kText, CastContext::kImplicit, CastMethod::kText,
                                  nullptr};
  if (source >= kFirstUserOid && target == t::kText) return &of_user;
  static const std::unordered_map<uint64_t, expr::Cast> casts = MakeCasts();
  if (const auto own = casts.find(KeyOf(source, target)); own != casts.end()) return &own->second;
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

}  // namespace helios::sql::mysql
