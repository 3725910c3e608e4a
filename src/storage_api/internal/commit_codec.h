#pragma once

#include "commits.pb.h"
#include "common/base/memory.h"
#include "common/base/status.h"
#include "storage_api/internal/peer_holdings.h"
#include "storage_api/read_set.h"
#include "storage_api/storage_service.h"
#include "storage_api/write_set.h"

namespace helios::hidb {

void EncodeCommit(const CommitRequest& request, messages::CommitRequest* out);

// A commit of another server, with all that the request points to.
//
// Thread safety: none.
class ReceivedCommit {
 public:
  explicit ReceivedCommit(MemoryTracker* memory) : writes_(memory) {}
  ReceivedCommit(const ReceivedCommit&) = delete;

  Status Decode(const messages::CommitRequest& from, TxnId txn, PeerHoldings& held);
  // Requires: Decode was OK.
  const CommitRequest& request() const { return request_; }

 private:
  WriteSet writes_;
  ReadSet reads_;
  CommitRequest request_;
};

// The staged writes among them must be the transaction's own.
Status DecodeOwnWrites(const messages::ReplicationDataStream& from, TxnId txn, PeerHoldings& held,
                       WriteSet* out);

void EncodeDropped(const DroppedColumn& dropped, messages::CommitRequest::DroppedColumn* out);
Result<DroppedColumn> DecodeDropped(const messages::CommitRequest::DroppedColumn& from);

}  // namespace helios::hidb
