#include "query/session/snapshot_catalog.h"

#include <utility>

#include "query/session/catalog_store.h"
#include "query/session/engine_core.h"

namespace helios::compute {
namespace {

// How often a snapshot is taken again because DDL came in between.
constexpr int kTriesMax = 20;

class CatalogLease final : public hidb::SnapshotLease {
 public:
  CatalogLease(std::unique_ptr<hidb::SnapshotLease> rows,
               std::shared_ptr<const catalog::Snapshot> catalog)
      : rows_(std::move(rows)), catalog_(std::move(catalog)) {}
  Timestamp timestamp() const override { return rows_->timestamp(); }
  bool IsNewest(hidb::SnapshotHorizon horizon) const override { return rows_->IsNewest(horizon); }
  const std::shared_ptr<const catalog::Snapshot>& catalog() const { return catalog_; }

 private:
  const std::unique_ptr<hidb::SnapshotLease> rows_;
  const std::shared_ptr<const catalog::Snapshot> catalog_;
};

}  // namespace

Status TakeSnapshotOfCatalog(SessionState& state) {
  Transaction& txn = state.txn();
  if (txn.isolation != Isolation::kRepeatableRead || txn.has_snapshot()) return Status::Ok();
  hidb::StorageService& storage = state.storage();
  if (!storage.is_follower()) return Status::Ok();
  for (int tries = 0; tries < kTriesMax; ++tries) {
    CatalogStore::Seen seen;
    // Of a database that is gone, the next look at the catalog tells the client.
    if (!state.core().catalog.Refresh(state.database_oid(), &seen)) return Status::Ok();
    HELIOS_TRY(std::unique_ptr<hidb::SnapshotLease> rows, storage.AcquireSnapshot());
    // A snapshot is never between the rows and the version of one commit. So where the version is
    // the same before and after, the snapshot has the DDL of this catalog and no later one.
    if (storage.CatalogVersion() != seen.version) continue;
    txn.AdoptSnapshot(std::make_shared<CatalogLease>(std::move(rows), std::move(seen.snapshot)));
    return Status::Ok();
  }
  return Error(ErrorCode::kStalePlan)
      .Message("the catalog keeps changing under the statement")
      .Hint("Run the statement again.");
}

const std::shared_ptr<const catalog::Snapshot>* CatalogOfSnapshot(SessionState& state) {
  if (!state.has_txn()) return nullptr;
  const Transaction& txn = state.txn();
  if (txn.isolation != Isolation::kRepeatableRead || !txn.has_snapshot() ||
      !state.storage().is_follower()) {
    return nullptr;
  }
  const std::shared_ptr<hidb::SnapshotLease> lease = txn.lease();
  const auto* const own = dynamic_cast<const CatalogLease*>(lease.get());
  return own == nullptr ? nullptr : &own->catalog();
}

}  // namespace helios::compute
