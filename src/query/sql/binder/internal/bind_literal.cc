// Expressions that see no columns: literals, parameters and values of the session.
#include "common/base/error_reasons.h"
#include "query/sql/binder/internal/calls.h"
#include "query/sql/binder/internal/expr_binder.h"
#include "query/sql/resolve/expr_rules.h"

namespace helios::sql::binder {

namespace t = type_oid;

namespace {

// As the type of the literal reads it.
std::string TextOf(const ast::Constant& constant) {
  if (constant.constant_kind == ast::ConstantKind::kInteger) {
    return std::to_string(constant.int_value);
  }
  if (constant.constant_kind != ast::ConstantKind::kBoolean) return constant.text;
  return constant.bool_value ? "1" : "0";
}

Result<Value> ValueOf(const ast::Constant& constant, Oid type, const TextFormat& format) {
  using Kind = ast::ConstantKind;
  const Kind kind = constant.constant_kind;
  if (kind == Kind::kNull) return Value::Null({type, -1});
  if (kind == Kind::kInteger && type == t::kInt4) return Value::Int4(constant.int_value);
  if (kind == Kind::kBoolean && type == t::kBool) return Value::Bool(constant.bool_value);
  if (type == t::kUnknown) return Value::Bytes({t::kUnknown, -1}, TextOf(constant));
  return ParseTextValue({type, -1}, TextOf(constant), format);
}

}  // namespace

Result<ExprPtr> BindConstant(BindContext& context, const ast::Constant& constant) {
  const TypeRules& types = context.types();
  auto value = ValueOf(constant, types.rules().LiteralType(constant), types.format());
  if (!value.ok()) return AtLocation(std::move(value).status(), constant.location);
  const ExprRules* const rules =
      value->type().oid == t::kText ? ExprRulesOf(types.rules()) : nullptr;
  context.has_collate() |= rules != nullptr;
  ExprPtr result = rules == nullptr ? std::make_unique<expr::ConstantExpr>(std::move(*value))
                                    : std::make_unique<CollatedLiteral>(std::move(*value),
                                                                        rules->text_collation());
  result->location = constant.location;
  return result;
}

Result<ExprPtr> BindParameter(BindContext& context, const ast::Parameter& parameter) {
  if (const auto* const given = context.formula_arguments()) {
    HELIOS_CHECK(static_cast<size_t>(parameter.number) <= given->size());
    return (*given)[parameter.number - 1]->Clone();
  }
  if (parameter.number < 1 || parameter.number > 65535) {
    return Error(ErrorCode::kUndefinedParameter, ErrorReason::kUnknownParameter)
        .Message("there is no parameter ${}", parameter.number)
        .Position(PositionOf(parameter.location));
  }
  const size_t slot = static_cast<size_t>(parameter.number) - 1;
  std::vector<Oid>& types = context.parameters().types;
  if (slot >= types.size()) types.resize(slot + 1, t::kUnknown);
  const bool may_be_text =
      types[slot] == t::kUnknown || context.types().Category(types[slot]) == TypeCategory::kString;
  context.has_collate() |= may_be_text && ExprRulesOf(context.rules()) != nullptr;
  auto result =
      std::make_unique<expr::ParameterExpr>(static_cast<uint32_t>(slot), SqlType{types[slot], -1});
  result->location = parameter.location;
  ExprPtr typed = context.types().Typed(std::move(result));
  // Values of functions' variables have passed the conditions of their domains.
  const bool is_of_client = context.planner().variables == nullptr;
  return is_of_client ? context.types().AskDomains(std::move(typed)) : std::move(typed);
}

Result<ExprPtr> BindSqlValue(BindContext& context, const ast::SqlValue& value) {
  using Kind = ast::SqlValueKind;
  const auto call = [&](const char* name) {
    return MakeFunction(context, name, {}, value.location);
  };
  const auto now_as = [&](Oid type) -> Result<ExprPtr> {
    HELIOS_TRY(ExprPtr now, call("now"));
    const int32_t typmod = value.precision > 6 ? 6 : value.precision;
    return context.types().Cast(std::move(now), {type, typmod}, value.location);
  };
  switch (value.value) {
    case Kind::kCurrentDate:
      return now_as(t::kDate);
    case Kind::kCurrentTime:
      return now_as(t::kTimetz);
    case Kind::kCurrentTimestamp:
      return now_as(t::kTimestamptz);
    case Kind::kLocalTime:
      return now_as(t::kTime);
    case Kind::kLocalTimestamp:
      return now_as(t::kTimestamp);
    case Kind::kCurrentRole:
    case Kind::kCurrentUser:
    case Kind::kUser:
      return call("current_user");
    case Kind::kSessionUser:
      return call("session_user");
    case Kind::kCurrentCatalog:
      return call("current_database");
    case Kind::kCurrentSchema:
      return call("current_schema");
  }
  HELIOS_CHECK(false);
  __builtin_unreachable();
}

}  // namespace helios::sql::binder
