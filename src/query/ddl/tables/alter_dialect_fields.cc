// Commands of ALTER TABLE for fields that PostgreSQL lacks: names of defaults, disabled
// constraints, and local names of indexes.
#include <algorithm>

#include "common/base/error_reasons.h"
#include "common/catalog/field_options.h"
#include "query/ddl/tables/alter_table.h"
#include "query/sql/dialect_registry.h"

namespace helios::compute {

namespace ast = sql::ast;

Status TableAlteration::ApplyDialectCommand(const ast::AlterCommand& command) {
  switch (command.action) {
    case ast::AlterAction::kNameDefault: {
      HELIOS_TRY(catalog::Column* const column, Column(command.name));
      column->default_name = command.word;
      column->default_source = command.source;
      return Status::Ok();
    }
    case ast::AlterAction::kEnableConstraint:
    case ast::AlterAction::kDisableConstraint:
      return SwitchConstraint(command.name, command.action == ast::AlterAction::kEnableConstraint);
    case ast::AlterAction::kRenameIndex:
      return RenameIndex(command);
    default:
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("this form of ALTER TABLE is not supported");
  }
}

Status TableAlteration::SwitchConstraint(const std::string& name, bool is_enforced) {
  const auto constraint = std::ranges::find(table_->constraints, name, &catalog::Constraint::name);
  if (constraint == table_->constraints.end()) {
    return Error(ErrorCode::kUndefinedObject, ErrorReason::kUnknownConstraint)
        .Message("constraint \"{}\" of relation \"{}\" does not exist", name, table_->name);
  }
  if (constraint->enforced == is_enforced) return Status::Ok();
  if (constraint->kind != catalog::ConstraintKind::kCheck &&
      constraint->kind != catalog::ConstraintKind::kForeignKey) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("disabling a primary key or unique constraint is not supported");
  }
  constraint->enforced = is_enforced;
  constraint->validated = false;
  return Status::Ok();
}

Status TableAlteration::RenameIndex(const ast::AlterCommand& command) {
  const catalog::Object* const found = editor_.current().FindRelation(table_->schema, command.name);
  if (found == nullptr || std::ranges::count(table_->indexes, found->oid) == 0) {
    return Error(ErrorCode::kUndefinedObject, ErrorReason::kUnknownIndex)
        .Message("index \"{}\" does not exist", command.name);
  }
  auto index = editor_.Copy<catalog::Index>(found->oid);
  HELIOS_TRY(builder_.NameLocally(command.local_name, index.get()));
  for (catalog::Constraint& key : table_->constraints) {
    if (key.oid == index->constraint) key.name = index->name;
  }
  editor_.Put(std::move(index));
  return Status::Ok();
}

Status TableAlteration::ResetOption(const std::string& name) {
  const sql::DialectParts* const dialect = sql::DialectOfView(*table_);
  if (dialect != nullptr && dialect->marks.view_option == name) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("cannot reset parameter \"{}\" of an existing view", name)
        .Detail("A dump needs it to give the view the rules of {}.", table_->view_dialect);
  }
  table_->options.erase(name);
  if (name == catalog::kDefaultCollationOption) table_->default_collation.clear();
  if (name == catalog::kDisabledConstraintsOption) {
    for (catalog::Constraint& constraint : table_->constraints) constraint.enforced = true;
  }
  return Status::Ok();
}

Status CheckMayShareConstraints(const catalog::Table& table) {
  if (!table.options.contains(catalog::kDisabledConstraintsOption) &&
      std::ranges::all_of(table.constraints, &catalog::Constraint::enforced)) {
    return Status::Ok();
  }
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("disabled constraints are not supported with partitions or inheritance");
}

}  // namespace helios::compute
