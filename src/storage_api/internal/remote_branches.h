#pragma once

#include <string>
#include <vector>

#include "storage_api/groups.h"
#include "storage_api/internal/remote_backup_parts.h"
#include "storage_api/internal/requester.h"

namespace helios::hidb {

// What the group of a RemoteStorage does for transactions over several groups.
class RemoteBranches final : public GroupTransactions {
 public:
  explicit RemoteBranches(Requester& requester) : requester_(requester) {}

  Result<TimestampBlock> DrawTimestamps(const TimestampRequest& request) override;
  Result<LeaderState> AskLeader() override;
  Result<CatalogNews> ReadCatalog(uint64_t known_version) override;
  Result<std::string> RegisterData(const DataName& data) override;
  // The transaction joins with its next call, which returns the errors of both.
  Status Join(TxnId txn, uint64_t owner) override;
  Status EndBefore(TxnId first) override;
  void FailWait(TxnId txn) override;
  // 40003 when the answer is lost, as of the next one.
  Status Prepare(const BranchRequest& request) override;
  Result<Timestamp> Decide(const CommitRequest& request,
                           const std::vector<GroupId>& branches) override;
  Result<Decision> AskOutcome(TxnId txn, Timestamp reader) override;
  Status End(TxnId txn, const Decision& decision) override;
  Result<std::vector<InDoubtBranch>> ListBranches() override;
  Result<TxnId> OldestBranch() override;
  BackupParts* backup_parts() override { return &backup_parts_; }

 private:
  Requester& requester_;
  RemoteBackupParts backup_parts_{requester_};
};

}  // namespace helios::hidb
