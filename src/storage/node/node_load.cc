// Loads that pass by the write set.
#include <numeric>

#include "storage/node/loads/bulk_load.h"
#include "storage/node/node.h"

namespace helios::storage {

bool Node::takes_loads() const { return staging_->takes_loads(); }

Result<std::unique_ptr<hidb::BulkLoad>> Node::BeginBulkLoad(const hidb::BulkLoadRequest& request) {
  if (request.kind != hidb::LoadKind::kInsert) {
    // Nobody else writes to the table, so this snapshot stays its newest state.
    const std::shared_ptr<hidb::SnapshotLease> lease = LeaseOf(hidb::SnapshotHorizon::kStored);
    return BeginStoredLoad(*staging_, request,
                           [this, lease, table = request.table](const hidb::KeyRange& range) {
                             hidb::ScanRequest scan;
                             scan.table = table;
                             scan.ranges = {range};
                             scan.columns.resize(table->columns.size());
                             std::iota(scan.columns.begin(), scan.columns.end(), 0);
                             scan.with_row_key = true;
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

}  // namespace helios::storage
