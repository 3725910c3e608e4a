#include "storage_api/groups.h"

namespace helios::hidb {
namespace {

// Storage that knows of no other groups.
class NoGroupTransactions final : public GroupTransactions {
 public:
  Result<TimestampBlock> DrawTimestamps(const TimestampRequest&) override { return Refusal(); }
  Result<std::string> RegisterData(const DataName&) override { return Refusal(); }
  Status Join(TxnId, uint64_t) override { return Refusal(); }
  Status EndBefore(TxnId) override { return Refusal(); }
  void FailWait(TxnId) override {}
  Status Prepare(const BranchRequest&) override { return Refusal(); }
  Result<Timestamp> Decide(const CommitRequest&, const std::vector<GroupId>&) override {
    return Refusal();
  }
  Result<Decision> AskOutcome(TxnId, Timestamp) override { return Refusal(); }
  Status End(TxnId, const Decision&) override { return Refusal(); }
  Result<std::vector<InDoubtBranch>> ListBranches() override { return Refusal(); }
  Result<TxnId> OldestBranch() override { return Refusal(); }

 private:
  static Status Refusal() {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("transactions over several groups are not supported here");
  }
};

Status NoOtherServers() {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("this storage serves no other compute nodes");
}

}  // namespace

Result<LeaderState> GroupTransactions::AskLeader() { return NoOtherServers(); }

Result<CatalogNews> GroupTransactions::ReadCatalog(uint64_t /*known_version*/) {
  return NoOtherServers();
}

GroupTransactions& StorageService::across_groups() {
  static NoGroupTransactions none;  // Without state.
  return none;
}

}  // namespace helios::hidb
