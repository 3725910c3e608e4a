// What Snowflake's statements mean where Databricks' mean something else.
#include "common/base/ascii.h"
#include "common/types/numeric/numeric.h"
#include "dialect/common/rules/expression_rules.h"
#include "dialect/snowflake/parser/query_readers.h"
#include "dialect/snowflake/snowflake.h"
#include "query/sql/planner.h"

namespace helios::sql::dialect::snowflake {

namespace {

namespace t = type_oid;
using warehouse::Operands;

// Null: it is no constant, or NULL.
const Value* ConstantOf(const expr::Expr& value) {
  if (value.kind != expr::ExprKind::kConstant) return nullptr;
  const Value& constant = expr::As<expr::ConstantExpr>(value).value;
  return constant.is_null() ? nullptr : &constant;
}

class SnowflakeRules final : public warehouse::ExpressionRules {
 public:
  SnowflakeRules() : ExpressionRules(warehouse::Vendor::kSnowflake) {}

  std::string_view schema() const override { return kFormulaSchema; }
  // Sums are bigint, and joined texts have any length.
  SqlType WidenForRecursion(SqlType type) const override {
    if (type.oid == t::kInt2 || type.oid == t::kInt4) return {t::kInt8};
    return {type.oid == t::kVarchar ? Oid{t::kText} : type.oid};
  }

 private:
  const warehouse::Formulas& formulas() const override { return FormulasOf(); }

  Result<expr::ExprPtr> MakeOwnCall(binder::FormulaBinder& binder, std::string_view name,
                                    Operands arguments) const override {
    if (name == "_variable") return MakeVariable(binder, std::move(arguments[0]));
    if (name == "_setting") {
      const std::string* const setting = warehouse::KnownText(*arguments[0]);
      if (setting == nullptr || !setting->starts_with("snowflake."))
        return NeedsConstant("the name of a parameter");
      const std::string value = binder.planner().setting ? binder.planner().setting(*setting) : "";
      return std::make_unique<expr::ConstantExpr>(Value::Text(value.empty() ? "0" : value));
    }
    if (name == "_digits") return MakeNumber(binder, std::move(arguments));
    if (name == "_object_of_row") {
      for (size_t i = 0; i < arguments.size(); i += 2) {
        const std::string* const column = warehouse::KnownText(*arguments[i]);
        if (column != nullptr)
          arguments[i] = std::make_unique<expr::ConstantExpr>(Value::Text(SwapCase(*column)));
      }
      return MakeCall(binder, "object_construct", std::move(arguments), -1);
    }
    if (name != "object_insert")
      return ExpressionRules::MakeOwnCall(binder, name, std::move(arguments));
    const Value* const updates = ConstantOf(*arguments[3]);
    if (updates == nullptr) return NeedsConstant("the fourth argument of OBJECT_INSERT");
    const char* const formula = updates->As<uint8_t>() != 0 ? "_object_update" : "_object_add";
    arguments.pop_back();
    return MakeCall(binder, formula, std::move(arguments), -1);
  }

  Result<expr::ExprPtr> ToText(binder::FormulaBinder& binder, expr::ExprPtr value) const override {
    static constexpr std::pair<Oid, std::string_view> kFormats[] = {
        {t::kDate, "snowflake.date_output_format"},
        {t::kTime, "snowflake.time_output_format"},
        {t::kTimestamp, "snowflake.timestamp_ntz_output_format"},
        {t::kTimestamptz, "snowflake.timestamp_ltz_output_format"},
        {t::kTimestamptz, "snowflake.timestamp_tz_output_format"},
        {t::kTimestamptz, "snowflake.timestamp_output_format"}};
    for (const auto& [type, setting] : kFormats) {
      if (type != value->type.oid || !binder.planner().setting) continue;
      std::string format = binder.planner().setting(setting);
      if (format.empty() || EqualsIgnoringCase(format, "auto")) continue;
      return Call(
          binder, "to_char", std::move(value),
          expr::ExprPtr(std::make_unique<expr::ConstantExpr>(Value::Text(std::move(format)))));
    }
    return ExpressionRules::ToText(binder, std::move(value));
  }

  static Status NeedsConstant(std::string_view what) {
    return Error(ErrorCode::kInvalidParameterValue).Message("{} must be a constant", what);
  }

  // The session keeps the value, and tells its present type.
  static Result<expr::ExprPtr> MakeVariable(binder::FormulaBinder& binder, expr::ExprPtr name) {
    const std::string* const known = warehouse::KnownText(*name);
    if (known == nullptr) return NeedsConstant("the name of a variable");
    const auto& type_of = binder.planner().user_variable_type;
    const Oid type = type_of ? type_of(*known) : Oid{t::kText};
    constexpr Oid kName[] = {t::kText};
    if (type == t::kBytea)
      return warehouse::CallKernel("mysql.user_bytes", kName, {type}, std::move(name));
    return binder.types().Cast(
        warehouse::CallKernel("mysql.user_variable", kName, {t::kText}, std::move(name)), {type},
        -1);
  }

  // Of a value, a precision, a scale, and whether it is tried.
  static Result<expr::ExprPtr> MakeNumber(binder::FormulaBinder& binder, Operands arguments) {
    const Value *precision = ConstantOf(*arguments[1]), *scale = ConstantOf(*arguments[2]),
                *is_try = ConstantOf(*arguments[3]);
    if (precision == nullptr || scale == nullptr || is_try == nullptr) {
      return NeedsConstant("the precision and the scale of a number");
    }
    HELIOS_TRY(const int32_t typmod, NumericTypmod(precision->As<int32_t>(), scale->As<int32_t>()));
    return warehouse::Converter(binder.types(), warehouse::Vendor::kSnowflake)
        .To(std::move(arguments[0]), {t::kNumeric, typmod}, is_try->As<uint8_t>() != 0);
  }
};

}  // namespace

const binder::Rules& RulesOf() {
  static const SnowflakeRules rules;
  return rules;
}

}  // namespace helios::sql::dialect::snowflake
