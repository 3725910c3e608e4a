#include "query/session/changes/change_reader.h"

#include <algorithm>
#include <deque>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "common/base/codec.h"
#include "common/types/datetime/epoch.h"
#include "query/session/changes/entries.h"
#include "query/session/changes/entry_reader.h"
#include "query/session/changes/log_records.h"
#include "query/session/changes/slot_records.h"
#include "query/session/engine_core.h"
#include "storage_api/change_log.h"

namespace helios::compute {

namespace {

// No slot has it. Its deletion is the smallest commit that waits for the disk.
constexpr std::string_view kLogSyncKey = "y";

Status ChangesAreLost() {
  return Error(ErrorCode::kObjectNotInPrerequisiteState)
      .Message("can no longer get changes from the replication slot")
      .Detail("This slot has been invalidated because it exceeded the maximum reserved size.");
}

}  // namespace

struct ChangeReader::State {
  Result<const Change*> Next();

  // Reads from the newest snapshot. 55000 if storage may have erased some of the range meanwhile.
  Result<std::vector<LogRecord>> Read(hidb::SpaceId space, hidb::KeyRange range);
  Status ReadCommits();
  // Goes into the first of `commits`, or past it.
  Status Open();
  // False: the open transaction has no more.
  Result<bool> NextPart();
  Result<bool> NextEntry();
  void Close();

  EngineCore& core;
  const Oid database;
  Lsn position;
  Timestamp idle_at = 0;  // A snapshot that has nothing behind `position`.
  std::deque<LogRecord> commits = {};
  EntryReader entries = {};
  Change change = {};

  // --- of the first of `commits`, while it is open
  bool is_open = false;
  bool has_begun = false;  // Its kBegin has been given. A transaction without changes has none.
  bool is_held = false;    // `held` is its first change, which comes after kBegin.
  Change::Kind held = Change::Kind::kBegin;
  hidb::LoggedCommit commit = {};
  ByteReader inline_parts{""};
  std::deque<LogRecord> parts_apart = {};
  uint64_t next_offset = 0;  // Of the parts apart.
  std::string part = {};
  ByteReader rest{""};  // Of `part`.
};

Result<std::vector<LogRecord>> ChangeReader::State::Read(hidb::SpaceId space,
                                                         hidb::KeyRange range) {
  HELIOS_TRY(std::unique_ptr<hidb::SnapshotLease> snapshot, core.storage.AcquireSnapshot());
  const Timestamp read_at = snapshot->timestamp();
  if (read_at == idle_at) return std::vector<LogRecord>();
  HELIOS_TRY(std::vector<LogRecord> records,
             ReadLogRecords(core.storage, space, std::move(range), read_at));
  HELIOS_TRY(snapshot, core.storage.AcquireSnapshot());
  HELIOS_TRY(const Lsn floor, ReadLogFloor(core.storage, snapshot->timestamp()));
  if (floor > position) return ChangesAreLost();
  if (records.empty() && space == hidb::kChangeCommitSpace) idle_at = read_at;
  return records;
}

Status ChangeReader::State::ReadCommits() {
  HELIOS_TRY(std::vector<LogRecord> records,
             Read(hidb::kChangeCommitSpace, {hidb::PositionKey(position + 1), ""}));
  // Without slots, commits add nothing: silence would look like the end of the log.
  if (!LogsChanges(core, database)) return ChangesAreLost();
  bool are_durable = true;
  for (const LogRecord& record : records) {
    HELIOS_TRY(const hidb::LoggedCommit logged, hidb::DecodeLoggedCommit(record.bytes));
    are_durable &= logged.is_durable;
  }
  if (!are_durable) {
    LogCommit sync(core);
    HELIOS_TRY(sync.Delete(hidb::kChangeStateSpace, kLogSyncKey));
    HELIOS_TRY(sync.Finish());
  }
  std::ranges::move(records, std::back_inserter(commits));
  return Status::Ok();
}

Status ChangeReader::State::Open() {
  HELIOS_TRY(change.end_lsn, hidb::PositionOfKey(commits.front().key));
  HELIOS_TRY(commit, hidb::DecodeLoggedCommit(commits.front().bytes));
  HELIOS_TRY(const std::string entry, hidb::DecodeChangeRecord(commit.seal));
  HELIOS_TRY(const ChangeSeal seal, DecodeChangeSeal(entry));
  if (seal.database != database) {
    Close();
    return Status::Ok();
  }
  change.lsn = change.end_lsn - commit.width;
  change.xid = seal.is_transaction ? hidb::XidOf(commit.txn) : 0;
  change.commit_lsn = change.end_lsn - 1;
  change.commit_us = commit.unix_us - kSqlEpochUnixMicros;
  change.is_transactional = seal.is_transaction;
  inline_parts = ByteReader(commit.parts);
  rest = ByteReader("");
  next_offset = 0;
  is_open = true;
  return Status::Ok();
}

void ChangeReader::State::Close() {
  position = change.end_lsn;
  commits.pop_front();
  entries.EndTransaction();
  part = {};
  is_open = has_begun = false;
}

Result<bool> ChangeReader::State::NextPart() {
  if (!commit.has_parts_apart) {
    if (inline_parts.empty()) return false;
    HELIOS_TRY(const std::string_view record, inline_parts.LengthPrefixed());
    HELIOS_TRY(part, hidb::DecodeChangeRecord(record));
    return true;
  }
  if (parts_apart.empty()) {
    HELIOS_TRY(std::vector<LogRecord> records,
               Read(hidb::kChangePartSpace, {hidb::PartKey(commit.txn, next_offset),
                                             hidb::PartKey(commit.txn, commit.width)}));
    if (records.empty()) return false;
    HELIOS_TRY(const uint64_t last, hidb::PositionOfKey(records.back().key));
    next_offset = last + 1;
    std::ranges::move(records, std::back_inserter(parts_apart));
  }
  part = std::move(parts_apart.front().bytes);
  parts_apart.pop_front();
  return true;
}

Result<bool> ChangeReader::State::NextEntry() {
  while (true) {
    if (rest.empty()) {
      HELIOS_TRY(const bool has_part, NextPart());
      if (!has_part) return false;
      rest = ByteReader(part);
    }
    HELIOS_TRY(const bool is_change, entries.Read(&rest, &change));
    if (is_change) return true;
  }
}

// An entry has at least three bytes, so that each change has a position of its own.
Result<const Change*> ChangeReader::State::Next() {
  if (std::exchange(is_held, false)) {
    change.kind = held;
    ++change.lsn;
    return &change;
  }
  while (true) {
    if (!is_open) {
      if (commits.empty()) HELIOS_TRY(ReadCommits());
      if (commits.empty()) return nullptr;
      HELIOS_TRY(Open());
      continue;
    }
    HELIOS_TRY(const bool has_change, NextEntry());
    if (!has_change) {
      const bool needs_commit = has_begun;
      Close();
      if (!needs_commit) continue;
      change.kind = Change::Kind::kCommit;
      change.lsn = change.end_lsn;
      return &change;
    }
    if (!change.is_transactional) {
      Close();
      change.lsn = change.end_lsn;
      return &change;
    }
    ++change.lsn;
    if (!std::exchange(has_begun, true)) {
      held = std::exchange(change.kind, Change::Kind::kBegin);
      is_held = true;
    }
    return &change;
  }
}

ChangeReader::ChangeReader(EngineCore& core, Oid database, Lsn start)
    : state_(new State{.core = core, .database = database, .position = start}) {}

ChangeReader::~ChangeReader() = default;

Result<const Change*> ChangeReader::Next() { return state_->Next(); }

Lsn ChangeReader::position() const { return state_->position; }

Result<Lsn> EndOfChangeLog(EngineCore& core) {
  HELIOS_TRY(const std::unique_ptr<hidb::SnapshotLease> snapshot, core.storage.AcquireSnapshot());
  return ReadLogEnd(core.storage, snapshot->timestamp());
}

}  // namespace helios::compute
