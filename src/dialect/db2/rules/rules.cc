// Where DB2's meaning depends on types, and differs from PostgreSQL's.
#include <memory>
#include <utility>

#include "common/types/numeric/numeric.h"
#include "dialect/common/rules/converter.h"
#include "dialect/db2/db2.h"
#include "query/sql/resolve/type_rules.h"

namespace helios::sql::dialect::db2 {
namespace {

bool IsDateTimeType(Oid type) {
  return type == type_oid::kDate || type == type_oid::kTime || type == type_oid::kTimestamp ||
         type == type_oid::kTimestamptz;
}

// A literal that is to become a time may have DB2's dots.
void RespellDateTime(Oid target, expr::Expr* value) {
  if (!IsDateTimeType(target) || value->kind != expr::ExprKind::kConstant ||
      value->type.oid != type_oid::kUnknown) {
    return;
  }
  Value& literal = expr::As<expr::ConstantExpr>(*value).value;
  if (!literal.is_null()) literal = Value::Bytes(literal.type(), WithIsoTime(literal.bytes()));
}

// A CHAR as a text with its blanks, which PostgreSQL would drop.
Status KeepBlanks(binder::TypeRules& types, expr::ExprPtr* value) {
  constexpr int32_t kTypmodOffset = 4;
  constexpr Oid kParameters[] = {type_oid::kText, type_oid::kInt4};
  const SqlType type = (*value)->type;
  if (type.oid != type_oid::kBpchar || type.typmod < kTypmodOffset) return Status::Ok();
  HELIOS_TRY(expr::ExprPtr text, types.Cast(std::move(*value), {type_oid::kText}, -1));
  *value = warehouse::CallKernel(
      "rpad", kParameters, {type_oid::kText}, std::move(text),
      std::make_unique<expr::ConstantExpr>(Value::Int4(type.typmod - kTypmodOffset)));
  return Status::Ok();
}

class Db2Rules final : public binder::Rules {
 public:
  // A number with an exponent is a DOUBLE.
  Oid LiteralType(const ast::Constant& literal) const override {
    const bool has_exponent = literal.constant_kind == ast::ConstantKind::kFloat &&
                              literal.text.find_first_of("eE") != std::string::npos;
    return has_exponent ? Oid{type_oid::kFloat8} : Rules::LiteralType(literal);
  }

  Status AdaptOperands(binder::TypeRules& types, std::string_view name, expr::ExprPtr* left,
                       expr::ExprPtr* right) const override {
    if (left == nullptr || *left == nullptr) return Status::Ok();
    if (name == "||") {
      HELIOS_TRY(KeepBlanks(types, left));
      return KeepBlanks(types, right);
    }
    // DB2 gives digits of years, months and days here.
    if (name == "-" && IsDateTimeType((*left)->type.oid) && IsDateTimeType((*right)->type.oid)) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("the difference of two dates or times is not supported")
          .Hint("Subtract the results of DAYS.");
    }
    RespellDateTime((*left)->type.oid, right->get());
    RespellDateTime((*right)->type.oid, left->get());
    return Status::Ok();
  }

  // Digits that do not fit are cut off, not rounded.
  Result<expr::ExprPtr> Assign(binder::TypeRules& types, expr::ExprPtr value, SqlType type,
                               std::string_view column, int location) const override {
    namespace t = type_oid;
    constexpr Oid kParameters[] = {t::kNumeric, t::kInt4};
    RespellDateTime(type.oid, value.get());
    const Oid source = value->type.oid;
    const bool has_scale = type.oid == t::kNumeric && type.typmod >= 0;
    const bool is_integer = type.oid == t::kInt2 || type.oid == t::kInt4 || type.oid == t::kInt8;
    const bool may_have_more = source == t::kNumeric || source == t::kFloat4 ||
                               source == t::kFloat8 || (has_scale && source == t::kUnknown);
    if ((has_scale || is_integer) && may_have_more && value->type != type) {
      HELIOS_TRY(value, types.Cast(std::move(value), {t::kNumeric}, location));
      const Value scale = Value::Int4(has_scale ? NumericTypmodScale(type.typmod) : 0);
      value = warehouse::CallKernel("trunc", kParameters, {t::kNumeric}, std::move(value),
                                    std::make_unique<expr::ConstantExpr>(scale));
    }
    return Rules::Assign(types, std::move(value), type, column, location);
  }
};

}  // namespace

const binder::Rules& RulesOf() {
  static const Db2Rules rules;
  return rules;
}

}  // namespace helios::sql::dialect::db2
