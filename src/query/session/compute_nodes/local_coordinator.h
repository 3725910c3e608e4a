#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "query/session/compute_nodes/prepared_sweeper.h"
#include "query/session/compute_nodes/session_coordinator.h"

namespace helios::compute {

// The coordinator in this engine: the parts of EngineCore are those of the whole cluster. Other
// compute nodes join it through EngineOptions::coordinator.host, if there is one.
class LocalCoordinator final : public SessionCoordinator {
 public:
  explicit LocalCoordinator(EngineCore& core) : core_(core), sweeper_(core) {}
  ~LocalCoordinator() override;

  Status Start() override;
  uint32_t server() const override { return 0; }
  Status CheckLease() const override { return Status::Ok(); }

  Result<bool> Lock(int32_t process_id, AdvisoryLocks::Request request) override;
  bool Unlock(int32_t process_id, const AdvisoryLocks::Key& key, bool shared) override;
  void UnlockSession(int32_t process_id) override;
  void ReleaseTransactionTo(int32_t process_id, size_t mark) override;
  Status HandOver(int32_t process_id, TxnId prepared) override;
  void ReleasePrepared(TxnId prepared) override;
  Result<std::vector<AdvisoryLocks::State>> ListLocks() override;
  WaitGraph Waits() override;

  Status EnterDatabase(Oid database) override;
  void LeaveDatabase(Oid database) override;
  Result<std::unique_ptr<DatabaseClaim>> ClaimDatabase(Oid database, DatabaseUses::Purpose purpose,
                                                       const std::atomic<bool>& canceled) override;

  Result<std::unique_ptr<NotifyingCommit>> BeginNotifying(
      Oid database, std::vector<Notification> notifications) override;
  Result<std::shared_ptr<hidb::SnapshotLease>> HoldSnapshot(Timestamp timestamp) override;

  bool is_alone() const override;
  Result<std::vector<Result<std::string>>> AskOthers(std::string question,
                                                     std::optional<uint32_t> only) override;

 private:
  // After a switchover, compute nodes first take back what they held.
  void AwaitReclaims();

  EngineCore& core_;
  PreparedSweeper sweeper_;
  bool is_open_ = false;  // To other servers.
};

}  // namespace helios::compute
