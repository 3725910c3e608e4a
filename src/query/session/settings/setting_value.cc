#include "query/session/settings/setting_value.h"

#include <algorithm>

#include "common/types/datetime/datetime.h"
#include "common/types/text.h"

namespace helios::compute {

namespace ast = sql::ast;

namespace {

// A SET argument as the setting's text.
Result<std::string> SettingText(QueryRunner& runner, const ast::Expr& expr) {
  if (const auto* constant = ast::TryAs<ast::Constant>(&expr)) {
    switch (constant->constant_kind) {
      case ast::ConstantKind::kBoolean:
        return std::string(constant->bool_value ? "on" : "off");
      case ast::ConstantKind::kInteger:
        return std::to_string(constant->int_value);
      case ast::ConstantKind::kNull:
        return std::string();
      default:
        return constant->text;
    }
  }
  if (const auto* column = ast::TryAs<ast::ColumnRef>(&expr)) {
    return column->names.empty() ? std::string() : column->names.back();
  }
  if (const auto* minus = ast::TryAs<ast::Operator>(&expr); minus && minus->left == nullptr) {
    HELIOS_TRY(const std::string text, SettingText(runner, *minus->right));
    return "-" + text;
  }
  // SET TIME ZONE INTERVAL '-3' HOUR: an offset in hours.
  HELIOS_TRY(const Value value, runner.EvaluateScalar(expr, {type_oid::kInterval}));
  const auto interval = value.As<Interval>();
  return fmt::format("{}", static_cast<double>(interval.microseconds) / 3.6e9);
}

}  // namespace

Result<std::string> SettingValue(QueryRunner& runner, const ast::SetStatement& statement) {
  std::string value;
  for (size_t index = 0; index < statement.args.size(); ++index) {
    HELIOS_TRY(std::string part, SettingText(runner, *statement.args[index]));
    // A list of names keeps their quotes, so that SHOW search_path reads back.
    if (statement.name == "search_path" && !part.empty() &&
        !std::all_of(part.begin(), part.end(), [](char c) {
          return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_';
        })) {
      part = QuoteIdentifier(part);
    }
    value += (index == 0 ? "" : ", ") + part;
  }
  return value;
}

}  // namespace helios::compute
