// The second phase of a two-phase commit: transactions that PREPARE TRANSACTION has left to
// storage, until somebody commits them or rolls them back.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "query/session/locks/advisory_locks.h"
#include "query/session/session_state.h"
#include "storage_api/storage_service.h"

namespace helios::compute {

// What storage keeps for compute beside the transaction (docs/formats/prepared.md).
struct PreparedNote {
  Oid owner = kInvalidOid;  // The role that prepared it.
  Oid database = kInvalidOid;
  int64_t prepared_us = 0;  // Since 2000-01-01 UTC.
  std::vector<AdvisoryLocks::Grant> advisory_locks;
};
std::string EncodeNote(const PreparedNote& note);
Result<PreparedNote> DecodeNote(std::string_view bytes);

struct PreparedState {
  TxnId txn;
  std::string gid;
  PreparedNote note;
};
Result<std::vector<PreparedState>> ListPrepared(hidb::StorageService& storage);
Result<size_t> CountPreparedIn(hidb::StorageService& storage, Oid database);

// Takes the advisory locks of those that were prepared before the start. Call it before the first
// session begins.
Status RestorePreparedLocks(EngineCore& core);

enum class PreparedEnd : uint8_t { kCommit, kRollback };
// COMMIT PREPARED and ROLLBACK PREPARED. 42704, 55000 while another session does it, 42501 for
// another role than the one that prepared it, 0A000 in another database.
Status EndPrepared(SessionState& state, const std::string& gid, PreparedEnd end);

}  // namespace helios::compute
