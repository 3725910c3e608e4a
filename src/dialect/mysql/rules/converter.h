// Bound expressions as MySQL sees them: any value can become one of any other type.
#pragma once

#include <optional>
#include <vector>

#include "dialect/mysql/modes.h"
#include "dialect/mysql/rules/labels.h"
#include "query/sql/resolve/type_rules.h"

namespace helios::sql::mysql {

using expr::ExprPtr;
using Operands = std::vector<ExprPtr>;

enum class ValueKind : uint8_t {
  kUnknown,  // NULL, and parameters without a type.
  kInteger,  // Also conditions and BIT.
  kDecimal,
  kDouble,
  kText,
  kBytes,
  kEnum,
  kDate,
  kDateTime,
  kTime,
  kJson,
  kOther,  // What only PostgreSQL has, and vectors.
};
ValueKind KindOfType(const binder::TypeRules& types, Oid type);
inline bool IsNumeric(ValueKind kind) {
  return kind == ValueKind::kInteger || kind == ValueKind::kDecimal || kind == ValueKind::kDouble;
}
inline bool HasDate(ValueKind kind) {
  return kind == ValueKind::kDate || kind == ValueKind::kDateTime;
}
// Of bigint, numeric and double precision, the one that holds both.
Oid WiderNumber(Oid left, Oid right);

// Null: it is no constant, or NULL.
const Value* KnownValue(const expr::Expr& value);
std::optional<int64_t> KnownInteger(const expr::Expr& value);
std::optional<std::string_view> KnownText(const expr::Expr& value);

// The least number of digits in its text. 0: it has no ZEROFILL.
uint8_t ZeroFillOf(const expr::Expr& value);
// Requires: it has ZEROFILL.
ExprPtr ZeroFilledText(ExprPtr number);

// --- digits behind the point, which a type's modifier holds. MySQL shows each value with them all.

inline constexpr int kUnknownDigits = -1;
// Of a decimal, or of the seconds of a time.
int DigitsOf(const expr::Expr& value);
// The greater one; unknown if one is.
int MoreDigits(int left, int right);
// Says that all values have so many. Other types than numeric and those of times stay as they are.
SqlType WithDigits(Oid type, int digits);
ExprPtr WithDigits(ExprPtr value, int digits);
// Rounds the values, or fills them up.
ExprPtr RoundTo(ExprPtr value, int digits);

// A quotient has more digits than it shows, which further arithmetic sees: 1 / 3 * 3 is 1.0000.
ExprPtr ShowQuotient(ExprPtr quotient, int digits);
bool IsShownQuotient(const expr::Expr& value);
// With all its digits, if it is one.
ExprPtr Unrounded(ExprPtr value);

// Makes the parts of one call or operator. Lifetime: `types` outlives it.
class Converter {
 public:
  // Requires: `types` has MySQL's rules.
  Converter(binder::TypeRules& types, Modes modes, int location)
      : types_(types), modes_(modes), location_(location) {}

  binder::TypeRules& types() const { return types_; }
  Modes modes() const { return modes_; }
  ValueKind KindOf(const expr::Expr& value) const { return KindOfType(types_, value.type.oid); }
  // Of its domain's base type. A literal of PostgreSQL's text is a text.
  Result<ExprPtr> Plain(ExprPtr value) const;

  // `target`: bigint, numeric, double precision, text, bytea, date, timestamp, timestamptz,
  // interval, jsonb or vector. To jsonb, a text becomes a string.
  Result<ExprPtr> To(ExprPtr value, Oid target) const;
  // As what arithmetic takes it: bigint, numeric or double precision.
  Oid NumberType(const expr::Expr& value) const;
  // The place of its label, or a bit for each of its members.
  Result<ExprPtr> NumberOf(ExprPtr value, Labels labels) const;
  // Its 64 bits, as a bigint.
  Result<ExprPtr> ToBits(ExprPtr value) const;
  // A BIGINT UNSIGNED of these bits.
  ExprPtr Unsigned(ExprPtr bits) const;
  // JSON, of which a text is the written form.
  Result<ExprPtr> ToDocument(ExprPtr value) const;

  // Requires: the registry has the function for exactly these types, or for any.
  ExprPtr Call(std::string_view name, Operands arguments) const;
  template <typename... Rest>
  ExprPtr Call(std::string_view name, ExprPtr first, Rest... rest) const {
    Operands arguments;
    arguments.push_back(std::move(first));
    (arguments.push_back(std::move(rest)), ...);
    return Call(name, std::move(arguments));
  }
  // Requires: PostgreSQL has it for operands of exactly this one type. `left` null: a prefix.
  ExprPtr Apply(std::string_view op, ExprPtr left, ExprPtr right) const;
  ExprPtr Constant(Value value) const;

 private:
  // To a type that the kernels of conversions know, without a loss on the way to `target`.
  Result<ExprPtr> Simplify(ExprPtr value, Oid target) const;
  Result<ExprPtr> PlaceOfLabel(ExprPtr label, const std::vector<std::string>& texts) const;
  Result<ExprPtr> ToNumber(ExprPtr value, Oid target) const;

  binder::TypeRules& types_;
  const Modes modes_;
  const int location_;
};

}  // namespace helios::sql::mysql
