#include "query/session/changes/slot_locks.h"

#include "common/base/hash.h"
#include "query/session/compute_nodes/session_coordinator.h"
#include "query/session/engine_core.h"

namespace helios::compute {

AdvisoryLocks::Key LockOfSlot(std::string_view name) {
  return {.is_pair = false, .value = HashBytes(name)};
}

AdvisoryLocks::Key LockOfLogging(Oid database) { return {.is_pair = true, .value = database}; }

AdvisoryLocks::Key LockOfFloor() { return {.is_pair = true, .value = 0}; }

Result<std::unique_ptr<SlotLock>> SlotLock::Take(EngineCore& core, int32_t process_id,
                                                 const AdvisoryLocks::Key& key, Options options) {
  AdvisoryLocks::Request request;
  request.key = key;
  request.shared = options.is_shared;
  request.wait = options.waits;
  request.canceled = options.canceled;
  HELIOS_TRY(const bool is_locked, core.coordinator->Lock(process_id, request));
  if (!is_locked) return std::unique_ptr<SlotLock>();
  return std::make_unique<SlotLock>(core, process_id, key, options.is_shared);
}

SlotLock::~SlotLock() {
  if (!is_kept_) core_.coordinator->Unlock(process_id_, key_, is_shared_);
}

}  // namespace helios::compute
