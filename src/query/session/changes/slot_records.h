// Slots as they are stored, and whether a database logs its changes for them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "query/session/changes/slots.h"

namespace helios::compute {

struct StoredSlot {
  ReplicationSlot slot;
  int32_t maker = 0;  // The process that a temporary one belongs to.
  // Its database is gone, or the session that has made it for itself. Only its record is left.
  bool is_gone = false;
};

struct LogState {
  Lsn floor = 0;
  Lsn end = 0;
  std::vector<StoredSlot> slots;  // By name.

  // Null: there is none, or it is gone.
  const StoredSlot* Find(std::string_view name) const;
  // Whether a slot of the database can still be read.
  bool IsRead(Oid database) const;
};
// As of a new snapshot.
Result<LogState> ReadLogState(EngineCore& core);

// Require: the lock of the slot.
Status StoreSlot(EngineCore& core, const StoredSlot& stored);
Status RemoveSlot(EngineCore& core, std::string_view name);

bool LogsChanges(EngineCore& core, Oid database);
// Whether any database does.
bool LogsChanges(EngineCore& core);
// Commits it to the catalog. Requires: LockOfLogging.
Status SetLogsChanges(EngineCore& core, Oid database, bool logs_changes);

// max_slot_wal_keep_size in bytes; UINT64_MAX: there is no limit.
uint64_t KeptChangeBytesMax(const EngineCore& core);

}  // namespace helios::compute
