#include "storage/node/replica.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "common/base/check.h"
#include "common/base/codec.h"
#include "storage/node/internal/local_keys.h"
#include "storage/node/internal/older_versions.h"
#include "storage/node/loads/record_files.h"
#include "storage/node/record.h"
#include "storage/txn/timestamp_oracle.h"

namespace helios::storage {

namespace {

// A record without a stamp is from a leader that has no archive.
Status QueueStamped(std::string_view record, std::optional<std::string_view> stamp_bytes,
                    ArchiveState* state, kv::WriteBatch* batch) {
  if (!stamp_bytes.has_value()) {
    EndQueue(state, batch);
    return Status::Ok();
  }
  HELIOS_TRY(const ArchiveStamp stamp, DecodeStamp(*stamp_bytes));
  if (stamp.has_order) {
    FollowOrder(stamp.order, stamp.now_us, state, batch);
  } else {
    QueueRecord(record, stamp.now_us, state, batch);
  }
  return Status::Ok();
}

}  // namespace

Status Replica::Load() {
  HELIOS_TRY(queue_.Load());
  kv::PinnedValue value;
  HELIOS_TRY(const bool is_stored, data_.store().Get(kv::Family::kLocal, kCompleteKey, &value));
  if (!is_stored) return Status::Ok();
  HELIOS_TRY(const Timestamp complete, ByteReader(value.view()).LittleEndian<uint64_t>());
  stored_complete_.store(complete);
  complete_.store(complete);
  return Status::Ok();
}

void Replica::Connect(raft::Member* member, std::function<hidb::ReplicationState()> describe) {
  HELIOS_CHECK(member != nullptr);
  HELIOS_CHECK(describe != nullptr);
  member_ = member;
  describe_ = std::move(describe);
}

void Replica::AllowPacking(std::function<bool()> is_known, size_t bytes_min) {
  HELIOS_CHECK(is_known != nullptr);
  knows_packing_ = std::move(is_known);
  packed_bytes_min_ = bytes_min;
}

Result<std::unique_ptr<Node>> Replica::OpenNode(NodeOptions options, uint64_t term) {
  HELIOS_CHECK(leader_.load() == nullptr);
  const bool is_follower = term == 0;
  term_ = term;
  const sys::Clock* const clock = options.clock != nullptr ? options.clock : &sys::SystemClock();
  archive_clock_ = options.is_archived ? clock : nullptr;
  options.data = &data_;
  options.log = this;
  options.is_follower = is_follower;
  if (is_follower) {
    // It reads how things are, and is then told of every change.
    const sys::MutexLock lock(mutex_);
    HELIOS_CHECK(follower_ == nullptr);
    HELIOS_TRY(std::unique_ptr<Node> node, storage::OpenNode(options));
    follower_ = node.get();
    return node;
  }
  // Its own writes come back through Apply while it opens.
  HELIOS_TRY(std::unique_ptr<Node> node, storage::OpenNode(options));
  leader_.store(node.get(), std::memory_order_release);
  return node;
}

void Replica::DetachNode() {
  const sys::MutexLock lock(mutex_);
  leader_.store(nullptr, std::memory_order_release);
  follower_ = nullptr;
}

std::unique_ptr<kv::WriteBatch> Replica::NewBatch() { return std::make_unique<RecordBatch>(); }

Status Replica::Append(kv::WriteBatch* batch, const Commit& commit) {
  if (!batch->frees_space()) HELIOS_TRY(WriteStatus());
  if (batch->operation_count() == 0) return Status::Ok();
  if (archive_clock_ != nullptr) {
    queue_.AwaitRoom(batch->byte_count(), commit);
    batch->Put(kv::Family::kLocal, kArchiveStampKey,
               EncodeStamp({.now_us = archive_clock_->UnixMicros()}));
  }
  return Propose(static_cast<const RecordBatch&>(*batch), commit);
}

Status Replica::ProposeOrder(const ArchiveOrder& order) {
  RecordBatch record;
  record.SetFreesSpace();
  record.Put(
      kv::Family::kLocal, kArchiveStampKey,
      EncodeStamp({.now_us = archive_clock_->UnixMicros(), .has_order = true, .order = order}));
  return Propose(record, {});
}

Status Replica::Propose(const RecordBatch& record, const Commit& commit) {
  HELIOS_CHECK(member_ != nullptr);
  Commit filled = commit;
  // Of a node that is being opened: nothing is old yet.
  Node* const leader = leader_.load(std::memory_order_acquire);
  if (leader != nullptr) filled.watermark = leader->Watermark();
  const bool packs = record.byte_count() >= packed_bytes_min_ && knows_packing_();
  return member_->Propose(packs ? record.EncodePacked(filled) : record.Encode(filled), term_);
}

hidb::ReplicationState Replica::State() {
  hidb::ReplicationState state = describe_();
  state.applied_commit_us =
      static_cast<int64_t>(complete_.load() >> txn::TimestampOracle::kCounterBits) * 1000;
  return state;
}

Status Replica::Apply(std::span<const std::string_view> records, const Write& write) {
  const sys::MutexLock lock(mutex_);
  std::vector<Record> decoded;
  decoded.reserve(records.size());
  const std::unique_ptr<kv::WriteBatch> batch = data_.store().NewBatch();
  Timestamp complete = stored_complete_.load();
  ArchiveState queued = queue_.state();
  for (const std::string_view bytes : records) {
    HELIOS_TRY(const Record record, Record::Decode(bytes));
    decoded.push_back(record);
    if (follower_ != nullptr) HELIOS_TRY(follower_->NoteIncoming(record));
    HELIOS_TRY(DeleteOlderVersions(decoded, data_.store(), batch.get()));
    std::optional<std::string_view> stamp;
    HELIOS_TRY(StoreOrAdd(decoded, data_.store(), batch.get(), [&stamp](const Operation& local) {
      if (local.key == kArchiveStampKey) stamp = local.value;
      return local.key == kArchiveStampKey;
    }));
    HELIOS_TRY(QueueStamped(bytes, stamp, &queued, batch.get()));
    complete = std::max(complete, record.complete());
  }
  batch->Put(kv::Family::kLocal, kCompleteKey, EncodeNumber(complete));
  HELIOS_TRY(write(batch.get()));
  queue_.Show(queued);
  stored_complete_.store(complete);
  complete_.store(std::max(complete_.load(), complete));
  if (follower_ == nullptr) return Status::Ok();
  for (const Record& record : decoded) HELIOS_TRY(follower_->ShowIncoming(record));
  return Status::Ok();
}

size_t Replica::WeightOf(std::string_view record) const { return Record::PlainBytesOf(record); }

std::string Replica::MakeNote() {
  const sys::MutexLock lock(mutex_);  // So the node stays.
  Node* const leader = leader_.load(std::memory_order_relaxed);
  return leader == nullptr ? "" : EncodeNumber(leader->shown());
}

void Replica::TakeNote(std::string_view note) {
  const auto complete = ByteReader(note).LittleEndian<uint64_t>();
  if (!complete.ok()) return;
  const sys::MutexLock lock(mutex_);
  complete_.store(std::max(complete_.load(), *complete));
  if (follower_ != nullptr) follower_->ShowUpTo(*complete);
}

}  // namespace helios::storage
