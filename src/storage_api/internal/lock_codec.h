#pragma once

#include <atomic>
#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "locks.pb.h"
#include "storage_api/locks.h"

namespace helios::hidb {

void EncodeOptions(const LockOptions& options, messages::LockOptions* out);
// `canceled` ends the wait.
Result<LockOptions> DecodeOptions(const messages::LockOptions& options,
                                  const std::atomic<bool>* canceled);

// All but the transaction.
void EncodeRowLocks(const RowLockRequest& request, messages::LockRowsRequest* out);
// `keys` are those to lock, and outlive the result. `canceled` ends the wait.
Result<RowLockRequest> DecodeRowLocks(const messages::LockRowsRequest& request, TxnId txn,
                                      std::span<const std::string> keys,
                                      const std::atomic<bool>* canceled);
void EncodeOutcomes(const std::vector<RowLockOutcome>& outcomes, messages::RowLockOutcomes* out);
Result<std::vector<RowLockOutcome>> DecodeOutcomes(const messages::RowLockOutcomes& outcomes,
                                                   size_t key_count);

void EncodeLocks(const std::vector<LockState>& locks, messages::LockStates* out);
Result<std::vector<LockState>> DecodeLocks(const messages::LockStates& locks);

}  // namespace helios::hidb
