#pragma once

#include <algorithm>
#include <memory>

#include "storage/node/internal/staged_registry.h"
#include "storage/txn/snapshot_registry.h"
#include "storage_api/storage_service.h"

namespace helios::storage {

// What one read sees: the versions that were committed up to a timestamp, and the reader's own
// writes as of one moment, staged or in memory.
class ReadPoint {
 public:
  // A view at kTimestampMax reads at the newest stored timestamp, and this object registers it as a
  // snapshot while it lives. For other views the caller holds a snapshot, which may show commits
  // that are not durable yet. `shows_rows`: the rows go to a client, who may act on them before the
  // transaction ends. Then AwaitDurable waits.
  ReadPoint(const hidb::ReadView& view, txn::SnapshotRegistry& snapshots,
            const StagedRegistry& staged, bool shows_rows = false)
      : snapshots_(snapshots), timestamp_(view.timestamp), newest_(view.timestamp) {
    if (view.timestamp == kTimestampMax) {
      snapshots_.Acquire(&entry_, hidb::SnapshotHorizon::kStored);
      registered_ = true;
      timestamp_ = entry_.timestamp();
      newest_ = timestamp_;
    }
    durable_ = timestamp_;
    if (shows_rows && !registered_) durable_ = std::min(timestamp_, snapshots_.durable());
    // After the timestamp is fixed: what is staged later lies above it.
    states_ = staged.Capture();
    if (states_ == nullptr) plain_ = durable_;
    if (view.writes == nullptr) return;
    const hidb::WriteSet::Own own = view.writes->Capture();
    buffered_ = own.buffer;
    if (own.staged == nullptr) return;
    own_ = own.staged;
    before_command_ = view.before_command;
    // Those of later commands are few, and at the end.
    const auto newest = std::find_if(
        own_->rbegin(), own_->rend(),
        [&](const hidb::WriteSet::Staged& mine) { return mine.command < before_command_; });
    has_own_staged_ = newest != own_->rend();
    if (has_own_staged_) newest_ = std::max(newest_, newest->timestamp);
  }
  ~ReadPoint() {
    if (registered_) snapshots_.Release(&entry_);
  }
  ReadPoint(const ReadPoint&) = delete;
  ReadPoint& operator=(const ReadPoint&) = delete;

  bool Sees(Timestamp version) const {
    if (version <= plain_) [[likely]]
      return true;
    return states_ == nullptr ? SeesCommitted(version) : SeesStaged(version);
  }
  // Notes that a version was seen elsewhere, in a cache for example. `version` returns its
  // timestamp, if that is still known. It is called only if AwaitDurable may have to wait.
  template <typename Version>
  void NoteSeen(const Version& version) const {
    if (durable_ == timestamp_) [[likely]]
      return;
    newest_seen_ = std::max(newest_seen_, std::min(version().value_or(timestamp_), timestamp_));
  }
  // Waits until all that was seen is durable, if that matters. Call it before rows are given away.
  Status AwaitDurable() const {
    if (newest_seen_ <= durable_) [[likely]]
      return Status::Ok();
    if (snapshots_.AwaitDurable(newest_seen_)) return Status::Ok();
    return Error(ErrorCode::kIoError)
        .Message("could not read a row: its last change could not be stored")
        .Hint("The disk failed to store the log. Restart the server, then look at the data.");
  }
  // No visible version is newer than this.
  Timestamp newest() const { return newest_; }
  Timestamp timestamp() const { return timestamp_; }
  // The reader's own writes that are not in the store yet. Null: it has none in the space.
  const hidb::WriteSet::Buffer* buffered(hidb::SpaceId space) const {
    return buffered_ != nullptr && buffered_->HasWrites(space) ? buffered_.get() : nullptr;
  }
  // Whether the reader sees, in the store, what nobody else does.
  bool has_own_staged() const { return has_own_staged_; }
  // Whether there are versions anywhere whose timestamp does not say when they were committed.
  bool has_staged() const { return states_ != nullptr; }
  bool has_staged(hidb::SpaceId space) const { return MayHaveVersions(states_.get(), space); }

 private:
  bool SeesCommitted(Timestamp committed) const {
    if (committed > timestamp_) return false;
    newest_seen_ = std::max(newest_seen_, committed);
    return true;
  }
  bool SeesStaged(Timestamp version) const {
    const auto state = states_->find(version);
    if (state == states_->end()) return SeesCommitted(version);
    if (state->second.committed != 0) return SeesCommitted(state->second.committed);
    if (!has_own_staged_) return false;
    const auto own =
        std::ranges::lower_bound(*own_, version, {}, &hidb::WriteSet::Staged::timestamp);
    return own != own_->end() && own->timestamp == version && own->command < before_command_;
  }

  txn::SnapshotRegistry& snapshots_;
  txn::SnapshotRegistry::Entry entry_;
  bool registered_ = false;
  Timestamp timestamp_;
  Timestamp newest_;
  Timestamp durable_ = 0;              // Need not be waited for.
  Timestamp plain_ = 0;                // Seen without a second look, with all below.
  mutable Timestamp newest_seen_ = 0;  // Of those that had one.
  std::shared_ptr<const StagedStates> states_;
  // The reader's own. It sees those of commands before one, if there are any.
  std::shared_ptr<const hidb::WriteSet::StagedList> own_;
  hidb::CommandId before_command_ = 0;
  bool has_own_staged_ = false;
  std::shared_ptr<const hidb::WriteSet::Buffer> buffered_;
};

}  // namespace helios::storage
