#include "common/catalog/event_trigger.h"

#include <algorithm>

namespace helios::catalog {

std::vector<const EventTrigger*> EventTriggers(const Snapshot& snapshot) {
  std::vector<const EventTrigger*> triggers;
  for (const Object* object : snapshot.UsersOf(kPgEventTrigger)) {
    // Views that read pg_event_trigger use it too.
    if (object->kind() != ObjectKind::kEventTrigger) continue;
    triggers.push_back(static_cast<const EventTrigger*>(object));
  }
  std::ranges::sort(triggers, {}, &Object::name);
  return triggers;
}

bool HasLoginTrigger(const Snapshot& snapshot) {
  return std::ranges::count(EventTriggers(snapshot), "login", &EventTrigger::event) > 0;
}

const EventTrigger* FindEventTrigger(const Snapshot& snapshot, std::string_view name) {
  const std::vector<const EventTrigger*> triggers = EventTriggers(snapshot);
  const auto found = std::ranges::find(triggers, name, &Object::name);
  return found == triggers.end() ? nullptr : *found;
}

}  // namespace helios::catalog
