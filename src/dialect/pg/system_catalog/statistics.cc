// pg_stat_* and pg_statio_*: what the server has counted since it started (relation_usage.h).
// Blocks and rows read are not counted: their columns are 0.

#include <algorithm>

#include "dialect/pg/system_catalog/system_catalog.h"

namespace helios::compute {

namespace {

using catalog::ObjectKind;

// Calls `visit` with each table or materialized view that has rows.
template <typename Visit>
void ForEachStoredTable(const catalog::Snapshot& snapshot, const SystemRowBuilder& rows,
                        Visit visit) {
  ForEachTable(snapshot, rows.Wanted("relid"), [&](const catalog::Table& table) {
    if (table.storage_id != 0) visit(table);
  });
}

std::string SchemaName(const catalog::Snapshot& snapshot, Oid schema) {
  const catalog::Schema* found = snapshot.FindSchema(schema);
  return found == nullptr ? "" : found->name;
}

// Calls `visit(table, index)` with each index, and adds what views of indexes begin with.
template <typename Visit>
void ForEachIndex(const catalog::Snapshot& snapshot, SystemRowBuilder& rows, Visit visit) {
  const auto add = [&](const catalog::Object& object) {
    if (object.kind() != ObjectKind::kIndex) return;
    const auto& index = static_cast<const catalog::Index&>(object);
    const catalog::Table* table = snapshot.FindTable(index.table);
    if (table == nullptr || !rows.Wants("relid", table->oid)) return;
    rows.Set("relid", table->oid);
    rows.Set("indexrelid", index.oid);
    rows.Set("schemaname", SchemaName(snapshot, table->schema));
    rows.Set("relname", table->name);
    rows.Set("indexrelname", index.name);
    visit(index);
  };
  rows.CountFromZero();
  ForEachObject(snapshot, rows.Wanted("indexrelid"), add);
}

}  // namespace

Status FillPgStatUserTables(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  static const RelationCounts kNothing;
  rows.CountFromZero();
  ForEachStoredTable(*snapshot, rows, [&](const catalog::Table& table) {
    const std::shared_ptr<const RelationCounts> found =
        catalog.state().core().usage.Find(snapshot->database(), table.oid);
    const RelationCounts& counts = found == nullptr ? kNothing : *found;
    rows.Set("relid", table.oid);
    rows.Set("schemaname", SchemaName(*snapshot, table.schema));
    rows.Set("relname", table.name);
    rows.Set("seq_scan", counts.whole_scans.load(std::memory_order_relaxed));
    if (table.indexes.empty()) {
      rows.SetNull("idx_scan");
      rows.SetNull("idx_tup_fetch");
    } else {
      rows.Set("idx_scan", counts.key_scans.load(std::memory_order_relaxed));
    }
    rows.Set("n_tup_ins", counts.inserted.load(std::memory_order_relaxed));
    rows.Set("n_tup_upd", counts.updated.load(std::memory_order_relaxed));
    rows.Set("n_tup_del", counts.deleted.load(std::memory_order_relaxed));
    if (rows.Reads("n_live_tup")) {
      rows.Set("n_live_tup", catalog.state().storage().Statistics(table.storage_id).row_count);
    }
    rows.End();
  });
  return Status::Ok();
}

Status FillPgStatUserIndexes(SessionCatalog& catalog, SystemRowBuilder& rows) {
  ForEachIndex(*catalog.Current(), rows, [&](const catalog::Index& index) {
    const std::shared_ptr<const RelationCounts> counts =
        catalog.state().core().usage.Find(catalog.state().database_oid(), index.oid);
    if (counts != nullptr) rows.Set("idx_scan", counts->key_scans.load());
    rows.End();
  });
  return Status::Ok();
}

Status FillPgStatioTables(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  rows.CountFromZero();
  ForEachStoredTable(*snapshot, rows, [&](const catalog::Table& table) {
    rows.Set("relid", table.oid);
    rows.Set("schemaname", SchemaName(*snapshot, table.schema));
    rows.Set("relname", table.name);
    rows.End();
  });
  return Status::Ok();
}

Status FillPgStatioIndexes(SessionCatalog& catalog, SystemRowBuilder& rows) {
  ForEachIndex(*catalog.Current(), rows, [&](const catalog::Index&) { rows.End(); });
  return Status::Ok();
}

Status FillPgStatioSequences(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  rows.CountFromZero();
  ForEachObject(*snapshot, rows.Wanted("relid"), [&](const catalog::Object& object) {
    if (object.kind() != ObjectKind::kSequence) return;
    rows.Set("relid", object.oid);
    rows.Set("schemaname", SchemaName(*snapshot, object.schema));
    rows.Set("relname", object.name);
    rows.End();
  });
  return Status::Ok();
}

Status FillPgStatDatabase(SessionCatalog& catalog, SystemRowBuilder& rows) {
  EngineCore& core = catalog.state().core();
  const std::vector<Activity> sessions = core.sessions.Activities();
  rows.CountFromZero();
  for (const auto& [oid, object] : catalog.Current()->objects()) {
    if (object->kind() != ObjectKind::kDatabase) continue;
    const std::shared_ptr<const DatabaseCounts> counts = core.databases.CountsOf(oid);
    rows.Set("datid", oid);
    rows.Set("datname", object->name);
    rows.Set("numbackends", std::ranges::count(sessions, oid, &Activity::database_oid));
    rows.Set("xact_commit", counts->commits.load());
    rows.Set("xact_rollback", counts->rollbacks.load());
    rows.Set("tup_returned", counts->returned_rows.load());
    rows.Set("tup_fetched", counts->returned_rows.load());
    rows.Set("tup_inserted", counts->inserted_rows.load());
    rows.Set("tup_updated", counts->updated_rows.load());
    rows.Set("tup_deleted", counts->deleted_rows.load());
    rows.Set("deadlocks", counts->deadlocks.load());
    rows.Set("sessions", counts->sessions.load());
    rows.End();
  }
  return Status::Ok();
}

}  // namespace helios::compute
