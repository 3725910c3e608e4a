// How dropped tables and columns leave the store: each node does it for itself.
#include <string>
#include <vector>

#include "common/base/codec.h"
#include "storage/node/backups/part_writer.h"
#include "storage/node/internal/garbage_collector.h"
#include "storage/node/internal/highest_keys.h"
#include "storage/node/internal/identifiers.h"
#include "storage/node/internal/key_format.h"
#include "storage/node/internal/local_keys.h"
#include "storage/node/internal/row_counts.h"
#include "storage/node/internal/scan_stream.h"
#include "storage/node/node.h"
#include "storage/node/segments/segment_store.h"
#include "storage/node/vectors/vector_indexes.h"
#include "storage_api/outside_values.h"

namespace helios::storage {
namespace {

struct StoredRange {
  kv::Family family;
  std::string begin;
  std::string end;
};

// Where a space lies and what is outside its rows.
void AddStored(kv::KvStore& store, hidb::SpaceId space, std::vector<StoredRange>* ranges) {
  ranges->push_back({kv::Family::kRows, SpacePrefix(space), SpaceEnd(space)});
  const hidb::SpaceId outside = hidb::OutsideSpace(space);
  StoredRange range{kv::Family::kToast, SpacePrefix(outside), SpaceEnd(outside)};
  // Most spaces have nothing there, and every reader would meet the deletion of the range.
  const auto iterator = store.NewIterator(range.family, {.lower = range.begin, .upper = range.end});
  iterator->SeekToFirst();
  if (iterator->Valid() || !iterator->status().ok()) ranges->push_back(std::move(range));
  std::string begin;
  AppendBigEndian<uint32_t>(&begin, space);
  StoredRange segments{kv::Family::kSegment, begin, SpaceEnd(space)};
  const auto blocks = store.NewIterator(segments.family, {.lower = begin, .upper = segments.end});
  blocks->SeekToFirst();
  if (blocks->Valid() || !blocks->status().ok()) ranges->push_back(std::move(segments));
}

}  // namespace

// Empties dropped spaces and columns. The records that ask for it go in the same batch, so a crash
// before it repeats this and a crash after it does not.
void Node::EraseDropped(const std::vector<hidb::SpaceId>& spaces,
                        const std::vector<hidb::DroppedColumn>& columns) {
  if (spaces.empty() && columns.empty()) return;
  if (part_writer_ != nullptr && part_writer_->DeferErasure(spaces, columns)) return;
  const std::unique_ptr<kv::WriteBatch> batch = store_->NewBatch();
  batch->SetFreesSpace();
  std::vector<StoredRange> ranges;
  for (hidb::SpaceId space : spaces) {
    columnar_->Drop(space);
    AddStored(*store_, space, &ranges);
    for (std::string_view prefix :
         {kDroppedPrefix, kRowIdPrefix, kSequencePrefix, kStatisticsPrefix}) {
      batch->Delete(kv::Family::kLocal, LocalKey(prefix, space));
    }
    identifiers_->Forget(space);
    sequences_->Forget(space);
    row_counts_->Forget(space);
    highest_keys_->Forget(space);
    if (scan_environment_ != nullptr) scan_environment_->gaps->Forget(space);
    collector_->Forget(space);
    vector_indexes_->Drop(space);
    if (segments_ != nullptr) segments_->Drop(space);
  }
  for (const hidb::DroppedColumn& dropped : columns) {
    const std::string prefix = SpacePrefix(hidb::OutsideSpace(dropped.table));
    std::string begin = prefix + hidb::OutsidePrefix(dropped.column);
    std::string end = prefix + hidb::OutsidePrefix(static_cast<uint16_t>(dropped.column + 1));
    ranges.push_back({kv::Family::kToast, std::move(begin), std::move(end)});
    batch->Delete(kv::Family::kLocal, DroppedColumnKey(dropped));
  }
  for (const StoredRange& range : ranges) {
    batch->DeleteRange(range.family, range.begin, range.end);
  }
  // Files go at once. By then the log must have whatever drops them. A commit of this node has been
  // synced; what a start finds, or a member of a group applies, may not be.
  const bool needs_sync = !ready_.load() || log_->is_shared();
  // If it fails they are emptied at the next start.
  if (!store_->Write(batch.get(), needs_sync).ok()) return;
  for (const StoredRange& range : ranges) {
    store_->ReclaimRange(range.family, range.begin, range.end);
  }
}

}  // namespace helios::storage
