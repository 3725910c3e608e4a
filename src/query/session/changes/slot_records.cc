#include "query/session/changes/slot_records.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "common/base/codec.h"
#include "query/session/changes/log_records.h"
#include "query/session/changes/slot_locks.h"
#include "query/session/compute_nodes/session_coordinator.h"
#include "query/session/engine_core.h"
#include "query/session/settings/settings.h"
#include "storage_api/change_log.h"

namespace helios::compute {

namespace {

constexpr char kSlotKeyPrefix = 's';

std::string KeyOfSlot(std::string_view name) { return kSlotKeyPrefix + std::string(name) + '\0'; }

Result<StoredSlot> DecodeSlot(const LogRecord& record) {
  StoredSlot stored;
  ByteReader reader(record.bytes);
  HELIOS_TRY(stored.slot.name, reader.LengthPrefixed());
  HELIOS_TRY(stored.slot.plugin, reader.LengthPrefixed());
  HELIOS_TRY(stored.slot.database, reader.LittleEndian<uint32_t>());
  HELIOS_TRY(stored.slot.confirmed, reader.LittleEndian<uint64_t>());
  HELIOS_TRY(stored.maker, reader.LittleEndian<int32_t>());
  stored.slot.is_temporary = stored.maker != 0;
  return stored;
}

// After the records are read: who makes a temporary slot holds its lock by then.
Status AddSlotHolders(EngineCore& core, LogState* state) {
  HELIOS_TRY(const std::vector<AdvisoryLocks::State> locks, core.coordinator->ListLocks());
  const CatalogStore::SnapshotPtr shared = core.catalog.Shared();
  for (StoredSlot& stored : state->slots) {
    ReplicationSlot& slot = stored.slot;
    const AdvisoryLocks::Key key = LockOfSlot(slot.name);
    for (const AdvisoryLocks::State& lock : locks) {
      if (lock.granted && lock.key == key) slot.holder = lock.process_id;
    }
    slot.is_lost = slot.confirmed < state->floor;
    stored.is_gone = shared->FindDatabase(slot.database) == nullptr ||
                     (slot.is_temporary && slot.holder != stored.maker);
  }
  return Status::Ok();
}

}  // namespace

const StoredSlot* LogState::Find(std::string_view name) const {
  const auto found = std::ranges::find_if(
      slots, [&](const StoredSlot& stored) { return stored.slot.name == name && !stored.is_gone; });
  return found == slots.end() ? nullptr : &*found;
}

bool LogState::IsRead(Oid database) const {
  return std::ranges::any_of(slots, [&](const StoredSlot& stored) {
    return stored.slot.database == database && !stored.is_gone && !stored.slot.is_lost;
  });
}

Result<LogState> ReadLogState(EngineCore& core) {
  HELIOS_TRY(const std::unique_ptr<hidb::SnapshotLease> snapshot, core.storage.AcquireSnapshot());
  LogState state;
  HELIOS_TRY(state.floor, ReadLogFloor(core.storage, snapshot->timestamp()));
  HELIOS_TRY(state.end, ReadLogEnd(core.storage, snapshot->timestamp()));
  hidb::KeyRange range{std::string(1, kSlotKeyPrefix), std::string(1, kSlotKeyPrefix + 1)};
  while (true) {
    HELIOS_TRY(const std::vector<LogRecord> records,
               ReadLogRecords(core.storage, hidb::kChangeStateSpace, range, snapshot->timestamp()));
    if (records.empty()) break;
    for (const LogRecord& record : records) {
      HELIOS_TRY(StoredSlot stored, DecodeSlot(record));
      state.slots.push_back(std::move(stored));
    }
    range.begin = records.back().key;
    range.begin.back() = 1;
  }
  if (!state.slots.empty()) HELIOS_TRY(AddSlotHolders(core, &state));
  return state;
}

Status StoreSlot(EngineCore& core, const StoredSlot& stored) {
  std::string bytes;
  AppendLengthPrefixed(&bytes, stored.slot.name);
  AppendLengthPrefixed(&bytes, stored.slot.plugin);
  AppendLittleEndian<uint32_t>(&bytes, stored.slot.database);
  AppendLittleEndian<uint64_t>(&bytes, stored.slot.confirmed);
  AppendLittleEndian<int32_t>(&bytes, stored.maker);
  LogCommit commit(core);
  HELIOS_TRY(commit.Put(hidb::kChangeStateSpace, KeyOfSlot(stored.slot.name), std::move(bytes)));
  return commit.Finish();
}

Status RemoveSlot(EngineCore& core, std::string_view name) {
  LogCommit commit(core);
  HELIOS_TRY(commit.Delete(hidb::kChangeStateSpace, KeyOfSlot(name)));
  return commit.Finish();
}

bool LogsChanges(EngineCore& core, Oid database) {
  const CatalogStore::SnapshotPtr shared = core.catalog.Shared();
  const catalog::Database* const found = shared->FindDatabase(database);
  return found != nullptr && found->logs_changes;
}

bool LogsChanges(EngineCore& core) {
  const std::shared_ptr<const Catalogs> newest = core.catalog.Newest();
  return std::ranges::any_of(newest->databases,
                             [&](const auto& one) { return LogsChanges(core, one.first); });
}

Status SetLogsChanges(EngineCore& core, Oid database, bool logs_changes) {
  while (true) {
    HELIOS_TRY(core.catalog.CatchUp());
    const CatalogStore::SnapshotPtr base = core.catalog.Current(database);
    if (base == nullptr || base->FindDatabase(database)->logs_changes == logs_changes) {
      return Status::Ok();
    }
    auto changed = std::make_shared<catalog::Database>(*base->FindDatabase(database));
    changed->logs_changes = logs_changes;
    hidb::CommitRequest request;
    request.txn = core.storage.BeginTransaction(0);
    const Status status =
        core.catalog.Commit({.put = {changed}, .removed = {}}, *base, request).status();
    if (status.ok()) return status;
    core.storage.Abort(request.txn);
    if (!status.Is(ErrorCode::kSerializationFailure)) return status;
  }
}

uint64_t KeptChangeBytesMax(const EngineCore& core) {
  constexpr std::string_view kName = "max_slot_wal_keep_size";
  const std::shared_ptr<const ServerSettings::Values> values = core.options.settings->Current();
  Settings settings;
  if (const auto set = values->find(kName); set != values->end()) {
    settings.SetInternal(kName, set->second, /*local=*/false);
  }
  const int64_t kilobytes = settings.Integer(kName);
  return kilobytes < 0 ? UINT64_MAX : static_cast<uint64_t>(kilobytes) << 10;
}

}  // namespace helios::compute
