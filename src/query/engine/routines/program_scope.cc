#include "query/engine/routines/program_scope.h"

#include "common/types/text.h"
#include "query/sql/deparse/deparse.h"

namespace helios::compute {

ProgramScope::ProgramScope(SessionCatalog& catalog, const catalog::Routine& routine,
                           SettingsInside* known)
    : state_(catalog.state()), effects_(state_.effects()) {
  if (!routine.is_procedure()) last_generated_id_ = state_.last_generated_id();
  const catalog::Schema* const schema = catalog.Glance().FindSchema(routine.schema);
  if (schema == nullptr) return;
  std::string path = QuoteIdentifier(schema->name);
  // Otherwise the caller's temporary tables, with their triggers, could stand in for the owner's.
  if (routine.security_definer) path += ", pg_temp";
  Settings& settings = state_.settings();
  if (settings.Raw("search_path") == path) return;
  outer_path_ = settings.Raw("search_path");
  outer_generation_ = settings.generation();
  SetPath(std::move(path));
  if (known->around == outer_generation_) {
    settings.ReturnTo(known->inside);
  } else {
    *known = {.around = outer_generation_, .inside = settings.generation()};
  }
  inner_generation_ = settings.generation();
}

ProgramScope::~ProgramScope() {
  const uint32_t warning_count = state_.effects().warning_count;
  state_.effects() = effects_;
  state_.effects().warning_count += warning_count;
  if (last_generated_id_.has_value()) state_.last_generated_id() = *last_generated_id_;
  if (!outer_path_.has_value()) return;
  Settings& settings = state_.settings();
  const bool is_unchanged = settings.generation() == inner_generation_;
  SetPath(std::move(*outer_path_));
  if (is_unchanged) settings.ReturnTo(outer_generation_);
}

void ProgramScope::SetPath(std::string path) {
  Settings& settings = state_.settings();
  const bool was_in_transaction = std::exchange(settings.in_transaction, false);
  settings.SetInternal("search_path", std::move(path));
  settings.in_transaction = was_in_transaction;
}

}  // namespace helios::compute
