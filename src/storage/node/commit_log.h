#pragma once

#include <memory>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "storage/kv/kv_store.h"
#include "storage_api/replication.h"

namespace helios::storage {

class ArchiveQueue;

// The only way into the store for whatever must outlive this machine: rows, the catalog, bounds of
// identifiers and timestamps, staged writes. A single node uses the log of its own store. A group
// shares its log, and each member applies it to its store. Cleaning up bypasses the log, because
// each member does it for itself.
//
// Thread safety: all calls, from any thread.
class CommitLog {
 public:
  virtual ~CommitLog() = default;

  // For Append.
  virtual std::unique_ptr<kv::WriteBatch> NewBatch() = 0;

  struct Commit {
    // Of the versions that the batch holds and the staged ones that it makes ordinary; 0: none.
    Timestamp timestamp = 0;
    // All commits up to here came before this batch, or are in it.
    Timestamp complete = 0;
    // Followers keep every version that a reader above this may see, because an index that is being
    // filled still gets entries below it. A shared log sets this.
    Timestamp watermark = 0;
    bool sync = false;  // Durable on return. A shared log knows nothing less.
  };
  // Applies the batch, after all that was appended before. An error of kStatementCompletionUnknown
  // leaves open whether it is in the log; any other error: it is not applied.
  virtual Status Append(kv::WriteBatch* batch, const Commit& commit) = 0;
  // Makes durable what Append returned OK for.
  virtual Status Sync() = 0;
  // The error that Append gives now.
  virtual Status WriteStatus() const = 0;
  // OK when the newest commit of all is in the store: no other node has taken this one's place.
  virtual Status ConfirmNewest() = 0;
  // The timestamp at which readers may begin after a restart. What they would see must not be
  // collected.
  virtual Timestamp restart_point() const = 0;
  virtual hidb::ReplicationState State() = 0;
  // Whether Append waits for other machines. Callers then append less often, and more at once.
  virtual bool is_shared() const = 0;
  // Whether a member reads only data format 4.
  virtual bool has_older_member() const { return false; }
  // An error unless all members can read this record of the catalog.
  virtual Status CheckCatalogRecord(std::string_view /*record*/) const { return Status::Ok(); }
  // Where the appended batches wait for the archive. Null: there is no archive.
  virtual ArchiveQueue* archive_queue() { return nullptr; }
};

// The log of a store that nobody shares.
std::unique_ptr<CommitLog> MakeStoreLog(kv::KvStore& store);

}  // namespace helios::storage
