#include "storage/node/segments/segment_store.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/base/canceled.h"
#include "common/base/codec.h"
#include "common/sys/deadline.h"
#include "common/sys/priority.h"
#include "common/types/codec/key_codec.h"
#include "storage/node/internal/key_format.h"

namespace helios::storage {
namespace {

// Before rows that could not come back, mostly for lack of space, are tried again.
constexpr std::chrono::seconds kRestorePause(10);

}  // namespace

SegmentStore::SegmentStore(Environment environment)
    : environment_(std::move(environment)),
      builder_(environment_.build, is_stopping_),
      changed_bytes_left_(std::make_shared<std::atomic<int64_t>>(
          static_cast<int64_t>(environment_.changed_bytes_max))) {}

Status SegmentStore::Open() {
  HELIOS_TRY(Load());
  if (!environment_.is_kept) HELIOS_TRY(KeepHolders());
  if (environment_.has_thread) {
    thread_ = sys::Thread("segments", [this] { Work(); });
  } else {
    CompleteLoaded();
    RestoreHeld();
  }
  return Status::Ok();
}

SegmentStore::~SegmentStore() {
  is_stopping_.store(true);
  { const sys::MutexLock lock(work_mutex_); }
  work_.notify_all();
  thread_.Join();
  if (!environment_.is_kept) return;
  // Saves the next start a look at the versions; a failure costs no more than a crash would.
  const sys::MutexLock lock(records_mutex_);
  for (const auto& [space, table] : Tables()) {
    static_cast<void>(KeepTable(space, *table->Capture(), Reason::kStop).ok());
  }
}

std::shared_ptr<TableSegments> SegmentStore::TableOf(hidb::SpaceId space) const {
  if (empty()) return nullptr;
  const sys::MutexLock lock(mutex_);
  const auto found = tables_.find(space);
  return found == tables_.end() ? nullptr : found->second;
}

// As TableOf, and notes its changes from now on.
std::shared_ptr<TableSegments> SegmentStore::MakeTable(hidb::SpaceId space) {
  const sys::MutexLock lock(mutex_);
  std::shared_ptr<TableSegments>& table = tables_[space];
  if (table == nullptr) table = std::make_shared<TableSegments>();
  table_count_.store(tables_.size(), std::memory_order_release);
  return table;
}

std::vector<std::pair<hidb::SpaceId, std::shared_ptr<TableSegments>>> SegmentStore::Tables() const {
  const sys::MutexLock lock(mutex_);
  return {tables_.begin(), tables_.end()};
}

std::shared_ptr<const SegmentList> SegmentStore::Find(hidb::SpaceId table) const {
  const std::shared_ptr<TableSegments> found = TableOf(table);
  if (found == nullptr) return nullptr;
  std::shared_ptr<const SegmentList> segments = found->Capture();
  return segments->empty() ? nullptr : segments;
}

RowHolders SegmentStore::HoldersOf(hidb::SpaceId table) const {
  const std::shared_ptr<TableSegments> found = TableOf(table);
  if (found != nullptr) return found->CaptureHolders();
  const auto none = std::make_shared<const SegmentList>();
  return {none, none};
}

void SegmentStore::NoteChange(hidb::SpaceId space, std::string_view key) {
  if (const std::shared_ptr<TableSegments> table = TableOf(space)) table->NoteChange(key);
}

void SegmentStore::NoteRead(const std::shared_ptr<const hidb::TableLayout>& table) {
  if (!environment_.has_thread) return;
  const std::shared_ptr<TableSegments> known = TableOf(table->space);
  if (table->has_segments) {
    const uint64_t row_count = environment_.row_count(table->space);
    if (row_count < kSegmentRowsMin) return;
    if (known != nullptr && !known->HasWork(*table, UseOf(*table), row_count)) return;
  } else if (known == nullptr) {
    return;
  }
  if (environment_.is_layout_open()) return;
  const sys::MutexLock lock(work_mutex_);
  if (!due_.emplace(table->space, Due{table, environment_.catalog_version()}).second) return;
  work_.notify_one();
}

void SegmentStore::Drop(hidb::SpaceId table) {
  {
    const sys::MutexLock lock(work_mutex_);
    due_.erase(table);
  }
  // Nobody writes a record of it from then on.
  const sys::MutexLock lock(records_mutex_);
  Forget(table);
}

void SegmentStore::Forget(hidb::SpaceId table) {
  const sys::MutexLock lock(mutex_);
  tables_.erase(table);
  table_count_.store(tables_.size(), std::memory_order_release);
}

// The table's owner wants none any more. Requires: there are no stubs.
void SegmentStore::Discard(hidb::SpaceId table) {
  const sys::MutexLock lock(records_mutex_);
  const std::shared_ptr<TableSegments> known = TableOf(table);
  if (known == nullptr) return;
  for (const std::shared_ptr<TableSegment>& segment : known->RemoveAll()) {
    stale_.emplace_back(table, segment->id);
  }
  // Readers from before may still meet stubs.
  if (known->CaptureHolders().replaced->empty()) Forget(table);
  const std::unique_ptr<kv::WriteBatch> batch = store().NewBatch();
  // What fails now is tried again with the next record.
  static_cast<void>(WriteRecords(batch.get()).ok());
}

void SegmentStore::Work() {
  sys::GiveWay();
  CompleteLoaded();
  bool is_restored = RestoreHeld();
  while (true) {
    Due due;
    {
      sys::MutexLock lock(work_mutex_);
      const int64_t retry_us = sys::DeadlineAfter(kRestorePause);
      while (is_restored && due_.empty() && !is_stopping_.load()) work_.Wait(lock);
      while (due_.empty() && !is_stopping_.load() && work_.WaitUntil(lock, retry_us)) {
      }
      if (is_stopping_.load()) return;
      if (!due_.empty()) due = due_.begin()->second;
    }
    if (!is_restored) is_restored = RestoreHeld();
    if (due.table == nullptr) continue;
    const auto is_current = [&] { return environment_.catalog_version() == due.catalog_version; };
    // An error is the disk's, or the table is gone: its rows are read as before.
    static_cast<void>(Make(due.table, is_current).ok());
    const sys::MutexLock lock(work_mutex_);
    due_.erase(due.table->space);
  }
}

Status SegmentStore::Make(const std::shared_ptr<const hidb::TableLayout>& table,
                          const std::function<bool()>& is_current) {
  const sys::MutexLock make_lock(make_mutex_);
  const SegmentUse use = UseOf(*table);
  if (!table->has_segments || !table->keeps_rows || !table->sort_key.empty()) {
    HELIOS_TRY(environment_.materialize(table->space, [this] { return is_stopping_.load(); }));
  }
  if (use == SegmentUse::kCopies) HELIOS_TRY(RestoreTable(table->space));
  if (!table->has_segments) {
    Discard(table->space);
    return Status::Ok();
  }
  const std::shared_ptr<TableSegments> segments = MakeTable(table->space);
  // Between the segments that are good there may be rows without one.
  std::vector<hidb::KeyRange> ranges;
  hidb::KeyRange rest;
  bool is_covered = false;
  const std::shared_ptr<const SegmentList> present = segments->Capture();
  uint64_t copied_count = 0;
  for (const auto& segment : *present) copied_count += segment->columns.row_count();
  const bool has_grown = copied_count + kCopiedRowsMin <= environment_.row_count(table->space);
  for (const std::shared_ptr<TableSegment>& segment : *present) {
    // A small one takes in the rows beside it. Otherwise a growing table would get many of them.
    const bool is_small = segment->columns.row_count() < kSegmentRowsMin;
    if (IsOutdated(*segment, *table, use) || (is_small && has_grown)) continue;
    if (rest.begin < segment->range.begin) ranges.push_back({rest.begin, segment->range.begin});
    rest.begin = segment->range.end;
    is_covered = segment->range.end.empty();
  }
  if (!is_covered) ranges.push_back(rest);
  Status status;
  for (hidb::KeyRange& range : ranges) {
    status = MakeRange(table, segments.get(), is_current, &range);
    if (!status.ok()) break;
  }
  segments->StopBuild();
  if (status.ok() && use == SegmentUse::kRows) status = MoveRows(*table, *segments, ranges);
  // Without any, its changes need not be noted.
  const RowHolders left = segments->CaptureHolders();
  if (left.current->empty() && left.replaced->empty()) Forget(table->space);
  return status;
}

// Leaves in `*range` what stays without a segment; nothing is left if it ends where it begins.
Status SegmentStore::MakeRange(const std::shared_ptr<const hidb::TableLayout>& table,
                               TableSegments* segments, const std::function<bool()>& is_current,
                               hidb::KeyRange* range) {
  const bool holds_rows = UseOf(*table) == SegmentUse::kRows;
  while (range->end.empty() || range->begin < range->end) {
    if (is_stopping_.load()) return Canceled();
    segments->StartBuild(*range);
    const uint64_t id = next_segment_.fetch_add(1);
    std::shared_ptr<const void> blocks = HoldBlocks(table->space, id);
    HELIOS_TRY(std::optional<SegmentRecord> record,
               builder_.Build(table, *range, id,
                              {.can_hold_rows = holds_rows,
                               .is_current = is_current,
                               .awaits_sweep = environment_.has_thread}));
    if (!record.has_value()) return Status::Ok();
    HELIOS_TRY(column::Segment columns, column::Segment::Open(record->descriptor));
    range->begin = record->range.end;
    const std::string record_bytes = EncodeSegmentRecord(*record);
    const auto segment = std::make_shared<TableSegment>(id, std::move(*record), std::move(columns),
                                                        changed_bytes_left_);
    segment->blocks = std::move(blocks);
    if (holds_rows) segment->row_layout = RowLayoutOf(segment->columns, KeyColumnsOf(*table));
    Install(table->space, segments, segment, record_bytes);
  }
  return Status::Ok();
}

void SegmentStore::Install(hidb::SpaceId space, TableSegments* segments,
                           const std::shared_ptr<TableSegment>& segment,
                           const std::string& record) {
  const sys::MutexLock lock(records_mutex_);
  const SegmentList replaced = segments->Install(segment);
  // Dropped meanwhile, or not to be found again.
  if (!environment_.is_kept || TableOf(space).get() != segments) return;
  for (const std::shared_ptr<TableSegment>& old : replaced) {
    if (!old->holds_rows()) stale_.emplace_back(space, old->id);
  }
  const Timestamp up_to = NotedUpTo();
  const std::unique_ptr<kv::WriteBatch> batch = store().NewBatch();
  batch->Put(kv::Family::kSegment, SegmentBlockKey(space, segment->id, kSegmentRecordNumber),
             record);
  // Before the changes: a segment that holds rows keeps its record whatever these are.
  if (segment->row_layout != nullptr) {
    segment->needed_below.store(kTimestampMax);
    batch->Put(kv::Family::kSegment, SegmentBlockKey(space, segment->id, kStubsRecordNumber),
               EncodeStubsRecord({.key_columns = KeyColumnsOf(*segment->row_layout)}));
  }
  AddChanges(space, segment.get(), up_to, batch.get());
  // On an error the next start does not find it, and it holds no rows.
  if (!WriteRecords(batch.get()).ok()) segment->needed_below.store(0);
}

// Tells of the blocks of a segment once its last reader has gone.
std::shared_ptr<const void> SegmentStore::HoldBlocks(hidb::SpaceId space, uint64_t segment) const {
  return std::shared_ptr<const void>(unused_.get(),
                                     [unused = unused_, space, segment](const void*) {
                                       const sys::MutexLock lock(unused->mutex);
                                       unused->segments.emplace_back(space, segment);
                                     });
}

void SegmentStore::EraseUnused() {
  open_rows_.CloseUnused();
  const Timestamp watermark = environment_.watermark();
  for (const auto& [space, table] : Tables()) table->ReleaseReplaced(watermark);
  std::vector<std::pair<hidb::SpaceId, uint64_t>> unused;
  {
    const sys::MutexLock lock(unused_->mutex);
    for (const auto& [space, segment] : std::exchange(unused_->segments, {})) {
      (environment_.versions.NeedsBlocks(space, segment) ? unused_->segments : unused)
          .emplace_back(space, segment);
    }
  }
  if (unused.empty()) return;
  const std::unique_ptr<kv::WriteBatch> batch = store().NewBatch();
  batch->SetFreesSpace();
  std::vector<hidb::KeyRange> ranges;
  for (const auto& [space, segment] : unused) {
    const std::string begin = SegmentPrefix(space, segment);
    ranges.push_back({begin, KeyPrefixEnd(begin)});
    batch->DeleteRange(kv::Family::kSegment, begin, ranges.back().end);
  }
  // Files go at once. By then the log must have lost the records too: else a start after a power
  // failure would find segments without blocks.
  if (!store().Write(batch.get(), /*sync=*/true).ok()) return;
  for (const hidb::KeyRange& range : ranges) {
    store().ReclaimRange(kv::Family::kSegment, range.begin, range.end);
  }
}

std::vector<hidb::SegmentState> SegmentStore::List(hidb::SpaceId table) const {
  std::vector<hidb::SegmentState> states;
  const std::shared_ptr<const SegmentList> segments = Find(table);
  if (segments == nullptr) return states;
  for (const std::shared_ptr<TableSegment>& segment : *segments) {
    hidb::SegmentState& state = states.emplace_back();
    state.id = segment->id;
    state.compression = segment->columns.mode();
    state.row_count = segment->columns.row_count();
    state.changed_count = segment->changed.count();
    state.is_read = segment->is_readable();
    for (size_t index = 0; index < segment->columns.column_count(); ++index) {
      const column::SegmentColumn& column = segment->columns.column(index);
      if (!IsTableColumn(column.spec.id)) continue;
      state.columns.push_back({.column = static_cast<uint16_t>(column.spec.id),
                               .encodings = column::EncodingNames(column.encodings),
                               .null_count = column.zone.null_count,
                               .distinct_count = static_cast<uint64_t>(column.distinct.Estimate()),
                               .plain_bytes = column.plain_bytes,
                               .encoded_bytes = column.encoded_bytes});
    }
  }
  return states;
}

}  // namespace helios::storage
