// Indexes that are built beside writers, and vector indexes, which live in memory. Both lie with
// their rows: in one group, or in all groups of a sharded table.
#include <algorithm>
#include <map>

#include "cluster/router/internal/group_gate.h"
#include "cluster/router/router.h"
#include "common/sys/mutex.h"
#include "storage_api/index_fill.h"

namespace helios::router {
namespace {

// Adds up what several groups tell of a build.
//
// Thread safety: all calls, from any thread.
class JointProgress {
 public:
  JointProgress(const hidb::VectorIndexBuild& build, std::span<const hidb::GroupId> groups)
      : build_(build) {
    for (const hidb::GroupId group : groups) counts_[group];
  }

  hidb::VectorIndexBuild PartOf(hidb::GroupId group) {
    hidb::VectorIndexBuild part;
    part.canceled = build_.canceled;
    if (build_.progress == nullptr) return part;
    part.progress = [this, group](uint64_t done_count, uint64_t total_count) {
      const sys::MutexLock lock(mutex_);
      counts_[group] = {done_count, total_count};
      Counts sum;
      for (const auto& [other, counts] : counts_) {
        sum.done += counts.done;
        sum.total += counts.total;
      }
      build_.progress(sum.done, sum.total);
    };
    return part;
  }

 private:
  struct Counts {
    uint64_t done = 0;
    uint64_t total = 0;
  };
  const hidb::VectorIndexBuild& build_;
  sys::Mutex mutex_;
  std::map<hidb::GroupId, Counts> counts_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace

Status Router::FillIndex(hidb::SpaceId index, std::span<const hidb::IndexEntry> entries) {
  const std::shared_ptr<const ShardedSpace> sharded = spaces_.FindShards(index);
  if (sharded == nullptr) {
    HELIOS_TRY(hidb::StorageService* const service, Reach(index));
    return service->FillIndex(index, entries);
  }
  const hidb::ShardMap& shards = *sharded->shards;
  std::map<hidb::GroupId, std::vector<hidb::IndexEntry>> parts;
  if (hidb::IsBeginFill(entries)) {
    for (const hidb::GroupId group : shards.Groups()) parts[group] = {entries[0]};
  } else {
    for (const hidb::IndexEntry& entry : entries) {
      parts[shards.GroupOfSlot(entry.slot)].push_back(entry);
    }
  }
  std::vector<hidb::GroupId> groups;
  groups.reserve(parts.size());
  for (const auto& [group, part] : parts) groups.push_back(group);
  return OnEach(groups, [&](hidb::GroupId group) -> Status {
    HELIOS_TRY(hidb::StorageService* const service, gate_->Find(group));
    return service->FillIndex(index, parts.at(group));
  });
}

Status Router::OpenVectorIndex(const hidb::IndexLayout& index,
                               const hidb::VectorIndexBuild& build) {
  const std::shared_ptr<const ShardedSpace> sharded = spaces_.FindShards(index.space);
  if (sharded == nullptr) {
    HELIOS_TRY(hidb::StorageService* const service, Reach(index.space));
    return service->OpenVectorIndex(index, build);
  }
  const std::vector<hidb::GroupId> groups = sharded->shards->Groups();
  JointProgress progress(build, groups);
  return OnEach(groups, [&](hidb::GroupId group) -> Status {
    HELIOS_TRY(hidb::StorageService* const service, gate_->Find(group));
    return service->OpenVectorIndex(index, progress.PartOf(group));
  });
}

Status Router::CheckVectorMemory(const hidb::IndexLayout& index, uint64_t vector_count) {
  const std::shared_ptr<const ShardedSpace> sharded = spaces_.FindShards(index.space);
  if (sharded == nullptr) {
    HELIOS_TRY(hidb::StorageService* const service, Reach(index.space));
    return service->CheckVectorMemory(index, vector_count);
  }
  // Shards have about the same number of rows.
  const std::vector<hidb::GroupId>& group_of_shard = sharded->shards->groups;
  return OnEach(sharded->shards->Groups(), [&](hidb::GroupId group) -> Status {
    HELIOS_TRY(hidb::StorageService* const service, gate_->Find(group));
    const auto own_count = static_cast<uint64_t>(std::ranges::count(group_of_shard, group));
    return service->CheckVectorMemory(index, vector_count / group_of_shard.size() * own_count);
  });
}

}  // namespace helios::router
