#pragma once

#include <string>

#include "storage_api/storage_service.h"

namespace helios::compute {

class SessionState;

// Locks on tables that outlast the session's transactions: MySQL's LOCK TABLES. A storage
// transaction of their own holds them until this object goes.
//
// Thread safety: none; the session's thread. Lifetime: the session outlives it.
class KeptTableLocks {
 public:
  explicit KeptTableLocks(SessionState& state);
  ~KeptTableLocks();
  KeptTableLocks(const KeptTableLocks&) = delete;
  KeptTableLocks& operator=(const KeptTableLocks&) = delete;

  // Keeps other writers out, and if `is_exclusive` readers too. Errors: those of
  // hidb::StorageService::LockTable.
  Status Add(Oid table, const std::string& name, bool is_exclusive);

 private:
  SessionState& state_;
  const TxnId txn_;
  bool is_marked_ = false;
};

}  // namespace helios::compute
