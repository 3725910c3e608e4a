// Which plans of a session the view helios_progress shows.
#pragma once

#include <memory>

#include "query/exec/progress.h"
#include "query/session/session_state.h"
#include "query/sql/plan/plan.h"

namespace helios::compute {

// The counters for a plan that starts now. Null: nobody is to watch it. That holds for point
// statements, for statements inside others, and for those that run with the rights of a definer.
std::shared_ptr<exec::Progress> MakeProgress(SessionState& state,
                                             const std::shared_ptr<const sql::plan::Plan>& plan);

// Whether no planned statement is under way in the session.
bool IsOutermost(const Frames& frames);

}  // namespace helios::compute
