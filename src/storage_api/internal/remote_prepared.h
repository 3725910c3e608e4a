#pragma once

#include <vector>

#include "storage_api/internal/requester.h"
#include "storage_api/prepared.h"

namespace helios::hidb {

// The prepared transactions of a RemoteStorage.
class RemotePrepared final : public PreparedTransactions {
 public:
  explicit RemotePrepared(Requester& requester) : requester_(requester) {}

  // 40003 when the answer is lost, for all but List.
  Status Prepare(const PrepareRequest& request) override;
  Result<std::vector<PreparedTransaction>> List() override;
  Status Commit(TxnId txn) override;
  Status Rollback(TxnId txn) override;

 private:
  Requester& requester_;
};

}  // namespace helios::hidb
