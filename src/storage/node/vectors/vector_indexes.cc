#include "storage/node/vectors/vector_indexes.h"

#include <algorithm>
#include <chrono>

#include "common/base/canceled.h"
#include "common/base/check.h"
#include "common/sys/deadline.h"
#include "common/sys/files.h"
#include "storage/node/vectors/column_keeper.h"

namespace helios::storage {
namespace {

// Links that one index gets before the next one's turn.
constexpr size_t kLinkSlice = 64;
// Searches compare what is not linked yet one by one: from here on those who write help.
constexpr size_t kWaitingMax = 20'000;
constexpr std::chrono::seconds kCleanInterval(1);

// What a vector costs in memory: its code, its links, and which row it is of.
size_t BytesForVector(const hidb::VectorIndexOptions& options) {
  constexpr size_t kVersionBytes = 96;
  const ann::VectorShape shape = ShapeOf(options);
  size_t vector_bytes = options.dimension_count;  // 8 bits an element.
  if (shape.type == ann::ElementType::kBit) vector_bytes = 0;
  if (shape.type == ann::ElementType::kSparse) vector_bytes = 1024;
  return vector_bytes + 2 * options.m * sizeof(uint32_t) + 32 + kVersionBytes;
}

}  // namespace

VectorIndexes::VectorIndexes(IndexEnvironment environment)
    : environment_(std::move(environment)),
      on_disk_(environment_),
      thread_("vectors", [this] { KeepUp(); }) {}

std::string VectorIndexes::DirectoryOf(hidb::SpaceId space) const {
  if (environment_.directory.empty()) return {};
  return fmt::format("{}/{}", environment_.directory, space);
}

VectorIndexes::~VectorIndexes() {
  {
    const sys::MutexLock lock(work_mutex_);
    stopping_ = true;
  }
  work_.notify_all();
  thread_.Join();
  // Spares the next start what a crash would make it do.
  for (const auto& index : Ready()) {
    if (index->unsaved_count() > 0) static_cast<void>(index->Save().ok());
  }
  if (environment_.shared_bytes != nullptr) *environment_.shared_bytes -= noted_bytes_;
}

std::shared_ptr<VectorIndexes::Slot> VectorIndexes::SlotOf(hidb::SpaceId space, bool create) {
  const sys::MutexLock lock(mutex_);
  const auto found = slots_.find(space);
  if (found != slots_.end()) return found->second;
  if (!create) return nullptr;
  count_.fetch_add(1, std::memory_order_acq_rel);
  return slots_.emplace(space, std::make_shared<Slot>()).first->second;
}

Result<std::shared_ptr<VectorIndex>> VectorIndexes::Open(const hidb::IndexLayout& layout,
                                                         const hidb::VectorIndexBuild& build) {
  if (layout.vector->is_on_disk || on_disk_.Has(layout.space))
    return std::shared_ptr<VectorIndex>();
  while (true) {
    // One that is on its way to disk serves until it is there.
    const std::shared_ptr<Slot> slot = SlotOf(layout.space, on_disk_.Find(layout.space) == nullptr);
    if (slot == nullptr) return std::shared_ptr<VectorIndex>();
    if (!slot->ready.load(std::memory_order_acquire)) {
      const sys::MutexLock building(slot->build_mutex);
      // Who was building it has failed, and somebody may have begun anew: two slots of a space
      // would share their files.
      if (SlotOf(layout.space, false) != slot) continue;
      if (!slot->ready.load(std::memory_order_acquire)) {
        Status status = Build(layout, build, slot.get());
        if (status.Is(ErrorCode::kOutOfMemory)) {
          DropFromMemory(layout.space);
          return std::shared_ptr<VectorIndex>();
        }
        if (!status.ok()) {
          Forget(layout.space);
          return status;
        }
        slot->ready.store(true, std::memory_order_release);
        NoteMemory();
      }
    }
    const sys::MutexLock lock(mutex_);
    return slot->index;
  }
}

// Changes of a few bytes are not worth a new size of the caches.
void VectorIndexes::NoteMemory() {
  constexpr size_t kNotedStep = 16 << 20;
  size_t used_bytes = 0;
  for (const auto& index : Ready()) used_bytes += index->memory_bytes();
  // The cache of the indexes on disk has what those in memory leave.
  constexpr size_t kCacheDivisorMax = 8;
  const size_t bytes_max = environment_.memory_bytes_max;
  const size_t left_bytes =
      environment_.shared_bytes != nullptr ? 0 : bytes_max - std::min(used_bytes, bytes_max);
  on_disk_.cache().Resize(std::max(left_bytes, bytes_max / kCacheDivisorMax));
  const size_t cache_bytes = on_disk_.cache().bytes();
  if (used_bytes / kNotedStep == noted_bytes_ / kNotedStep &&
      cache_bytes / kNotedStep == noted_cache_bytes_ / kNotedStep)
    return;
  noted_cache_bytes_ = cache_bytes;
  const size_t before = noted_bytes_.exchange(used_bytes);
  if (environment_.shared_bytes != nullptr) *environment_.shared_bytes += used_bytes - before;
  environment_.note_memory(used_bytes + cache_bytes);
}

size_t VectorIndexes::UsedBytes() const {
  size_t used_bytes = 0;
  for (const auto& index : Ready()) used_bytes += index->memory_bytes();
  if (environment_.shared_bytes != nullptr) {
    const size_t all_bytes = *environment_.shared_bytes;
    used_bytes += all_bytes - std::min(all_bytes, noted_bytes_.load());
  }
  return used_bytes;
}

void VectorIndexes::Evict() {
  const auto ready = ReadyBySpace();
  for (const auto& [space, index] : ready) {
    if (on_disk_.Has(space)) return DropFromMemory(space);
    if (on_disk_.Find(space) != nullptr) return;
  }
  if (ready.empty() || UsedBytes() <= environment_.memory_bytes_max) return;
  const auto largest = std::ranges::max_element(
      ready, {}, [](const auto& entry) { return entry.second->memory_bytes(); });
  static_cast<void>(on_disk_.Adopt(largest->first, largest->second->options()).ok());
}

Status VectorIndexes::CheckMemory(const hidb::VectorIndexOptions& options,
                                  uint64_t vector_count) const {
  constexpr size_t kMebibyte = 1 << 20;
  const size_t used_bytes = UsedBytes();
  const size_t left_bytes =
      environment_.memory_bytes_max - std::min(used_bytes, environment_.memory_bytes_max);
  const ann::VectorShape shape = ShapeOf(options);
  const bool holds_rows = environment_.keys != nullptr && shape.type != ann::ElementType::kSparse;
  const size_t wanted_bytes =
      vector_count * (BytesForVector(options) + (holds_rows ? ann::DenseBytes(shape) : 0));
  if (wanted_bytes <= left_bytes) return Status::Ok();
  return Error(ErrorCode::kOutOfMemory)
      .Message("the index needs {} MB of memory, {} MB are left for vector indexes",
               wanted_bytes / kMebibyte + 1, left_bytes / kMebibyte)
      .Hint("Raise memory_limit, index fewer rows with a WHERE clause, or store shorter vectors.");
}

Status VectorIndexes::Build(const hidb::IndexLayout& layout, const hidb::VectorIndexBuild& build,
                            Slot* slot) {
  HELIOS_TRY(
      std::shared_ptr<VectorIndex> index,
      VectorIndex::Open(*layout.vector, IndexFiles(DirectoryOf(layout.space), environment_.keys)));
  index->HoldBackChanges();
  {
    // Whoever stores an entry from now on tells the index; what was stored before is read.
    const sys::MutexLock lock(mutex_);
    slot->index = index;
  }
  HELIOS_TRY(Load(layout.space, index.get(), build.canceled));
  HELIOS_TRY(CheckMemory(*layout.vector, index->size()));
  std::stop_source stop;
  ann::BuildOptions options{.thread_count = sys::ProcessorCount(), .stop = stop.get_token()};
  options.progress = [&build, &stop](uint32_t inserted, uint32_t total) {
    if (build.canceled != nullptr && build.canceled->load()) stop.request_stop();
    if (build.progress) build.progress(inserted, total);
  };
  HELIOS_TRY(index->Build(options));
  return index->MeasureRecall();
}

Status VectorIndexes::Load(hidb::SpaceId space, VectorIndex* index,
                           const std::atomic<bool>* canceled) {
  constexpr uint64_t kCheckedStep = 4096;
  const Timestamp watermark = environment_.watermark();
  search::StoredEntries stored(environment_.store, space, environment_.KnownStates());
  uint64_t key_count = 0;
  return stored.ForEachKey(watermark, [&](const std::string& key, auto versions) -> Status {
    if (canceled != nullptr && canceled->load(std::memory_order_relaxed)) return Canceled();
    for (const auto& [version, vector] : versions) {
      HELIOS_TRY(
          index->Load({key, version, vector.empty() ? std::nullopt : std::optional(vector)}));
    }
    return ++key_count % kCheckedStep == 0 ? CheckMemory(index->options(), index->size())
                                           : Status::Ok();
  });
}

void VectorIndexes::Forget(hidb::SpaceId space) {
  const sys::MutexLock lock(mutex_);
  const auto slot = slots_.find(space);
  if (slot == slots_.end()) return;
  for (auto& [table, keepers] : tables_) std::erase(keepers, slot->second->index);
  std::erase_if(tables_, [](const auto& table) { return table.second.empty(); });
  slots_.erase(slot);
  count_.fetch_sub(1, std::memory_order_acq_rel);
}

void VectorIndexes::Drop(hidb::SpaceId space) {
  DropFromMemory(space);
  on_disk_.Drop(space);
}

void VectorIndexes::DropFromMemory(hidb::SpaceId space) {
  Forget(space);
  // Whoever searches it still has its files open.
  static_cast<void>(IndexFiles(DirectoryOf(space), environment_.keys).Remove().ok());
}

std::vector<std::shared_ptr<VectorIndex>> VectorIndexes::Ready() const {
  std::vector<std::shared_ptr<VectorIndex>> indexes;
  const sys::MutexLock lock(mutex_);
  for (const auto& [space, slot] : slots_) {
    if (slot->ready.load(std::memory_order_acquire)) indexes.push_back(slot->index);
  }
  return indexes;
}

std::map<hidb::SpaceId, std::shared_ptr<VectorIndex>> VectorIndexes::ReadyBySpace() const {
  std::map<hidb::SpaceId, std::shared_ptr<VectorIndex>> ready;
  const sys::MutexLock lock(mutex_);
  for (const auto& [space, slot] : slots_) {
    if (slot->ready.load(std::memory_order_acquire)) ready.emplace(space, slot->index);
  }
  return ready;
}

void VectorIndexes::Measure(NodeMetrics* metrics) const {
  for (const auto& [space, index] : ReadyBySpace()) {
    if (on_disk_.Has(space)) continue;
    const ann::RecallCurve::Point point = index->EffortFor(hidb::kDefaultTargetRecall);
    metrics->vector_indexes.push_back({.space = space,
                                       .vector_count = index->size(),
                                       .unlinked_count = index->waiting_count(),
                                       .memory_bytes = index->memory_bytes(),
                                       .effort = point.effort,
                                       .recall = point.recall});
  }
  for (const auto& index : on_disk_.All()) {
    if (index->is_open()) metrics->vector_indexes.push_back(index->Measure());
  }
  metrics->vector_memory_bytes_max = environment_.memory_bytes_max;
}

void VectorIndexes::NoteUndone(std::span<const Timestamp> versions) {
  if (empty()) return;
  std::vector<std::shared_ptr<VectorIndex>> indexes;
  {
    const sys::MutexLock lock(mutex_);
    for (const auto& [space, slot] : slots_) {
      if (slot->index != nullptr) indexes.push_back(slot->index);
    }
  }
  for (const auto& index : indexes) index->Undo(versions);
  std::vector<search::DiskIndex::Change> changes;
  for (const Timestamp version : versions)
    changes.push_back({search::DiskIndex::Change::Kind::kUndo, {"", version}});
  for (const auto& index : on_disk_.All()) index->Queue(changes);
}

void VectorIndexes::Help() {
  if (empty()) return;
  on_disk_.Help();
  bool has_work = false;
  for (const auto& index : Ready()) {
    has_work |= index->waiting_count() > 0;
    if (index->waiting_count() > kWaitingMax) index->Link(kLinkSlice);
  }
  if (has_work) Wake();
}

void VectorIndexes::NoteSearch(VectorIndex& index) {
  if (index.columns().wanted_table() != 0) Wake();
}

void VectorIndexes::Wake() {
  {
    const sys::MutexLock lock(work_mutex_);
    has_work_ = true;
  }
  work_.notify_one();
}

void VectorIndexes::KeepUp() {
  bool more = false;
  sys::MutexLock lock(work_mutex_);
  while (true) {
    const int64_t deadline_us = sys::DeadlineAfter(kCleanInterval);
    while (!more && !stopping_ && !has_work_ && work_.WaitUntil(lock, deadline_us)) {
    }
    if (stopping_) return;
    has_work_ = false;
    lock.Unlock();
    more = false;
    NoteMemory();
    Evict();
    for (const auto& index : Ready()) {
      more |= index->Link(kLinkSlice);
      more |= index->Clean(environment_.watermark());
      // Without columns searches look at more rows, and find the same.
      static_cast<void>(KeepColumns(index).ok());
      static_cast<void>(index->MeasureRecall().ok());
      // A save that fails leaves the one before, and the next start some more to do.
      if (index->IsWorthSaving()) static_cast<void>(index->Save().ok());
    }
    lock.Lock();
  }
}

Status VectorIndexes::KeepColumns(const std::shared_ptr<VectorIndex>& index) {
  if (const hidb::SpaceId table = index->columns().wanted_table(); table != 0) {
    {
      const sys::MutexLock lock(mutex_);
      if (std::ranges::count(tables_[table], index) == 0) tables_[table].push_back(index);
    }
    const auto ordinal_of = [&](std::string_view key) {
      const uint32_t ordinal = index->Find(key);
      return ordinal == IndexedVersions::kNone ? std::nullopt : std::optional(ordinal);
    };
    HELIOS_TRY(FillByScan(environment_, ordinal_of, index->columns()));
  }
  return RefreshColumns(
      environment_, [&](uint32_t ordinal) { return index->NewestRowOf(ordinal); },
      index->columns());
}

void VectorIndexes::Changes::Add(hidb::SpaceId space, std::string_view key,
                                 const std::optional<std::string>& value) {
  if (space != space_) {
    ApplyEntries();
    space_ = space;
    for (auto& index : indexes_.on_disk_.All()) {
      if (index->space() == space || index->kept_table() == space)
        queued_.emplace_back().first = std::move(index);
    }
    const sys::MutexLock lock(indexes_.mutex_);
    const auto slot = indexes_.slots_.find(space);
    index_ = slot == indexes_.slots_.end() ? nullptr : slot->second->index;
    const auto table = indexes_.tables_.find(space);
    keepers_.clear();
    if (table != indexes_.tables_.end()) keepers_ = table->second;
  }
  for (auto& [index, changes] : queued_) {
    using Kind = search::DiskIndex::Change::Kind;
    if (index->space() == space) {
      changes.push_back(
          {Kind::kEntry, {std::string(key), version_}, value.has_value() ? value->size() : 0});
    } else if (value.has_value()) {
      changes.push_back({Kind::kRow, {std::string(key), version_}});
    }
  }
  if (index_ != nullptr) changes_.push_back({std::string(key), version_, value});
  if (!keepers_.empty() && value.has_value()) rows_.emplace_back(keepers_, key);
}

void VectorIndexes::Changes::ApplyEntries() {
  for (auto& [index, changes] : queued_) index->Queue(std::move(changes));
  queued_.clear();
  if (changes_.empty()) return;
  HELIOS_CHECK(index_ != nullptr);
  // One that could not take a change is made anew by the next search.
  if (!index_->Apply(changes_).ok()) indexes_.Forget(space_);
  changes_.clear();
}

void VectorIndexes::Changes::Finish() {
  ApplyEntries();
  // Last, when new rows have their ordinals.
  for (const auto& [keepers, key] : rows_) {
    for (const std::shared_ptr<VectorIndex>& index : keepers) {
      const uint32_t ordinal = index->Find(key);
      if (ordinal != IndexedVersions::kNone) index->columns().NoteChanged(ordinal, version_);
    }
  }
  rows_.clear();
}

}  // namespace helios::storage
