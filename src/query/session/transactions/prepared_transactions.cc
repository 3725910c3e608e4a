#include "query/session/transactions/prepared_transactions.h"

#include <algorithm>
#include <utility>

#include "common/base/codec.h"
#include "query/session/compute_nodes/session_coordinator.h"
#include "query/session/engine_core.h"
#include "storage_api/prepared.h"

namespace helios::compute {
namespace {

constexpr uint64_t kFormat = 1;

Status NoSuchGid(std::string_view gid) {
  return Error(ErrorCode::kUndefinedObject)
      .Message("prepared transaction with identifier \"{}\" does not exist", gid);
}

Status CheckMayEnd(const SessionState& state, const PreparedNote& note) {
  if (note.owner != state.role() && !state.IsSuperuser()) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("permission denied to finish prepared transaction")
        .Hint("Must be superuser or the user that prepared the transaction.");
  }
  if (note.database == state.database_oid()) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("prepared transaction belongs to another database")
      .Hint("Connect to the database where the transaction was prepared to finish it.");
}

}  // namespace

std::string EncodeNote(const PreparedNote& note) {
  std::string bytes;
  AppendVarint(&bytes, kFormat);
  AppendLittleEndian<uint32_t>(&bytes, note.owner);
  AppendLittleEndian<uint32_t>(&bytes, note.database);
  AppendLittleEndian<int64_t>(&bytes, note.prepared_us);
  AppendVarint(&bytes, note.advisory_locks.size());
  for (const AdvisoryLocks::Grant& lock : note.advisory_locks) {
    AppendLittleEndian<uint32_t>(&bytes, lock.key.database);
    bytes.push_back(lock.key.is_pair ? 1 : 0);
    AppendLittleEndian<uint64_t>(&bytes, lock.key.value);
    bytes.push_back(lock.shared ? 1 : 0);
  }
  return bytes;
}

Result<PreparedNote> DecodeNote(std::string_view bytes) {
  ByteReader from(bytes);
  PreparedNote note;
  HELIOS_TRY(const uint64_t format, from.Varint());
  if (format != kFormat) {
    return Error(ErrorCode::kDataCorrupted).Message("a prepared transaction cannot be read");
  }
  HELIOS_TRY(note.owner, from.LittleEndian<uint32_t>());
  HELIOS_TRY(note.database, from.LittleEndian<uint32_t>());
  HELIOS_TRY(note.prepared_us, from.LittleEndian<int64_t>());
  HELIOS_TRY(const uint64_t lock_count, from.Varint());
  for (uint64_t i = 0; i < lock_count; ++i) {
    AdvisoryLocks::Grant lock{};
    HELIOS_TRY(lock.key.database, from.LittleEndian<uint32_t>());
    HELIOS_TRY(const uint8_t is_pair, from.LittleEndian<uint8_t>());
    HELIOS_TRY(lock.key.value, from.LittleEndian<uint64_t>());
    HELIOS_TRY(const uint8_t is_shared, from.LittleEndian<uint8_t>());
    lock.key.is_pair = is_pair != 0;
    lock.shared = is_shared != 0;
    note.advisory_locks.push_back(lock);
  }
  return note;
}

Result<std::vector<PreparedState>> ListPrepared(hidb::StorageService& storage) {
  HELIOS_TRY(std::vector<hidb::PreparedTransaction> stored, storage.prepared().List());
  std::vector<PreparedState> listed;
  for (hidb::PreparedTransaction& one : stored) {
    HELIOS_TRY(PreparedNote note, DecodeNote(one.note));
    listed.push_back({one.txn, std::move(one.gid), std::move(note)});
  }
  return listed;
}

Result<size_t> CountPreparedIn(hidb::StorageService& storage, Oid database) {
  HELIOS_TRY(const std::vector<PreparedState> listed, ListPrepared(storage));
  const auto count = std::ranges::count_if(
      listed, [database](const PreparedState& one) { return one.note.database == database; });
  return static_cast<size_t>(count);
}

Status RestorePreparedLocks(EngineCore& core) {
  if (core.storage.is_follower()) return Status::Ok();
  HELIOS_TRY(const std::vector<PreparedState> listed, ListPrepared(core.storage));
  for (const PreparedState& one : listed) {
    core.advisory_locks.Restore(one.txn, one.note.advisory_locks);
  }
  return Status::Ok();
}

Status EndPrepared(SessionState& state, const std::string& gid, PreparedEnd end) {
  HELIOS_TRY(const std::vector<PreparedState> listed, ListPrepared(state.storage()));
  const auto found = std::ranges::find(listed, gid, &PreparedState::gid);
  if (found == listed.end()) return NoSuchGid(gid);
  HELIOS_TRY(CheckMayEnd(state, found->note));
  hidb::PreparedTransactions& prepared = state.storage().prepared();
  Status status =
      end == PreparedEnd::kCommit ? prepared.Commit(found->txn) : prepared.Rollback(found->txn);
  // Another session was faster.
  if (status.Is(ErrorCode::kUndefinedObject)) return NoSuchGid(gid);
  HELIOS_TRY(std::move(status));
  state.core().coordinator->ReleasePrepared(found->txn);
  return Status::Ok();
}

}  // namespace helios::compute
