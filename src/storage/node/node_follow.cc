// What a node does that shows another one's writes: it keeps its memory true while records of the
// shared log come into its store, and erases what was dropped once its own readers are done.
#include <algorithm>
#include <chrono>
#include <optional>

#include "common/base/check.h"
#include "common/sys/deadline.h"
#include "storage/node/internal/erasures.h"
#include "storage/node/internal/gaps.h"
#include "storage/node/internal/garbage_collector.h"
#include "storage/node/internal/highest_keys.h"
#include "storage/node/internal/identifiers.h"
#include "storage/node/internal/key_format.h"
#include "storage/node/internal/local_keys.h"
#include "storage/node/internal/outcomes.h"
#include "storage/node/internal/row_cache.h"
#include "storage/node/internal/row_counts.h"
#include "storage/node/internal/scan_stream.h"
#include "storage/node/internal/staged_registry.h"
#include "storage/node/node.h"
#include "storage/node/record.h"
#include "storage/node/segments/segment_store.h"
#include "storage/node/vectors/vector_indexes.h"
#include "storage/txn/lock_table.h"

namespace helios::storage {
namespace {

// A plan may name a dropped table a moment before its snapshot is taken.
constexpr int64_t kErasureDelayUs = 5 * sys::kMicrosPerSecond;

// The timestamp of a record about a staged one, if it is that.
std::optional<Timestamp> StagedTimestampOf(const Operation& operation) {
  if (operation.family != kv::Family::kLocal || !operation.key.starts_with(kStagedPrefix)) {
    return std::nullopt;
  }
  const auto timestamp =
      ByteReader(operation.key.substr(kStagedPrefix.size())).BigEndian<uint64_t>();
  return timestamp.ok() ? std::optional(*timestamp) : std::nullopt;
}

// After an error the first search builds it.
void BuildOnDisk(VectorIndexes& indexes, hidb::SpaceId space, std::string_view encoded_options) {
  const auto options = search::DecodeOptions(encoded_options);
  if (options.ok()) static_cast<void>(indexes.on_disk().Adopt(space, *options).ok());
}

// Hands the versions of a record on to what memory keeps of the rows. Versions of one record mostly
// have one timestamp; entries of an index that is filled have those of their rows.
class IncomingVersions {
 public:
  IncomingVersions(RowCache& cache, HighestKeys& highest_keys, Gaps& gaps, VectorIndexes& vectors,
                   SegmentStore& segments)
      : cache_(cache),
        highest_keys_(highest_keys),
        gaps_(gaps),
        vectors_(vectors),
        segments_(segments) {}
  ~IncomingVersions() { Finish(); }

  void Add(std::string_view stored_key, std::string_view stored_value) {
    const std::string_view key = WithoutVersion(stored_key);
    const Timestamp timestamp = VersionOf(stored_key);
    const hidb::SpaceId space = SpaceOf(stored_key);
    bool is_present = false;
    std::string_view value;
    if (!DecodeVersionValue(stored_value, &is_present, &value)) return;
    const auto row = is_present ? std::optional<std::string>(value) : std::nullopt;
    highest_keys_.NoteStored(space, key.substr(kSpacePrefixBytes));
    if (is_present) gaps_.NotePut(key, key);
    // Whether a staged one is the newest for readers, its commit will say.
    if (!IsStaged(stored_value)) cache_.NoteCommitted(key, timestamp, row);
    segments_.NoteChange(space, key.substr(kSpacePrefixBytes));
    if (vectors_.empty()) return;
    if (!changes_.has_value() || timestamp != timestamp_) {
      Finish();
      changes_.emplace(vectors_, timestamp);
      timestamp_ = timestamp;
    }
    changes_->Add(space, key.substr(kSpacePrefixBytes), row);
  }

 private:
  void Finish() {
    if (changes_.has_value()) changes_->Finish();
    changes_.reset();
  }

  RowCache& cache_;
  HighestKeys& highest_keys_;
  Gaps& gaps_;
  VectorIndexes& vectors_;
  SegmentStore& segments_;
  std::optional<VectorIndexes::Changes> changes_;
  Timestamp timestamp_ = 0;
};

}  // namespace

Status Node::NoteIncoming(const Record& record) {
  HELIOS_CHECK(options_.is_follower);
  newest_noted_.store(std::max(newest_noted_.load(), record.timestamp()));
  return record.ForEach([&](const Operation& operation) {
    const std::optional<Timestamp> staged = StagedTimestampOf(operation);
    if (!staged.has_value()) return;
    if (operation.kind == Operation::Kind::kPut) {
      StagedRanges ranges;
      const bool is_known = AddRanges(operation.value, &ranges);
      staged_->Add({&*staged, 1}, TxnId(), is_known ? std::optional(ranges) : std::nullopt);
    } else if (record.timestamp() != 0) {
      staged_->SetCommitted({&*staged, 1}, record.timestamp());
    }
  });
}

Status Node::ShowIncoming(const Record& record) {
  HELIOS_CHECK(options_.is_follower);
  std::vector<Timestamp> committed;
  std::vector<Timestamp> undone;
  std::optional<uint64_t> catalog_version;
  Erasure erasure{.dropped = record.timestamp(), .noted_us = clock_.MonotonicMicros()};
  const auto note_local = [&](const Operation& operation) {
    const std::string_view key = operation.key;
    const bool is_put = operation.kind == Operation::Kind::kPut;
    const auto space = [&] {
      return key.size() < 5 ? hidb::SpaceId{0} : LoadBigEndian<uint32_t>(key.data() + 1);
    };
    if (const auto staged = StagedTimestampOf(operation); staged.has_value()) {
      if (!is_put) (record.timestamp() != 0 ? committed : undone).push_back(*staged);
    } else if (key == kCatalogVersionKey && is_put) {
      const auto version = ByteReader(operation.value).LittleEndian<uint64_t>();
      if (version.ok()) catalog_version = *version;
    } else if (key.starts_with(kDiskIndexPrefix) && is_put) {
      BuildOnDisk(*vector_indexes_, space(), operation.value);
    } else if (key.starts_with(kSequencePrefix)) {
      sequences_->Forget(space());
    } else if (key.starts_with(kStatisticsPrefix) && is_put) {
      const auto rows = ByteReader(operation.value).LittleEndian<int64_t>();
      if (rows.ok()) row_counts_->Set(space(), *rows);
    } else if (key.starts_with(kDroppedPrefix) && is_put && operation.value == kErasedNow) {
      if (key.size() == 5) erasure.spaces.push_back(space());
      if (key.size() == 7) {
        erasure.columns.push_back({space(), LoadBigEndian<uint16_t>(key.data() + 5)});
      }
    }
  };
  {
    IncomingVersions versions(*row_cache_, *highest_keys_, *scan_environment_->gaps,
                              *vector_indexes_, *segments_);
    HELIOS_TRY(record.ForEach([&](const Operation& operation) {
      if (operation.family == kv::Family::kLocal) {
        note_local(operation);
      } else if (operation.kind == Operation::Kind::kPut && IsVersionKey(operation.key) &&
                 !hidb::IsOutsideSpace(SpaceOf(operation.key))) {
        versions.Add(operation.key, operation.value);
      }
    }));
  }
  if (!committed.empty()) row_cache_->Clear(record.timestamp(), staged_->SpacesOf(committed));
  if (!undone.empty()) {
    vector_indexes_->NoteUndone(undone);
    HELIOS_TRY(columnar_->Sweep(undone, /*log=*/nullptr));
    staged_->Remove(undone);
  }
  if (!erasure.spaces.empty() || !erasure.columns.empty()) {
    erasures_->Add(std::move(erasure));
  }
  followed_watermark_.store(record.watermark());
  if (!catalog_version.has_value()) {
    ShowUpTo(record.complete());
    return Status::Ok();
  }
  // The rows first: who has seen the new catalog takes its snapshot after that.
  const sys::MutexLock lock(shown_catalog_mutex_);
  ShowUpTo(record.complete());
  catalog_version_.store(*catalog_version, std::memory_order_release);
  catalog_shown_.notify_all();
  return Status::Ok();
}

// A record is in the store a moment before ShowIncoming shows its rows. Whoever has read the
// catalog waits for that: a new index would have no entries yet.
Status Node::AwaitStoredCatalog(sys::MutexLock& lock) {
  // Nobody fails to show what is stored, unless this server is about to stop.
  constexpr std::chrono::seconds kPatience(5);
  kv::PinnedValue value;
  HELIOS_TRY(const bool is_stored, store_->Get(kv::Family::kLocal, kCatalogVersionKey, &value));
  if (!is_stored) return Status::Ok();
  HELIOS_TRY(const uint64_t stored, ByteReader(value.view()).LittleEndian<uint64_t>());
  const int64_t deadline_us = sys::DeadlineAfter(kPatience);
  while (catalog_version_.load() < stored && catalog_shown_.WaitUntil(lock, deadline_us)) {
  }
  return Status::Ok();
}

void Node::ShowUpTo(Timestamp complete) {
  HELIOS_CHECK(options_.is_follower);
  if (complete > oracle_->visible()) oracle_->ShowUpTo(complete);
}

// Until what is in the store now is shown, or for a second: it may be the other node's turn.
Timestamp Node::AwaitNoted() {
  constexpr int kTriesMax = 100;
  const Timestamp noted = newest_noted_.load();
  sys::Mutex mutex;
  sys::CondVar never;
  sys::MutexLock lock(mutex);
  for (int tries = 0; tries < kTriesMax && oracle_->visible() < noted; ++tries) {
    never.WaitUntil(lock, sys::DeadlineAfter(std::chrono::milliseconds(10)));
  }
  return noted;
}

void Node::EraseUnread() {
  const int64_t noted_us_max = clock_.MonotonicMicros() - kErasureDelayUs;
  for (const Erasure& due : erasures_->TakeDue(snapshots_->Oldest(), noted_us_max)) {
    EraseDropped(due.spaces, due.columns);
  }
}

Status Node::KeepOutcome(TxnId txn) { return outcomes_->Keep(txn); }

Result<hidb::TransactionOutcome> Node::OutcomeOf(TxnId txn) {
  // Asked first: who ends in between has said so in the log by then.
  const bool is_active = locks_->IsActive(txn);
  HELIOS_TRY(const hidb::TransactionOutcome outcome, outcomes_->Find(txn));
  if (outcome == hidb::TransactionOutcome::kCommitted) return outcome;
  if (is_active) return hidb::TransactionOutcome::kInProgress;
  // It is not known here which transactions of another node are alive.
  if (outcome == hidb::TransactionOutcome::kUnknown || options_.is_follower) return outcome;
  return hidb::TransactionOutcome::kAborted;
}

}  // namespace helios::storage
