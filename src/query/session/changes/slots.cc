#include "query/session/changes/slots.h"

#include <algorithm>
#include <utility>

#include "common/base/canceled.h"
#include "common/sys/pause.h"
#include "query/session/changes/change_reader.h"
#include "query/session/changes/log_records.h"
#include "query/session/changes/slot_locks.h"
#include "query/session/changes/slot_records.h"
#include "query/session/compute_nodes/session_coordinator.h"
#include "query/session/session_state.h"

namespace helios::compute {

namespace {

constexpr size_t kSlotNameBytesMax = 63;
constexpr std::string_view kOutputPlugins[] = {"pgoutput", "test_decoding", "wal2json"};

Status CheckSlotName(std::string_view name) {
  if (name.empty()) {
    return Error(ErrorCode::kInvalidName).Message("replication slot name \"\" is too short");
  }
  if (name.size() > kSlotNameBytesMax) {
    return Error(ErrorCode::kNameTooLong).Message("replication slot name \"{}\" is too long", name);
  }
  if (name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") == std::string_view::npos) {
    return Status::Ok();
  }
  return Error(ErrorCode::kInvalidName)
      .Message("replication slot name \"{}\" contains invalid character", name)
      .Hint("The name may have lower case letters, numbers and underscores.");
}

Status CheckMayChangeSlots(SessionState& state) {
  HELIOS_TRY(CheckMayUseSlots(state));
  if (!state.storage().is_follower()) return Status::Ok();
  return Error(ErrorCode::kObjectNotInPrerequisiteState)
      .Message("logical decoding cannot be used while in recovery")
      .Hint("Connect to the server that leads the group.");
}

Status NoSuchSlot(std::string_view name) {
  return Error(ErrorCode::kUndefinedObject).Message("replication slot \"{}\" does not exist", name);
}

Status SlotExists(std::string_view name) {
  return Error(ErrorCode::kDuplicateObject).Message("replication slot \"{}\" already exists", name);
}

Status SlotIsLost(std::string_view name) {
  return Error(ErrorCode::kObjectNotInPrerequisiteState)
      .Message("can no longer get changes from replication slot \"{}\"", name)
      .Detail(
          "This slot has been invalidated because it exceeded the maximum reserved size, or by a "
          "restore.")
      .Hint("Drop the slot, and copy the tables again.");
}

Result<std::unique_ptr<SlotLock>> TakeForSession(SessionState& state, const AdvisoryLocks::Key& key,
                                                 SlotLock::Options options = {}) {
  options.canceled = &state.canceled();
  return SlotLock::Take(state.core(), state.process_id(), key, options);
}

Status PauseUnlessCanceled(SessionState& state) {
  if (state.canceled().load()) return Canceled();
  sys::Pause(ChangeReader::kPauseMicros);
  return Status::Ok();
}

struct LockedSlot {
  std::unique_ptr<SlotLock> lock;
  ReplicationSlot slot;
};

Result<LockedSlot> LockSlot(SessionState& state, std::string_view name, bool waits) {
  HELIOS_TRY(CheckMayChangeSlots(state));
  while (true) {
    HELIOS_TRY(std::unique_ptr<SlotLock> lock,
               TakeForSession(state, LockOfSlot(name), {.waits = waits}));
    HELIOS_TRY(const LogState log, ReadLogState(state.core()));
    const StoredSlot* const stored = log.Find(name);
    if (stored == nullptr) return NoSuchSlot(name);
    if (lock != nullptr) return LockedSlot{std::move(lock), stored->slot};
    if (stored->slot.holder == 0) continue;  // It has just let go.
    return Error(ErrorCode::kObjectInUse)
        .Message("replication slot \"{}\" is active for PID {}", name, stored->slot.holder);
  }
}

// Their statements may have begun before the database logged its changes. All later ones see that
// it does, once they have their locks.
Status AwaitWriters(SessionState& state) {
  const TxnId own = state.has_txn() && state.txn().has_id() ? state.txn().id() : TxnId();
  std::vector<TxnId> writers;
  for (const hidb::LockState& lock : state.storage().Locks(hidb::LockScope::kAll)) {
    const bool only_reads = lock.mode == "AccessShareLock" || lock.mode == "RowShareLock" ||
                            lock.mode == "ShareUpdateExclusiveLock";
    if (lock.who.owner >> 32 == state.database_oid() && lock.who.txn != own && !only_reads) {
      writers.push_back(lock.who.txn);
    }
  }
  while (true) {
    const hidb::OpenTransactions now = state.storage().ListOpenTransactions();
    std::erase_if(writers, [&](TxnId txn) { return !std::ranges::binary_search(now.open, txn); });
    // Both lists are empty when storage is out of reach.
    if (writers.empty()) return state.core().coordinator->CheckLease();
    HELIOS_TRY(PauseUnlessCanceled(state));
  }
}

Status CheckRoomForSlot(SessionState& state, const LogState& log, std::string_view name) {
  if (log.Find(name) != nullptr) return SlotExists(name);
  const int64_t count =
      std::ranges::count_if(log.slots, [](const StoredSlot& stored) { return !stored.is_gone; });
  if (count < state.settings().Integer("max_replication_slots")) return Status::Ok();
  return Error(ErrorCode::kConfigurationLimitExceeded)
      .Message("all replication slots are in use")
      .Hint("Free one or increase max_replication_slots.");
}

// Takes the lock of a name that no slot has. Who holds it meanwhile makes or removes such a slot.
Result<std::unique_ptr<SlotLock>> ClaimSlotName(SessionState& state, std::string_view name) {
  while (true) {
    HELIOS_TRY(const LogState log, ReadLogState(state.core()));
    HELIOS_TRY(CheckRoomForSlot(state, log, name));
    HELIOS_TRY(std::unique_ptr<SlotLock> lock,
               TakeForSession(state, LockOfSlot(name), {.waits = false}));
    if (lock != nullptr) return lock;
    HELIOS_TRY(PauseUnlessCanceled(state));
  }
}

}  // namespace

Status CheckMayUseSlots(SessionState& state) {
  const CatalogStore::SnapshotPtr shared = state.core().catalog.Shared();
  const catalog::Role* const role = shared->FindRole(state.role());
  if (role != nullptr && (role->superuser || role->replication)) return Status::Ok();
  return Error(ErrorCode::kInsufficientPrivilege)
      .Message("must be superuser or replication role to use replication slots");
}

Result<NewSlot> CreateSlot(SessionState& state, std::string_view name, std::string_view plugin,
                           bool is_temporary) {
  HELIOS_TRY(CheckMayChangeSlots(state));
  HELIOS_TRY(CheckSlotName(name));
  if (std::ranges::count(kOutputPlugins, plugin) == 0) {
    return Error(ErrorCode::kUndefinedFile)
        .Message("output plugin \"{}\" does not exist", plugin)
        .Hint("There are pgoutput, wal2json and test_decoding.");
  }
  if (state.has_txn() && (!state.txn().writes().empty() || state.txn().catalog != nullptr)) {
    return Error(ErrorCode::kActiveSqlTransaction)
        .Message("cannot create logical replication slot in transaction that has performed writes");
  }
  EngineCore& core = state.core();
  const Oid database = state.database_oid();
  HELIOS_TRY(const std::unique_ptr<SlotLock> own, ClaimSlotName(state, name));
  HELIOS_TRY(const std::unique_ptr<SlotLock> logging,
             TakeForSession(state, LockOfLogging(database)));
  HELIOS_TRY(const LogState before, ReadLogState(core));
  if (!before.IsRead(database)) {
    HELIOS_TRY(SetLogsChanges(core, database, true));
    HELIOS_TRY(AwaitWriters(state));
  }

  HELIOS_TRY(const std::unique_ptr<SlotLock> floor, TakeForSession(state, LockOfFloor()));
  HELIOS_TRY(const LogState log, ReadLogState(core));
  HELIOS_TRY(CheckRoomForSlot(state, log, name));
  NewSlot made{.slot = {.name = std::string(name),
                        .plugin = std::string(plugin),
                        .database = database,
                        .is_temporary = is_temporary},
               .snapshot = nullptr};
  HELIOS_TRY(made.snapshot, core.storage.AcquireSnapshot());
  HELIOS_TRY(made.slot.confirmed, ReadLogEnd(core.storage, made.snapshot->timestamp()));
  HELIOS_TRY(StoreSlot(core, {.slot = made.slot, .maker = is_temporary ? state.process_id() : 0}));
  if (is_temporary) own->Keep();
  return made;
}

Status DropSlot(SessionState& state, std::string_view name, bool waits) {
  HELIOS_TRY(const LockedSlot locked, LockSlot(state, name, waits));
  HELIOS_TRY(RemoveSlot(state.core(), name));
  if (locked.slot.is_temporary) {
    state.core().coordinator->Unlock(state.process_id(), LockOfSlot(name), /*shared=*/false);
  }
  return Status::Ok();
}

Result<std::vector<ReplicationSlot>> ListSlots(EngineCore& core) {
  HELIOS_TRY(LogState log, ReadLogState(core));
  std::vector<ReplicationSlot> slots;
  for (StoredSlot& stored : log.slots) {
    if (!stored.is_gone) slots.push_back(std::move(stored.slot));
  }
  return slots;
}

Result<std::unique_ptr<HeldSlot>> HeldSlot::Acquire(SessionState& state, std::string_view name) {
  HELIOS_TRY(LockedSlot locked, LockSlot(state, name, /*waits=*/false));
  if (locked.slot.database != state.database_oid()) {
    return Error(ErrorCode::kObjectNotInPrerequisiteState)
        .Message("replication slot \"{}\" was not created in this database", name);
  }
  if (locked.slot.is_lost) return SlotIsLost(name);
  std::unique_ptr<HeldSlot> held(new HeldSlot(state, name));
  held->slot_ = std::move(locked.slot);
  locked.lock->Keep();
  return held;
}

HeldSlot::HeldSlot(SessionState& state, std::string_view name) : state_(state) {
  slot_.name = name;
}

HeldSlot::~HeldSlot() {
  state_.core().coordinator->Unlock(state_.process_id(), LockOfSlot(slot_.name), /*shared=*/false);
}

Status HeldSlot::Confirm(Lsn position) {
  if (position <= slot_.confirmed) return Status::Ok();
  EngineCore& core = state_.core();
  // A slot that the floor has passed must not come back above it. The wait is short, and a reader
  // that is told to end still stores how far it has come.
  HELIOS_TRY(const std::unique_ptr<SlotLock> floor_stays,
             SlotLock::Take(core, state_.process_id(), LockOfFloor(), {.is_shared = true}));
  HELIOS_TRY(const std::unique_ptr<hidb::SnapshotLease> snapshot, core.storage.AcquireSnapshot());
  HELIOS_TRY(const Lsn floor, ReadLogFloor(core.storage, snapshot->timestamp()));
  if (slot_.confirmed < floor) return SlotIsLost(slot_.name);
  HELIOS_TRY(const Lsn end, ReadLogEnd(core.storage, snapshot->timestamp()));
  if (end <= slot_.confirmed) return Status::Ok();
  StoredSlot moved{.slot = slot_, .maker = slot_.is_temporary ? state_.process_id() : 0};
  moved.slot.confirmed = std::min(position, end);
  HELIOS_TRY(StoreSlot(core, moved));
  slot_ = std::move(moved.slot);
  return Status::Ok();
}

}  // namespace helios::compute
