#pragma once

#include <cstddef>
#include <span>

#include "common/base/status.h"
#include "query/exec/foreign_access.h"

namespace helios::catalog {
struct Table;
}

namespace helios::compute {

// A session's connections to foreign servers. Each has one remote transaction for the session's
// transaction, and a savepoint for each of the session's that it was used within.
//
// Thread safety: none.
class ForeignLinks : public exec::ForeignAccess {
 public:
  // Whether the session's transaction has used a server.
  virtual bool has_transactions() const = 0;
  // After an error, Rollback must follow. Servers in front of the one that failed have committed.
  virtual Status Commit() = 0;
  // A connection that cannot be rolled back is closed.
  virtual void Rollback() = 0;
  // `index`: of one of the transaction's savepoints. If these fail, so does the commit.
  virtual void RollbackToSavepoint(size_t index) = 0;
  virtual void ReleaseSavepoint(size_t index) = 0;

  // Closes the connections to the server, or all if it is kInvalidOid, but for those that the
  // transaction uses. Returns whether it has closed any.
  virtual bool Disconnect(Oid server) = 0;

  // Empties foreign tables, with one statement for each server.
  virtual Status Truncate(std::span<const catalog::Table* const> tables, bool restarts_identity,
                          bool cascades) = 0;
};

}  // namespace helios::compute
