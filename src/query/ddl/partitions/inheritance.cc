#include "query/ddl/partitions/inheritance.h"

#include <algorithm>

#include "common/catalog/inheritance.h"
#include "common/catalog/trigger.h"
#include "query/ddl/partitions/partitions.h"
#include "query/ddl/tables/table_builder.h"
#include "query/exec/transition_tables.h"
#include "query/session/access/name_resolution.h"
#include "query/sql/stored/foreign_table.h"

namespace helios::compute {

namespace ast = sql::ast;

namespace {

using ast::AlterAction;

Error WrongType() { return Error(ErrorCode::kWrongObjectType); }
Error BadObject() { return Error(ErrorCode::kInvalidObjectDefinition); }

Status TwiceInherited(const catalog::Table& parent) {
  return Error(ErrorCode::kDuplicateTable)
      .Message("relation \"{}\" would be inherited from more than once", parent.name);
}

Result<const catalog::Table*> FindParent(SessionCatalog& catalog, ast::RelationName name) {
  name.location = -1;  // PostgreSQL does not say where in the statement it is.
  return FindTableOrView(catalog, name);
}

}  // namespace

Result<const catalog::Table*> LockParent(SessionCatalog& catalog, const ast::RelationName& name) {
  HELIOS_TRY(const catalog::Table* found, FindParent(catalog, name));
  const Oid oid = found->oid;
  const std::string shown = found->name;
  // A function may do this while a statement around it uses the table, whose rows do not change.
  HELIOS_TRY(catalog.LockTable(oid, hidb::TableLockMode::kShareUpdateExclusive, shown));
  HELIOS_TRY(catalog.Rebase());
  if (const catalog::Table* parent = catalog.Current()->FindTable(oid)) return parent;
  return Error(ErrorCode::kUndefinedTable).Message("relation \"{}\" does not exist", shown);
}

Result<std::vector<Oid>> TakeInherited(SessionCatalog& catalog,
                                       const ast::CreateTableStatement& statement) {
  std::vector<Oid> parents;
  if (statement.partition_of != nullptr || statement.inherits.empty()) return parents;
  if (statement.partition_by != nullptr) {
    return BadObject().Message("cannot create partitioned table as inheritance child");
  }
  for (const ast::RelationName& name : statement.inherits) {
    HELIOS_TRY(const catalog::Table* found, LockParent(catalog, name));
    const catalog::Table& parent = *found;
    if (std::ranges::find(parents, parent.oid) != parents.end()) return TwiceInherited(parent);
    if (parent.table_kind == catalog::TableKind::kPartitioned) {
      return WrongType().Message("cannot inherit from partitioned table \"{}\"", parent.name);
    }
    HELIOS_TRY(sql::RefuseForeign(&parent, "inheritance"));
    if (parent.table_kind != catalog::TableKind::kTable) {
      return WrongType().Message("inherited relation \"{}\" is not a table or foreign table",
                                 parent.name);
    }
    if (parent.partition_of != kInvalidOid) {
      return WrongType().Message("cannot inherit from partition \"{}\"", parent.name);
    }
    HELIOS_TRY(RequireOwner(catalog, parent));
    parents.push_back(parent.oid);
  }
  return parents;
}

namespace {

// --- ALTER TABLE ... INHERIT

Status CheckMayInherit(SessionCatalog& catalog, const catalog::Table& parent,
                       const catalog::Table& table) {
  if (parent.table_kind == catalog::TableKind::kPartitioned) {
    return WrongType().Message("cannot inherit from partitioned table \"{}\"", parent.name);
  }
  HELIOS_TRY(sql::RefuseForeign(&parent, "inheritance"));
  if (parent.table_kind != catalog::TableKind::kTable) {
    const bool is_view = parent.table_kind == catalog::TableKind::kView;
    return WrongType()
        .Message("ALTER action INHERIT cannot be performed on relation \"{}\"", parent.name)
        .Detail("This operation is not supported for {}views.", is_view ? "" : "materialized ");
  }
  HELIOS_TRY(RequireOwner(catalog, parent));
  if (parent.temporary && !table.temporary) {
    return WrongType().Message("cannot inherit from temporary relation \"{}\"", parent.name);
  }
  if (parent.partition_of != kInvalidOid) {
    return WrongType().Message("cannot inherit from a partition");
  }
  const std::vector<const catalog::Table*> below =
      catalog::InheritanceTree(*catalog.Current(), table);
  if (std::ranges::find(below, parent.oid, &catalog::Table::oid) != below.end()) {
    return Error(ErrorCode::kDuplicateTable)
        .Message("circular inheritance not allowed")
        .Detail("\"{}\" is already a child of \"{}\".", parent.name, table.name);
  }
  for (const catalog::Trigger& trigger : table.triggers) {
    if (!trigger.Is(catalog::Trigger::kEachRow) || !exec::HasTransitionTables(trigger)) continue;
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("trigger \"{}\" prevents table \"{}\" from becoming an inheritance child",
                 trigger.name, table.name)
        .Detail(
            "ROW triggers with transition tables are not supported in inheritance hierarchies.");
  }
  if (std::ranges::find(table.inherits, parent.oid) != table.inherits.end()) {
    return TwiceInherited(parent);
  }
  return Status::Ok();
}

Status CheckColumns(SessionCatalog& catalog, const catalog::Table& parent,
                    const catalog::Table& table) {
  for (const catalog::Column& column : parent.columns) {
    if (column.dropped) continue;
    HELIOS_TRY(CheckChildColumn(catalog, table, column));
    if (!column.generated || table.FindColumn(column.name)->default_sql == column.default_sql) {
      continue;
    }
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("column \"{}\" in child table has a conflicting generation expression",
                 column.name);
  }
  return Status::Ok();
}

Status CheckChecks(const catalog::Table& parent, const catalog::Table& table) {
  for (const catalog::Constraint& check : parent.constraints) {
    if (catalog::FindInheritedCheck(parent, check.name) != &check) continue;
    const catalog::Constraint* const own = table.FindConstraint(check.name);
    if (own == nullptr || own->kind != check.kind) {
      return Error(ErrorCode::kDatatypeMismatch)
          .Message("child table is missing constraint \"{}\"", check.name);
    }
    if (own->check_sql != check.check_sql) {
      return Error(ErrorCode::kDatatypeMismatch)
          .Message("child table \"{}\" has different definition for check constraint \"{}\"",
                   table.name, check.name);
    }
    if (!own->no_inherit && (own->validated || !check.validated)) continue;
    return BadObject().Message(
        "constraint \"{}\" conflicts with {} constraint on child table \"{}\"", check.name,
        own->no_inherit ? "non-inherited" : "NOT VALID", table.name);
  }
  return Status::Ok();
}

Status AddParent(SessionCatalog& catalog, const catalog::Table& parent, catalog::Table* table) {
  HELIOS_TRY(CheckMayInherit(catalog, parent, *table));
  HELIOS_TRY(CheckColumns(catalog, parent, *table));
  HELIOS_TRY(CheckMayShareConstraints(parent));
  HELIOS_TRY(CheckMayShareConstraints(*table));
  HELIOS_TRY(CheckChecks(parent, *table));
  table->inherits.push_back(parent.oid);
  return Status::Ok();
}

// The other parents keep their numbers.
Status RemoveParent(const catalog::Table& parent, catalog::Table* table) {
  const auto place = std::ranges::find(table->inherits, parent.oid);
  if (place == table->inherits.end()) {
    return Error(ErrorCode::kUndefinedTable)
        .Message("relation \"{}\" is not a parent of relation \"{}\"", parent.name, table->name);
  }
  *place = kInvalidOid;
  while (!table->inherits.empty() && table->inherits.back() == kInvalidOid) {
    table->inherits.pop_back();
  }
  return Status::Ok();
}

}  // namespace

bool TakeOver(const catalog::Snapshot& snapshot, catalog::Table* table) {
  bool has_changed = false;
  const auto take = [&](auto& part) {
    if (part.is_local || catalog::InheritedCount(snapshot, *table, part) > 0) return;
    part.is_local = has_changed = true;
  };
  for (catalog::Column& column : table->columns) {
    if (!column.dropped) take(column);
  }
  for (catalog::Constraint& constraint : table->constraints) take(constraint);
  return has_changed;
}

Status ChangeParents(SessionCatalog& catalog, const ast::AlterCommand& command,
                     catalog::Table* table) {
  if (table->partition_of != kInvalidOid) {
    return WrongType().Message("cannot change inheritance of a partition");
  }
  if (table->table_kind == catalog::TableKind::kPartitioned) {
    return WrongType().Message("cannot change inheritance of partitioned table");
  }
  HELIOS_TRY(const catalog::Table* parent, FindParent(catalog, command.relation));
  if (command.action == AlterAction::kInherit) return AddParent(catalog, *parent, table);
  HELIOS_TRY(RemoveParent(*parent, table));
  TakeOver(*catalog.Current(), table);
  return Status::Ok();
}

}  // namespace helios::compute
