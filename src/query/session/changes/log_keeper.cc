#include "query/session/changes/log_keeper.h"

#include <algorithm>
#include <memory>

#include "common/sys/clock.h"
#include "common/sys/log.h"
#include "common/sys/metrics.h"
#include "query/session/changes/log_records.h"
#include "query/session/changes/slot_locks.h"
#include "query/session/engine_core.h"
#include "storage_api/change_log.h"

namespace helios::compute {

namespace {

constexpr int64_t kKeeperIntervalUs = 250'000;
constexpr uint64_t kFloorStepBytesMax = 64 << 20;
constexpr uint64_t kFloorStepsInLimit = 8;

}  // namespace

Lsn NextLogFloor(const LogState& log, uint64_t kept_bytes_max) {
  Lsn needed = log.end;
  bool has_reader = false;
  bool gives_up = false;
  for (const StoredSlot& stored : log.slots) {
    if (stored.is_gone || stored.slot.is_lost) continue;
    if (log.end - std::min(log.end, stored.slot.confirmed) > kept_bytes_max) {
      gives_up = true;
      continue;
    }
    has_reader = true;
    needed = std::min(needed, stored.slot.confirmed);
  }
  const uint64_t step = std::min(kFloorStepBytesMax, kept_bytes_max / kFloorStepsInLimit);
  const bool is_due = gives_up || !has_reader || needed >= log.floor + step;
  return is_due ? std::max(needed, log.floor) : log.floor;
}

ChangeLogKeeper::ChangeLogKeeper(EngineCore& core)
    : core_(core), has_measured_(Measure().ok()), thread_("changes", [this] { Run(); }) {
  const auto add = [this](std::string_view name, std::string_view help,
                          const std::atomic<uint64_t>& value) {
    sys::Metrics().AddCallback(name, help, this,
                               [&value] { return static_cast<double>(value.load()); });
  };
  add("heliosdb_replication_slots", "Replication slots", slot_count_);
  add("heliosdb_replication_slots_lost", "Slots whose changes are no longer kept", lost_count_);
  add("heliosdb_replication_slot_lag_bytes", "Changes that the slowest slot holds", lag_bytes_);
  add("heliosdb_change_log_bytes", "Changes that are kept for slots", log_bytes_);
  sys::Metrics().AddCallback("heliosdb_replication_slot_limit_bytes",
                             "Changes that a slot may hold", this,
                             [this] { return static_cast<double>(KeptChangeBytesMax(core_)); });
}

ChangeLogKeeper::~ChangeLogKeeper() {
  sys::Metrics().RemoveCallbacks(this);
  is_canceled_ = true;
  {
    const sys::MutexLock lock(mutex_);
    is_stopping_ = true;
  }
  stopped_.notify_all();
  thread_.Join();
}

bool ChangeLogKeeper::Waits() {
  sys::MutexLock lock(mutex_);
  const int64_t deadline_us = sys::SystemClock().MonotonicMicros() + kKeeperIntervalUs;
  while (!is_stopping_) {
    if (!stopped_.WaitUntil(lock, deadline_us)) return !is_stopping_;
  }
  return false;
}

void ChangeLogKeeper::Run() {
  bool has_looked = has_measured_;
  while (Waits()) {
    // Most servers have no slots. The first one changes the catalog.
    if (has_looked && slot_count_ == 0 && log_bytes_ == 0 && !LogsChanges(core_)) continue;
    const Status status = Look();
    has_looked = status.ok();
    if (status.ok()) continue;
    // The next look tries again.
    sys::Log(sys::LogLevel::kDebug, "could not look after the change log",
             {{"error", status.ToString()}});
  }
}

Status ChangeLogKeeper::Look() {
  HELIOS_TRY(const LogState log, Measure());
  if (core_.storage.is_follower()) return Status::Ok();
  if (log.slots.empty() && log.end == log.floor && !LogsChanges(core_)) return Status::Ok();
  if (process_id_ == 0) process_id_ = core_.sessions.Reserve();
  if (NextLogFloor(log, KeptChangeBytesMax(core_)) > log.floor) HELIOS_TRY(RaiseFloor());
  HELIOS_TRY(RemoveGone(log));
  return EndLogging(log);
}

Result<LogState> ChangeLogKeeper::Measure() {
  HELIOS_TRY(LogState log, ReadLogState(core_));
  uint64_t lost_count = 0;
  Lsn slowest = log.end;
  for (const StoredSlot& stored : log.slots) {
    if (stored.slot.is_lost) {
      ++lost_count;
    } else {
      slowest = std::min(slowest, stored.slot.confirmed);
    }
  }
  slot_count_ = log.slots.size();
  lost_count_ = lost_count;
  lag_bytes_ = log.end - slowest;
  log_bytes_ = log.end - log.floor;
  return log;
}

Status ChangeLogKeeper::RaiseFloor() {
  HELIOS_TRY(const std::unique_ptr<SlotLock> lock,
             SlotLock::Take(core_, process_id_, LockOfFloor(), {.canceled = &is_canceled_}));
  HELIOS_TRY(const LogState log, ReadLogState(core_));
  const Lsn floor = NextLogFloor(log, KeptChangeBytesMax(core_));
  if (floor == log.floor) return Status::Ok();
  LogCommit commit(core_);
  HELIOS_TRY(commit.Put(hidb::kChangeStateSpace, hidb::kChangeFloorKey, hidb::PositionKey(floor)));
  HELIOS_TRY(commit.Finish());
  for (const StoredSlot& stored : log.slots) {
    const ReplicationSlot& slot = stored.slot;
    if (stored.is_gone || slot.is_lost || slot.confirmed >= floor) continue;
    sys::Log(sys::LogLevel::kWarning,
             "a replication slot is lost: it holds more than max_slot_wal_keep_size",
             {{"slot", slot.name}, {"bytes", log.end - slot.confirmed}});
  }
  return Status::Ok();
}

Status ChangeLogKeeper::RemoveGone(const LogState& log) {
  for (const StoredSlot& stored : log.slots) {
    if (!stored.is_gone) continue;
    HELIOS_TRY(const std::unique_ptr<SlotLock> lock,
               SlotLock::Take(core_, process_id_, LockOfSlot(stored.slot.name), {.waits = false}));
    if (lock == nullptr) continue;
    HELIOS_TRY(const LogState now, ReadLogState(core_));
    if (now.Find(stored.slot.name) == nullptr) HELIOS_TRY(RemoveSlot(core_, stored.slot.name));
  }
  return Status::Ok();
}

Status ChangeLogKeeper::EndLogging(const LogState& log) {
  const std::shared_ptr<const Catalogs> newest = core_.catalog.Newest();
  for (const auto& [database, snapshot] : newest->databases) {
    if (!LogsChanges(core_, database) || log.IsRead(database)) continue;
    HELIOS_TRY(const std::unique_ptr<SlotLock> lock,
               SlotLock::Take(core_, process_id_, LockOfLogging(database), {.waits = false}));
    if (lock == nullptr) continue;
    HELIOS_TRY(const LogState now, ReadLogState(core_));
    if (!now.IsRead(database)) HELIOS_TRY(SetLogsChanges(core_, database, false));
  }
  return Status::Ok();
}

}  // namespace helios::compute
