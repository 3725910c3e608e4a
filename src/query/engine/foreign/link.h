#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "cdc/pgclient/connection.h"
#include "common/base/status.h"
#include "query/session/session_state.h"

namespace helios::compute {

// One connection of a session to a foreign server, with its remote transaction.
//
// Invariants:
// - Remote savepoint s<n> stands for the session's savepoint n - 1. It is made when the first
//   statement runs within that one.
// - A link that fails to roll back or release closes its connection. Until the session's
//   transaction ends, all that follows fails then, the commit too.
//
// Thread safety: none. Lifetime: `state` outlives all calls but CloseCursor.
class Link {
 public:
  Link(SessionState& state, std::string server_name, pgclient::Options options)
      : state_(state), server_name_(std::move(server_name)), options_(std::move(options)) {}

  const pgclient::Options& options() const { return options_; }
  bool has_transaction() const { return has_transaction_; }
  bool is_connected() const { return connection_ != nullptr; }

  // Connects and begins the remote transaction, unless that has been done. With `needs_password`,
  // 2F003 unless the server has asked for the password of the options.
  Status Begin(bool needs_password);
  // Requires: Begin has succeeded in this transaction.
  Result<pgclient::Rows> Query(const std::string& sql,
                               std::span<const pgclient::Parameter> parameters = {});

  // Returns the cursor's number.
  Result<uint64_t> OpenCursor(const std::string& sql,
                              std::span<const pgclient::Parameter> parameters);
  Result<pgclient::Rows> Fetch(uint64_t cursor, uint32_t row_count);
  // Waits for nothing: the server hears of it with the next statement.
  void CloseCursor(uint64_t cursor);

  // As those of ForeignLinks.
  Status CheckCommittable() const;
  Status Commit();
  void Rollback();
  void RollbackToSavepoint(size_t index);
  void ReleaseSavepoint(size_t index);

 private:
  struct Cursor {
    size_t depth = 0;  // Savepoints in front of it.
    bool is_closed = false;
  };

  Status Connect();
  Status CheckPassword(bool needs_password) const;
  pgclient::Interrupt Interruption() const;
  // Closes cursors and makes savepoints, so that the remote transaction is where the local one is.
  Status CatchUp();
  Result<pgclient::Rows> Run(const std::string& sql,
                             std::span<const pgclient::Parameter> parameters = {});
  // For what must not fail, and runs although the statement is canceled.
  void RunOrClose(const std::string& sql);
  Status Lost() const;
  void EndTransaction();

  SessionState& state_;
  const std::string server_name_;
  const pgclient::Options options_;
  std::unique_ptr<pgclient::Connection> connection_;
  bool has_transaction_ = false;
  size_t depth_ = 0;  // Remote savepoints.
  uint64_t cursor_count_ = 0;
  std::map<uint64_t, Cursor> cursors_;  // Those that the server has.
};

}  // namespace helios::compute
