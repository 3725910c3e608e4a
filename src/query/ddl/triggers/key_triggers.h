#pragma once

#include "query/session/session_catalog.h"
#include "query/sql/ast/alter.h"

namespace helios::compute {

// What ENABLE and DISABLE TRIGGER ALL do about the foreign keys of the table and about those that
// point to it or to a table that it is a partition of. 42501: only superusers may.
Status SwitchKeys(SessionCatalog& catalog, const sql::ast::AlterCommand& command,
                  catalog::Table* table);

}  // namespace helios::compute
