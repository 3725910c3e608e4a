#pragma once

#include <vector>

#include "base/memory.h"
#include "base/status.h"
#include "hidb/internal/peer_holdings.h"
#include "hidb/internal/view_codec.h"
#include "hidb/storage_service.h"
#include "reads.pb.h"
#include "types/vector.h"

namespace helios::hidb {

// Rows by their keys. With the request go the own writes to these rows, and to what they have
// outside. The rows are noted as read, if the view asks for that.
void EncodeGet(const GetRequest& request, messages::GetRequest* out);
void EncodeFound(const Chunk& rows, const std::vector<bool>& found, messages::FoundRows* out);
// `found` gets the answer by key, and `out` a row for each that is found.
Status DecodeFound(const GetRequest& request, messages::FoundRows* from, Chunk* out,
                   std::vector<bool>* found);

// A request as it came in a message.
class ReceivedGet {
 public:
  // `memory` counts the transaction's own writes.
  explicit ReceivedGet(MemoryTracker* memory) : view_(memory) {}

  // 40001 if no snapshot of the sender keeps what the request reads at.
  Status Decode(const messages::GetRequest& from, PeerHoldings& held);
  const GetRequest& request() const { return request_; }

 private:
  ReceivedView view_;
  GetRequest request_;
};

}  // namespace helios::hidb
