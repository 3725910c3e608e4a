// Bound expressions as Snowflake and Databricks convert them.
#pragma once

#include "dialect/common/functions/formulas.h"
#include "query/sql/resolve/type_rules.h"

namespace helios::sql::dialect::warehouse {

enum class Kind : uint8_t {
  kUnknown,  // A text or NULL as it is written, and parameters without a type.
  kText,
  kBool,
  kInteger,
  kDecimal,
  kFloat,
  kDate,
  kTimestamp,
  kZoned,
  kTime,
  kInterval,
  kBytes,
  kJson,
  kArray,
  kOther,
};
Kind KindOf(const binder::TypeRules& types, Oid type);
inline bool IsNumber(Kind kind) { return kind >= Kind::kInteger && kind <= Kind::kFloat; }
inline bool HasDate(Kind kind) { return kind >= Kind::kDate && kind <= Kind::kZoned; }

// Null: it is no constant of a text, or NULL.
const std::string* KnownText(const expr::Expr& value);

// What texts and variants become unasked, where a function or a CASE wants it. Null: PostgreSQL's
// cast holds. The result lives for ever.
const expr::Cast* FindImplicitCast(Oid source, Oid target, Vendor vendor);

// Thread safety: none. Lifetime: `types` outlives it.
class Converter {
 public:
  Converter(binder::TypeRules& types, Vendor vendor) : types_(types), vendor_(vendor) {}

  Kind KindOf(const expr::Expr& value) const { return warehouse::KindOf(types_, value.type.oid); }
  // What the vendor calls TIMESTAMP.
  Oid timestamp_type() const {
    return vendor_ == Vendor::kSnowflake ? type_oid::kTimestamp : type_oid::kTimestamptz;
  }

  // As CAST does; 42846. `is_try`: a value that does not fit becomes NULL.
  Result<expr::ExprPtr> To(expr::ExprPtr value, SqlType target, bool is_try = false) const;
  // A number stays what it is.
  Result<expr::ExprPtr> ToNumber(expr::ExprPtr value) const;
  // Whether To does something else than PostgreSQL's cast.
  bool DiffersFromPostgreSql(Kind source, Kind target) const;

 private:
  // A fraction that becomes a whole number: Snowflake rounds halves up, and Databricks cuts.
  Result<expr::ExprPtr> WithoutFraction(expr::ExprPtr value) const;

  binder::TypeRules& types_;
  const Vendor vendor_;
};

// Requires: the registry has the function for exactly the types of the arguments.
expr::ExprPtr CallKernel(std::string_view name, std::span<const Oid> parameters, SqlType result,
                         expr::ExprPtr first, expr::ExprPtr second = nullptr);

}  // namespace helios::sql::dialect::warehouse
