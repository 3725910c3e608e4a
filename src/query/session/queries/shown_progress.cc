#include "query/session/queries/shown_progress.h"

namespace helios::compute {

std::shared_ptr<exec::Progress> MakeProgress(SessionState& state,
                                             const std::shared_ptr<const sql::plan::Plan>& plan) {
  const bool is_watched = !plan->point.has_value() && state.settings().run().track_activities &&
                          !state.bounds().keeps_role && IsOutermost(state.frames());
  return is_watched ? std::make_shared<exec::Progress>(plan) : nullptr;
}

bool IsOutermost(const Frames& frames) {
  for (const RoutineFrame* routine = frames.routine(); routine != nullptr;
       routine = routine->outer) {
    if (routine->caller != nullptr) return false;
  }
  return frames.statement() == nullptr;
}

}  // namespace helios::compute
