// What runs a function when a statement changes the schema: CREATE EVENT TRIGGER.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/catalog/objects.h"
#include "common/catalog/snapshot.h"

namespace helios::catalog {

// It has an owner, who is a superuser, but no schema.
struct EventTrigger : Object {
  ObjectKind kind() const override { return ObjectKind::kEventTrigger; }

  std::string event;              // "ddl_command_start", "ddl_command_end", "sql_drop" and so on.
  std::vector<std::string> tags;  // WHEN TAG IN: "CREATE TABLE"; empty: any statement.
  Oid function = kInvalidOid;
  char enabled = 'O';  // pg_event_trigger.evtenabled, as Trigger::enabled.
};

// The OID of the catalog itself; Snapshot::UsersOf finds the event triggers by it.
inline constexpr Oid kPgEventTrigger = 3466;
// What functions of event triggers return.
inline constexpr Oid kEventTriggerType = 3838;

// By name, in which order they fire.
std::vector<const EventTrigger*> EventTriggers(const Snapshot& snapshot);
bool HasLoginTrigger(const Snapshot& snapshot);
// Null when absent.
const EventTrigger* FindEventTrigger(const Snapshot& snapshot, std::string_view name);

}  // namespace helios::catalog
