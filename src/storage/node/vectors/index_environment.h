#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string>

#include "common/sys/key_ring.h"
#include "storage/kv/kv_store.h"
#include "storage/node/internal/staged_registry.h"
#include "storage/node/vectors/fetch_rows.h"

namespace helios::storage {

// What vector and BM25 indexes need of their node.
struct IndexEnvironment {
  // For whoever reads the entries of an index. A follower takes all that is staged: nobody gives it
  // the entries again with their commit, and it is told what the leader undoes.
  std::shared_ptr<const StagedStates> KnownStates() const {
    return is_follower ? nullptr : staged.Capture();
  }

  kv::KvStore& store;
  const StagedRegistry& staged;
  std::function<Timestamp()> watermark;
  std::string directory;               // For the indexes' files; empty: none outlive the node.
  const sys::KeyRing* keys = nullptr;  // Of those files. Null: they are plain.
  size_t memory_bytes_max = 0;         // Of all together.
  // Counts these and the indexes of other groups that share the bound; null: there are none.
  std::atomic<size_t>* shared_bytes = nullptr;
  std::function<void(size_t used_bytes)> note_memory;
  // The table's rows, for filters.
  ScanRows scan;
  FetchRows fetch_rows;
  std::function<std::unique_ptr<hidb::SnapshotLease>()> acquire_newest;
  // Waits until new snapshots show the commits that have begun to be stored. False: they do not
  // yet.
  std::function<bool()> await_stored;
  // Waits until nothing more is written to the space at or below a watermark. Empty: writes come in
  // order.
  std::function<Status(hidb::SpaceId, Timestamp)> await_writes;
  bool is_follower = false;  // Then whoever has staged writes may live on another node.
};

}  // namespace helios::storage
