// Event triggers. DROP, RENAME, OWNER TO and COMMENT ON name them as any object: ObjectName::names.
#pragma once

#include "query/sql/ast/alter.h"

namespace helios::sql::ast {

// And ALTER EVENT TRIGGER ... ENABLE and DISABLE, which have only the name and `enabled`.
struct CreateEventTriggerStatement : StatementOf<StatementKind::kCreateEventTrigger> {
  std::string name;
  std::string event;
  std::vector<Option> filters;  // WHEN: variables, each with a list of values.
  NameList function;
  char enabled = 0;  // PostgreSQL's letter in pg_event_trigger.evtenabled; 0: CREATE.

  HELIOS_AST_FIELDS(CreateEventTriggerStatement, name, event, filters, function, enabled)
};

}  // namespace helios::sql::ast
