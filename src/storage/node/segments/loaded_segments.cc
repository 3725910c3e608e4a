// Segments of loads, from the load to the commit and from there to the readers.
#include "storage/node/segments/loaded_segments.h"

#include <algorithm>
#include <utility>

#include "storage/node/segments/segment_store.h"

namespace helios::storage {
namespace {

// Whether the transaction has buffered writes to rows of the segment. They are newer.
bool HasBuffered(const hidb::WriteSet& writes, hidb::SpaceId space, const hidb::KeyRange& range) {
  constexpr hidb::CommandId kAllCommands = ~hidb::CommandId{0};
  return !writes.Capture()
              .buffer
              ->Range(space, range.begin, range.end, /*reverse=*/false, /*count_max=*/1,
                      kAllCommands)
              .empty();
}

// Nobody notes changes in it: staged ones take it away, and a scan asks for the buffered ones.
std::shared_ptr<TableSegment> OpenUncommitted(const LoadedSegment& loaded) {
  Result<column::Segment> columns = column::Segment::Open(loaded.record.descriptor);
  if (!columns.ok()) return nullptr;
  auto segment = std::make_shared<TableSegment>(loaded.id, loaded.record, std::move(*columns),
                                                std::make_shared<std::atomic<int64_t>>(0));
  segment->blocks = loaded.blocks;
  segment->is_committed = false;
  return segment;
}

}  // namespace

void LoadedSegments::Add(Timestamp staged, Load load) {
  if (load.segments.empty()) return;
  const sys::MutexLock lock(mutex_);
  loads_.emplace(staged, std::move(load));
  count_.store(loads_.size(), std::memory_order_release);
}

void LoadedSegments::NoteStaged(hidb::SpaceId space, std::string_view first,
                                std::string_view last) {
  if (count_.load(std::memory_order_acquire) == 0) return;
  const sys::MutexLock lock(mutex_);
  for (auto& [staged, load] : loads_) {
    if (load.space != space) continue;
    std::erase_if(load.segments, [&](const LoadedSegment& segment) {
      const hidb::KeyRange& range = segment.record.range;
      return last >= range.begin && (range.end.empty() || first < range.end);
    });
  }
}

std::shared_ptr<const SegmentList> LoadedSegments::FindOwn(hidb::SpaceId space,
                                                           const hidb::ReadView& view) {
  if (count_.load(std::memory_order_acquire) == 0 || view.writes == nullptr) return nullptr;
  const hidb::WriteSet::Own own = view.writes->Capture();
  if (own.staged == nullptr) return nullptr;
  SegmentList found;
  const sys::MutexLock lock(mutex_);
  for (auto& [timestamp, load] : loads_) {
    if (load.space != space || !load.has_new_keys) continue;
    const auto staged =
        std::ranges::find(*own.staged, timestamp, &hidb::WriteSet::Staged::timestamp);
    if (staged == own.staged->end() || staged->command >= view.before_command) continue;
    for (LoadedSegment& segment : load.segments) {
      if (segment.own == nullptr) segment.own = OpenUncommitted(segment);
      if (segment.own != nullptr) found.push_back(segment.own);
    }
  }
  if (found.empty()) return nullptr;
  std::ranges::sort(found, {}, [](const auto& segment) { return segment->range.begin; });
  return std::make_shared<const SegmentList>(std::move(found));
}

std::vector<LoadedSegments::Load> LoadedSegments::Take(std::span<const Timestamp> staged) {
  std::vector<Load> taken;
  if (count_.load(std::memory_order_acquire) == 0) return taken;
  const sys::MutexLock lock(mutex_);
  for (const Timestamp timestamp : staged) {
    const auto load = loads_.find(timestamp);
    if (load == loads_.end()) continue;
    taken.push_back(std::move(load->second));
    loads_.erase(load);
  }
  count_.store(loads_.size(), std::memory_order_release);
  return taken;
}

// Slow encodings are left to those who have the time.
std::unique_ptr<SegmentFiles> SegmentStore::BeginLoad(const hidb::TableLayout& table,
                                                      kv::TableLoader& loader) {
  const bool is_made =
      table.has_segments && table.keeps_rows && table.compression <= CompressionMode::kQueryHigh;
  if (!is_made) return nullptr;
  return std::make_unique<SegmentFiles>(
      SegmentFiles::Environment{
          .loader = loader,
          .next_id = [this] { return next_segment_.fetch_add(1); },
          .hold_blocks =
              [this, space = table.space](uint64_t segment) { return HoldBlocks(space, segment); }},
      table.space);
}

void SegmentStore::NoteLoaded(hidb::SpaceId space, const hidb::KeyRange& range) {
  if (const std::shared_ptr<TableSegments> table = TableOf(space)) table->NoteLoaded(range);
}

void SegmentStore::PublishLoaded(std::span<const Timestamp> staged, const hidb::WriteSet& writes,
                                 Timestamp made_at) {
  for (LoadedSegments::Load& load : loaded_.Take(staged)) {
    std::erase_if(load.segments, [&](const LoadedSegment& segment) {
      return HasBuffered(writes, load.space, segment.record.range);
    });
    if (!load.segments.empty()) Publish(load.space, std::move(load.segments), made_at);
  }
}

// Nobody else can have written to their rows yet, so nothing has to be noted.
void SegmentStore::Publish(hidb::SpaceId space, std::vector<LoadedSegment> loaded,
                           Timestamp made_at) {
  const sys::MutexLock lock(records_mutex_);
  const std::shared_ptr<TableSegments> table = MakeTable(space);
  const std::unique_ptr<kv::WriteBatch> batch = store().NewBatch();
  for (LoadedSegment& one : loaded) {
    Result<column::Segment> columns = column::Segment::Open(one.record.descriptor);
    if (!columns.ok()) continue;
    one.record.made_at = made_at;
    const std::string record = EncodeSegmentRecord(one.record);
    const auto segment = std::make_shared<TableSegment>(one.id, std::move(one.record),
                                                        std::move(*columns), changed_bytes_left_);
    segment->blocks = std::move(one.blocks);
    for (const std::shared_ptr<TableSegment>& old : table->Replace(segment)) {
      if (old->holds_rows()) {
        // Its rows are needed, but nobody notes what changes any more.
        batch->Delete(kv::Family::kSegment, SegmentBlockKey(space, old->id, kChangesRecordNumber));
      } else {
        stale_.emplace_back(space, old->id);
      }
    }
    if (!environment_.is_kept) continue;
    batch->Put(kv::Family::kSegment, SegmentBlockKey(space, segment->id, kSegmentRecordNumber),
               record);
    AddChanges(space, segment.get(), made_at, batch.get());
  }
  // On an error the next start does not find them.
  static_cast<void>(WriteRecords(batch.get()).ok());
}

}  // namespace helios::storage
