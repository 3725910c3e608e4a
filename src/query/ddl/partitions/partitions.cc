#include "query/ddl/partitions/partitions.h"

#include <algorithm>

#include "common/catalog/collation.h"
#include "common/catalog/inheritance.h"
#include "common/catalog/partition_tree.h"
#include "common/types/text.h"
#include "query/ddl/handlers.h"
#include "query/ddl/indexes/index_build.h"
#include "query/ddl/own_query.h"
#include "query/ddl/partitions/partition_bounds.h"
#include "query/ddl/partitions/partition_parts.h"
#include "query/ddl/tables/table_builder.h"
#include "query/ddl/triggers/triggers.h"
#include "query/exec/transition_tables.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/session_parts.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/stored/foreign_table.h"
#include "query/sql/stored/partitioned_parent.h"
#include "query/sql/stored/partitions.h"

namespace helios::compute {

namespace ast = sql::ast;

namespace {

Status NotPartitioned(const catalog::Table& table) {
  return Error(ErrorCode::kInvalidObjectDefinition)
      .Message("\"{}\" is not partitioned", table.name);
}

Error Mismatch() { return Error(ErrorCode::kDatatypeMismatch); }

}  // namespace

Status CheckChildColumn(SessionCatalog& catalog, const catalog::Table& partition,
                        const catalog::Column& above) {
  const catalog::Column* own = partition.FindColumn(above.name);
  if (own == nullptr) {
    return Mismatch().Message("child table is missing column \"{}\"", above.name);
  }
  const auto collation = [&catalog](const catalog::Column& column) {
    return column.collation != kInvalidOid
               ? column.collation
               : catalog::CollationOf(*catalog.Current(), column.type.oid);
  };
  if (!(own->type == above.type)) {
    return Mismatch().Message("child table \"{}\" has different type for column \"{}\"",
                              partition.name, above.name);
  }
  if (collation(*own) != collation(above)) {
    return Error(ErrorCode::kCollationMismatch)
        .Message("child table \"{}\" has different collation for column \"{}\"", partition.name,
                 above.name);
  }
  if (above.not_null && !own->not_null) {
    return Mismatch().Message("column \"{}\" in child table must be marked NOT NULL", above.name);
  }
  if (above.generated && !own->generated) {
    return Mismatch().Message("column \"{}\" in child table must be a generated column",
                              above.name);
  }
  return Status::Ok();
}

namespace {

Status CheckTriggersFit(const catalog::Table& parent, const catalog::Table& partition) {
  for (const catalog::Trigger& trigger : partition.triggers) {
    if (!trigger.Is(catalog::Trigger::kEachRow) || !exec::HasTransitionTables(trigger)) continue;
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("trigger \"{}\" prevents table \"{}\" from becoming a partition", trigger.name,
                 partition.name)
        .Detail("ROW triggers with transition tables are not supported on partitions.");
  }
  for (const catalog::Trigger& trigger : parent.triggers) {
    if (!trigger.Is(catalog::Trigger::kEachRow) ||
        FindTrigger(partition, trigger.name) == nullptr) {
      continue;
    }
    return Error(ErrorCode::kDuplicateObject)
        .Message("trigger \"{}\" for relation \"{}\" already exists", trigger.name, partition.name);
  }
  return Status::Ok();
}

// Whether the table is made as its partitions must be.
Status CheckFits(SessionCatalog& catalog, const catalog::Table& parent,
                 const catalog::Table& partition) {
  for (const catalog::Column& column : partition.columns) {
    if (column.dropped || parent.FindColumn(column.name) != nullptr) continue;
    return Mismatch()
        .Message("table \"{}\" contains column \"{}\" not found in parent \"{}\"", partition.name,
                 column.name, parent.name)
        .Detail("The new partition may contain only the columns present in parent.");
  }
  HELIOS_TRY(CheckTriggersFit(parent, partition));
  for (const catalog::Column& column : parent.columns) {
    if (column.dropped) continue;
    HELIOS_TRY(CheckChildColumn(catalog, partition, column));
    if (column.generated || !partition.FindColumn(column.name)->generated) continue;
    return Mismatch().Message("column \"{}\" in child table must not be a generated column",
                              column.name);
  }
  for (const catalog::Constraint& check : parent.constraints) {
    if (check.kind != catalog::ConstraintKind::kCheck) continue;
    const catalog::Constraint* own = partition.FindConstraint(check.name);
    if (own == nullptr || own->kind != check.kind) {
      return Mismatch().Message("child table is missing constraint \"{}\"", check.name);
    }
    if (own->check_sql != check.check_sql) {
      return Mismatch().Message(
          "child table \"{}\" has different definition for check constraint \"{}\"", partition.name,
          check.name);
    }
  }
  return Status::Ok();
}

Result<const catalog::Table*> FindPartition(SessionCatalog& catalog,
                                            const ast::RelationName& name) {
  HELIOS_TRY(const catalog::Table* table, FindTableOrView(catalog, name));
  HELIOS_TRY(sql::RefuseForeign(table, "being a partition"));
  const bool is_table = table->table_kind == catalog::TableKind::kTable ||
                        table->table_kind == catalog::TableKind::kPartitioned;
  if (is_table) return table;
  return Error(ErrorCode::kWrongObjectType)
      .Message("\"{}\" is not a table or foreign table", table->name);
}

Status CheckMayAttach(SessionCatalog& catalog, const catalog::Table& parent,
                      const catalog::Table& partition) {
  HELIOS_TRY(RequireOwner(catalog, partition));
  if (partition.partition_of != kInvalidOid) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("\"{}\" is already a partition", partition.name);
  }
  const bool inherits = !catalog::ParentsOf(*catalog.Current(), partition).empty();
  if (inherits || !catalog::ChildrenOf(*catalog.Current(), partition).empty()) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("cannot attach inheritance {} as partition", inherits ? "child" : "parent");
  }
  const std::vector<const catalog::Table*> below =
      catalog::PartitionTree(*catalog.Current(), partition);
  if (std::ranges::find(below, parent.oid, &catalog::Table::oid) != below.end()) {
    return Error(ErrorCode::kDuplicateTable)
        .Message("circular inheritance not allowed")
        .Detail("\"{}\" is already a child of \"{}\".", parent.name, partition.name);
  }
  return CheckPersistence("attach", parent, partition);
}

}  // namespace

Status CheckPersistence(std::string_view verb, const catalog::Table& parent,
                        const catalog::Table& partition) {
  if (parent.temporary == partition.temporary) return Status::Ok();
  return Error(ErrorCode::kWrongObjectType)
      .Message("cannot {} a {} relation as partition of {} relation \"{}\"", verb,
               partition.temporary ? "temporary" : "permanent",
               parent.temporary ? "temporary" : "permanent", parent.name);
}

Result<Oid> TakeParent(SessionCatalog& catalog, ast::RelationName name) {
  name.location = -1;  // PostgreSQL does not say where in the statement it is.
  HELIOS_TRY(const catalog::Table* parent, FindTableOrView(catalog, name));
  HELIOS_TRY(RequireOwner(catalog, *parent));
  if (parent->table_kind != catalog::TableKind::kPartitioned) return NotPartitioned(*parent);
  const Oid oid = parent->oid;
  HELIOS_TRY(
      catalog.LockRelation(oid, hidb::TableLockMode::kAccessExclusive, std::string(parent->name)));
  return oid;
}

Status CheckDefaultPartition(QueryRunner& runner, const catalog::Table& parent,
                             const catalog::Table& partition,
                             const catalog::PartitionBound& bound) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = runner.catalog().Current();
  for (const Oid oid : parent.partitions) {
    const catalog::Table& other = *snapshot->FindTable(oid);
    if (!other.partition_bound->is_default || oid == partition.oid) continue;
    catalog::Table placed = partition;
    placed.partition_of = parent.oid;
    HELIOS_TRY(const bool is_violated, AnyRow(runner, other,
                                              sql::PartitionCondition(placed, bound, *snapshot,
                                                                      runner.catalog().Lookup())));
    if (!is_violated) continue;
    return Error(ErrorCode::kCheckViolation)
        .Message(
            "updated partition constraint for default partition \"{}\" would be violated by some "
            "row",
            other.name)
        .Table(other.name);
  }
  return Status::Ok();
}

hidb::TableLockMode LockOfPartitionCommand(const catalog::Snapshot& snapshot,
                                           const catalog::Table& parent,
                                           const ast::AlterCommand& command) {
  // Rows that statements put into the default partition meanwhile might belong to the new one.
  const bool has_default = std::ranges::any_of(parent.partitions, [&snapshot](Oid oid) {
    return snapshot.FindTable(oid)->partition_bound->is_default;
  });
  return command.action == ast::AlterAction::kAttachPartition && !has_default
             ? hidb::TableLockMode::kShareUpdateExclusive
             : hidb::TableLockMode::kAccessExclusive;
}

Status AttachPartition(QueryRunner& runner, Oid parent_oid, const ast::AlterCommand& command) {
  SessionCatalog& catalog = runner.catalog();
  HELIOS_TRY(const catalog::Table* found, FindPartition(catalog, command.relation));
  const Oid oid = found->oid;
  HELIOS_TRY(CheckMayAttach(catalog, *catalog.Current()->FindTable(parent_oid), *found));
  HELIOS_TRY(
      catalog.LockRelation(oid, hidb::TableLockMode::kAccessExclusive, std::string(found->name)));
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const catalog::Table& parent = *snapshot->FindTable(parent_oid);
  const catalog::Table& table = *snapshot->FindTable(oid);
  HELIOS_TRY(CheckMayAttach(catalog, parent, table));
  HELIOS_TRY(CheckFits(catalog, parent, table));
  HELIOS_TRY(CheckMayShareConstraints(table));
  HELIOS_TRY(catalog::PartitionBound bound,
             MakePartitionBound(runner, *command.bound, parent, table.name));
  catalog::Table placed = table;
  placed.partition_of = parent_oid;
  const std::string condition = sql::PartitionCondition(placed, bound, *snapshot, catalog.Lookup());
  HELIOS_TRY(const bool is_violated, AnyRow(runner, table, "NOT (" + condition + ")"));
  if (is_violated) {
    return Error(ErrorCode::kCheckViolation)
        .Message("partition constraint of relation \"{}\" is violated by some row", table.name)
        .Table(table.name);
  }
  if (!bound.is_default) HELIOS_TRY(CheckDefaultPartition(runner, parent, table, bound));
  DdlEditor editor(catalog);
  auto partition = editor.Copy<catalog::Table>(oid);
  partition->partition_of = parent_oid;
  partition->partition_bound = std::move(bound);
  auto changed = editor.Copy<catalog::Table>(parent_oid);
  HELIOS_TRY(InsertPartition(catalog, editor.current(), *partition, changed.get()));
  editor.Put(std::move(partition));
  editor.Put(std::move(changed));
  editor.Save();
  return CompletePartition(runner, parent_oid, oid);
}

namespace {

// 23503 when a row of the partition is what the foreign key of another table points to, by way of
// `above`.
Status CheckUnreferenced(QueryRunner& runner, const catalog::Table& partition,
                         const catalog::Table& above, const catalog::Table& child,
                         const catalog::Constraint& key) {
  std::string joined, values, names;
  for (size_t part = 0; part < key.columns.size(); ++part) {
    const int16_t own = catalog::ColumnInPartition(above, key.referenced_columns[part], partition);
    const std::string& name = partition.FindColumn(own)->name;
    joined += fmt::format("{}p.{} = c.{}", part == 0 ? "" : " AND ", QuoteIdentifier(name),
                          QuoteIdentifier(child.FindColumn(key.columns[part])->name));
    values += fmt::format("{}p.{}::text", part == 0 ? "" : ", ", QuoteIdentifier(name));
    names += (part == 0 ? "" : ", ") + name;
  }
  const catalog::Snapshot& snapshot = *runner.catalog().Current();
  const auto full_name = [&snapshot](const catalog::Table& table) {
    // Foreign keys are about no rows of those who inherit.
    const bool is_plain = table.table_kind == catalog::TableKind::kTable;
    return (is_plain ? "ONLY " : "") +
           sql::QuoteQualifiedName({snapshot.FindSchema(table.schema)->name, table.name});
  };
  const Transaction::NewestScope newest(runner.state().txn());
  HELIOS_TRY(const Chunk rows,
             RunOwnQuery(runner, fmt::format("SELECT {} FROM {} p, {} c WHERE {} LIMIT 1", values,
                                             full_name(partition), full_name(child), joined)));
  if (rows.row_count() == 0) return Status::Ok();
  std::string shown;
  for (const Vector& column : rows.columns()) {
    shown += (shown.empty() ? "" : ", ") + std::string(column.View(0));
  }
  const std::string name = sql::KeyNameForPartition(child, key, partition, snapshot);
  return Error(ErrorCode::kForeignKeyViolation)
      .Message("removing partition \"{}\" violates foreign key constraint \"{}\"", partition.name,
               name)
      .Detail("Key ({})=({}) is still referenced from table \"{}\".", names, shown, child.name)
      .Schema(snapshot.FindSchema(child.schema)->name)
      .Table(child.name)
      .Constraint(name);
}

// The same for all foreign keys. Nobody writes to their tables until the transaction ends.
Status CheckUnreferenced(QueryRunner& runner, Oid partition) {
  SessionCatalog& catalog = runner.catalog();
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const catalog::Table& table = *snapshot->FindTable(partition);
  for (const catalog::Table* above : catalog::PartitionAncestors(*snapshot, table)) {
    for (const Oid oid : above->referenced_by) {
      const catalog::Table& child = *snapshot->FindTable(oid);
      HELIOS_TRY(catalog.LockTable(oid, hidb::TableLockMode::kShare, child.name));
      for (const catalog::Constraint& key : child.constraints) {
        if (key.kind != catalog::ConstraintKind::kForeignKey ||
            key.referenced_table != above->oid) {
          continue;
        }
        HELIOS_TRY(CheckUnreferenced(runner, table, *above, child, key));
      }
    }
  }
  return Status::Ok();
}

// Takes the partition out, which becomes a table of its own: with its indexes and constraints, but
// without the triggers that it had of its parent.
Status Detach(QueryRunner& runner, Oid parent_oid, const ast::AlterCommand& command,
              bool keeps_condition) {
  SessionCatalog& catalog = runner.catalog();
  HELIOS_TRY(const catalog::Table* found, FindPartition(catalog, command.relation));
  const Oid oid = found->oid;
  if (found->partition_of != parent_oid) {
    return Error(ErrorCode::kUndefinedTable)
        .Message("relation \"{}\" is not a partition of relation \"{}\"", found->name,
                 catalog.Current()->FindTable(parent_oid)->name);
  }
  HELIOS_TRY(CheckUnreferenced(runner, oid));
  DdlEditor editor(catalog);
  auto parent = editor.Copy<catalog::Table>(parent_oid);
  auto partition = editor.Copy<catalog::Table>(oid);
  if (keeps_condition) {
    catalog::Constraint check;
    HELIOS_TRY(check.oid, catalog.NewOid());
    check.check_sql.text = sql::PartitionCondition(*partition, *partition->partition_bound,
                                                   editor.current(), catalog.Lookup());
    std::vector<std::string> names;
    for (const catalog::Constraint& other : partition->constraints) names.push_back(other.name);
    for (const catalog::PartitionKey::Part& part : parent->partition_key->parts) {
      if (part.column == 0) continue;
      check.columns.push_back(catalog::ColumnInPartition(*parent, part.column, *partition));
    }
    const std::string about =
        check.columns.size() == 1 ? partition->FindColumn(check.columns[0])->name : "";
    check.name = ChooseName(editor.current(), kInvalidOid, partition->name, about, "check", names);
    partition->constraints.push_back(std::move(check));
  }
  partition->partition_of = kInvalidOid;
  partition->partition_bound.reset();
  std::erase_if(partition->triggers, [&parent](const catalog::Trigger& own) {
    return TriggerAbove(*parent, own) != nullptr;
  });
  for (const Oid index_oid : partition->indexes) {
    auto index = editor.Copy<catalog::Index>(index_oid);
    index->partition_of = kInvalidOid;
    editor.Put(std::move(index));
  }
  // Its foreign keys count for themselves from now on.
  for (const catalog::Constraint& constraint : partition->constraints) {
    if (constraint.kind != catalog::ConstraintKind::kForeignKey) continue;
    // It may point to one of the two tables that are being changed.
    std::shared_ptr<catalog::Table> referenced =
        constraint.referenced_table == parent_oid ? parent
        : constraint.referenced_table == oid
            ? partition
            : editor.Copy<catalog::Table>(constraint.referenced_table);
    if (std::ranges::find(referenced->referenced_by, oid) != referenced->referenced_by.end()) {
      continue;
    }
    referenced->referenced_by.push_back(oid);
    if (referenced != parent && referenced != partition) editor.Put(std::move(referenced));
  }
  std::erase(parent->partitions, oid);
  editor.Put(std::move(partition));
  editor.Put(std::move(parent));
  editor.Save();
  return Status::Ok();
}

}  // namespace

Status DetachPartition(QueryRunner& runner, Oid parent, const ast::AlterCommand& command) {
  return Detach(runner, parent, command, false);
}

Status DetachOnline(SessionParts& session, const ast::AlterTableStatement& statement) {
  HELIOS_TRY(RequireNoBlock(session, "ALTER TABLE ... DETACH CONCURRENTLY"));
  SessionCatalog& catalog = session.catalog();
  HELIOS_TRY(const catalog::Table* parent, FindTableOrView(catalog, statement.relation));
  HELIOS_TRY(RequireOwner(catalog, *parent));
  if (parent->table_kind != catalog::TableKind::kPartitioned) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("table \"{}\" is not partitioned", parent->name);
  }
  const std::string name = parent->name;
  const Oid oid = parent->oid;
  TableGuard guard(session.state());
  HELIOS_TRY(guard.Lock(catalog, oid, name));
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  for (const Oid partition : snapshot->FindTable(oid)->partitions) {
    if (!snapshot->FindTable(partition)->partition_bound->is_default) continue;
    return Error(ErrorCode::kObjectNotInPrerequisiteState)
        .Message("cannot detach partitions concurrently when a default partition exists");
  }
  HELIOS_TRY(Detach(session.runner(), oid, statement.commands[0], true));
  HELIOS_TRY(session.block().Commit());
  session.block().EnsureTransaction();
  // Statements that were planned before this may still be at the partition.
  hidb::LockOptions options;
  options.timeout_us = session.state().settings().run().lock_timeout_us;
  options.canceled = &session.state().canceled();
  options.relation = name;
  return session.state().storage().AwaitTableHolders(
      guard.txn(), oid, hidb::TableLockMode::kAccessExclusive, options);
}

Status AttachIndex(SessionCatalog& catalog, const catalog::Object& object,
                   const ast::AlterCommand& command) {
  const auto& above = static_cast<const catalog::Index&>(object);
  HELIOS_TRY(const catalog::Object* found, FindRelation(catalog, command.relation));
  if (found->kind() != catalog::ObjectKind::kIndex) {
    return Error(ErrorCode::kWrongObjectType).Message("\"{}\" is not an index", found->name);
  }
  const Oid own_oid = found->oid, above_oid = above.oid;
  const Oid table_oid = above.table,
            partition_oid = static_cast<const catalog::Index&>(*found).table;
  HELIOS_TRY(RequireOwner(catalog, *found));
  HELIOS_TRY(catalog.LockRelation(table_oid, hidb::TableLockMode::kAccessExclusive, above.name));
  DdlEditor editor(catalog);
  auto own = editor.Copy<catalog::Index>(own_oid);
  if (own->partition_of == above_oid) return Status::Ok();
  const auto refuse = [&](ErrorCode code, const std::string& detail) -> Status {
    return Error(code)
        .Message("cannot attach index \"{}\" as a partition of index \"{}\"", own->name, above.name)
        .Detail("{}", detail);
  };
  if (own->partition_of != kInvalidOid) {
    return refuse(ErrorCode::kObjectNotInPrerequisiteState,
                  fmt::format("Index \"{}\" is already attached to another index.", own->name));
  }
  const catalog::Table& table = *editor.current().FindTable(table_oid);
  const catalog::Table& partition = *editor.current().FindTable(partition_oid);
  if (partition.partition_of != table_oid) {
    return refuse(ErrorCode::kObjectNotInPrerequisiteState,
                  fmt::format("Index \"{}\" is not an index on any partition of table \"{}\".",
                              own->name, table.name));
  }
  if (catalog::IndexInPartition(editor.current(), above_oid, partition) != nullptr) {
    return refuse(
        ErrorCode::kObjectNotInPrerequisiteState,
        fmt::format("Another index is already attached for partition \"{}\".", partition.name));
  }
  if (!IsSameIndex(table, *editor.current().FindIndex(above_oid), partition, *own)) {
    return refuse(ErrorCode::kInvalidObjectDefinition, "The index definitions do not match.");
  }
  own->partition_of = above_oid;
  editor.Put(std::move(own));
  // It counts once every partition has its part.
  const bool is_complete = std::ranges::all_of(table.partitions, [&](Oid oid) {
    const catalog::Index* part =
        catalog::IndexInPartition(editor.current(), above_oid, *editor.current().FindTable(oid));
    return part != nullptr && part->state == catalog::Index::State::kReady;
  });
  if (is_complete) {
    auto ready = editor.Copy<catalog::Index>(above_oid);
    ready->state = catalog::Index::State::kReady;
    editor.Put(std::move(ready));
  }
  editor.Save();
  return Status::Ok();
}

}  // namespace helios::compute
