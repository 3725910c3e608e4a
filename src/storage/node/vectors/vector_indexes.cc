#include "storage/node/vectors/vector_indexes.h"

#include <algorithm>
#include <chrono>

#include "common/base/canceled.h"
#include "common/base/check.h"
#include "common/sys/deadline.h"
#include "common/sys/files.h"
#include "storage/node/internal/key_format.h"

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

// The versions of one row's entry that somebody may still see, oldest first.
class EntryHistory {
 public:
  EntryHistory(const StagedStates* staged, Timestamp watermark)
      : staged_(staged), watermark_(watermark) {}

  // Versions come newest first; another row begins a new history.
  void Begin(std::string_view key) {
    key_ = key;
    changes_.clear();
    is_complete_ = false;
  }
  std::string_view key() const { return key_; }
  void Add(Timestamp version, bool present, std::string_view vector) {
    if (is_complete_ || IsUndone(version)) return;
    changes_.push_back({key_, version, std::nullopt});
    if (present) changes_.back().vector = vector;
    // What is older is hidden for everybody.
    is_complete_ = version <= watermark_;
  }
  Status LoadInto(VectorIndex* index) {
    for (auto change = changes_.rbegin(); change != changes_.rend(); ++change) {
      HELIOS_TRY(index->Load(*change));
    }
    changes_.clear();
    return Status::Ok();
  }

 private:
  // Staged before a crash and never committed: it will be swept.
  bool IsUndone(Timestamp version) const {
    if (staged_ == nullptr) return false;
    const auto state = staged_->find(version);
    return state != staged_->end() && state->second.committed == 0 && state->second.txn == TxnId();
  }

  const StagedStates* const staged_;
  const Timestamp watermark_;
  std::string key_;
  std::vector<IndexedChange> changes_;
  bool is_complete_ = false;
};

}  // namespace

VectorIndexes::VectorIndexes(Environment environment)
    : environment_(std::move(environment)), thread_("vectors", [this] { KeepUp(); }) {}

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
  while (true) {
    const std::shared_ptr<Slot> slot = SlotOf(layout.space, true);
    if (!slot->ready.load(std::memory_order_acquire)) {
      const sys::MutexLock building(slot->build_mutex);
      // Who was building it has failed, and somebody may have begun anew: two slots of a space
      // would share their files.
      if (SlotOf(layout.space, false) != slot) continue;
      if (!slot->ready.load(std::memory_order_acquire)) {
        Status status = Build(layout, build, slot.get());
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
  if (used_bytes / kNotedStep == noted_bytes_.load() / kNotedStep) return;
  const size_t before = noted_bytes_.exchange(used_bytes);
  if (environment_.shared_bytes != nullptr) *environment_.shared_bytes += used_bytes - before;
  environment_.note_memory(used_bytes);
}

Status VectorIndexes::CheckMemory(const hidb::VectorIndexOptions& options,
                                  uint64_t vector_count) const {
  constexpr size_t kMebibyte = 1 << 20;
  size_t used_bytes = 0;
  for (const auto& index : Ready()) used_bytes += index->memory_bytes();
  if (environment_.shared_bytes != nullptr) {
    const size_t all_bytes = *environment_.shared_bytes;
    used_bytes += all_bytes - std::min(all_bytes, noted_bytes_.load());
  }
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
  return index->Build(options);
}

Status VectorIndexes::Load(hidb::SpaceId space, VectorIndex* index,
                           const std::atomic<bool>* canceled) {
  // A follower takes all that is staged: nobody gives it the vectors again with their commit, and
  // it is told what the leader undoes.
  const std::shared_ptr<const StagedStates> staged =
      environment_.is_follower ? nullptr : environment_.staged.Capture();
  EntryHistory history(staged.get(), environment_.watermark());
  const std::unique_ptr<kv::Iterator> entries = environment_.store.NewIterator(
      FamilyOf(space),
      {.lower = SpacePrefix(space), .upper = SpaceEnd(space), .fill_cache = false});
  for (entries->SeekToFirst(); entries->Valid(); entries->Next()) {
    if (canceled != nullptr && canceled->load(std::memory_order_relaxed)) return Canceled();
    const std::string_view stored = entries->key();
    const std::string_view key = WithoutVersion(stored).substr(kSpacePrefixBytes);
    if (key != history.key()) {
      HELIOS_TRY(history.LoadInto(index));
      history.Begin(key);
    }
    bool present = false;
    std::string_view vector;
    if (!DecodeVersionValue(entries->value(), &present, &vector)) {
      return Error(ErrorCode::kIndexCorrupted)
          .Message("index {} has a malformed entry", space)
          .Hint("Rebuild the index with REINDEX.");
    }
    history.Add(VersionOf(stored), present, vector);
  }
  HELIOS_TRY(entries->status());
  return history.LoadInto(index);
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

void VectorIndexes::Measure(NodeMetrics* metrics) const {
  std::map<hidb::SpaceId, std::shared_ptr<VectorIndex>> ready;
  {
    const sys::MutexLock lock(mutex_);
    for (const auto& [space, slot] : slots_) {
      if (slot->ready.load(std::memory_order_acquire)) ready.emplace(space, slot->index);
    }
  }
  for (const auto& [space, index] : ready) {
    metrics->vector_indexes.push_back({.space = space,
                                       .vector_count = index->size(),
                                       .unlinked_count = index->waiting_count(),
                                       .memory_bytes = index->memory_bytes()});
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
}

void VectorIndexes::Help() {
  if (empty()) return;
  bool has_work = false;
  for (const auto& index : Ready()) {
    has_work |= index->waiting_count() > 0;
    if (index->waiting_count() > kWaitingMax) index->Link(kLinkSlice);
  }
  if (has_work) Wake();
}

void VectorIndexes::NoteSearch(VectorIndex& index) {
  if (index.columns().wanted() != nullptr) Wake();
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
    for (const auto& index : Ready()) {
      more |= index->Link(kLinkSlice);
      more |= index->Clean(environment_.watermark());
      // Without columns searches look at more rows, and find the same.
      static_cast<void>(FillColumns(index).ok() && RefreshColumns(*index).ok());
      // A save that fails leaves the one before, and the next start some more to do.
      if (index->IsWorthSaving()) static_cast<void>(index->Save().ok());
    }
    lock.Lock();
  }
}

Status VectorIndexes::FillColumns(const std::shared_ptr<VectorIndex>& index) {
  const std::shared_ptr<const hidb::ScanRequest> wanted = index->columns().wanted();
  if (wanted == nullptr) return Status::Ok();
  Status status = ReadColumns(index, *wanted);
  if (!status.ok()) index->columns().Clear();
  return status;
}

Status VectorIndexes::ReadColumns(const std::shared_ptr<VectorIndex>& index,
                                  const hidb::ScanRequest& wanted) {
  {
    const sys::MutexLock lock(mutex_);
    std::vector<std::shared_ptr<VectorIndex>>& keepers = tables_[wanted.table->space];
    if (std::ranges::find(keepers, index) == keepers.end()) keepers.push_back(index);
  }
  hidb::ScanRequest request = index->columns().Begin();
  // Who stored a row before changes were noted is seen by the scan.
  environment_.await_stored();
  HELIOS_TRY(const std::unique_ptr<hidb::ScanStream> rows, environment_.scan(std::move(request)));
  const Timestamp newest = environment_.acquire_newest()->timestamp();
  Chunk chunk;
  while (true) {
    HELIOS_TRY(rows->Next(&chunk));
    if (chunk.row_count() == 0) break;
    const Vector& keys = chunk.column(chunk.column_count() - 1);
    for (size_t row = 0; row < chunk.row_count(); ++row) {
      const uint32_t ordinal = index->Find(keys.View(row));
      if (ordinal != IndexedVersions::kNone) index->columns().Add(ordinal, chunk, row);
    }
    if (!index->columns().IsTooLarge()) continue;
    index->columns().Refuse();
    return Status::Ok();
  }
  index->columns().Finish(newest);
  return Status::Ok();
}

// Reads rows again that have changed since their columns were read.
Status VectorIndexes::RefreshColumns(VectorIndex& index) {
  KeptColumns& columns = index.columns();
  columns.Settle(environment_.watermark());
  if (!columns.is_filled()) return Status::Ok();
  if (columns.IsTooLarge()) {
    // Most of it may be strings that have been replaced.
    columns.Renew();
    return Status::Ok();
  }
  const std::vector<std::pair<uint32_t, Timestamp>> changed = columns.changed();
  if (changed.empty()) return Status::Ok();
  const std::unique_ptr<hidb::SnapshotLease> snapshot = environment_.acquire_newest();
  const std::shared_ptr<const StagedStates> staged = environment_.staged.Capture();
  hidb::GetRequest request;
  request.table = columns.table();
  request.columns = columns.columns();
  request.view.timestamp = snapshot->timestamp();
  std::vector<std::pair<uint32_t, Timestamp>> asked;
  const auto read = [&]() -> Status {
    Chunk rows;
    std::vector<bool> found;
    HELIOS_TRY(environment_.fetch_rows(request, &rows, &found));
    HELIOS_CHECK(found.size() == asked.size());
    for (size_t at = 0, row = 0; at < asked.size(); ++at) {
      if (found[at]) columns.Refresh(asked[at].first, asked[at].second, rows, row++);
    }
    request.row_keys.clear();
    asked.clear();
    return Status::Ok();
  };
  for (const auto& [ordinal, version] : changed) {
    // What is staged shows itself with its commit.
    if (version > snapshot->timestamp() || (staged != nullptr && staged->contains(version))) {
      continue;
    }
    std::string key = index.NewestRowOf(ordinal);
    if (key.empty()) continue;
    request.row_keys.push_back(std::move(key));
    asked.emplace_back(ordinal, version);
    if (asked.size() == kVectorRowsMax) HELIOS_TRY(read());
  }
  return read();
}

void VectorIndexes::Changes::Add(hidb::SpaceId space, std::string_view key,
                                 const std::optional<std::string>& value) {
  if (space != space_) {
    ApplyEntries();
    space_ = space;
    const sys::MutexLock lock(indexes_.mutex_);
    const auto slot = indexes_.slots_.find(space);
    index_ = slot == indexes_.slots_.end() ? nullptr : slot->second->index;
    const auto table = indexes_.tables_.find(space);
    keepers_.clear();
    if (table != indexes_.tables_.end()) keepers_ = table->second;
  }
  if (index_ != nullptr) changes_.push_back({std::string(key), version_, value});
  if (!keepers_.empty() && value.has_value()) rows_.emplace_back(keepers_, key);
}

void VectorIndexes::Changes::ApplyEntries() {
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
