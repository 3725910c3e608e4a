#include "storage/node/search/disk_index.h"

#include <algorithm>
#include <utility>

#include "common/base/canceled.h"
#include "storage/node/vectors/column_keeper.h"

namespace helios::storage::search {
namespace {

// Searches compare pending entries one by one. Their load is their bytes, and so many more for
// each.
constexpr size_t kEntryLoad = 4096;
constexpr size_t kFlushLoad = 1024 * kEntryLoad;
// In flushes. With such a backlog a search flushes first, and with the larger one it fails if that
// does.
constexpr size_t kSearchedBacklog = 4;
constexpr size_t kSearchedBacklogMax = 64;
constexpr size_t kBuildMemoryDivisor = 3;
constexpr size_t kBuildBytesMin = 4 << 20;
constexpr size_t kBuildBytesMax = 512 << 20;

}  // namespace

std::string DiskIndex::PathOf(uint64_t number) const {
  return fmt::format("{}/{}", directory_, number);
}

BuildLimits DiskIndex::Limits() const {
  return {.memory_bytes = std::clamp(environment_.memory_bytes_max / kBuildMemoryDivisor,
                                     kBuildBytesMin, kBuildBytesMax),
          .check = [this] { return is_stopped_ ? Canceled() : Status::Ok(); }};
}

// A later version might be staged after this look.
std::function<bool(Timestamp)> DiskIndex::FinalVersions() const {
  const Timestamp newest = environment_.acquire_newest()->timestamp();
  return [newest, staged = environment_.staged.Capture()](Timestamp version) {
    return version <= newest && (staged == nullptr || !staged->contains(version));
  };
}

void DiskIndex::Queue(std::vector<Change> changes) {
  const sys::MutexLock lock(queue_mutex_);
  if (!is_queueing_) return;
  for (Change& change : changes) {
    queued_load_ += kEntryLoad + change.value_bytes;
    queue_.push_back(std::move(change));
  }
}

size_t DiskIndex::backlog() const { return (pending_load_ + queued_load_) / kFlushLoad; }
void DiskIndex::NotePending() {
  pending_load_ = pending_.count() * kEntryLoad + pending_.value_bytes();
}

Status DiskIndex::Drain() {
  // What is being read from the store comes before the queue.
  if (!is_open_ || queued_load_ == 0) return failure_;
  const auto is_final = FinalVersions();
  std::vector<Change> changes;
  {
    const sys::MutexLock lock(queue_mutex_);
    changes.swap(queue_);
    pending_load_ += queued_load_.exchange(0);
  }
  const bool has_undo = std::ranges::count(changes, Change::Kind::kUndo, &Change::kind) > 0;
  for (const Change& change : changes) {
    if (failure_.ok()) failure_ = Apply(change, !has_undo && is_final(change.entry.version));
  }
  NotePending();
  return failure_;
}

Status DiskIndex::Apply(const Change& change, bool is_final) {
  const EntryVersion& entry = change.entry;
  if (change.kind == Change::Kind::kUndo) {
    if (entry.version > newest_) return Status::Ok();
    for (auto& [number, part] : parts_) part.visibility.Undo(entry.version);
    pending_.Undo(entry.version);
    is_saved_ = false;
    return Status::Ok();
  }
  bool is_known = false;
  for (auto& numbered : parts_) {
    Part& part = numbered.second;
    HELIOS_TRY(part.segment->FindVersions(entry.key, [&](uint32_t ordinal, Timestamp version) {
      if (part.visibility.dead().Contains(ordinal)) return;
      if (change.kind == Change::Kind::kRow)
        return part.segment->columns().NoteChanged(ordinal, entry.version);
      is_known = is_known || version == entry.version;
      if (version >= entry.version) return;
      part.visibility.NoteEnded(ordinal, entry.version);
      if (is_final) part.visibility.Seal(ordinal);
    }));
  }
  if (change.kind == Change::Kind::kRow) return Status::Ok();
  pending_.Add(entry, is_known ? 0 : change.value_bytes);
  newest_ = std::max(newest_, entry.version);
  is_saved_ = false;
  return Status::Ok();
}

Result<DiskIndex::View> DiskIndex::ViewFrom(const ReadPoint& read_point) {
  if (backlog() >= kSearchedBacklog) {
    Status flushed = Flush();
    if (!flushed.ok() && backlog() >= kSearchedBacklogMax) return flushed;
  }
  const sys::MutexLock lock(mutex_);
  HELIOS_TRY(Drain());
  View view;
  for (auto& [number, part] : parts_)
    view.parts.push_back({part.segment, part.visibility.HiddenFrom(read_point)});
  std::ranges::stable_sort(view.parts, std::greater<>(),
                           [](const View::Part& part) { return part.segment->size(); });
  HELIOS_TRY(view.loose, pending_.SeenFrom(read_point, environment_.store, space_));
  return view;
}

Status DiskIndex::Flush() {
  const sys::MutexLock flushing(flush_mutex_);
  std::vector<EntryVersion> entries;
  {
    const sys::MutexLock lock(mutex_);
    HELIOS_TRY(Drain());
    entries = pending_.List();
  }
  for (std::span<const EntryVersion> rest = entries; !rest.empty();) {
    HELIOS_TRY(const size_t count, FlushSome(rest));
    rest = rest.subspan(count);
  }
  return Status::Ok();
}

Result<size_t> DiskIndex::FlushSome(std::span<const EntryVersion> entries) {
  const uint64_t number = next_number_++;
  SearchSegmentWriter writer(PathOf(number), access_, options_, Limits());
  StoredEntries stored(environment_.store, space_, environment_.KnownStates());
  std::vector<const EntryVersion*> written;
  size_t count = 0;
  for (; count < entries.size() && !writer.is_full(); ++count) {
    HELIOS_TRY(const auto value, stored.Find(entries[count]));
    if (!value.has_value()) continue;
    HELIOS_TRY(writer.Add(entries[count], *value));
    written.push_back(&entries[count]);
  }
  Part part;
  HELIOS_TRY(part.segment, writer.Finish());

  const auto is_final = is_open_ ? FinalVersions() : [](Timestamp) { return false; };
  const sys::MutexLock lock(mutex_);
  HELIOS_TRY(Drain());
  for (uint32_t ordinal = 0; ordinal < written.size(); ++ordinal)
    pending_.Describe(*written[ordinal], ordinal, is_final, &part.visibility);
  for (const EntryVersion& entry : entries.first(count)) pending_.Remove(entry);
  if (part.segment != nullptr) parts_[number] = std::move(part);
  NotePending();
  is_saved_ = false;
  return count;
}

Result<bool> DiskIndex::Settle() {
  // First: what was undone below it is in the queue by now.
  const Timestamp watermark = environment_.watermark();
  const sys::MutexLock lock(mutex_);
  HELIOS_TRY(Drain());
  bool has_completed = false;
  for (auto& [number, part] : parts_) {
    const bool was_new = !part.visibility.created().empty();
    if (part.visibility.Settle(watermark)) is_saved_ = false;
    has_completed = has_completed || (was_new && part.visibility.created().empty());
  }
  return has_completed;
}

Status DiskIndex::KeepColumns() {
  std::vector<std::pair<std::shared_ptr<SearchSegment>, OrdinalSet>> keepers;
  {
    const sys::MutexLock lock(mutex_);
    for (const auto& [number, part] : parts_) {
      const KeptColumns& columns = part.segment->columns();
      if (columns.is_filled() || columns.wanted_table() != 0)
        keepers.emplace_back(part.segment, part.visibility.dead());
    }
  }
  for (const auto& keeper : keepers) {
    SearchSegment& segment = *keeper.first;
    const KeyOfOrdinal key_of = [&](uint32_t ordinal) -> Result<std::string> {
      if (is_stopped_) return Canceled();
      if (keeper.second.Contains(ordinal)) return std::string();
      HELIOS_TRY(EntryVersion entry, segment.At(ordinal));
      return std::move(entry.key);
    };
    if (const hidb::SpaceId table = segment.columns().wanted_table(); table != 0) {
      kept_table_ = table;
      HELIOS_TRY(FillByKeys(environment_, segment.size(), key_of, segment.columns()));
    }
    HELIOS_TRY(RefreshColumns(environment_, key_of, segment.columns()));
  }
  return Status::Ok();
}

VectorIndexMetrics DiskIndex::Measure() const {
  const sys::MutexLock lock(mutex_);
  VectorIndexMetrics metrics{.space = space_,
                             .vector_count = pending_.count(),
                             .unlinked_count = pending_.count(),
                             .is_on_disk = true,
                             .segment_count = parts_.size()};
  auto found_count = static_cast<double>(pending_.count());
  for (const auto& [number, part] : parts_) {
    const uint32_t count = part.segment->size() - part.visibility.dead().size();
    const ann::RecallCurve::Point point =
        part.segment->content().EffortFor(hidb::kDefaultTargetRecall);
    metrics.vector_count += count;
    metrics.memory_bytes += part.segment->memory_bytes();
    metrics.disk_bytes += part.segment->disk_bytes();
    metrics.effort += point.effort;
    found_count += (point.effort == 0 ? 1.0 : point.recall) * count;
  }
  if (metrics.vector_count > 0)
    metrics.recall = found_count / static_cast<double>(metrics.vector_count);
  return metrics;
}

}  // namespace helios::storage::search
