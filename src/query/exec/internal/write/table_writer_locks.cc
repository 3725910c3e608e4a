// Locks of the rows and keys that a statement writes.
#include <algorithm>

#include "query/exec/internal/write/range_locker.h"
#include "query/exec/internal/write/table_writer.h"
#include "query/exec/internal/write/violations.h"
#include "storage_api/storage_service.h"

namespace helios::exec {

Status TableWriter::LockForChange(const std::vector<std::string>& keys, hidb::RowLockMode mode) {
  HELIOS_TRY(const auto outcomes,
             locker_.LockStored(target_.layout->space, keys,
                                {.mode = mode, .snapshot = query_.context.snapshot}));
  for (size_t i = 0; i < outcomes.size(); ++i) {
    if (!outcomes[i].changed) continue;
    if (!query_.context.repeatable_read) {
      return Error(ErrorCode::kWriteConflict)
          .Message("could not serialize access due to concurrent update");
    }
    std::vector<std::string> key = {keys[i]};
    Chunk row;
    HELIOS_TRY(FetchNewest(&key, &row));
    return ConcurrentChange(key.empty());
  }
  return Status::Ok();
}

Status TableWriter::LockNewest(const std::vector<std::string>& keys, hidb::RowLockMode mode) {
  const bool is_bound = query_.context.repeatable_read;
  HELIOS_TRY(const auto outcomes,
             locker_.LockStored(
                 target_.layout->space, keys,
                 {.mode = mode, .snapshot = is_bound ? query_.context.snapshot : kTimestampMax}));
  const bool any_changed = std::any_of(outcomes.begin(), outcomes.end(),
                                       [](const hidb::RowLockOutcome& row) { return row.changed; });
  return any_changed ? ConcurrentChange(false) : Status::Ok();
}

// Waits for whoever may be about to give one of the keys up, and keeps none of them.
Status TableWriter::AwaitKeys(hidb::SpaceId space, const std::vector<std::string>& keys) {
  hidb::StorageService& storage = *query_.context.storage;
  const uint64_t mark = storage.LockMark(query_.context.txn);
  HELIOS_TRY(
      locker_
          .LockStored(space, keys, {.mode = hidb::RowLockMode::kKeyShare, .may_lock_table = false})
          .status());
  storage.ReleaseLocks(query_.context.txn, mark);
  return Status::Ok();
}

void TableWriter::AddEntryRange(const IndexEncoder& index, const IndexEncoder::Entries& entries,
                                size_t row, const std::string& key, RangeLocker* ranges) {
  const hidb::IndexLayout& layout = *index.target().layout;
  if (!entries.Has(row) || layout.inverted || layout.vector.has_value() ||
      index.IsExclusive(entries, row))
    return;
  ranges->AddKey(layout.space, entries.parts[row] + key);
}

Status TableWriter::LockNewRanges(const std::vector<std::string>& keys, bool are_claimed,
                                  const std::vector<IndexEncoder::Entries>& entries) {
  if (!locker_.locks_ranges()) return Status::Ok();
  RangeLocker ranges;
  if (!are_claimed) ranges.AddKeys(target_.layout->space, keys);
  for (size_t i = 0; i < indexes_.size(); ++i) {
    for (size_t row = 0; row < keys.size(); ++row)
      AddEntryRange(*indexes_[i], entries[i], row, keys[row], &ranges);
  }
  return ranges.Take(query_, target_.table_name).status();
}

}  // namespace helios::exec
