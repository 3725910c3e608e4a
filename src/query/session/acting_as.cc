#include "query/session/acting_as.h"

namespace helios::compute {

ActingAs::ActingAs(SessionState& state, Oid role, Kind kind)
    : state_(state),
      kind_(kind),
      roles_(state.roles()),
      bounds_(state.bounds()),
      settings_mark_(state.settings().Mark()),
      settings_generation_(state.settings().generation()) {
  SessionState::Bounds bounds = bounds_;
  (kind == Kind::kDefiner ? bounds.keeps_role : bounds.keeps_session) = true;
  bounds.settles_checks = kind == Kind::kSettling;
  state.set_bounds(bounds);
  state.RestoreRoles({roles_.first, role});
}

ActingAs::~ActingAs() {
  Settings& settings = state_.settings();
  if (kind_ != Kind::kDefiner && settings.Mark() > settings_mark_) {
    settings.RollbackTo(settings_mark_);
    settings.ReturnTo(settings_generation_);
  }
  state_.RestoreRoles(roles_);
  state_.set_bounds(bounds_);
}

}  // namespace helios::compute
