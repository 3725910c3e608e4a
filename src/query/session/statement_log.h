#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "query/session/locks/lock_wait_watch.h"
#include "query/session/queries/portal.h"
#include "query/session/session.h"
#include "query/sql/ast/base.h"
#include "query/sql/dialect.h"

namespace helios::compute {

class SessionState;

// Lines of one message's statement in the server's log, as far as the session's log_* settings ask
// for them. Without them it costs a comparison.
//
// Lifetime: what the constructor gets outlives it. Made when the statement has begun.
class StatementLog {
 public:
  // `prepared`: the session's, for what EXECUTE runs.
  StatementLog(SessionState& state, const PreparedStatements& prepared, std::string_view text);

  // Before `statement`, a part of the text, runs.
  void Begin(const sql::ast::Statement& statement);
  // Once all is done, successfully or not.
  void End(const Status& status);

 private:
  SessionState& state_;
  const PreparedStatements& prepared_;
  const std::string_view text_;
  bool is_written_ = false;
  std::optional<LockWaitWatch::Statement> lock_waits_;
};

// An error that a client gets. `statement` may be empty: it is about none.
void LogError(SessionState& state, const Status& error, std::string_view statement);
void LogNotice(SessionState& state, const Notice& notice);
void LogConnection(SessionState& state);
void LogDisconnection(SessionState& state);

// Whether log_statement = ddl writes the statement. Requires: it is not EXECUTE, and has none
// inside.
bool ChangesSchema(const sql::ast::Statement& statement);
// Whether the text has a word that often stands beside a password or a key.
bool MayHoldSecret(std::string_view text, const sql::Quoting& quoting);
// A statement as it may be written: all from its first secret on is left out, and so is the
// end of a very long one.
std::string StatementForLog(std::string_view text, const sql::Quoting& quoting);

}  // namespace helios::compute
