// Commands of ALTER TABLE that leave the rows alone: hints for ANALYZE, declared types, UNLOGGED.

#include <algorithm>

#include "common/catalog/column_options.h"
#include "query/ddl/tables/alter_table.h"
#include "query/session/queries/query_runner.h"
#include "query/sql/stored/warehouse_tables.h"

namespace helios::compute {

namespace ast = sql::ast;

namespace {

Status CheckOption(const ast::Option& option) {
  if (option.name != catalog::kDistinctOption && option.name != catalog::kInheritedDistinctOption) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("unrecognized parameter \"{}\"", option.name);
  }
  const std::optional<double> count = catalog::ParseDistinct(option.text);
  if (!count.has_value()) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("invalid value for floating point option \"{}\": {}", option.name, option.text);
  }
  if (*count >= -1) return Status::Ok();
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("value {} out of bounds for option \"{}\"", option.text, option.name);
}

}  // namespace

Status TableAlteration::SetColumnOptions(const ast::AlterCommand& command) {
  HELIOS_TRY(catalog::Column* const column, Column(command.name));
  for (const ast::Option& option : command.options) {
    if (command.action == ast::AlterAction::kResetColumnOptions) {
      column->options.erase(option.name);
    } else if (option.name == sql::kDeclaredTypeOption) {
      column->declared_type = option.text;
    } else {
      HELIOS_TRY(CheckOption(option));
      column->options[option.name] = option.text;
    }
  }
  return Status::Ok();
}

Status TableAlteration::SetStatistics(const ast::AlterCommand& command) {
  constexpr int64_t kTargetMax = 10'000;
  if (command.number < -1) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("statistics target {} is too low", command.number);
  }
  if (command.name.empty()) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("cannot refer to non-index column by number");
  }
  if (command.number > kTargetMax) {
    runner_.state().SendNotice(Notice::Severity::kWarning, "22023",
                               fmt::format("lowering statistics target to {}", kTargetMax));
  }
  HELIOS_TRY(catalog::Column* const column, Column(command.name));
  column->statistics_target = static_cast<int16_t>(std::min<int64_t>(command.number, kTargetMax));
  return Status::Ok();
}

Status TableAlteration::SetLogged(bool is_logged) {
  if (table_->temporary) {
    return Error(ErrorCode::kInvalidTableDefinition)
        .Message("cannot change logged status of table \"{}\" because it is temporary",
                 table_->name);
  }
  table_->unlogged = !is_logged;
  return Status::Ok();
}

}  // namespace helios::compute
