#include "storage/node/internal/prepared_record.h"

#include <map>
#include <optional>
#include <utility>

#include "common/base/codec.h"

namespace helios::storage {
namespace {

constexpr uint64_t kFormat = 1;
constexpr uint64_t kBranchFormat = 2;   // The same, and the branch behind it.
constexpr uint64_t kDeciderFormat = 3;  // The same as the first, with groups behind the note.
constexpr hidb::CommandId kOnlyCommand = 1;
constexpr uint8_t kRowModeCount = 4;
constexpr uint8_t kTableModeCount = 8;

Status Malformed() {
  return Error(ErrorCode::kDataCorrupted).Message("a prepared transaction cannot be read");
}

void AppendGroups(const std::vector<hidb::GroupId>& groups, std::string* bytes) {
  AppendVarint(bytes, groups.size());
  for (const hidb::GroupId group : groups) AppendVarint(bytes, group);
}

Status ReadGroups(ByteReader* from, std::vector<hidb::GroupId>* groups) {
  HELIOS_TRY(const uint64_t count, from->Varint());
  for (uint64_t i = 0; i < count; ++i) {
    HELIOS_TRY(const uint64_t group, from->Varint());
    groups->push_back(static_cast<hidb::GroupId>(group));
  }
  return Status::Ok();
}

Result<PreparedRecord> ReadName(ByteReader* from) {
  HELIOS_TRY(const uint64_t format, from->Varint());
  if (format < kFormat || format > kDeciderFormat) return Malformed();
  PreparedRecord record;
  if (format == kBranchFormat) record.branch.emplace();
  HELIOS_TRY(record.gid, from->LengthPrefixed());
  HELIOS_TRY(record.note, from->LengthPrefixed());
  if (format == kDeciderFormat) HELIOS_TRY(ReadGroups(from, &record.decides_for));
  return record;
}

Status ReadStaged(ByteReader* from, hidb::WriteSet* writes) {
  HELIOS_TRY(const uint64_t count, from->Varint());
  hidb::WriteSet::StagedList staged;
  for (uint64_t i = 0; i < count; ++i) {
    HELIOS_TRY(const Timestamp timestamp, from->LittleEndian<uint64_t>());
    HELIOS_TRY(const uint64_t command, from->Varint());
    const hidb::WriteSet::Staged next{timestamp, static_cast<hidb::CommandId>(command)};
    const bool is_later = staged.empty() || (staged.back().timestamp < next.timestamp &&
                                             staged.back().command <= next.command);
    if (!is_later) return Malformed();
    staged.push_back(next);
  }
  if (!staged.empty()) writes->ReplaceByStaged(staged);
  return Status::Ok();
}

Status ReadWrites(ByteReader* from, hidb::WriteSet* writes) {
  HELIOS_TRY(const uint64_t count, from->Varint());
  for (uint64_t i = 0; i < count; ++i) {
    HELIOS_TRY(const uint64_t space, from->Varint());
    HELIOS_TRY(const std::string_view key, from->LengthPrefixed());
    HELIOS_TRY(const uint8_t is_present, from->LittleEndian<uint8_t>());
    const auto id = static_cast<hidb::SpaceId>(space);
    if (is_present != 0) {
      HELIOS_TRY(const std::string_view value, from->LengthPrefixed());
      HELIOS_TRY(writes->Put(id, key, value, kOnlyCommand));
    } else {
      HELIOS_TRY(writes->Delete(id, key, kOnlyCommand));
    }
  }
  HELIOS_TRY(const uint64_t delta_count, from->Varint());
  for (uint64_t i = 0; i < delta_count; ++i) {
    HELIOS_TRY(const uint64_t table, from->Varint());
    HELIOS_TRY(const int64_t delta, from->LittleEndian<int64_t>());
    writes->AddRowCount(static_cast<hidb::SpaceId>(table), delta, kOnlyCommand);
  }
  return Status::Ok();
}

void AppendBranch(const PreparedBranch& branch, std::string* bytes) {
  AppendVarint(bytes, branch.decider);
  AppendGroups(branch.branches, bytes);
  AppendVarint(bytes, branch.dropped_spaces.size());
  for (const hidb::SpaceId space : branch.dropped_spaces) AppendVarint(bytes, space);
  AppendVarint(bytes, branch.dropped_columns.size());
  for (const hidb::DroppedColumn& dropped : branch.dropped_columns) {
    AppendVarint(bytes, dropped.table);
    AppendVarint(bytes, dropped.column);
  }
}

Status ReadBranch(ByteReader* from, PreparedBranch* branch) {
  HELIOS_TRY(const uint64_t decider, from->Varint());
  branch->decider = static_cast<hidb::GroupId>(decider);
  HELIOS_TRY(ReadGroups(from, &branch->branches));
  HELIOS_TRY(const uint64_t space_count, from->Varint());
  for (uint64_t i = 0; i < space_count; ++i) {
    HELIOS_TRY(const uint64_t space, from->Varint());
    branch->dropped_spaces.push_back(static_cast<hidb::SpaceId>(space));
  }
  HELIOS_TRY(const uint64_t column_count, from->Varint());
  for (uint64_t i = 0; i < column_count; ++i) {
    HELIOS_TRY(const uint64_t table, from->Varint());
    HELIOS_TRY(const uint64_t column, from->Varint());
    branch->dropped_columns.push_back(
        {static_cast<hidb::SpaceId>(table), static_cast<uint16_t>(column)});
  }
  return Status::Ok();
}

}  // namespace

void AppendLocks(const std::vector<txn::LockTable::HeldLock>& locks, std::string* bytes) {
  AppendVarint(bytes, locks.size());
  for (const txn::LockTable::HeldLock& lock : locks) {
    bytes->push_back(lock.is_row ? 1 : 0);
    bytes->push_back(static_cast<char>(lock.mode));
    AppendVarint(bytes, lock.space);
    if (lock.is_row) AppendLengthPrefixed(bytes, lock.key);
  }
}

Status ReadLocks(ByteReader* from, std::vector<txn::LockTable::HeldLock>* locks) {
  HELIOS_TRY(const uint64_t count, from->Varint());
  for (uint64_t i = 0; i < count; ++i) {
    txn::LockTable::HeldLock lock;
    HELIOS_TRY(const uint8_t is_row, from->LittleEndian<uint8_t>());
    lock.is_row = is_row != 0;
    HELIOS_TRY(lock.mode, from->LittleEndian<uint8_t>());
    if (lock.mode >= (lock.is_row ? kRowModeCount : kTableModeCount)) return Malformed();
    HELIOS_TRY(const uint64_t space, from->Varint());
    lock.space = static_cast<hidb::SpaceId>(space);
    if (lock.is_row) {
      HELIOS_TRY(lock.key, from->LengthPrefixed());
    }
    locks->push_back(std::move(lock));
  }
  return Status::Ok();
}

std::string EncodePrepared(const PreparedRecord& record, const hidb::WriteSet& writes) {
  std::string bytes;
  const uint64_t format = record.decides_for.empty() ? kFormat : kDeciderFormat;
  AppendVarint(&bytes, record.branch.has_value() ? kBranchFormat : format);
  AppendLengthPrefixed(&bytes, record.gid);
  AppendLengthPrefixed(&bytes, record.note);
  if (format == kDeciderFormat) AppendGroups(record.decides_for, &bytes);
  AppendLittleEndian<uint64_t>(&bytes, record.owner);
  AppendLocks(record.locks, &bytes);

  const std::shared_ptr<const hidb::WriteSet::StagedList> staged = writes.staged();
  AppendVarint(&bytes, staged == nullptr ? 0 : staged->size());
  if (staged != nullptr) {
    for (const hidb::WriteSet::Staged& entry : *staged) {
      AppendLittleEndian<uint64_t>(&bytes, entry.timestamp);
      AppendVarint(&bytes, entry.command);
    }
  }
  std::string buffered;
  uint64_t buffered_count = 0;
  writes.ForEach(
      [&](hidb::SpaceId space, std::string_view key, const std::optional<std::string>& value) {
        ++buffered_count;
        AppendVarint(&buffered, space);
        AppendLengthPrefixed(&buffered, key);
        buffered.push_back(value.has_value() ? 1 : 0);
        if (value.has_value()) AppendLengthPrefixed(&buffered, *value);
      });
  AppendVarint(&bytes, buffered_count);
  bytes += buffered;
  const std::map<hidb::SpaceId, int64_t> deltas = writes.RowCountDeltas();
  AppendVarint(&bytes, deltas.size());
  for (const auto& [table, delta] : deltas) {
    AppendVarint(&bytes, table);
    AppendLittleEndian<int64_t>(&bytes, delta);
  }

  bytes.push_back(record.reads != nullptr ? 1 : 0);
  if (record.reads != nullptr) record.reads->Encode(&bytes);
  if (record.branch.has_value()) AppendBranch(*record.branch, &bytes);
  return bytes;
}

Result<PreparedRecord> DecodePrepared(std::string_view bytes, hidb::WriteSet* writes) {
  ByteReader from(bytes);
  HELIOS_TRY(PreparedRecord record, ReadName(&from));
  HELIOS_TRY(record.owner, from.LittleEndian<uint64_t>());
  HELIOS_TRY(ReadLocks(&from, &record.locks));
  HELIOS_TRY(ReadStaged(&from, writes));
  HELIOS_TRY(ReadWrites(&from, writes));
  HELIOS_TRY(const uint8_t has_reads, from.LittleEndian<uint8_t>());
  if (has_reads != 0) {
    record.reads = std::make_shared<hidb::ReadSet>();
    HELIOS_TRY(record.reads->Decode(&from));
  }
  if (record.branch.has_value()) HELIOS_TRY(ReadBranch(&from, &*record.branch));
  if (!from.empty()) return Malformed();
  return record;
}

Result<PreparedRecord> DecodePreparedName(std::string_view bytes) {
  ByteReader from(bytes);
  return ReadName(&from);
}

}  // namespace helios::storage
