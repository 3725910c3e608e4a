#include "query/session/queries/read_snapshot.h"

#include <algorithm>

#include "query/session/engine_core.h"
#include "query/session/session_state.h"
#include "query/sql/plan/write_nodes.h"

namespace helios::compute {

namespace {

bool UsesIndexOf(const sql::plan::Node& node, const std::vector<Oid>& tables,
                 const catalog::Snapshot& snapshot) {
  if (node.kind == sql::plan::NodeKind::kScan) {
    const auto& scan = static_cast<const sql::plan::ScanNode&>(node);
    const bool uses_index =
        scan.index != nullptr || scan.entries != nullptr || scan.nearest.has_value();
    // Under a primary key that is only an index, the snapshot may have another row with the key of
    // a written one.
    const catalog::Table* const table = snapshot.FindTable(scan.table);
    const bool is_keyed_by_index =
        table != nullptr && table->PrimaryKey() != nullptr && table->primary_key.empty();
    if ((uses_index || is_keyed_by_index) && std::ranges::count(tables, scan.table) > 0)
      return true;
  }
  return std::ranges::any_of(
      node.children, [&](const auto& child) { return UsesIndexOf(*child, tables, snapshot); });
}

bool IsInsideWrite(const Frames& frames) {
  for (const RoutineFrame* routine = frames.routine(); routine != nullptr;
       routine = routine->outer) {
    if (routine->caller != nullptr && routine->caller->plan->writes) return true;
  }
  return false;
}

}  // namespace

Result<std::shared_ptr<hidb::SnapshotLease>> FindReadSnapshot(SessionState& state,
                                                              const sql::plan::Plan& plan) {
  Transaction& txn = state.txn();
  const std::shared_ptr<hidb::SnapshotLease> none;
  if (!txn.keeps_read_snapshot || !txn.is_block || plan.locks.empty()) return none;
  if (IsInsideWrite(state.frames())) return none;
  const std::vector<Oid>& written = txn.tables_written_later;
  const auto uses = [&](const auto& root) {
    return UsesIndexOf(*root, written, *state.core().catalog.Current(state.database_oid()));
  };
  if (!written.empty() && (uses(plan.root) || std::ranges::any_of(plan.subplans, uses))) {
    return none;
  }
  return txn.TakeReadSnapshot();
}

void NoteWrittenTables(Transaction& txn, const sql::plan::Plan& plan) {
  if (!txn.keeps_read_snapshot) return;
  const std::optional<Timestamp> kept = txn.kept_timestamp();
  if (!kept.has_value()) return;
  // A statement about one row may have read a newer state than its snapshot.
  if (txn.lease()->timestamp() == *kept && txn.lease()->IsNewest(hidb::SnapshotHorizon::kStored)) {
    return;
  }
  std::vector<Oid>& written = txn.tables_written_later;
  for (const auto& target : plan.write_targets) {
    if (std::ranges::count(written, target->table) == 0) written.push_back(target->table);
  }
}

}  // namespace helios::compute
