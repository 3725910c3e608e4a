// Loads that pass by the write set.
#include <utility>
#include <vector>

#include "storage/node/loads/bulk_load.h"
#include "storage/node/node.h"

namespace helios::storage {

bool Node::takes_loads() const { return staging_->takes_loads(); }

Result<std::unique_ptr<hidb::BulkLoad>> Node::BeginBulkLoad(const hidb::BulkLoadRequest& request) {
  if (request.kind != hidb::LoadKind::kInsert) {
    // Nobody else writes to the table, so this snapshot stays its newest state.
    const std::shared_ptr<hidb::SnapshotLease> lease = LeaseOf(hidb::SnapshotHorizon::kStored);
    return BeginStoredLoad(*staging_, request,
                           [this, lease, table = request.table](const hidb::KeyRange& range,
                                                                std::vector<uint32_t> columns) {
                             hidb::ScanRequest scan;
                             scan.table = table;
                             scan.ranges = {range};
                             scan.columns = std::move(columns);
                             scan.with_row_key = true;
                             scan.takes_scaled = true;
                             scan.view.timestamp = lease->timestamp();
                             return ScanHere(std::move(scan));
                           });
  }
  const hidb::ReadView newest{kTimestampMax, request.writes, request.command + 1};
  HELIOS_TRY(const bool is_taken,
             Exists(request.space, {request.first_key, {}}, newest, /*key=*/nullptr));
  if (is_taken) return std::unique_ptr<hidb::BulkLoad>();
  return BeginStoredLoad(*staging_, request, /*scan=*/nullptr);
}

Status Node::MaterializeRows(hidb::SpaceId table, const std::function<bool()>& stop) {
  const Timestamp watermark = Watermark();
  // Others replay a rollback from the log, so they must have an undecided load in the same form.
  const bool is_replayed = log_->is_shared() || archive_queue() != nullptr;
  return columnar_->Materialize(table, is_replayed ? watermark : kTimestampMax, watermark, stop);
}

}  // namespace helios::storage
