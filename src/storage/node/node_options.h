#pragma once

#include <atomic>
#include <cstdint>
#include <string>
#include <vector>

#include "common/sys/clock.h"
#include "common/sys/fault_plan.h"
#include "storage/kv/open.h"
#include "storage/node/commit_log.h"
#include "storage/node/data_store.h"
#include "storage_api/groups.h"

namespace helios::hidb {
class StepRunner;
}

namespace helios::storage {

// One budget for the caches, locks and vector indexes of all groups on a storage node.
struct SharedMemory {
  size_t storage_bytes = 0;
  size_t lock_bytes = 0;
  std::atomic<size_t> used_lock_bytes{0};
  std::atomic<size_t> used_vector_bytes{0};
  std::atomic<uint64_t> disk_bytes{0};  // Of all groups; 0: not known yet.
};

struct NodeOptions {
  std::string directory;  // Empty: in memory; nothing survives the node.
  // For caches, write buffers and vector indexes; these take up to half of it, and the caches give
  // way.
  size_t memory_bytes = 256 << 20;
  size_t lock_memory_bytes = 256 << 20;
  // Outlives the node, whose `memory_bytes` are a part of it. Null: the node is alone.
  SharedMemory* shared_memory = nullptr;
  const sys::Clock* clock = nullptr;  // Null: the machine's.
  // Old versions are kept at least this long, for readers without a snapshot.
  int64_t gc_grace_us = 0;
  // Every write waits in a queue until an archiver takes it: Node::archive_queue.
  bool is_archived = false;
  // False: no thread of its own; the owner calls RunMaintenance (tests, simulation).
  bool background_maintenance = true;
  uint64_t reserved_disk_bytes = 64 << 20;
  sys::FaultPlan* faults = nullptr;             // For tests.
  kv::DurabilityTracker* durability = nullptr;  // For tests.
  std::shared_ptr<kv::Encryption> encryption;   // Null: files are plain.

  // In a group: the store and the log that the node uses; they outlive it. Null: the node opens its
  // own.
  DataStore* data = nullptr;
  CommitLog* log = nullptr;
  // The node follows another one: it shows the writes that NoteIncoming and ShowIncoming report.
  bool is_follower = false;

  // In a cluster: how to reach its groups, and which one this node belongs to. They outlive it. A
  // data group gets its timestamps from group 0, and cannot be opened while nobody leads that.
  // Null: there is one group.
  hidb::Groups* groups = nullptr;
  hidb::GroupId group = 0;
  bool keeps_only_metadata = false;  // Of group 0: what it tells compute nodes.
  // Carries out the steps of scans; outlives the node. Null: whoever asks has to do it.
  hidb::StepRunner* steps = nullptr;
};

// Of a vector or BM25 index that is open.
struct VectorIndexMetrics {
  uint32_t space = 0;
  uint64_t vector_count = 0;
  uint64_t unlinked_count = 0;  // Searches compare these one by one.
  uint64_t memory_bytes = 0;
  bool is_on_disk = false;
  uint64_t segment_count = 0;
  uint64_t disk_bytes = 0;
  uint32_t effort = 0;  // For the default target recall; 0: not measured.
  double recall = 0;    // What samples reached with that effort.
};

struct NodeMetrics {
  kv::Metrics kv;
  uint64_t commits = 0;
  uint64_t aborts = 0;
  uint64_t rows_written = 0;
  uint64_t scans = 0;
  uint64_t point_reads = 0;
  uint64_t outside_reads = 0;  // Of values that lie outside their rows.
  uint64_t row_cache_hits = 0;
  uint64_t row_cache_bytes = 0;
  uint64_t staged_bytes = 0;
  uint64_t lock_waits = 0;
  uint64_t deadlocks = 0;
  uint64_t locks_held = 0;
  uint64_t active_transactions = 0;
  uint64_t active_snapshots = 0;
  uint64_t versions_collected = 0;
  uint64_t oldest_snapshot_age_ms = 0;
  std::vector<VectorIndexMetrics> vector_indexes;
  uint64_t vector_memory_bytes_max = 0;  // Of all vector indexes together.
};

}  // namespace helios::storage
