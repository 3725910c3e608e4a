#include "dialect/pg/system_views/replication_slots.h"

#include <algorithm>
#include <cstdint>
#include <memory>

#include "common/types/lsn.h"
#include "query/session/changes/slot_records.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

// No slot holds back old versions of rows, so xmin and catalog_xmin are NULL.
Status FillPgReplicationSlots(SessionCatalog& catalog, SystemRowBuilder& rows) {
  EngineCore& core = catalog.state().core();
  HELIOS_TRY(const LogState log, ReadLogState(core));
  const std::shared_ptr<const catalog::Snapshot> shared = core.catalog.Shared();
  const uint64_t limit = KeptChangeBytesMax(core);
  for (const StoredSlot& stored : log.slots) {
    const ReplicationSlot& slot = stored.slot;
    const catalog::Database* const database = shared->FindDatabase(slot.database);
    if (stored.is_gone || database == nullptr) continue;
    rows.Set("slot_name", slot.name);
    rows.Set("plugin", slot.plugin);
    rows.Set("slot_type", "logical");
    rows.Set("datoid", slot.database);
    rows.Set("database", database->name);
    rows.Set("temporary", slot.is_temporary);
    rows.Set("active", slot.holder != 0);
    rows.SetOrNull("active_pid", slot.holder);
    rows.SetOrNull("restart_lsn", slot.is_lost ? "" : EncodeLsn(slot.confirmed));
    rows.Set("confirmed_flush_lsn", EncodeLsn(slot.confirmed));
    const uint64_t held = log.end - std::min(log.end, slot.confirmed);
    const char* const status = held > limit ? "unreserved" : "reserved";
    rows.Set("wal_status", slot.is_lost ? "lost" : status);
    if (!slot.is_lost && limit != UINT64_MAX) {
      rows.Set("safe_wal_size", static_cast<int64_t>(limit - held));
    }
    rows.Set("two_phase", false);
    rows.End();
  }
  return Status::Ok();
}

}  // namespace helios::compute
