#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/sys/mutex.h"
#include "storage/kv/table_load.h"
#include "storage/node/commit_log.h"
#include "storage/node/internal/gaps.h"
#include "storage/node/internal/highest_keys.h"
#include "storage/node/internal/staged_registry.h"
#include "storage/node/loads/logged_load.h"
#include "storage/node/segments/segment_store.h"
#include "storage/node/vectors/vector_indexes.h"
#include "storage/txn/timestamp_oracle.h"
#include "storage_api/bulk_load.h"
#include "storage_api/write_set.h"

namespace helios::storage {

struct StagedExtent;
class GarbageCollector;
class VersionFiles;

// Writes the buffered versions of a large transaction to the store before its commit. They have
// provisional timestamps, which the registry keeps from being taken for committed ones
// (docs/adr/0014-staged-writes.md). Large amounts go past the log, as table files
// (docs/adr/0035-loads-as-files.md).
//
// After an error, some versions may be in the store without being in any write set. They still
// belong to the transaction, and are undone at its end.
//
// Thread safety: all calls, from any thread; calls for one transaction one at a time.
class Staging {
 public:
  struct Environment {
    txn::TimestampOracle& oracle;
    StagedRegistry& registry;
    CommitLog& log;
    HighestKeys& highest_keys;
    Gaps& gaps;
    VectorIndexes& vector_indexes;
    SegmentStore& segments;
    ColumnarVersions& columnar;
    GarbageCollector& collector;
    kv::TableLoader* loader = nullptr;          // Null: everything has to pass the log.
    kv::TableLoader* segment_loader = nullptr;  // Null: loads make no column segments.
  };
  explicit Staging(const Environment& environment) : environment_(environment) {}

  // Stages the writes of each command under a timestamp of their own. So a rollback to a savepoint
  // keeps the earlier ones, and a cursor does not see the later ones.
  Status StageCommands(TxnId txn, hidb::WriteSet* writes);
  // Stages everything under one timestamp, for a large commit: nobody asks for single commands any
  // more.
  Result<Timestamp> StageFinal(TxnId txn, const hidb::WriteSet& writes);

  // --- loads, which pass by the write set (storage/loads)
  bool takes_loads() const { return segment_loader() != nullptr || environment_.log.is_shared(); }
  // Null: everything has to pass the log.
  kv::TableLoader* loader() const { return environment_.loader; }
  kv::TableLoader* segment_loader() const { return environment_.segment_loader; }
  SegmentStore& segments() const { return environment_.segments; }
  // The timestamp of a load, among the writes of its transaction from now on. Stages what was
  // written before it.
  Result<Timestamp> BeginLoad(const hidb::BulkLoadRequest& request);
  // Where its versions go: into files, or else into the log. There, only one of these may be open
  // for each load.
  std::unique_ptr<kv::TableLoad> BeginVersions(const hidb::BulkLoadRequest& request,
                                               Timestamp timestamp);
  // Adds all its versions to the store, those in files and those in segments. Requires: `extent`
  // has their keys.
  Status AddLoad(Timestamp timestamp, const StagedExtent& extent,
                 std::span<VersionFiles* const> versions, std::span<const LoadedSegment> segments);
  // The load has updated or deleted rows.
  void NoteSuperseding(hidb::SpaceId space, Timestamp load);
  // Whether the transaction of a load may have staged something else in the range.
  bool HasOthersOfTxn(Timestamp load, hidb::SpaceId space, const hidb::KeyRange& range) const;
  // These timestamps are rolled back: on return, no load stores any more versions under them.
  void EndLoads(std::span<const Timestamp> undone);

  uint64_t byte_count() const { return byte_count_.load(std::memory_order_relaxed); }
  uint64_t version_count() const { return version_count_.load(std::memory_order_relaxed); }

 private:
  using VisitAll = std::function<void(const hidb::WriteSet::Visit&)>;
  struct Piece;

  Result<std::vector<Timestamp>> Begin(TxnId txn, size_t count, StagedRanges ranges);
  Status WriteSorted(Timestamp timestamp, const VisitAll& visit_all, size_t byte_count,
                     Piece* piece);
  void AddRecord(Timestamp timestamp, const VisitAll& visit_all, Piece* piece);
  Status AddVersions(Timestamp timestamp, const VisitAll& visit_all, Piece* piece);
  Result<bool> Load(Timestamp timestamp, const VisitAll& visit_all);
  Status Flush(Piece* piece);
  void NoteStored(Timestamp timestamp, const VisitAll& visit_all);

  const Environment environment_;
  sys::Mutex mutex_;
  // Of the loads that go into the log.
  std::map<Timestamp, std::weak_ptr<LoggedLoad::Gate>> gates_ HELIOS_GUARDED_BY(mutex_);
  std::atomic<uint64_t> byte_count_{0};
  std::atomic<uint64_t> version_count_{0};
};

}  // namespace helios::storage
