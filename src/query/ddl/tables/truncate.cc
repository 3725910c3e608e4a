// TRUNCATE: tables go on in new, empty storage, and the commit frees the old one.

#include <algorithm>
#include <iterator>
#include <vector>

#include "common/base/error_reasons.h"
#include "common/catalog/inheritance.h"
#include "common/catalog/partition_tree.h"
#include "common/catalog/trigger.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/handlers.h"
#include "query/exec/statement_triggers.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/changes/change_writer.h"
#include "query/session/foreign_links.h"
#include "query/session/queries/query_runner.h"
#include "query/sql/plan/write_nodes.h"
#include "query/sql/stored/foreign_table.h"

namespace helios::compute {

namespace {

using Tables = std::vector<Oid>;  // In the order in which their triggers fire.

bool Has(const Tables& tables, Oid oid) { return std::ranges::find(tables, oid) != tables.end(); }

// The table with its partitions.
void Add(const catalog::Snapshot& snapshot, const catalog::Table& table, Tables* tables) {
  for (const catalog::Table* part : catalog::PartitionTree(snapshot, table)) {
    if (!Has(*tables, part->oid)) tables->push_back(part->oid);
  }
}

Status CheckPrivilege(SessionCatalog& catalog, const catalog::Table& table) {
  const auto privilege = static_cast<catalog::PrivilegeMask>(catalog::Privilege::kTruncate);
  if (HasPrivilege(*catalog.Current(), catalog.role(), table, privilege)) return Status::Ok();
  return PermissionDenied(table);
}

// The tables that the statement names, with their partitions and, without ONLY, those that inherit
// from them: the privilege on a table is enough for those.
Result<Tables> FindNamed(SessionCatalog& catalog, const ast::TruncateStatement& statement) {
  Tables tables;
  for (const ast::RelationName& name : statement.relations) {
    HELIOS_TRY(const catalog::Table* table, FindTableOrView(catalog, name, statement.if_exists));
    if (table == nullptr) continue;
    if (table->table_kind == catalog::TableKind::kPartitioned && name.only) {
      return Error(ErrorCode::kWrongObjectType)
          .Message("cannot truncate only a partitioned table")
          .Hint(
              "Do not specify the ONLY keyword, or use TRUNCATE ONLY on the partitions directly.");
    }
    if (sql::IsForeign(table)) {
      HELIOS_TRY(
          sql::CheckForeignChange(*catalog.Current(), *table, sql::ForeignChange::kTruncate));
    } else if (table->table_kind != catalog::TableKind::kTable &&
               table->table_kind != catalog::TableKind::kPartitioned) {
      return Error(ErrorCode::kWrongObjectType).Message("\"{}\" is not a table", table->name);
    }
    HELIOS_TRY(CheckPrivilege(catalog, *table));
    Add(*catalog.Current(), *table, &tables);
    if (name.only) continue;
    for (const catalog::Table* one : catalog::InheritanceTree(*catalog.Current(), *table)) {
      if (!Has(tables, one->oid)) tables.push_back(one->oid);
    }
  }
  return tables;
}

// The tables whose foreign keys point to this one, or to one that it is a partition of, by age.
Tables ReferencingTables(const catalog::Snapshot& snapshot, const catalog::Table& table) {
  Tables found = table.referenced_by;
  for (const catalog::Table* above : catalog::PartitionAncestors(snapshot, table)) {
    found.insert(found.end(), above->referenced_by.begin(), above->referenced_by.end());
  }
  std::ranges::sort(found);
  found.erase(std::unique(found.begin(), found.end()), found.end());
  return found;
}

// Adds the tables whose foreign keys point into the set, and those that point to them in turn.
// Without CASCADE there must be none.
Status AddReferencing(SessionCatalog& catalog, bool cascade, Tables* tables) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  for (size_t i = 0; i < tables->size(); ++i) {
    const catalog::Table& table = *snapshot->FindTable((*tables)[i]);
    for (const Oid oid : ReferencingTables(*snapshot, table)) {
      const catalog::Table* const child = snapshot->FindTable(oid);
      if (child == nullptr || Has(*tables, oid) || catalog.SkipsForeignKeys(oid)) continue;
      if (!cascade) {
        return Error(ErrorCode::kFeatureNotSupported, ErrorReason::kTruncateOfReferencedTable)
            .Message("cannot truncate a table referenced in a foreign key constraint")
            .Detail("Table \"{}\" references \"{}\".", child->name, table.name)
            .Hint("Truncate table \"{}\" at the same time, or use TRUNCATE ... CASCADE.",
                  child->name);
      }
      catalog.state().SendNotice(Notice::Severity::kNotice, "00000",
                                 fmt::format("truncate cascades to table \"{}\"", child->name));
      HELIOS_TRY(CheckPrivilege(catalog, *child));
      Add(*snapshot, *child, tables);
    }
  }
  return Status::Ok();
}

// Who empties a table need not own it, but to begin its sequences anew takes their owner.
Status RequireSequences(SessionCatalog& catalog, const Tables& tables) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  for (const Oid oid : tables) {
    for (const catalog::Sequence* owned : OwnedSequences(*snapshot, oid)) {
      HELIOS_TRY(RequireOwner(catalog, *owned));
    }
  }
  return Status::Ok();
}

Status Empty(SessionCatalog& catalog, const Tables& tables, bool restart_identity) {
  DdlEditor editor(catalog);
  std::vector<hidb::SpaceId>& freed = catalog.state().txn().dropped_spaces;
  for (const Oid oid : tables) {
    auto table = editor.Copy<catalog::Table>(oid);
    const bool is_stored = table->storage_id != 0;  // Not so: a partitioned table.
    if (is_stored) {
      freed.push_back(table->storage_id);
      HELIOS_TRY(table->storage_id, catalog.NewOid());
    }
    for (const Oid index_oid : table->indexes) {
      if (!is_stored) break;
      auto index = editor.Copy<catalog::Index>(index_oid);
      if (index->storage_id == 0) continue;
      freed.push_back(index->storage_id);
      HELIOS_TRY(index->storage_id, catalog.NewOid());
      editor.Put(std::move(index));
    }
    editor.Put(table);
    if (!restart_identity) continue;
    for (const catalog::Sequence* owned : OwnedSequences(editor.current(), oid)) {
      auto sequence = editor.Copy<catalog::Sequence>(owned->oid);
      HELIOS_TRY(sequence->storage_id, catalog.NewOid());
      editor.Put(std::move(sequence));
    }
  }
  editor.Save();
  return Status::Ok();
}

Status EmptyForeign(SessionCatalog& catalog, const Tables& tables,
                    const ast::TruncateStatement& statement) {
  std::vector<const catalog::Table*> foreign;
  for (const Oid oid : tables) {
    const catalog::Table* const table = catalog.Current()->FindTable(oid);
    if (sql::IsForeign(table)) foreign.push_back(table);
  }
  if (foreign.empty()) return Status::Ok();
  return catalog.state().foreign_links()->Truncate(
      foreign, statement.restart_identity, statement.behavior == ast::DropBehavior::kCascade);
}

// A table that is dropped meanwhile is no error: if the statement names it, FindNamed tells.
Status LockOne(SessionCatalog& catalog, Oid oid) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const catalog::Table* const table = snapshot->FindTable(oid);
  if (table == nullptr) return Status::Ok();
  const Status locked =
      catalog.LockRelation(oid, hidb::TableLockMode::kAccessExclusive, table->name);
  if (!locked.ok()) {
    const bool is_gone =
        locked.code() == ErrorCode::kUndefinedTable && catalog.Current()->FindTable(oid) == nullptr;
    return is_gone ? Status::Ok() : locked;
  }
  return catalog.RequireNothingWaits(*catalog.Current()->FindTable(oid), "TRUNCATE");
}

// Finds the tables to empty, and locks them.
Result<Tables> LockTables(SessionCatalog& catalog, const ast::TruncateStatement& statement) {
  HELIOS_TRY(Tables tables, FindNamed(catalog, statement));
  size_t locked_count = 0;
  while (locked_count < tables.size()) {
    HELIOS_TRY(AddReferencing(catalog, statement.behavior == ast::DropBehavior::kCascade, &tables));
    Tables in_lock_order(tables.begin() + static_cast<ptrdiff_t>(locked_count), tables.end());
    std::ranges::sort(in_lock_order);
    for (const Oid oid : in_lock_order) HELIOS_TRY(LockOne(catalog, oid));
    // While this waited, some may have gone, and partitions and child tables may have come.
    std::erase_if(tables, [&](Oid oid) { return catalog.Current()->FindTable(oid) == nullptr; });
    locked_count = tables.size();
    HELIOS_TRY(const Tables now, FindNamed(catalog, statement));
    std::ranges::copy_if(now, std::back_inserter(tables),
                         [&tables](Oid oid) { return !Has(tables, oid); });
  }
  return tables;
}

// The triggers of all tables, each of which has some. While their functions run, the tables count
// as in use.
class Triggers {
 public:
  static Result<std::unique_ptr<Triggers>> Make(QueryRunner& runner, const Tables& tables) {
    std::unique_ptr<Triggers> triggers(new Triggers(runner));
    auto plan = std::make_shared<sql::plan::Plan>();
    const std::shared_ptr<const catalog::Snapshot> snapshot = runner.catalog().Current();
    sql::PlannerContext context = runner.catalog().MakePlannerContext();
    for (const Oid oid : tables) {
      const catalog::Table& table = *snapshot->FindTable(oid);
      plan->locks.push_back({oid, hidb::TableLockMode::kAccessExclusive, table.name});
      if (!std::ranges::any_of(table.triggers, IsOfTruncate)) continue;
      HELIOS_TRY(const sql::plan::WriteTarget* target,
                 sql::BuildWriteTarget(table, *plan, context));
      triggers->targets_.push_back(target);
    }
    if (triggers->targets_.empty()) return triggers;
    HELIOS_TRY(exec::ExecutionContext execution, runner.MakeExecutionContext({}));
    triggers->frame_ = {
        .lease = runner.state().txn().lease(), .reads_before = execution.command, .plan = plan};
    triggers->calls_ =
        std::make_unique<exec::StatementTriggers>(std::move(plan), std::move(execution));
    return triggers;
  }

  Status Before() {
    const Frames::StatementScope running(runner_.state().frames(), frame_);
    for (const sql::plan::WriteTarget* target : targets_) {
      HELIOS_TRY(calls_->Begin(*target, catalog::Trigger::kTruncate));
    }
    return Status::Ok();
  }
  Status After() {
    const Frames::StatementScope running(runner_.state().frames(), frame_);
    return calls_ == nullptr ? Status::Ok() : calls_->Finish();
  }

 private:
  explicit Triggers(QueryRunner& runner) : runner_(runner) {}
  static bool IsOfTruncate(const catalog::Trigger& trigger) {
    return trigger.Is(catalog::Trigger::kTruncate);
  }

  QueryRunner& runner_;
  std::vector<const sql::plan::WriteTarget*> targets_;
  StatementFrame frame_;
  std::unique_ptr<exec::StatementTriggers> calls_;  // Null: there are none.
};

}  // namespace

Status RunTruncate(QueryRunner& runner, const ast::TruncateStatement& statement) {
  SessionCatalog& catalog = runner.catalog();
  HELIOS_TRY(const Tables tables, LockTables(catalog, statement));
  if (statement.restart_identity) HELIOS_TRY(RequireSequences(catalog, tables));
  HELIOS_TRY(const std::unique_ptr<Triggers> triggers, Triggers::Make(runner, tables));
  HELIOS_TRY(triggers->Before());
  HELIOS_TRY(EmptyForeign(catalog, tables, statement));
  HELIOS_TRY(Empty(catalog, tables, statement.restart_identity));
  HELIOS_TRY(runner.changes().NoteTruncate(
      tables, {.cascades = statement.behavior == ast::DropBehavior::kCascade,
               .restarts_sequences = statement.restart_identity}));
  return triggers->After();
}

}  // namespace helios::compute
