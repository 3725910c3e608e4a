#pragma once

#include <cstddef>
#include <cstdint>

#include "common/base/ids.h"
#include "query/session/session_state.h"
#include "query/session/transactions/transaction.h"

namespace helios::compute {

// While one lives, the session has the rights of another role. Whatever runs with lent rights goes
// through here: SECURITY DEFINER, actions of foreign keys, work on somebody's tables and views.
//
// What runs inside cannot become another role: RESET ROLE would give it the rights of the session's
// user. At the end the session has the roles from before, those of SET LOCAL too.
//
// Thread safety: none; the session's thread. Requires: a transaction is open, and ends later.
class ActingAs {
 public:
  enum class Kind : uint8_t {
    // The role asked for this work, as with SECURITY DEFINER.
    kDefiner,
    // Somebody else works on what belongs to the role, and meets its functions on the way. These
    // leave nothing behind in the session: no setting, prepared statement or temporary table, and
    // nothing that waits for the commit.
    kRestricted,
    // The same for several statements, whose checks may wait. The caller runs those before the end.
    kSettling,
  };
  ActingAs(SessionState& state, Oid role, Kind kind);
  ~ActingAs();
  ActingAs(const ActingAs&) = delete;

 private:
  SessionState& state_;
  const Kind kind_;
  const Transaction::Roles roles_;
  const SessionState::Bounds bounds_;
  const size_t settings_mark_;
  const uint64_t settings_generation_;
};

}  // namespace helios::compute
