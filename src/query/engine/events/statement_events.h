#pragma once

#include <memory>
#include <vector>

#include "query/engine/events/event_state.h"
#include "query/session/session_state.h"
#include "query/sql/ast/base.h"

namespace helios::compute {

// Fires the event triggers around one statement that is not planned. A statement that is a part of
// another one, as in CREATE SCHEMA, fires none, but adds what it did to the other one's commands.
// Without event triggers it costs a look at the kind of statement, and for DDL one into the
// catalog.
//
// Thread safety: none; the session's thread. Lifetime: session and statement outlive it.
class StatementEvents {
 public:
  StatementEvents(SessionImpl& session, const sql::ast::Statement& statement)
      : session_(session), statement_(statement) {}
  ~StatementEvents();
  StatementEvents(const StatementEvents&) = delete;

  // Before the statement: ddl_command_start. Requires: a transaction is open.
  Status Begin();
  // After it: sql_drop and ddl_command_end.
  Status End();

 private:
  // What others have committed, as the transaction knows it.
  std::shared_ptr<const catalog::Snapshot> Committed() const;

  SessionImpl& session_;
  const sql::ast::Statement& statement_;
  std::unique_ptr<EventState> events_;  // Null: there are no event triggers.
  bool is_part_ = false;
  std::shared_ptr<const catalog::Snapshot> committed_before_;
  std::vector<ObjectAddress> targets_;
};

// In a transaction of their own. After an error the session must end.
Status FireLoginTriggers(SessionImpl& session);

// 0A000 while triggers of table_rewrite run: the statement around them is about to save a catalog
// that it has made from the present one.
Status RequireNoRewrite(SessionState& state);

// Whether it is of a kind that event triggers hear of.
bool FiresEventTriggers(const sql::ast::Statement& statement);

}  // namespace helios::compute
