#include "query/ddl/tables/not_null.h"

#include "query/ddl/ddl_editor.h"
#include "query/ddl/objects/object_address.h"
#include "query/session/settings/postgresql_version.h"

namespace helios::compute {

namespace {

constexpr Oid kFromDefault = 0xc0000000;  // Turns the OID of a column's default into this one's.

}  // namespace

catalog::Constraint NotNullOf(const catalog::Table& table, const catalog::Column& column) {
  catalog::Constraint constraint;
  constraint.oid = DefaultOid(table.oid, column.number) ^ kFromDefault;
  constraint.kind = kNotNullConstraint;
  constraint.columns = {column.number};
  constraint.validated = column.not_null;
  constraint.name = column.not_null_name;
  if (!constraint.name.empty()) return constraint;
  std::vector<std::string> taken;
  taken.reserve(table.constraints.size());
  for (const catalog::Constraint& other : table.constraints) taken.push_back(other.name);
  constraint.name = ChooseName(catalog::Snapshot(kInvalidOid), kInvalidOid, table.name, column.name,
                               "not_null", taken);
  return constraint;
}

std::pair<const catalog::Table*, const catalog::Column*> FindNotNull(
    const catalog::Snapshot& snapshot, Oid oid) {
  const auto [found, number] = ColumnOfDefault(snapshot, oid ^ kFromDefault, HasNotNull);
  const catalog::Table* const table = snapshot.FindTable(found);
  return {table, table == nullptr ? nullptr : table->FindColumn(number)};
}

const catalog::Column* FindNotNull(SessionCatalog& catalog, const catalog::Table& table,
                                   const std::string& name) {
  if (table.FindConstraint(name) != nullptr) return nullptr;
  for (const catalog::Column& column : table.columns) {
    const bool is_named = !column.not_null_name.empty() || column.refuses_new_nulls ||
                          IsVersion18(catalog.state().settings());
    if (HasNotNull(column) && is_named && NotNullOf(table, column).name == name) return &column;
  }
  return nullptr;
}

void NameNotNullColumns(SessionCatalog& catalog, const catalog::Table& table,
                        sql::ast::AlterTableStatement* statement) {
  using enum sql::ast::AlterAction;
  for (sql::ast::AlterCommand& command : statement->commands) {
    if (command.action == kAddConstraint &&
        command.constraint->constraint == sql::ast::ConstraintKind::kNotNull &&
        !command.constraint->columns.empty()) {
      command.action = kSetNotNull;
      command.name = command.constraint->columns.front();
    }
    if (command.action != kDropConstraint && command.action != kValidateConstraint) continue;
    if (const catalog::Column* column = FindNotNull(catalog, table, command.name)) {
      command.action = command.action == kDropConstraint ? kDropNotNull : kSetNotNull;
      command.name = column->name;
    }
  }
}

}  // namespace helios::compute
