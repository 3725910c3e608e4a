// Tables whose rows lie only in column segments (ADR 38). A segment is stored first, with a record
// that it may hold rows; then stubs take the place of the rows. A segment that another one has
// replaced stays until all its rows are in newer segments or back in the row store, and until
// nobody reads at a snapshot from before that.
#include <algorithm>

#include "common/base/canceled.h"
#include "storage/node/internal/key_format.h"
#include "storage/node/segments/segment_store.h"

namespace helios::storage {
namespace {

// So many stubs free enough space for rewriting the table's files at once.
constexpr uint64_t kCompactAfter = 20'000;

bool HoldRows(const SegmentList& segments) {
  return std::ranges::any_of(segments, [](const auto& segment) { return segment->holds_rows(); });
}

}  // namespace

// In a group, a member's segments do not outlive a restart: its rows stay.
SegmentUse SegmentStore::UseOf(const hidb::TableLayout& table) const {
  const bool moves_rows = table.has_segments && !table.keeps_rows && environment_.is_kept;
  return moves_rows ? SegmentUse::kRows : SegmentUse::kCopies;
}

StubWriter SegmentStore::MakeStubWriter(hidb::SpaceId table) {
  const auto write = [this, table](kv::WriteBatch* batch) -> Status {
    if (batch->operation_count() == 0) return Status::Ok();
    // Whoever erases a dropped table does it after Drop.
    const sys::MutexLock lock(records_mutex_);
    if (TableOf(table) == nullptr) return Canceled();
    return store().Write(batch, false);
  };
  return StubWriter({.store = store(),
                     .table = table,
                     .write_again = environment_.write_again,
                     .write = write,
                     .is_stopping = is_stopping_});
}

// Requires: the segments are as the table wants them, but for the gaps, in which there are none.
Status SegmentStore::MoveRows(const hidb::TableLayout& table, const TableSegments& segments,
                              const std::vector<hidb::KeyRange>& gaps) {
  StubWriter writer = MakeStubWriter(table.space);
  uint64_t moved_count = 0;
  bool are_stored = true;
  for (const std::shared_ptr<TableSegment>& segment : *segments.Capture()) {
    are_stored &= segment->holds_rows();
    if (!segment->holds_rows() || segment->is_emptied.load()) continue;
    HELIOS_TRY(const uint64_t count, writer.ReplaceRows(table, segment));
    HELIOS_TRY(NoteEmptied(table.space, segment.get()));
    moved_count += count;
  }
  if (moved_count >= kCompactAfter) {
    // Other compactions get there too, in time.
    static_cast<void>(
        store()
            .CompactRange(kv::Family::kRows, SpacePrefix(table.space), SpaceEnd(table.space))
            .ok());
  }
  const RowHolders holders = segments.CaptureHolders();
  if (!are_stored || !HoldRows(*holders.replaced)) return Status::Ok();
  // Without their records, only readers in this process would find the replaced segments.
  if (environment_.is_backed_up()) return Status::Ok();
  for (const hidb::KeyRange& gap : gaps) {
    if (!gap.end.empty() && gap.begin >= gap.end) continue;
    HELIOS_TRY(const uint64_t stub_count, writer.CountStubs(gap, kSegmentRowsMin));
    // They are not few: something has kept them from getting a segment, which they will get later.
    if (stub_count == kSegmentRowsMin) return Status::Ok();
    HELIOS_TRY(writer.RestoreRows(gap, holders));
  }
  return EndHolding(table.space, {std::make_shared<const SegmentList>(), holders.replaced});
}

Status SegmentStore::NoteEmptied(hidb::SpaceId table, TableSegment* segment) {
  const sys::MutexLock lock(records_mutex_);
  if (TableOf(table) == nullptr) return Canceled();
  const std::unique_ptr<kv::WriteBatch> batch = store().NewBatch();
  batch->Put(
      kv::Family::kSegment, SegmentBlockKey(table, segment->id, kStubsRecordNumber),
      EncodeStubsRecord({.is_emptied = true, .key_columns = KeyColumnsOf(*segment->row_layout)}));
  HELIOS_TRY(WriteRecords(batch.get()));
  segment->is_emptied.store(true);
  return Status::Ok();
}

// Puts all rows of the table back into the row store.
Status SegmentStore::RestoreTable(hidb::SpaceId table) {
  const RowHolders holders = HoldersOf(table);
  if (!HoldRows(*holders.current) && !HoldRows(*holders.replaced)) return Status::Ok();
  HELIOS_TRY(MakeStubWriter(table).RestoreRows({}, holders));
  return EndHolding(table, holders);
}

// Of what a start has found, leaves only the segments that hold rows, and nobody scans those.
// Others may be out of date: another member may have written since.
Status SegmentStore::KeepHolders() {
  if (!damaged_.empty()) {
    return Error(ErrorCode::kDataCorrupted)
        .Message("a column segment that may hold rows is damaged")
        .Hint("Start the server outside of the group to see which table has lost rows.");
  }
  bool has_holders = !environment_.versions.empty();
  // From here on nobody keeps their changes. A start outside of the group must not read them as if
  // these were complete.
  const std::unique_ptr<kv::WriteBatch> batch = store().NewBatch();
  const auto remove = [&batch](hidb::SpaceId space, const TableSegment& segment, uint32_t record) {
    batch->Delete(kv::Family::kSegment, SegmentBlockKey(space, segment.id, record));
  };
  for (const auto& [space, table] : Tables()) {
    for (const std::shared_ptr<TableSegment>& segment : table->RemoveAll()) {
      if (!segment->holds_rows()) remove(space, *segment, kSegmentRecordNumber);
    }
    const RowHolders holders = table->CaptureHolders();
    for (const std::shared_ptr<TableSegment>& segment : *holders.replaced) {
      remove(space, *segment, kChangesRecordNumber);
    }
    if (HoldRows(*holders.replaced)) {
      has_holders = true;
    } else {
      Forget(space);
    }
  }
  // One by one, in EraseUnused, takes longer.
  if (!has_holders) return Clear();
  batch->SetFreesSpace();
  return store().Write(batch.get(), false);
}

// In a group, puts all rows back into the row store, while others read and write there. False: it
// may succeed later.
bool SegmentStore::RestoreHeld() {
  if (environment_.is_kept) return true;
  bool is_restored = true;
  for (const auto& [space, table] : Tables()) {
    if (is_stopping_.load()) return false;
    const sys::MutexLock make_lock(make_mutex_);
    const Status status = RestoreTable(space);
    // Whoever reads a damaged row is told so. It does not get better.
    if (!status.ok() && !status.Is(ErrorCode::kDataCorrupted)) is_restored = false;
  }
  return is_restored;
}

// There are no stubs of rows of these segments any more, for readers of snapshots from now on.
Status SegmentStore::EndHolding(hidb::SpaceId table, const RowHolders& holders) {
  const bool is_follower = environment_.build.await_stored() != 0;
  // Elsewhere, the newest snapshot is newer than those that met stubs. A follower's may be the
  // same.
  const Timestamp since = environment_.build.acquire_newest()->timestamp() + (is_follower ? 1 : 0);
  const sys::MutexLock lock(records_mutex_);
  const std::unique_ptr<kv::WriteBatch> batch = store().NewBatch();
  for (const std::shared_ptr<TableSegment>& segment : *holders.replaced) {
    stale_.emplace_back(table, segment->id);
  }
  const std::shared_ptr<TableSegments> known = TableOf(table);
  const auto current = known == nullptr ? holders.current : known->Capture();
  for (const std::shared_ptr<TableSegment>& segment : *holders.current) {
    batch->Delete(kv::Family::kSegment, SegmentBlockKey(table, segment->id, kStubsRecordNumber));
    // A load may have put its own in the place of this one meanwhile.
    if (std::ranges::find(*current, segment) == current->end()) {
      stale_.emplace_back(table, segment->id);
    }
  }
  // Blocks are deleted with their files at once. By then the log must have what replaces them.
  HELIOS_TRY(WriteRecords(batch.get(), Sync::kYes));
  for (const auto& list : {holders.current, holders.replaced}) {
    for (const std::shared_ptr<TableSegment>& segment : *list) {
      if (segment->holds_rows()) segment->needed_below.store(since);
    }
  }
  return Status::Ok();
}

}  // namespace helios::storage
