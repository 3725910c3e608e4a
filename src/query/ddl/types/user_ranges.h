// Range types of users.
#pragma once

#include "query/session/session_catalog.h"
#include "query/sql/ast/object.h"

namespace helios::compute {

// CREATE TYPE ... AS RANGE.
Status CreateRange(SessionCatalog& catalog, const sql::ast::CreateTypeStatement& statement);

// 2BP01 when what goes with a range type is among the objects that DROP names, and the type is not.
Status CheckDroppedParts(SessionCatalog& catalog, const std::vector<Oid>& dropped);

}  // namespace helios::compute
