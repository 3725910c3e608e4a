#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/catalog/snapshot.h"
#include "query/ddl/objects/object_address.h"
#include "query/session/schema_events.h"
#include "query/session/session_state.h"

namespace helios::compute {

class SessionImpl;
struct RoutineFrame;

// A row of pg_event_trigger_ddl_commands().
struct DdlCommand {
  ObjectAddress address;  // None: of GRANT and its like only the kind of objects is told.
  std::string tag;
  std::string object_type = "";  // "TABLE"; empty: that of the object.
};

// A row of pg_event_trigger_dropped_objects().
struct DroppedObject {
  ObjectAddress address;
  bool is_original = false;  // The statement names it.
  bool is_normal = false;    // It went with CASCADE or its schema, not as a part of another object.
};

// A statement that changes the schema while there are event triggers: what they may ask about it.
struct EventState final : SchemaEvents {
  EventState(SessionImpl& session_in, std::string tag_in)
      : session(session_in), tag(std::move(tag_in)) {}

  Status BeforeRewrite(Oid table, int32_t reason) override;

  SessionImpl& session;
  const std::string tag;                  // "CREATE TABLE"
  EventState* outer = nullptr;            // Of the statement around this one.
  const RoutineFrame* routine = nullptr;  // In which it runs.
  bool collects = false;                  // Some trigger may ask for what follows.
  std::vector<DdlCommand> commands;       // What it did, once it has done it.
  std::vector<DroppedObject> dropped;     // As they were `before`.
  std::shared_ptr<const catalog::Snapshot> before;
  bool is_in_drop = false;            // The triggers of sql_drop run.
  Oid rewritten_table = kInvalidOid;  // Those of table_rewrite run.
  int32_t rewrite_reason = 0;         // As pg_event_trigger_table_rewrite_reason() gives it.
};

// Those of the innermost statement that has some; null: none has.
inline EventState* EventsOf(const SessionState& state) {
  return static_cast<EventState*>(state.events());
}

}  // namespace helios::compute
