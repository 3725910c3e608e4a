#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "common/base/status.h"
#include "common/catalog/routine.h"
#include "query/session/session_catalog.h"
#include "query/session/session_state.h"
#include "query/session/settings/routine_settings.h"

namespace helios::compute {

// While a stored program of MySQL runs, its own database is the current one. Unlike a setting of a
// routine, that outlives the transactions that a procedure ends. What a function or trigger does is
// not told of the statement around it.
//
// Thread safety: none; the session's thread.
class ProgramScope {
 public:
  // `known`: kept with the program, so that its plans stay good from call to call.
  ProgramScope(SessionCatalog& catalog, const catalog::Routine& routine, SettingsInside* known);
  ~ProgramScope();
  ProgramScope(const ProgramScope&) = delete;

 private:
  void SetPath(std::string path);

  SessionState& state_;
  const SessionState::Effects effects_;
  std::optional<int64_t> last_generated_id_;  // Of a function or trigger: what it was.
  std::optional<std::string> outer_path_;     // Nothing: the path was the right one.
  uint64_t outer_generation_ = 0, inner_generation_ = 0;
};

}  // namespace helios::compute
