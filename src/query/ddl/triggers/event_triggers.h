// Event triggers as objects: events/statement_events.h fires them.
#pragma once

#include "common/catalog/objects.h"
#include "query/session/session_catalog.h"
#include "query/sql/ast/alter.h"
#include "query/sql/ast/event_trigger.h"

namespace helios::compute {

// CREATE EVENT TRIGGER, and ALTER ... ENABLE and DISABLE.
Status RunCreateEventTrigger(SessionCatalog& catalog,
                             const sql::ast::CreateEventTriggerStatement& statement);
Status RenameEventTrigger(SessionCatalog& catalog, const sql::ast::RenameStatement& statement);

}  // namespace helios::compute
