#include "storage/node/internal/decisions.h"

#include <algorithm>
#include <utility>

#include "common/base/check.h"
#include "common/base/codec.h"
#include "storage/node/internal/local_keys.h"

namespace helios::storage {
namespace {

constexpr uint64_t kFormat = 1;
constexpr size_t kForgottenCountMax = 50'000;  // At a time.

struct StoredDecision {
  Timestamp timestamp = 0;
  std::vector<hidb::GroupId> branches;
};

std::string EncodeDecision(Timestamp timestamp, const std::vector<hidb::GroupId>& branches) {
  std::string bytes;
  AppendVarint(&bytes, kFormat);
  AppendLittleEndian<uint64_t>(&bytes, timestamp);
  AppendVarint(&bytes, branches.size());
  for (const hidb::GroupId group : branches) AppendVarint(&bytes, group);
  return bytes;
}

Result<StoredDecision> DecodeDecision(std::string_view bytes) {
  ByteReader from(bytes);
  StoredDecision record;
  HELIOS_TRY(const uint64_t format, from.Varint());
  if (format != kFormat) {
    return Error(ErrorCode::kDataCorrupted).Message("the outcome of a transaction cannot be read");
  }
  HELIOS_TRY(record.timestamp, from.LittleEndian<uint64_t>());
  HELIOS_TRY(const uint64_t count, from.Varint());
  for (uint64_t i = 0; i < count; ++i) {
    HELIOS_TRY(const uint64_t group, from.Varint());
    record.branches.push_back(static_cast<hidb::GroupId>(group));
  }
  return record;
}

}  // namespace

void Decisions::Begin(TxnId txn, std::vector<hidb::GroupId> branches) {
  const sys::MutexLock lock(mutex_);
  HELIOS_CHECK(open_.emplace(txn.value(), std::move(branches)).second);
  open_count_.store(open_.size(), std::memory_order_release);
}

void Decisions::End(TxnId txn) {
  {
    const sys::MutexLock lock(mutex_);
    HELIOS_CHECK(open_.erase(txn.value()) == 1);
    open_count_.store(open_.size(), std::memory_order_release);
  }
  ended_.notify_all();
}

bool Decisions::IsOpen(TxnId txn) const {
  if (open_count_.load(std::memory_order_acquire) == 0) return false;
  const sys::MutexLock lock(mutex_);
  return open_.contains(txn.value());
}

void Decisions::AddCommit(TxnId txn, Timestamp timestamp, kv::WriteBatch* batch) const {
  if (open_count_.load(std::memory_order_acquire) == 0) return;
  const sys::MutexLock lock(mutex_);
  const auto open = open_.find(txn.value());
  if (open == open_.end()) return;
  HELIOS_CHECK(timestamp != 0);
  batch->Put(kv::Family::kLocal, DecisionKey(txn), EncodeDecision(timestamp, open->second));
}

Result<std::optional<Timestamp>> Decisions::Find(TxnId txn) const {
  {
    sys::MutexLock lock(mutex_);
    while (open_.contains(txn.value())) ended_.Wait(lock);
  }
  kv::PinnedValue value;
  HELIOS_TRY(const bool is_known, store_.Get(kv::Family::kLocal, DecisionKey(txn), &value));
  if (!is_known) return std::optional<Timestamp>();
  HELIOS_TRY(const StoredDecision record, DecodeDecision(value.view()));
  return std::optional(record.timestamp);
}

// They lie in the order of transactions, which is nearly that of time. One that must stay keeps
// those behind it for a while. Each is deleted by its key: an older transaction may commit
// meanwhile.
Status Decisions::Forget(Timestamp before, Timestamp visible,
                         const std::function<Result<TxnId>(hidb::GroupId)>& oldest_branch) {
  uint64_t sought_from = sought_from_;
  const std::unique_ptr<kv::WriteBatch> batch = log_.NewBatch();
  const auto iterator = store_.NewIterator(
      kv::Family::kLocal,
      {.lower = DecisionKey(TxnId(sought_from)), .upper = PrefixEnd(kDecisionPrefix)});
  for (iterator->SeekToFirst(); iterator->Valid(); iterator->Next()) {
    ByteReader key(iterator->key().substr(kDecisionPrefix.size()));
    HELIOS_TRY(const uint64_t txn, key.BigEndian<uint64_t>());
    HELIOS_TRY(const StoredDecision record, DecodeDecision(iterator->value()));
    if (record.timestamp >= before || batch->operation_count() == kForgottenCountMax) break;
    bool has_branch = false;
    for (const hidb::GroupId group : record.branches) {
      OldestBranch& oldest = oldest_branches_[group];
      if (oldest.known_up_to < record.timestamp || oldest.txn.value() <= txn) {
        HELIOS_TRY(const TxnId first, oldest_branch(group));
        oldest = {first, visible};
      }
      has_branch |= oldest.txn.value() <= txn;
    }
    if (has_branch) break;
    batch->Delete(kv::Family::kLocal, iterator->key());
    sought_from = txn + 1;
  }
  HELIOS_TRY(iterator->status());
  if (batch->operation_count() == 0) return Status::Ok();
  HELIOS_TRY(log_.Append(batch.get(), {}));
  sought_from_ = sought_from;
  return Status::Ok();
}

}  // namespace helios::storage
