// What CREATE INDEX asks of a node.
#include <algorithm>

#include "common/base/check.h"
#include "storage/node/internal/across_groups.h"
#include "storage/node/internal/highest_keys.h"
#include "storage/node/internal/key_format.h"
#include "storage/node/internal/local_keys.h"
#include "storage/node/internal/scan_stream.h"
#include "storage/node/internal/version_writer.h"
#include "storage/node/node.h"
#include "storage/node/vectors/vector_indexes.h"
#include "storage_api/index_fill.h"

namespace helios::storage {

namespace {

constexpr size_t kBatchOperations = 1000;

// Deletes what the snapshot shows of a space, with all that is older.
Status ClearSeen(kv::KvStore& store, CommitLog& log, hidb::SpaceId space, const ReadPoint& snapshot,
                 const CommitLog::Commit& commit) {
  const auto iterator =
      store.NewIterator(FamilyOf(space), {.lower = SpacePrefix(space), .upper = SpaceEnd(space)});
  const std::unique_ptr<kv::WriteBatch> batch = log.NewBatch();
  for (iterator->SeekToFirst(); iterator->Valid(); iterator->Next()) {
    if (!IsVersionKey(iterator->key()) || !snapshot.Sees(VersionOf(iterator->key()))) continue;
    batch->Delete(FamilyOf(space), iterator->key());
    if (batch->operation_count() < kBatchOperations) continue;
    HELIOS_TRY(log.Append(batch.get(), commit));
    batch->Clear();
  }
  HELIOS_TRY(iterator->status());
  return batch->operation_count() == 0 ? Status::Ok() : log.Append(batch.get(), commit);
}

}  // namespace

// Versions in the past: they stand below everything that a writer has done to their key since the
// row version was made, so they need no lock, and garbage collection keeps what hides them as long
// as the caller's snapshot lives.
Status Node::FillIndex(hidb::SpaceId index, std::span<const hidb::IndexEntry> entries) {
  // The commit that lets readers use the index may be in the log of another group.
  const CommitLog::Commit commit{.sync = is_data_group()};
  if (hidb::IsBeginFill(entries)) {
    hidb::ReadView view{.timestamp = entries[0].version};
    if (options_.groups != nullptr) {
      const ReadArea area{.space = index};
      HELIOS_TRY(across_groups_->BeginRead({&area, 1}, &view));
    }
    const ReadPoint snapshot(view, *snapshots_, *staged_);
    return ClearSeen(*store_, *log_, index, snapshot, commit);
  }
  const std::unique_ptr<kv::WriteBatch> batch = log_->NewBatch();
  VersionWriter writer(batch.get());
  for (const hidb::IndexEntry& entry : entries) {
    HELIOS_CHECK(entry.version != 0);
    writer.Add(index, entry.key, entry.version, entry.value);
  }
  rows_written_.fetch_add(entries.size(), std::memory_order_relaxed);
  Status status = log_->Append(batch.get(), commit);
  const auto by_key = [](const auto& a, const auto& b) { return a.key < b.key; };
  const auto highest = std::max_element(entries.begin(), entries.end(), by_key);
  if (highest == entries.end()) return status;
  const auto lowest = std::min_element(entries.begin(), entries.end(), by_key);
  highest_keys_->NoteStored(index, lowest->key, highest->key);
  scan_environment_->gaps->NotePut(SpacePrefix(index) + lowest->key,
                                   SpacePrefix(index) + highest->key);
  return status;
}

Status Node::OpenVectorIndex(const hidb::IndexLayout& index, const hidb::VectorIndexBuild& build) {
  HELIOS_TRY(const std::shared_ptr<VectorIndex> in_memory, vector_indexes_->Open(index, build));
  if (in_memory != nullptr) return Status::Ok();
  HELIOS_TRY(vector_indexes_->on_disk().Open(index, build).status());
  if (!log_->is_shared() || options_.is_follower) return Status::Ok();
  // Followers build it too, so that a failover finds it ready.
  const std::unique_ptr<kv::WriteBatch> batch = log_->NewBatch();
  const std::string key = LocalKey(kDiskIndexPrefix, index.space);
  batch->Put(kv::Family::kLocal, key, search::EncodeOptions(*index.vector));
  batch->Delete(kv::Family::kLocal, key);
  return log_->Append(batch.get(), {});
}

Status Node::CheckVectorMemory(const hidb::IndexLayout& index, uint64_t vector_count) {
  return vector_indexes_->CheckMemory(*index.vector, vector_count);
}

}  // namespace helios::storage
