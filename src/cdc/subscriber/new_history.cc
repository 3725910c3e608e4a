#include "cdc/subscriber/new_history.h"

#include "common/catalog/subscription.h"
#include "common/sys/log.h"
#include "query/engine/engine.h"
#include "query/session/changes/slot_records.h"
#include "query/session/engine_core.h"
#include "query/session/subscriptions/board.h"

namespace helios::subscriber {

namespace {

Status DisableSubscriptions(compute::EngineCore& core, Oid database) {
  const compute::CatalogStore::SnapshotPtr base = core.catalog.Current(database);
  compute::CatalogChanges changes;
  for (const catalog::Subscription* subscription : catalog::Subscriptions(*base)) {
    if (!subscription->is_enabled) continue;
    auto disabled = std::make_shared<catalog::Subscription>(*subscription);
    disabled->is_enabled = false;
    changes.put.push_back(std::move(disabled));
    sys::Log(sys::LogLevel::kWarning, "a subscription is disabled after the restore",
             {{"subscription", subscription->name}});
  }
  if (changes.put.empty()) return Status::Ok();
  hidb::CommitRequest request;
  request.txn = core.storage.BeginTransaction(0);
  Status status = core.catalog.Commit(changes, *base, request).status();
  if (!status.ok()) core.storage.Abort(request.txn);
  return status;
}

}  // namespace

Status BeginNewHistory(compute::Engine& engine) {
  compute::EngineCore& core = compute::CoreOf(engine);
  const std::shared_ptr<const compute::Catalogs> catalogs = core.catalog.Newest();
  for (const auto& [database, snapshot] : catalogs->databases) {
    HELIOS_TRY(DisableSubscriptions(core, database));
  }
  HELIOS_TRY(compute::LogState log, compute::ReadLogState(core));
  for (compute::StoredSlot& stored : log.slots) {
    if (stored.is_gone) continue;
    stored.slot.confirmed = 0;  // Below any floor.
    HELIOS_TRY(compute::StoreSlot(core, stored));
    sys::Log(sys::LogLevel::kWarning, "a replication slot is lost after the restore",
             {{"slot", stored.slot.name}});
  }
  return Status::Ok();
}

}  // namespace helios::subscriber
