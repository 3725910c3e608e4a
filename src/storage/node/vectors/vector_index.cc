#include "storage/node/vectors/vector_index.h"

#include <algorithm>

#include "common/base/canceled.h"
#include "common/base/check.h"
#include "common/distance/distance.h"
#include "common/sys/cipher_file.h"
#include "common/sys/thread.h"

namespace helios::storage {
namespace {

constexpr uint32_t kNone = IndexedVersions::kNone;

}  // namespace

VectorIndex::VectorIndex(const hidb::VectorIndexOptions& options, IndexFiles files,
                         std::unique_ptr<VectorRows> rows, std::unique_ptr<AnnIndex> graph,
                         std::optional<IndexedVersions> saved)
    : options_(options),
      files_(std::move(files)),
      rows_(std::move(rows)),
      graph_(std::move(graph)),
      saved_(std::move(saved)) {}

Result<std::unique_ptr<VectorIndex>> VectorIndex::Open(const hidb::VectorIndexOptions& options,
                                                       IndexFiles files) {
  std::optional<IndexFiles::Saved> saved = files.Load(options);
  HELIOS_TRY(files.Prepare(/*keep_saved=*/saved.has_value()));
  HELIOS_TRY(std::unique_ptr<VectorRows> rows, VectorRows::Open(options, files.VectorsPath()));
  if (saved.has_value() && files.are_encrypted()) {
    const auto vectors = files.OpenVectors();
    if (!vectors.ok() || !rows->CopyIn(**vectors).ok()) {
      saved.reset();
      HELIOS_TRY(files.Prepare(/*keep_saved=*/false));
    }
  }
  if (saved.has_value()) {
    Result<std::unique_ptr<AnnIndex>> graph = LoadAnnIndex(saved->graph, *rows);
    if (graph.ok()) {
      return std::unique_ptr<VectorIndex>(new VectorIndex(options, std::move(files),
                                                          std::move(rows), std::move(graph).value(),
                                                          std::move(saved->versions)));
    }
  }
  HELIOS_TRY(std::unique_ptr<AnnIndex> graph, MakeAnnIndex(options, *rows));
  return std::unique_ptr<VectorIndex>(
      new VectorIndex(options, std::move(files), std::move(rows), std::move(graph), std::nullopt));
}

Result<uint32_t> VectorIndex::TakeOrdinal() {
  if (spare_.empty()) return graph_->Allocate();
  const uint32_t ordinal = spare_.back();
  spare_.pop_back();
  return ordinal;
}

Status VectorIndex::ApplyOne(const IndexedChange& change) {
  const uint32_t newest = versions_.Find(change.key);
  if (newest != kNone) {
    const IndexedVersions::Version& version = versions_.at(newest);
    if (version.created >= change.version || version.ended >= change.version) return Status::Ok();
    if (version.ended == 0) {
      versions_.End(newest, change.version);
      ended_.push_back(newest);
    }
  }
  if (!change.vector.has_value()) return Status::Ok();
  HELIOS_TRY(const uint32_t ordinal, TakeOrdinal());
  if (Status status = rows_->Put(ordinal, *change.vector); !status.ok()) {
    spare_.push_back(ordinal);
    return status;
  }
  versions_.Add(ordinal, change.key, change.version);
  waiting_.insert(ordinal);
  unclaimed_.push_back(ordinal);
  unsaved_count_.fetch_add(1, std::memory_order_relaxed);
  return Status::Ok();
}

Status VectorIndex::Apply(std::span<const IndexedChange> changes) {
  const sys::WriterLock lock(mutex_);
  if (is_building_) {
    held_back_.insert(held_back_.end(), changes.begin(), changes.end());
    return Status::Ok();
  }
  Status status;
  for (const IndexedChange& change : changes) {
    status = ApplyOne(change);
    if (!status.ok()) break;
  }
  waiting_count_.store(waiting_.size(), std::memory_order_relaxed);
  return status;
}

void VectorIndex::Undo(std::span<const Timestamp> versions) {
  const auto is_undone = [versions](Timestamp version) {
    return version != 0 && std::ranges::binary_search(versions, version);
  };
  const sys::WriterLock lock(mutex_);
  if (is_building_) undone_.insert(versions.begin(), versions.end());
  std::erase_if(held_back_, [&](const IndexedChange& change) { return is_undone(change.version); });
  // The newest first: what one of them replaced may be undone too.
  std::vector<uint32_t> undone;
  for (uint32_t ordinal = 0; ordinal < versions_.end(); ++ordinal) {
    if (!versions_.at(ordinal).key.empty() && is_undone(versions_.at(ordinal).created)) {
      undone.push_back(ordinal);
    }
  }
  std::ranges::sort(undone, std::greater<>(), [this](uint32_t ordinal) HELIOS_REQUIRES(mutex_) {
    return versions_.at(ordinal).created;
  });
  for (const uint32_t ordinal : undone) {
    if (is_undone(versions_.at(ordinal).ended)) versions_.End(ordinal, 0);
    versions_.Undo(ordinal);
    // Nobody sees it: it ended when it was made.
    if (versions_.at(ordinal).ended == 0) ended_.push_back(ordinal);
    versions_.End(ordinal, versions_.at(ordinal).created);
  }
  // The transaction may have replaced its own version before: then that is here already, and the
  // graph lets go of it once.
  std::ranges::sort(ended_);
  ended_.erase(std::unique(ended_.begin(), ended_.end()), ended_.end());
  // Rows that were deleted only.
  std::erase_if(ended_, [&](uint32_t ordinal) HELIOS_REQUIRES(mutex_) {
    if (is_undone(versions_.at(ordinal).ended) && !is_undone(versions_.at(ordinal).created)) {
      versions_.Restore(ordinal);
    }
    return versions_.at(ordinal).ended == 0;
  });
}

void VectorIndex::HoldBackChanges() {
  const sys::WriterLock lock(mutex_);
  is_building_ = true;
}

Status VectorIndex::Load(const IndexedChange& change) {
  const sys::WriterLock lock(mutex_);
  if (undone_.contains(change.version)) return Status::Ok();
  const uint32_t newest = versions_.Find(change.key);
  if (newest != kNone && versions_.at(newest).ended == 0) {
    versions_.End(newest, change.version);
    ended_.push_back(newest);
  }
  if (!change.vector.has_value()) return Status::Ok();
  uint32_t ordinal = versions_.end();  // Build links them in this order.
  if (saved_.has_value()) {
    ordinal = saved_->Find(change.key);
    if (ordinal != kNone && saved_->at(ordinal).created == change.version &&
        graph_->Contains(ordinal)) {
      versions_.Add(ordinal, change.key, change.version);
      return Status::Ok();
    }
    HELIOS_TRY(ordinal, TakeOrdinal());
    waiting_.insert(ordinal);
    unclaimed_.push_back(ordinal);
  }
  HELIOS_TRY(rows_->Put(ordinal, *change.vector));
  versions_.Add(ordinal, change.key, change.version);
  unsaved_count_.fetch_add(1, std::memory_order_relaxed);
  return Status::Ok();
}

// Into a graph that was saved: what it has and the entries have not goes, the others come.
Status VectorIndex::LinkLoaded(const ann::BuildOptions& options) {
  std::vector<uint32_t> ordinals;
  {
    const sys::ReaderLock lock(mutex_);  // Undo may come at any time.
    for (uint32_t ordinal = 0; ordinal < graph_->ordinal_count(); ++ordinal) {
      const bool is_known = ordinal < versions_.end() && !versions_.at(ordinal).key.empty();
      if (!is_known && graph_->Contains(ordinal)) graph_->Delete(ordinal);
    }
    ordinals.assign(unclaimed_.begin(), unclaimed_.end());
  }
  std::atomic<size_t> next{0};
  const auto link = [&](bool tells_progress) {
    constexpr size_t kProgressStep = 256;
    for (size_t at = next++; at < ordinals.size() && !options.stop.stop_requested(); at = next++) {
      graph_->Insert(ordinals[at]);
      if (!tells_progress || at % kProgressStep != 0 || !options.progress) continue;
      options.progress(static_cast<uint32_t>(at), static_cast<uint32_t>(ordinals.size()));
    }
  };
  {
    std::vector<sys::Thread> threads;
    for (size_t i = 1; i < options.thread_count; ++i) {
      threads.emplace_back("link", [&link] { link(false); });
    }
    link(true);
  }
  if (options.stop.stop_requested()) {
    return Canceled();
  }
  const sys::WriterLock lock(mutex_);
  waiting_.clear();
  unclaimed_.clear();
  return Status::Ok();
}

Status VectorIndex::Build(const ann::BuildOptions& options) {
  bool is_saved = false;
  uint32_t loaded_count = 0;
  {
    const sys::ReaderLock lock(mutex_);
    is_saved = saved_.has_value();
    loaded_count = versions_.end();
  }
  const Status built = is_saved ? LinkLoaded(options) : graph_->Build(loaded_count, options);
  const sys::WriterLock lock(mutex_);
  saved_.reset();
  is_building_ = false;
  unmeasured_count_ = versions_.size();
  undone_.clear();
  const std::vector<IndexedChange> held_back = std::move(held_back_);
  held_back_.clear();
  HELIOS_TRY(built);
  // Before anybody else's: they are older.
  for (const IndexedChange& change : held_back) HELIOS_TRY(ApplyOne(change));
  waiting_count_.store(waiting_.size(), std::memory_order_relaxed);
  return Status::Ok();
}

bool VectorIndex::CanBeSaved() const { return files_.exist() && graph_->CanBeSaved(); }

bool VectorIndex::IsWorthSaving() const {
  constexpr size_t kChangesMin = 10'000;
  return CanBeSaved() && unsaved_count() >= std::max<size_t>(kChangesMin, size() / 10);
}

Status VectorIndex::Save() {
  if (!CanBeSaved()) return Status::Ok();
  IndexedVersions versions;
  size_t saved_count = 0;
  {
    const sys::ReaderLock lock(mutex_);
    versions = versions_;
    saved_count = unsaved_count();
  }
  // The graph knows at least these. An ordinal is not used again until it has been mended out of
  // the graph, which nobody does meanwhile, so both agree on what each one stands for.
  const bool whole = !graph_->has_been_saved() || files_.first_part_bytes() == 0 ||
                     files_.later_part_bytes() > files_.first_part_bytes();
  HELIOS_TRY(rows_->Sync());
  const auto write_vectors = [this](const ann::BlockSink& sink) -> Status {
    std::string step;
    for (uint64_t offset = 0;; offset += step.size()) {
      {
        const sys::ReaderLock lock(mutex_);
        step = rows_->CopyOut(offset);
      }
      if (step.empty()) return Status::Ok();
      HELIOS_TRY(sink(std::as_bytes(std::span(step))));
    }
  };
  HELIOS_TRY(files_.Save(
      options_, whole, [&](const ann::BlockSink& sink) { return graph_->Save(whole, sink); },
      write_vectors, versions));
  unsaved_count_.fetch_sub(saved_count, std::memory_order_relaxed);
  return Status::Ok();
}

bool VectorIndex::Link(size_t count) {
  std::vector<uint32_t> claimed;
  {
    const sys::WriterLock lock(mutex_);
    if (is_building_) return false;
    while (!unclaimed_.empty() && claimed.size() < count) {
      claimed.push_back(unclaimed_.front());
      unclaimed_.pop_front();
    }
  }
  for (const uint32_t ordinal : claimed) {
    graph_->Insert(ordinal);
  }
  const sys::WriterLock lock(mutex_);
  unmeasured_count_ += claimed.size();
  for (const uint32_t ordinal : claimed) HELIOS_CHECK(waiting_.erase(ordinal) == 1);
  waiting_count_.store(waiting_.size(), std::memory_order_relaxed);
  return !unclaimed_.empty();
}

// False while the ordinal is not linked: the graph takes back only what it has.
bool VectorIndex::Release(uint32_t ordinal) {
  if (waiting_.contains(ordinal)) return false;
  graph_->Delete(ordinal);
  versions_.Remove(ordinal);
  return true;
}

bool VectorIndex::Clean(Timestamp watermark) {
  {
    const sys::WriterLock lock(mutex_);
    if (is_building_) return false;
    std::erase_if(ended_, [&](uint32_t ordinal) HELIOS_REQUIRES(mutex_) {
      return versions_.at(ordinal).ended <= watermark && Release(ordinal);
    });
    waiting_count_.store(waiting_.size(), std::memory_order_relaxed);
  }
  return graph_->Mend();
}

std::vector<VectorIndex::Found> VectorIndex::CompareWaiting(const ann::VectorRef& query,
                                                            std::vector<uint32_t>* ordinals) const {
  std::vector<Found> found;
  const ann::DistanceTo distance(options_.metric, query);
  const sys::ReaderLock lock(mutex_);
  found.reserve(waiting_.size());
  for (const uint32_t ordinal : waiting_) {
    const IndexedVersions::Version& version = versions_.at(ordinal);
    ordinals->push_back(ordinal);
    found.push_back({version.key, distance(rows_->Get(ordinal)), version.created, version.ended});
  }
  return found;
}

std::vector<VectorIndex::Found> VectorIndex::Describe(
    std::span<const ann::Neighbor> neighbors) const {
  std::vector<Found> found;
  found.reserve(neighbors.size());
  const sys::ReaderLock lock(mutex_);
  for (const ann::Neighbor& neighbor : neighbors) {
    if (neighbor.ordinal >= versions_.end()) continue;
    const IndexedVersions::Version& version = versions_.at(neighbor.ordinal);
    if (version.key.empty()) continue;
    found.push_back({version.key, neighbor.distance, version.created, version.ended});
  }
  return found;
}

uint32_t VectorIndex::Find(std::string_view key) const {
  const sys::ReaderLock lock(mutex_);
  return versions_.Find(key);
}

void VectorIndex::MarkVersionsOf(std::span<const std::string> keys,
                                 std::span<uint64_t> words) const {
  const auto mark = [words](uint32_t ordinal) {
    if (ordinal / 64 < words.size()) words[ordinal / 64] |= uint64_t{1} << (ordinal % 64);
  };
  // Under one lock: a rollback makes a version that has ended the newest again.
  const sys::ReaderLock lock(mutex_);
  for (const std::string& key : keys) mark(versions_.Find(key));
  for (uint32_t ordinal = 0; ordinal < versions_.end(); ++ordinal) {
    if (versions_.at(ordinal).ended != 0) mark(ordinal);
  }
}

std::string VectorIndex::NewestRowOf(uint32_t ordinal) const {
  const sys::ReaderLock lock(mutex_);
  if (ordinal >= versions_.end()) return {};
  const std::string& key = versions_.at(ordinal).key;
  return !key.empty() && versions_.Find(key) == ordinal ? key : std::string();
}

uint32_t VectorIndex::size() const {
  const sys::ReaderLock lock(mutex_);
  return versions_.size();
}

size_t VectorIndex::memory_bytes() const {
  const sys::ReaderLock lock(mutex_);
  const size_t vector_bytes = files_.are_encrypted() ? rows_->memory_bytes() : 0;
  return versions_.memory_bytes() + graph_->memory_bytes() + vector_bytes;
}

}  // namespace helios::storage
