// pg_event_trigger_ddl_commands and its like: what functions of event triggers are told.

#include "common/base/sqlstate.h"
#include "common/types/array.h"
#include "dialect/pg/functions/session_call.h"
#include "query/engine/events/event_state.h"

namespace helios::compute {

namespace {

// The innermost statement that has something to tell; null: there is none.
const EventState* EventsOf(SessionCall& call) {
  const EventState* events = EventsOf(call.state);
  while (events != nullptr && !events->collects) events = events->outer;
  return events;
}

// `where`: "an", "a sql_drop".
Status Misplaced(std::string_view function, std::string_view where) {
  HELIOS_TRY(const ErrorCode code, ErrorCodeOf("39P03"));
  return Error(code).Message("{}() can only be called in {} event trigger function", function,
                             where);
}

void AddAddress(const ObjectAddress& address, ArrayBuilder* row) {
  row->AddBytes(std::to_string(address.catalog));
  row->AddBytes(std::to_string(address.object));
  row->AddBytes(std::to_string(address.column));
}

std::string TextArray(const std::vector<std::string>& texts) {
  ArrayBuilder array(type_oid::kText);
  for (const std::string& text : texts) array.AddBytes(text);
  return array.Finish();
}

// The columns of all rows, as common/expr/functions/event_triggers.cc reads them: an empty text is
// NULL.
Status DdlCommands(SessionCall& call) {
  const EventState* const events = EventsOf(call);
  if (events == nullptr) return Misplaced(call.name, "an");
  ArrayBuilder rows(type_oid::kText);
  for (const DdlCommand& command : events->commands) {
    ObjectIdentity identity;
    if (command.object_type.empty()) {
      identity = IdentifyObject(call.catalog, call.catalog.Current(), command.address);
      if (identity.type.empty()) continue;  // Another trigger has dropped it.
      AddAddress(command.address, &rows);
    } else {
      identity.type = command.object_type;
      for (int i = 0; i < 3; ++i) rows.AddBytes("");
    }
    rows.AddBytes(command.tag);
    for (const std::string* text : {&identity.type, &identity.schema, &identity.full_name}) {
      rows.AddBytes(*text);
    }
    rows.AddBytes("0");  // In a script of CREATE EXTENSION: there are none.
    rows.AddBytes("0");  // The command itself is for functions in C.
  }
  return call.ReturnText(rows.Finish());
}

Status DroppedObjects(SessionCall& call) {
  const EventState* const events = EventsOf(call);
  if (events == nullptr || !events->is_in_drop) return Misplaced(call.name, "a sql_drop");
  ArrayBuilder rows(type_oid::kText);
  for (const DroppedObject& object : events->dropped) {
    ObjectIdentity identity = IdentifyObject(call.catalog, events->before, object.address);
    if (identity.type.empty()) continue;
    // Parts of a table lie in its schema, but for rules.
    const std::vector<std::string>& names = identity.address_names;
    if (identity.schema.empty() && names.size() > 2 && identity.type != "rule") {
      identity.schema = names[0];
    }
    if (object.address.column != 0) identity.name.clear();
    AddAddress(object.address, &rows);
    rows.AddBytes(object.is_original ? "1" : "0");
    rows.AddBytes(object.is_normal ? "1" : "0");
    rows.AddBytes(identity.schema == "pg_temp" ? "1" : "0");
    for (const std::string* text :
         {&identity.type, &identity.schema, &identity.name, &identity.full_name}) {
      rows.AddBytes(*text);
    }
    rows.AddBytes(TextArray(names));
    rows.AddBytes(TextArray(identity.address_arguments));
  }
  return call.ReturnText(rows.Finish());
}

Status RewrittenTable(SessionCall& call) {
  const EventState* const events = EventsOf(call);
  if (events == nullptr || events->rewritten_table == kInvalidOid) {
    return Misplaced(call.name, "a table_rewrite");
  }
  return call.ReturnOid(events->rewritten_table);
}

Status RewriteReason(SessionCall& call) {
  const EventState* const events = EventsOf(call);
  if (events == nullptr || events->rewritten_table == kInvalidOid) {
    return Misplaced(call.name, "a table_rewrite");
  }
  return call.ReturnInt4(events->rewrite_reason);
}

}  // namespace

void AddEventTriggerFunctions(SessionFunctionTable* table) {
  table->insert({{"pg_event_trigger_ddl_commands", DdlCommands},
                 {"pg_event_trigger_dropped_objects", DroppedObjects},
                 {"pg_event_trigger_table_rewrite_oid", RewrittenTable},
                 {"pg_event_trigger_table_rewrite_reason", RewriteReason}});
}

}  // namespace helios::compute
