#pragma once

#include <string_view>

#include "common/base/bounded_work.h"
#include "query/session/session.h"
#include "query/session/statement_timer.h"

namespace helios::compute {

// A client's request that an interpreter serves on top of a session: a batch of T-SQL or a block of
// PL/SQL. While one lives, the session counts as active. A cancel, statement_timeout and the limits
// of memory cover the whole request.
//
// Thread safety: that of the session. Lifetime: the session outlives it. Requires:
// Engine::OpenSession has made that.
class ProgramRun {
 public:
  ProgramRun(Session& session, std::string_view text);
  ~ProgramRun();
  ProgramRun(const ProgramRun&) = delete;

  // Between two steps. An error ends the request, whatever handlers it has.
  Status CheckCanceled();
  // What the interpreter's variables and cursors take now. 53200.
  Status Hold(size_t bytes);

 private:
  Session& session_;
  SessionState& state_;
  const DefaultLimitsScope limits_;
  MemoryReservation memory_;
  std::optional<StatementTimer> timer_;
};

}  // namespace helios::compute
