#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "storage_api/prepared.h"
#include "storage_api/storage_service.h"
#include "storage_api/write_set.h"

namespace helios::hidb {

// Servers that hold the same data and share a log. Group 0 runs SQL, keeps the catalog and the
// locks on tables, and gives all timestamps. The others are *data groups*: they hold rows.
using GroupId = uint32_t;

// The groups of a cluster, as one of its servers reaches them.
//
// Thread safety: all calls, from any thread.
class Groups {
 public:
  virtual ~Groups() = default;
  // Lives as long as this object does, whoever leads the group. 08006 when nobody does.
  virtual Result<StorageService*> Find(GroupId group) = 0;
};

struct TimestampRequest {
  uint64_t count = 1;
  GroupId group = 0;  // That asks.
  // It is about to commit these. Group 0 keeps their locks on tables until it has done so.
  std::vector<TxnId> commits = {};
};

struct TimestampBlock {
  Timestamp first = 0;
  // No snapshot in use, now or later, is older.
  Timestamp watermark = 0;
  // Of TimestampRequest::commits, those without locks on tables any more. They must not commit.
  std::vector<TxnId> lost = {};
};

// What does not change while one server leads group 0.
struct LeaderState {
  TxnId first_txn;                   // Transactions below it began under an earlier leader.
  bool keeps_only_metadata = false;  // New tables belong into data groups.
};

struct CatalogCommit {
  Timestamp timestamp = 0;
  std::vector<CatalogRecord> records;
};
// What leads from a version of the catalog to the newest one.
struct CatalogNews {
  uint64_t version = 0;
  // The only commit has all records, and a timestamp at or above those of all changes.
  bool is_whole = false;
  std::vector<CatalogCommit> commits = {};  // Oldest first, one for each version.
};

// The data of a data group, as group 0 tells them from others.
struct DataName {
  GroupId group = 0;
  std::string name;  // Random.
  std::string lost;  // Under which name the group had data that nobody has any more.
};

// What has become of a transaction that writes in several groups.
struct Decision {
  enum class Outcome : uint8_t { kUndecided, kCommitted, kRolledBack };
  Outcome outcome = Outcome::kUndecided;
  Timestamp timestamp = 0;  // Of kCommitted.
};

// The part of a transaction that lies in one group: its *branch*.
struct BranchRequest {
  TxnId txn;
  GroupId decider = 0;
  std::vector<GroupId> branches;  // All groups that prepare it, this one too.
  WriteSet* writes = nullptr;     // Null: the transaction only holds locks here.
  std::vector<SpaceId> dropped_spaces;
  std::vector<DroppedColumn> dropped_columns;
  // As in CommitRequest. They are validated now, and hold until the branch ends.
  const ReadSet* reads = nullptr;
  Timestamp snapshot = 0;
};

class BackupParts;
class Switchover;

// What a group does for transactions that reach beyond it
// (docs/adr/0049-one-clock-for-all-groups.md). A transaction begins in group 0, and has the same id
// everywhere.
//
// Thread safety: all calls, from any thread; calls for one transaction one at a time.
class GroupTransactions {
 public:
  // --- of group 0
  // `count` timestamps that follow each other. What the caller's commits may build on is durable
  // then: values of sequences, and rows that others had locked.
  virtual Result<TimestampBlock> DrawTimestamps(const TimestampRequest& request) = 0;
  // 57P01 when another server has taken this one's place. Otherwise, CatalogVersion is afterwards
  // at least that of each commit that was acknowledged before the call.
  virtual Result<LeaderState> AskLeader();
  // The commits that follow `known_version`, or the whole catalog if they are not kept any more.
  // New snapshots show the rows of all of them.
  virtual Result<CatalogNews> ReadCatalog(uint64_t known_version);
  // Under which name the group's data are known. It is `data.name` if they come for the first time,
  // or if those that were known are lost. Later leaders know it too. Group 0 needs no name: its
  // place holds the map of machines, which is compared and replaced in the same way.
  virtual Result<std::string> RegisterData(const DataName& data) = 0;

  // --- of data groups
  // To be called before any other call for the transaction. `owner` as of
  // StorageService::BeginTransaction. 40001 when EndBefore has shut it out; storage on another
  // machine says so with the next call.
  virtual Status Join(TxnId txn, uint64_t owner) = 0;
  // Rolls back all transactions below `first` that are not prepared, and lets no more of them join.
  // Their server is gone, or leads no more.
  virtual Status EndBefore(TxnId first) = 0;
  // 40001 when group 0 has released the snapshot, so that versions which it shows may be gone.
  // Asked after a read, it tells whether the read was right. It has no message.
  virtual Status CheckSnapshot([[maybe_unused]] Timestamp snapshot) { return Status::Ok(); }

  // --- of all groups
  // Ends the transaction's wait for a lock with 40P01: it is part of a deadlock over several
  // groups.
  virtual void FailWait(TxnId txn) = 0;
  // The first phase. The branch outlives the leader, and keeps its locks until End. After an error,
  // the transaction must be aborted as before. Data groups only.
  virtual Status Prepare(const BranchRequest& request) = 0;
  // Commits what the transaction wrote here, and with it the branches that `branches` have
  // prepared. AskOutcome tells of it for a while, even if there are none. Errors as of
  // StorageService::Commit.
  virtual Result<Timestamp> Decide(const CommitRequest& request,
                                   const std::vector<GroupId>& branches) = 0;
  // Asked of the deciding group. kUndecided: if the transaction commits, then above `reader`.
  virtual Result<Decision> AskOutcome(TxnId txn, Timestamp reader) = 0;
  // The second phase; nothing if the branch has ended. Requires: `decision` is not kUndecided.
  virtual Status End(TxnId txn, const Decision& decision) = 0;
  // All branches of transactions below it have ended. Asked by groups that keep decisions.
  virtual Result<TxnId> OldestBranch() = 0;
  virtual Result<std::vector<InDoubtBranch>> ListBranches() = 0;
  // For backups of the cluster: storage_api/backup_parts.h. Null: the group takes no part in them.
  virtual BackupParts* backup_parts() { return nullptr; }
  // Null: this is not the storage of a leader.
  virtual Switchover* switchover() { return nullptr; }

 protected:
  ~GroupTransactions() = default;
};

}  // namespace helios::hidb
