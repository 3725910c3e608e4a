#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "common/base/memory.h"
#include "common/base/status.h"
#include "reads.pb.h"
#include "storage_api/internal/view_codec.h"
#include "storage_api/storage_service.h"

namespace helios::hidb {

// With the claims go the own writes that may lie at their keys.
void EncodeClaims(const RowLockRequest& lock, std::span<const KeyClaim> claims,
                  const ReadView& view, messages::ClaimKeysRequest* out);

// Claims as they came in a message.
class ReceivedClaims {
 public:
  // `memory` counts the transaction's own writes.
  explicit ReceivedClaims(MemoryTracker* memory) : view_(memory) {}

  Status Decode(const messages::ClaimKeysRequest& from);
  std::span<const KeyClaim> claims() const { return claims_; }
  const ReadView& view() const { return view_.view(); }

 private:
  ReceivedView view_;
  std::vector<std::vector<std::string>> keys_;  // By claim.
  std::vector<KeyClaim> claims_;
};

void EncodeTaken(const TakenKeys& taken, messages::TakenKeys* out);
Result<TakenKeys> DecodeTaken(const messages::TakenKeys& taken, std::span<const KeyClaim> claims);

}  // namespace helios::hidb
