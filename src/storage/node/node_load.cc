// Loads that pass by the write set.
#include "storage/node/loads/bulk_load.h"
#include "storage/node/node.h"

namespace helios::storage {

bool Node::takes_loads() const { return staging_->takes_loads(); }

Result<std::unique_ptr<hidb::BulkLoad>> Node::BeginBulkLoad(const hidb::BulkLoadRequest& request) {
  const hidb::ReadView newest{kTimestampMax, request.writes, request.command + 1};
  HELIOS_TRY(const bool is_taken,
             Exists(request.space, {request.first_key, {}}, newest, /*key=*/nullptr));
  if (is_taken) return std::unique_ptr<hidb::BulkLoad>();
  return BeginStoredLoad(*staging_, request);
}

}  // namespace helios::storage
