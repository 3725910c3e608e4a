// pg_stat_* and pg_statio_*: what the servers have counted since they started (relation_usage.h).
// Blocks and rows read are not counted: their columns are 0.

#include <map>
#include <vector>

#include "dialect/pg/system_views/system_catalog.h"
#include "query/session/compute_nodes/all_servers.h"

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

// Of the relation that the statement names in `column`, or of all.
Result<std::map<Oid, RelationSums>> SumCounts(SessionCatalog& catalog, const SystemRowBuilder& rows,
                                              std::string_view column) {
  SessionState& state = catalog.state();
  return SumRelationCounts(state.core(), state.database_oid(), rows.Wanted(column));
}

}  // namespace

Status FillPgStatUserTables(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  HELIOS_TRY(auto sums, SumCounts(catalog, rows, "relid"));
  rows.CountFromZero();
  ForEachStoredTable(*snapshot, rows, [&](const catalog::Table& table) {
    const RelationSums& counts = sums[table.oid];
    rows.Set("relid", table.oid);
    rows.Set("schemaname", SchemaName(*snapshot, table.schema));
    rows.Set("relname", table.name);
    rows.Set("seq_scan", counts.whole_scans);
    if (table.indexes.empty()) {
      rows.SetNull("idx_scan");
      rows.SetNull("idx_tup_fetch");
    } else {
      rows.Set("idx_scan", counts.key_scans);
    }
    rows.Set("n_tup_ins", counts.inserted);
    rows.Set("n_tup_upd", counts.updated);
    rows.Set("n_tup_del", counts.deleted);
    if (rows.Reads("n_live_tup")) {
      rows.Set("n_live_tup", catalog.state().storage().Statistics(table.storage_id).row_count);
    }
    rows.End();
  });
  return Status::Ok();
}

Status FillPgStatUserIndexes(SessionCatalog& catalog, SystemRowBuilder& rows) {
  HELIOS_TRY(auto sums, SumCounts(catalog, rows, "indexrelid"));
  ForEachIndex(*catalog.Current(), rows, [&](const catalog::Index& index) {
    rows.Set("idx_scan", sums[index.oid].key_scans);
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
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  std::vector<Oid> databases;
  for (const auto& [oid, object] : snapshot->objects()) {
    if (object->kind() == ObjectKind::kDatabase) databases.push_back(oid);
  }
  HELIOS_TRY(auto sums, SumDatabaseCounts(catalog.state().core(), databases));
  rows.CountFromZero();
  for (const Oid oid : databases) {
    const DatabaseSums& counts = sums[oid];
    rows.Set("datid", oid);
    rows.Set("datname", snapshot->Find(oid)->name);
    rows.Set("numbackends", counts.backends);
    rows.Set("xact_commit", counts.commits);
    rows.Set("xact_rollback", counts.rollbacks);
    rows.Set("tup_returned", counts.returned_rows);
    rows.Set("tup_fetched", counts.returned_rows);
    rows.Set("tup_inserted", counts.inserted_rows);
    rows.Set("tup_updated", counts.updated_rows);
    rows.Set("tup_deleted", counts.deleted_rows);
    rows.Set("deadlocks", counts.deadlocks);
    rows.Set("sessions", counts.sessions);
    rows.End();
  }
  return Status::Ok();
}

}  // namespace helios::compute
