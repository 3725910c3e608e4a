#include "query/session/settings/routine_settings.h"

#include "query/session/settings/session_settings.h"

namespace helios::compute {

RoutineSettings::RoutineSettings(SessionCatalog& catalog, const catalog::Routine& routine,
                                 SettingsInside* known)
    : state_(catalog.state()),
      roles_(state_.roles()),
      mark_(state_.settings().Mark()),
      own_mark_(mark_),
      generation_(state_.settings().generation()) {
  Settings& settings = state_.settings();
  for (const auto& [name, value] : routine.settings) {
    const bool is_role = name == "role" || name == "session_authorization";
    if (!is_role && settings.Raw(name) == value) continue;
    sets_role_ |= is_role;
    status_ = SetSetting(catalog, name, value, /*local=*/true);
    if (!status_.ok()) break;
  }
  own_mark_ = settings.Mark();
  if (own_mark_ == mark_ || !status_.ok()) return;
  if (known->around == generation_) {
    settings.ReturnTo(known->inside);
  } else {
    *known = {.around = generation_, .inside = settings.generation()};
  }
}

RoutineSettings::~RoutineSettings() {
  Settings& settings = state_.settings();
  const bool is_plain = own_mark_ == mark_ && !sets_role_;
  // They may have ended with their transaction.
  if (is_plain || settings.Mark() < own_mark_) return;
  if (settings.Mark() == own_mark_) {
    settings.RollbackTo(mark_);
    settings.ReturnTo(generation_);
    if (sets_role_) state_.RestoreRoles(roles_);
    return;
  }
  settings.EndLocal(mark_, own_mark_);
  if (!sets_role_) return;
  Transaction::Roles roles = state_.roles();
  if (!settings.HasLastingChange(own_mark_, "session_authorization")) roles.first = roles_.first;
  if (!settings.HasLastingChange(own_mark_, "role")) roles.second = roles_.second;
  state_.RestoreRoles(roles);
}

}  // namespace helios::compute
