#include "storage/node/internal/garbage_collector.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "common/base/check.h"
#include "storage/node/columnar/columnar_versions.h"
#include "storage/node/internal/key_format.h"
#include "storage/node/internal/local_keys.h"
#include "storage/node/internal/posting_cursor.h"
#include "storage/node/internal/posting_merger.h"

namespace helios::storage {
namespace {

constexpr uint64_t kBatchOperations = 1000;
// A space is collected when its dead versions pass this many and this share of the live ones.
constexpr uint64_t kDeadMin = 2000;
constexpr uint64_t kDeadShareDivisor = 5;
// After this many removals, if they are many times what is left, the space is rewritten too, so
// that scans do not step over the remains. Elsewhere ordinary compactions get there in time.
constexpr uint64_t kCompactAfter = 20'000;
constexpr uint64_t kCompactShare = 4;
// Few: where rows go at the front again and again, each collection finds some. All gaps are one.
constexpr uint64_t kGapKeysMin = 8;
// Versions for the collector that one compaction met in one space: reported in lots.
constexpr uint64_t kReportLot = 256;
// Files that are rewritten before the disk is looked at again.
constexpr int kFilesAtATime = 8;

// Keys in a row of which nothing stays. Readers would step over what the store keeps of them until
// it rewrites its files: a long row is a gap, and of a very long one the files are rewritten now.
class EmptiedKeys {
 public:
  // `gaps` may be null. The store's iterator is to be made after this.
  EmptiedKeys(Gaps* gaps, std::string_view space_prefix, Timestamp watermark)
      : watermark_(watermark), begin_(space_prefix) {
    if (gaps != nullptr) look_.emplace(*gaps, space_prefix);
  }

  void Remove(std::string_view key) {
    if (key != kept_) ++count_;  // Else it is an older version of it.
  }
  // Ends the row; `key` may be the end of all.
  void Keep(std::string_view key) {
    kept_.assign(key);
    if (count_ >= kGapKeysMin && look_.has_value()) look_->Add(begin_, kept_, watermark_);
    if (count_ >= kCompactAfter) long_rows_.emplace_back(begin_, kept_);
    count_ = 0;
    // Right behind it, for readers that begin between two keys.
    begin_.assign(kept_).push_back('\0');
  }
  // From the first key to before the second.
  std::span<const std::pair<std::string, std::string>> long_rows() const { return long_rows_; }

 private:
  const Timestamp watermark_;
  std::optional<Gaps::Look> look_;
  uint64_t count_ = 0;
  std::string begin_;  // Behind the last key that stays.
  std::string kept_;
  std::vector<std::pair<std::string, std::string>> long_rows_;
};

// Deletes the garbage among the versions of one space, which come in the order of the store. A
// tombstone goes after the older versions of its key.
class SpaceCleaner {
 public:
  // `columnar` and `gaps` may be null. The store's iterator is to be made after this.
  SpaceCleaner(kv::KvStore& store, std::shared_ptr<const TableVersions> columnar,
               hidb::SpaceId space, Gaps* gaps, Timestamp watermark)
      : store_(store),
        columnar_(std::move(columnar)),
        family_(FamilyOf(space)),
        watermark_(watermark),
        batch_(store.NewBatch()),
        emptied_(gaps, SpacePrefix(space), watermark),
        postings_(store, space) {}

  // Requires: the iterator stands at a version.
  Status Take(const kv::Iterator& version) {
    const std::string_view key = version.key();
    const std::string_view user = WithoutVersion(key);
    const bool is_columnar = columnar_ != nullptr && columnar_->Holds(key);
    if (user == covered_) {
      if (is_columnar) {
        tombstone_.clear();  // Without it the row would come back.
      } else {
        Remove(key);
      }
      return Status::Ok();
    }
    RemoveTombstone();
    const bool is_newer = VersionOf(key) > watermark_;
    if (!is_newer) covered_.assign(user);
    bool is_kept = is_newer || is_columnar || !IsDeletion(version.value());
    // The deletion of an entry that a posting list has too says so until the list is gone.
    if (!is_kept) {
      HELIOS_TRY(is_kept, postings_.Has(user.substr(kSpacePrefixBytes)));
    }
    if (is_kept) {
      ++kept_count_;
      emptied_.Keep(user);
    } else {
      tombstone_.assign(key);
      emptied_.Remove(user);
    }
    return Status::Ok();
  }
  bool is_full() const { return batch_->operation_count() >= kBatchOperations; }
  Status Write() {
    if (batch_->operation_count() == 0) return Status::Ok();
    HELIOS_TRY(store_.Write(batch_.get(), false));
    batch_->Clear();
    return Status::Ok();
  }
  // All versions have come; the space ends at `end`.
  Status Finish(std::string_view end) {
    RemoveTombstone();
    emptied_.Keep(end);
    return Write();
  }

  uint64_t removed_count() const { return removed_count_; }
  uint64_t kept_count() const { return kept_count_; }
  // As of EmptiedKeys.
  std::span<const std::pair<std::string, std::string>> long_rows() const {
    return emptied_.long_rows();
  }

 private:
  void Remove(std::string_view key) {
    batch_->Delete(family_, key);
    ++removed_count_;
  }
  void RemoveTombstone() {
    if (!tombstone_.empty()) Remove(tombstone_);
    tombstone_.clear();
  }

  kv::KvStore& store_;
  const std::shared_ptr<const TableVersions> columnar_;
  const kv::Family family_;
  const Timestamp watermark_;
  const std::unique_ptr<kv::WriteBatch> batch_;
  EmptiedKeys emptied_;
  PostingLookup postings_;
  std::string covered_;    // The key whose newest version below the watermark has come,
  std::string tombstone_;  // and that version, if it is a deletion that may go.
  uint64_t removed_count_ = 0;
  uint64_t kept_count_ = 0;
};

// The stored keys of an extent: from its first to before the second.
std::pair<std::string, std::string> KeysOf(const StagedExtent& extent) {
  std::string begin = SpacePrefix(extent.space);
  std::string end = begin;
  begin.append(extent.first);
  end.append(extent.last);
  AppendVersion(&end, 0);
  end.push_back('\0');
  return {std::move(begin), std::move(end)};
}

class VersionFilter final : public kv::CompactionFilter {
 public:
  VersionFilter(std::shared_ptr<GarbageCollector> collector, Timestamp watermark,
                std::vector<Timestamp> undone)
      : collector_(std::move(collector)), watermark_(watermark), undone_(std::move(undone)) {}
  ~VersionFilter() override { Report(); }

  bool ShouldDrop(std::string_view key, std::string_view value) override {
    if (!IsVersionKey(key)) return false;
    if (const Timestamp version = VersionOf(key); version > watermark_) {
      return std::binary_search(undone_.begin(), undone_.end(), version);
    }
    const std::string_view user = WithoutVersion(key);
    // A newer version that everybody sees instead came just before.
    if (user == covered_) return true;
    // A staged one may have been undone, and what deletes it lie in a file that is not read here:
    // whether it hides others only the collector can say.
    if (user == staged_) CountDead(SpaceOf(key));
    (IsStaged(value) ? staged_ : covered_).assign(user);
    if (IsDeletion(value)) CountDead(SpaceOf(key));
    return false;
  }

 private:
  void CountDead(hidb::SpaceId space) {
    if (space != space_ || ++dead_ >= kReportLot) {
      Report();
      space_ = space;
    }
  }
  void Report() {
    if (dead_ > 0) collector_->NoteDead(space_, dead_, 0);
    dead_ = 0;
  }

  const std::shared_ptr<GarbageCollector> collector_;
  const Timestamp watermark_;
  const std::vector<Timestamp> undone_;  // All above the watermark.
  std::string covered_;
  std::string staged_;
  hidb::SpaceId space_ = 0;
  uint64_t dead_ = 0;
};

}  // namespace

kv::CompactionFilterFactory GarbageCollector::FilterFactory() {
  return [self = shared_from_this()](kv::Family) -> std::unique_ptr<kv::CompactionFilter> {
    // First the undone ones: until they are swept, the watermark stays below them.
    std::vector<Timestamp> undone;
    if (!self->IsInGroup()) undone = self->Undone();
    return std::make_unique<VersionFilter>(self, self->watermark_(), std::move(undone));
  };
}

void GarbageCollector::ForgetRowCounts() {
  const sys::MutexLock lock(mutex_);
  row_count_ = nullptr;
}

void GarbageCollector::NoteDead(hidb::SpaceId space, uint64_t dead, uint64_t live) {
  if (dead == 0) return;
  const sys::MutexLock lock(mutex_);
  if (row_count_ != nullptr) live = std::max(live, row_count_(space));
  Dead& entry = dead_[space];
  entry.count += dead;
  live = std::max(live, entry.kept);
  if (entry.count >= kDeadMin + live / kDeadShareDivisor) entry.due = true;
}

void GarbageCollector::CollectAfter(hidb::SpaceId space, Timestamp timestamp) {
  const sys::MutexLock lock(mutex_);
  due_after_.emplace(timestamp, space);
}

void GarbageCollector::MarkDue() {
  const Timestamp watermark = watermark_();
  const sys::MutexLock lock(mutex_);
  while (!due_after_.empty() && due_after_.begin()->first <= watermark) {
    dead_[due_after_.begin()->second].due = true;
    due_after_.erase(due_after_.begin());
  }
}

void GarbageCollector::NoteEntries(hidb::SpaceId index, uint64_t count) {
  if (count == 0) return;
  const sys::MutexLock lock(mutex_);
  entries_[index].read_count += count;
}

void GarbageCollector::Forget(hidb::SpaceId space) {
  StopMoving(space);
  const sys::MutexLock lock(mutex_);
  dead_.erase(space);
  dead_.erase(hidb::OutsideSpace(space));
  entries_.erase(space);
  std::erase_if(due_after_, [space](const auto& due) { return due.second == space; });
}

// Whoever forgets an index deletes its keys next. Nothing may be written to it any more.
void GarbageCollector::StopMoving(hidb::SpaceId index) {
  const sys::MutexLock lock(move_mutex_);
  if (moved_index_ == index) moved_index_ = 0;
}

void GarbageCollector::Sweep(std::vector<Timestamp> staged) {
  HELIOS_CHECK(!staged.empty());
  HELIOS_CHECK(std::is_sorted(staged.begin(), staged.end()));
  const sys::MutexLock lock(mutex_);
  sweeps_.push_back(std::move(staged));
}

std::vector<Timestamp> GarbageCollector::Undone() const {
  std::vector<Timestamp> all;
  {
    const sys::MutexLock lock(mutex_);
    for (const std::vector<Timestamp>& staged : sweeps_) {
      all.insert(all.end(), staged.begin(), staged.end());
    }
  }
  std::sort(all.begin(), all.end());
  return all;
}

bool GarbageCollector::HasWork() const {
  const sys::MutexLock lock(mutex_);
  if (!sweeps_.empty()) return true;
  return std::ranges::any_of(dead_, [](const auto& entry) { return entry.second.due; }) ||
         std::ranges::any_of(entries_, [](const auto& entry) { return entry.second.IsDue(); });
}

Status GarbageCollector::Run(const std::function<bool()>& stop) {
  MarkDue();
  while (!stop()) {
    std::vector<Timestamp> staged;
    hidb::SpaceId space = 0;
    hidb::SpaceId index = 0;
    {
      const sys::MutexLock lock(mutex_);
      if (!sweeps_.empty()) {
        staged = sweeps_.front();
      } else {
        const auto due = std::find_if(dead_.begin(), dead_.end(),
                                      [](const auto& entry) { return entry.second.due; });
        const auto read =
            std::ranges::find_if(entries_, [](const auto& entry) { return entry.second.IsDue(); });
        if (due != dead_.end()) {
          space = due->first;
          due->second = {.kept = due->second.kept};
        } else if (read != entries_.end()) {
          index = read->first;
          entries_.erase(read);
        } else {
          return Status::Ok();
        }
      }
    }
    if (!staged.empty()) {
      HELIOS_TRY(const bool is_done, SweepNow(staged, stop));
      if (!is_done) return Status::Ok();
      const sys::MutexLock lock(mutex_);
      HELIOS_CHECK(!sweeps_.empty());
      HELIOS_CHECK(sweeps_.front() == staged);
      sweeps_.pop_front();
    } else if (index != 0) {
      HELIOS_TRY(MoveEntries(index, stop));
    } else {
      HELIOS_TRY(CollectSpace(space, stop));
    }
  }
  return Status::Ok();
}

Result<Timestamp> GarbageCollector::AwaitWatermark(hidb::SpaceId space) const {
  const Timestamp watermark = watermark_();
  if (await_writes_) HELIOS_TRY(await_writes_(space, watermark));
  return watermark;
}

Status GarbageCollector::MoveEntries(hidb::SpaceId index, const std::function<bool()>& stop) {
  {
    const sys::MutexLock move_lock(move_mutex_);
    moved_index_ = index;
  }
  HELIOS_TRY(const Timestamp watermark, AwaitWatermark(index));
  const sys::MutexLock lock(collect_mutex_);
  PostingMerger merger(*store_, index, watermark);
  for (bool more = true; more && !stop();) {
    const sys::MutexLock move_lock(move_mutex_);
    if (moved_index_ != index) return Status::Ok();
    HELIOS_TRY(more, merger.Next());
  }
  {
    const sys::MutexLock entries_lock(mutex_);
    entries_[index].left_count = merger.left_count();
  }
  if (merger.moved_count() < kCompactAfter ||
      merger.moved_count() < merger.left_count() * kCompactShare) {
    return Status::Ok();
  }
  return store_->CompactRange(FamilyOf(index), SpacePrefix(index), SpaceEnd(index));
}

void GarbageCollector::FreeSpace(const std::function<bool()>& stop) {
  if (IsInGroup()) return;
  std::vector<Timestamp> undone = Undone();
  const Result<std::vector<StagedExtent>> extents = ExtentsOf(undone);
  if (!extents.ok() || !columnar_->Sweep(undone, log_).ok()) return;
  if (undone != filtered_timestamps_) {
    filtered_timestamps_ = std::move(undone);
    filtered_files_.clear();
  }
  int left = kFilesAtATime;
  for (const StagedExtent& extent : *extents) {
    const auto [begin, end] = KeysOf(extent);
    store_->FilterFiles(
        FamilyOf(extent.space), {begin, end}, [&] { return left-- <= 0 || stop(); },
        &filtered_files_);
  }
}

Status GarbageCollector::CollectSpace(hidb::SpaceId space, const std::function<bool()>& stop) {
  HELIOS_CHECK(store_ != nullptr);
  // Without the mutex: whoever ends a branch may need it.
  HELIOS_TRY(const Timestamp watermark, AwaitWatermark(space));
  const sys::MutexLock lock(collect_mutex_);
  // Afterwards: it has to know the deletions below the watermark.
  if (before_removal_) HELIOS_TRY(before_removal_(space));
  const kv::Family family = FamilyOf(space);
  const std::string begin = SpacePrefix(space);
  const std::string end = SpaceEnd(space);
  if (columnar_->Find(space) != nullptr) {
    HELIOS_TRY(columnar_->Collect(space, watermark, stop));
    const auto rows = columnar_->row_store().NewIterator(family, {.lower = begin, .upper = end});
    rows->SeekToFirst();
    if (!rows->Valid()) return rows->status();
  }
  SpaceCleaner cleaner(*store_, columnar_->Find(space), space, gaps_, watermark);
  {
    kv::ReadOptions options{.lower = begin, .upper = end, .fill_cache = false};
    const auto iterator = store_->NewIterator(family, std::move(options));
    for (iterator->SeekToFirst(); iterator->Valid(); iterator->Next()) {
      if (!IsVersionKey(iterator->key())) continue;
      HELIOS_TRY(cleaner.Take(*iterator));
      if (!cleaner.is_full()) continue;
      HELIOS_TRY(cleaner.Write());
      if (stop()) return Status::Ok();
    }
    HELIOS_TRY(iterator->status());
  }
  HELIOS_TRY(cleaner.Finish(end));
  collected_.fetch_add(cleaner.removed_count(), std::memory_order_relaxed);
  {
    const sys::MutexLock dead_lock(mutex_);
    const auto entry = dead_.find(space);
    if (entry != dead_.end()) entry->second.kept = cleaner.kept_count();
  }
  uint64_t& remains = remains_[space];
  remains += cleaner.removed_count();
  if (remains >= kCompactAfter && remains >= cleaner.kept_count() * kCompactShare) {
    remains_.erase(space);
    return store_->CompactRange(family, begin, end);
  }
  for (const auto& [first, last] : cleaner.long_rows()) {
    HELIOS_TRY(store_->CompactRange(family, first, last));
  }
  return Status::Ok();
}

// A transaction of many statements has as many timestamps, and their extents overlap: one for each
// space covers them together.
Result<std::vector<StagedExtent>> GarbageCollector::ExtentsOf(
    std::span<const Timestamp> staged) const {
  std::map<hidb::SpaceId, StagedExtent> covered;
  kv::PinnedValue value;
  for (Timestamp timestamp : staged) {
    HELIOS_TRY(const bool found, store_->Get(kv::Family::kLocal, StagedKey(timestamp), &value));
    if (!found) continue;  // Nothing was written under it.
    HELIOS_TRY(std::vector<StagedExtent> extents, DecodeExtents(value.view()));
    for (StagedExtent& extent : extents) {
      const auto [known, is_new] = covered.try_emplace(extent.space, extent);
      if (is_new) continue;
      known->second.first = std::min(known->second.first, extent.first);
      known->second.last = std::max(known->second.last, extent.last);
    }
  }
  std::vector<StagedExtent> extents;
  for (auto& [space, extent] : covered) extents.push_back(std::move(extent));
  return extents;
}

Result<bool> GarbageCollector::SweepNow(std::span<const Timestamp> staged,
                                        const std::function<bool()>& stop) {
  HELIOS_CHECK(log_ != nullptr);
  HELIOS_TRY(const std::vector<StagedExtent> extents, ExtentsOf(staged));
  HELIOS_TRY(columnar_->Sweep(staged, log_));
  for (const StagedExtent& extent : extents) {
    HELIOS_TRY(const bool is_done, SweepExtent(extent, staged, stop));
    if (!is_done) return false;
  }
  if (!extents.empty()) {
    const std::unique_ptr<kv::WriteBatch> records = log_->NewBatch();
    for (Timestamp timestamp : staged) records->Delete(kv::Family::kLocal, StagedKey(timestamp));
    HELIOS_TRY(log_->Append(records.get(), {}));
  }
  staged_.Remove(staged);
  return true;
}

Result<bool> GarbageCollector::SweepExtent(const StagedExtent& extent,
                                           std::span<const Timestamp> staged,
                                           const std::function<bool()>& stop) {
  const kv::Family family = FamilyOf(extent.space);
  const auto [begin, end] = KeysOf(extent);
  const std::unique_ptr<kv::WriteBatch> batch = log_->NewBatch();
  kv::ReadOptions options{.lower = begin, .upper = end, .fill_cache = false};
  const auto iterator = columnar_->row_store().NewIterator(family, std::move(options));
  for (iterator->SeekToFirst(); iterator->Valid(); iterator->Next()) {
    const std::string_view key = iterator->key();
    if (!IsVersionKey(key)) continue;
    if (!std::binary_search(staged.begin(), staged.end(), VersionOf(key))) continue;
    batch->Delete(family, key);
    collected_.fetch_add(1, std::memory_order_relaxed);
    if (batch->operation_count() < kBatchOperations) continue;
    HELIOS_TRY(log_->Append(batch.get(), {}));
    batch->Clear();
    if (stop()) return false;
  }
  HELIOS_TRY(iterator->status());
  if (batch->operation_count() > 0) HELIOS_TRY(log_->Append(batch.get(), {}));
  return true;
}

std::string EncodeExtents(std::span<const StagedExtent> extents) {
  std::string bytes;
  AppendVarint(&bytes, extents.size());
  for (const StagedExtent& extent : extents) {
    AppendVarint(&bytes, extent.space);
    AppendLengthPrefixed(&bytes, extent.first);
    AppendLengthPrefixed(&bytes, extent.last);
  }
  return bytes;
}

Result<std::vector<StagedExtent>> DecodeExtents(std::string_view bytes) {
  ByteReader reader(bytes);
  HELIOS_TRY(const uint64_t count, reader.Varint());
  std::vector<StagedExtent> extents;
  for (uint64_t index = 0; index < count; ++index) {
    StagedExtent extent;
    HELIOS_TRY(const uint64_t space, reader.Varint());
    extent.space = static_cast<hidb::SpaceId>(space);
    HELIOS_TRY(extent.first, reader.LengthPrefixed());
    HELIOS_TRY(extent.last, reader.LengthPrefixed());
    extents.push_back(std::move(extent));
  }
  return extents;
}

bool AddRanges(std::string_view extents, StagedRanges* ranges) {
  const Result<std::vector<StagedExtent>> decoded = DecodeExtents(extents);
  if (!decoded.ok()) return false;
  for (const StagedExtent& extent : *decoded) {
    AddRange(extent.space, extent.first, extent.last, ranges);
  }
  return true;
}

}  // namespace helios::storage
