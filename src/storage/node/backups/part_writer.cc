// A part is an ordinary backup of the store, taken after the timestamp T. It has all that a
// snapshot at T shows, because:
// - branches that were committed by T are ended first
// - the taker's snapshot keeps garbage collection below T
// - what is dropped after T is not erased before the files are copied
// It also has later versions. A restore leaves them out, with the help of the cut.
#include "storage/node/backups/part_writer.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "common/base/codec.h"
#include "storage/node/data_directory.h"
#include "storage/node/internal/local_keys.h"

namespace helios::storage {
namespace {

// After so long without a call, the taker of a backup is gone.
constexpr int64_t kHoldUs = 60 * sys::kMicrosPerSecond;

Status CopyRecords(kv::KvStore& store, std::string_view prefix, Cut* cut) {
  const auto iterator = store.NewIterator(
      kv::Family::kLocal, {.lower = std::string(prefix), .upper = PrefixEnd(prefix)});
  for (iterator->SeekToFirst(); iterator->Valid(); iterator->Next()) {
    cut->records.emplace(iterator->key(), iterator->value());
  }
  return iterator->status();
}

std::vector<Timestamp> StagedButHidden(const StagedRegistry& registry, Timestamp reader) {
  std::vector<Timestamp> hidden;
  const std::shared_ptr<const StagedStates> states = registry.Capture();
  if (states == nullptr) return hidden;
  for (const auto& [staged, state] : *states) {
    const bool is_seen = state.committed != 0 && state.committed <= reader;
    if (staged <= reader && !is_seen) hidden.push_back(staged);
  }
  return hidden;
}

}  // namespace

Status PartWriter::Check(const hidb::BackupAttempt& attempt) const {
  if (!attempt.directory.starts_with('/') || attempt.directory.contains('\0') ||
      !IsAttemptName(attempt.name)) {
    return Error(ErrorCode::kProtocolViolation).Message("malformed name of a backup");
  }
  if (environment_.is_follower) {
    return Error(ErrorCode::kObjectNotInPrerequisiteState)
        .Message("this server does not lead g{}, and takes no backup of the cluster",
                 environment_.group)
        .Hint("Ask the server that leads it.");
  }
  if (sys::PathExists(AttemptPath(attempt))) return Status::Ok();
  return Error(ErrorCode::kUndefinedFile)
      .Message("the server of g{} does not see directory \"{}\" as the compute node does",
               environment_.group, attempt.directory)
      .Detail("It does not find \"{}\", which the compute node has just written.",
              AttemptPath(attempt))
      .Hint("Mount one directory at this path on all machines, and run all servers as one user.");
}

bool PartWriter::HasHolds() {
  if (holds_.empty()) return false;
  const int64_t now_us = environment_.clock.MonotonicMicros();
  std::erase_if(holds_, [now_us](const auto& held) { return held.second.until_us < now_us; });
  return !holds_.empty();
}

Result<PartWriter::Held*> PartWriter::Find(const hidb::BackupAttempt& attempt) {
  const auto found = holds_.find(attempt.name);
  if (found != holds_.end()) return &found->second;
  return Error(ErrorCode::kObjectNotInPrerequisiteState)
      .Message("g{} has restarted, or got another leader, since the backup began",
               environment_.group)
      .Hint("Take the backup again.");
}

void PartWriter::Release(const hidb::BackupAttempt& attempt) {
  const sys::MutexLock lock(mutex_);
  holds_.erase(attempt.name);
}

bool PartWriter::IsHeld() {
  const sys::MutexLock lock(mutex_);
  return HasHolds();
}

bool PartWriter::DeferErasure(const std::vector<hidb::SpaceId>& spaces,
                              const std::vector<hidb::DroppedColumn>& columns) {
  const sys::MutexLock lock(mutex_);
  if (!HasHolds()) return false;
  deferred_.spaces.insert(deferred_.spaces.end(), spaces.begin(), spaces.end());
  deferred_.columns.insert(deferred_.columns.end(), columns.begin(), columns.end());
  return true;
}

Erasure PartWriter::TakeDeferred() {
  const sys::MutexLock lock(mutex_);
  return HasHolds() ? Erasure() : std::exchange(deferred_, Erasure());
}

Status PartWriter::Hold(const hidb::BackupAttempt& attempt) {
  HELIOS_TRY(Check(attempt));
  const sys::MutexLock lock(mutex_);
  int64_t& until_us = holds_[attempt.name].until_us;
  until_us = std::max(until_us, environment_.clock.MonotonicMicros() + kHoldUs);
  return Status::Ok();
}

// The catalog has no versions, so nobody may change it between the timestamp and the reading.
Status PartWriter::ReadMoment(Cut* cut) const {
  const sys::MutexLock lock(environment_.catalog_mutex);
  HELIOS_TRY(cut->timestamp, environment_.newest());
  // Now, and not with the files: a later setval may turn a sequence back.
  HELIOS_TRY(CopyRecords(environment_.store, kSequencePrefix, cut));
  HELIOS_TRY(CopyRecords(environment_.store, kCatalogVersionKey, cut));
  return CopyRecords(environment_.store, kCatalogPrefix, cut);
}

Result<hidb::BackupMoment> PartWriter::Mark(const hidb::BackupAttempt& attempt) {
  HELIOS_TRY(Check(attempt));
  if (environment_.group != 0) {
    return Error(ErrorCode::kProtocolViolation).Message("this group does not give timestamps");
  }
  Cut cut;
  HELIOS_TRY(ReadMoment(&cut));
  hidb::BackupMoment moment{.timestamp = cut.timestamp, .catalog = CatalogOf(cut)};
  const auto version = cut.records.find(std::string(kCatalogVersionKey));
  if (version != cut.records.end()) {
    HELIOS_TRY(moment.catalog_version, ByteReader(version->second).LittleEndian<uint64_t>());
  }
  const sys::MutexLock lock(mutex_);
  HELIOS_TRY(Held* const held, Find(attempt));
  held->cut = std::move(cut);
  return moment;
}

// A former leader, or a part whose taker is gone, may still write there.
Result<std::unique_ptr<sys::FileLock>> PartWriter::LockParts(
    const hidb::BackupAttempt& attempt) const {
  auto lock = sys::FileLock::Acquire(PartsPath(attempt.directory, environment_.group) + ".lock");
  if (!lock.status().Is(ErrorCode::kLockFileExists)) return lock;
  return Error(ErrorCode::kObjectInUse)
      .Message("g{} still writes an earlier backup into \"{}\"", environment_.group,
               attempt.directory)
      .Hint("Try again in a moment.");
}

Result<hidb::BackupPart> PartWriter::Write(const hidb::BackupAttempt& attempt, Timestamp timestamp,
                                           const std::atomic<bool>& canceled) {
  HELIOS_TRY(Check(attempt));
  Cut cut;
  {
    const sys::MutexLock lock(mutex_);
    HELIOS_TRY(Held* const held, Find(attempt));
    if (timestamp == 0 || (environment_.group == 0 && held->cut.timestamp != timestamp)) {
      return Error(ErrorCode::kProtocolViolation).Message("the backup has another timestamp");
    }
    held->until_us = std::numeric_limits<int64_t>::max();
    cut = std::exchange(held->cut, Cut());
  }
  cut.timestamp = timestamp;
  Result<hidb::BackupPart> part = Copy(attempt, std::move(cut), canceled);
  Release(attempt);
  return part;
}

Result<hidb::BackupPart> PartWriter::Copy(const hidb::BackupAttempt& attempt, Cut cut,
                                          const std::atomic<bool>& canceled) const {
  HELIOS_TRY(const std::unique_ptr<sys::FileLock> lock, LockParts(attempt));
  HELIOS_TRY(environment_.await_complete(cut.timestamp));
  cut.attempt = attempt.name;
  cut.group = environment_.group;
  cut.data_format = kDataFormatVersion;
  // Before the files. A timestamp that leaves the registry meanwhile may have versions in them.
  cut.hidden = StagedButHidden(environment_.staged, cut.timestamp);
  HELIOS_TRY(const kv::Backup taken, environment_.store.TakeBackup(
                                         {.directory = PartsPath(attempt.directory, cut.group),
                                          .note = attempt.name,
                                          .is_canceled = [&canceled] { return canceled.load(); }}));
  // It only rises, so it was no higher when the files were chosen.
  if (environment_.oldest_snapshot() > cut.timestamp) {
    return Error(ErrorCode::kObjectNotInPrerequisiteState)
        .Message("the snapshot of the backup was lost before g{} had written its part", cut.group)
        .Hint("Take the backup again.");
  }
  HELIOS_TRY(WriteCut({attempt, cut.group, taken.number}, cut, environment_.encryption));
  return hidb::BackupPart{taken.number, taken.byte_count, taken.new_byte_count};
}

Status PartWriter::End(const hidb::BackupAttempt& attempt,
                       const std::optional<std::vector<uint32_t>>& kept) {
  Release(attempt);
  if (!kept.has_value()) return Status::Ok();
  HELIOS_TRY(Check(attempt));
  HELIOS_TRY(const std::unique_ptr<sys::FileLock> lock, LockParts(attempt));
  return KeepOnlyParts(attempt.directory, environment_.group, *kept, environment_.encryption);
}

}  // namespace helios::storage
