#pragma once

#include <vector>

#include "common/base/memory.h"
#include "common/base/status.h"
#include "common/types/vector.h"
#include "reads.pb.h"
#include "storage_api/internal/peer_holdings.h"
#include "storage_api/internal/view_codec.h"
#include "storage_api/storage_service.h"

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
