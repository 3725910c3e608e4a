// How segments outlive a restart: their records, and the search for what changed since.
#include <algorithm>
#include <utility>

#include "common/base/canceled.h"
#include "common/base/codec.h"
#include "common/types/codec/key_codec.h"
#include "storage/node/internal/key_format.h"
#include "storage/node/segments/segment_store.h"

namespace helios::storage {

Status SegmentStore::Clear() {
  const auto iterator = store().NewIterator(kv::Family::kSegment, {});
  iterator->SeekToFirst();
  if (!iterator->Valid()) return iterator->status();
  const std::string begin(iterator->key());
  iterator->SeekToLast();
  HELIOS_TRY(iterator->status());
  const std::string end = std::string(iterator->key()) + '\0';
  const std::unique_ptr<kv::WriteBatch> batch = store().NewBatch();
  batch->SetFreesSpace();
  batch->DeleteRange(kv::Family::kSegment, begin, end);
  HELIOS_TRY(store().Write(batch.get(), /*sync=*/true));  // As in EraseUnused.
  store().ReclaimRange(kv::Family::kSegment, begin, end);
  const sys::MutexLock lock(unused_->mutex);
  unused_->segments.clear();
  return Status::Ok();
}

Status SegmentStore::Load() {
  const auto iterator = store().NewIterator(kv::Family::kSegment, {});
  iterator->SeekToFirst();
  while (iterator->Valid()) {
    ByteReader key(iterator->key());
    HELIOS_TRY(const hidb::SpaceId space, key.BigEndian<uint32_t>());
    HELIOS_TRY(const uint64_t id, key.BigEndian<uint64_t>());
    next_segment_.store(std::max(next_segment_.load(), id + 1));
    // Blocks without a good record are nobody's, and are deleted, unless rows may need them.
    std::shared_ptr<const void> blocks = HoldBlocks(space, id);
    Result<std::shared_ptr<TableSegment>> segment = LoadSegment(space, id);
    if (!segment.ok()) {
      const Result<bool> may_hold = HasStubsRecord(space, id);
      if (!may_hold.ok() || *may_hold) damaged_.push_back(std::move(blocks));
    } else if (*segment != nullptr) {
      (*segment)->blocks = std::move(blocks);
      const sys::MutexLock lock(mutex_);
      std::shared_ptr<TableSegments>& table = tables_[space];
      if (table == nullptr) table = std::make_shared<TableSegments>();
      table->Add(std::move(*segment));
      table_count_.store(tables_.size(), std::memory_order_release);
    }
    iterator->Seek(KeyPrefixEnd(SegmentPrefix(space, id)));
  }
  return iterator->status();
}

Result<bool> SegmentStore::HasStubsRecord(hidb::SpaceId space, uint64_t segment) const {
  kv::PinnedValue stored;
  return store().Get(kv::Family::kSegment, SegmentBlockKey(space, segment, kStubsRecordNumber),
                     &stored);
}

// Null: it has no record.
Result<std::shared_ptr<TableSegment>> SegmentStore::LoadSegment(hidb::SpaceId space,
                                                                uint64_t segment) const {
  kv::PinnedValue stored;
  kv::PinnedValue stored_changes;
  HELIOS_TRY(const bool has_record,
             store().Get(kv::Family::kSegment,
                         SegmentBlockKey(space, segment, kSegmentRecordNumber), &stored));
  HELIOS_TRY(const bool has_changes,
             store().Get(kv::Family::kSegment,
                         SegmentBlockKey(space, segment, kChangesRecordNumber), &stored_changes));
  kv::PinnedValue stored_stubs;
  HELIOS_TRY(const bool has_stubs,
             store().Get(kv::Family::kSegment, SegmentBlockKey(space, segment, kStubsRecordNumber),
                         &stored_stubs));
  if (!has_record || (!has_changes && !has_stubs)) return std::shared_ptr<TableSegment>();
  HELIOS_TRY(SegmentRecord record, DecodeSegmentRecord(stored.view()));
  HELIOS_TRY(column::Segment columns, column::Segment::Open(record.descriptor));
  auto loaded = std::make_shared<TableSegment>(segment, std::move(record), std::move(columns),
                                               changed_bytes_left_);
  if (has_stubs) {
    HELIOS_TRY(const StubsRecord stubs, DecodeStubsRecord(stored_stubs.view()));
    loaded->row_layout = RowLayoutOf(loaded->columns, stubs.key_columns);
    if (loaded->row_layout == nullptr) {
      return Error(ErrorCode::kDataCorrupted).Message("a column segment lacks its key");
    }
    loaded->needed_below.store(kTimestampMax);
    loaded->is_emptied.store(stubs.is_emptied);
  }
  if (!has_changes) {
    loaded->changed.Wear();
    return loaded;
  }
  HELIOS_TRY(const ChangesRecord changes, DecodeChangesRecord(stored_changes.view()));
  for (const std::string& key : changes.keys) loaded->changed.Add(key);
  loaded->noted_up_to = changes.up_to;
  loaded->is_complete.store(false);
  return loaded;
}

void SegmentStore::CompleteLoaded() {
  for (const auto& [space, table] : Tables()) {
    for (const std::shared_ptr<TableSegment>& segment : *table->Capture()) {
      if (segment->is_complete.load()) continue;
      if (is_stopping_.load()) return;
      const Status status = FindChanges(space, segment.get());
      if (is_stopping_.load()) return;
      if (!status.ok()) segment->changed.Wear();
      segment->is_complete.store(true, std::memory_order_release);
    }
  }
}

// Notes the keys that have a version above those that its record knows.
Status SegmentStore::FindChanges(hidb::SpaceId space, TableSegment* segment) const {
  const std::string prefix = SpacePrefix(space);
  const hidb::KeyRange& range = segment->range;
  const auto iterator = store().NewIterator(
      kv::Family::kRows, {.lower = prefix + range.begin,
                          .upper = range.end.empty() ? SpaceEnd(space) : prefix + range.end,
                          .fill_cache = false,
                          .newer_than = segment->noted_up_to});
  for (iterator->SeekToFirst(); iterator->Valid(); iterator->Next()) {
    if (is_stopping_.load() || segment->changed.is_worn()) return Status::Ok();
    const std::string_view key = iterator->key();
    if (!IsVersionKey(key) || VersionOf(key) <= segment->noted_up_to) continue;
    segment->changed.Add(WithoutVersion(key).substr(kSpacePrefixBytes));
  }
  return iterator->status();
}

// Changes with a timestamp up to this one are noted already. Whoever stages writes later does it
// above the newest snapshot.
Timestamp SegmentStore::NotedUpTo() const {
  const Timestamp newest = environment_.build.acquire_newest()->timestamp();
  return std::min(newest, environment_.build.staged.Lowest() - 1);
}

void SegmentStore::AddChanges(hidb::SpaceId space, TableSegment* segment, Timestamp up_to,
                              kv::WriteBatch* batch) const {
  // Older versions are in the segment, those of a load too, which have an earlier timestamp.
  up_to = std::max(up_to, segment->made_at);
  std::optional<std::vector<std::string>> keys = segment->changed.List();
  if (keys.has_value()) {
    batch->Put(kv::Family::kSegment, SegmentBlockKey(space, segment->id, kChangesRecordNumber),
               EncodeChangesRecord({up_to, std::move(*keys)}));
  } else {
    // Without the first the next start does not find the segment, without the other it is worn.
    const uint32_t record = segment->holds_rows() ? kChangesRecordNumber : kSegmentRecordNumber;
    batch->Delete(kv::Family::kSegment, SegmentBlockKey(space, segment->id, record));
  }
}

// Adds what is overdue to the batch, and writes it.
Status SegmentStore::WriteRecords(kv::WriteBatch* batch, Sync sync) {
  if (!environment_.is_kept) {
    stale_.clear();
    return sync == Sync::kYes ? store().Sync() : Status::Ok();
  }
  for (const auto& [space, segment] : stale_) {
    batch->Delete(kv::Family::kSegment, SegmentBlockKey(space, segment, kSegmentRecordNumber));
  }
  if (batch->operation_count() == 0) return Status::Ok();
  batch->SetFreesSpace();
  HELIOS_TRY(store().Write(batch, sync == Sync::kYes));
  stale_.clear();
  return Status::Ok();
}

Status SegmentStore::KeepTable(hidb::SpaceId space, const SegmentList& segments, Reason reason) {
  const Timestamp up_to = NotedUpTo();
  const std::unique_ptr<kv::WriteBatch> batch = store().NewBatch();
  for (const std::shared_ptr<TableSegment>& segment : segments) {
    if (!segment->is_complete.load()) {
      // The record still tells where to search, as long as nothing is removed.
      if (reason == Reason::kStop) continue;
      segment->changed.Wear();
    }
    AddChanges(space, segment.get(), up_to, batch.get());
  }
  return WriteRecords(batch.get());
}

Status SegmentStore::KeepChanges(hidb::SpaceId space) {
  if (!environment_.is_kept) return Status::Ok();
  const sys::MutexLock lock(records_mutex_);
  const std::shared_ptr<TableSegments> table = TableOf(space);
  const std::shared_ptr<const SegmentList> segments =
      table == nullptr ? std::make_shared<const SegmentList>() : table->Capture();
  return KeepTable(space, *segments, Reason::kCollection);
}

}  // namespace helios::storage
