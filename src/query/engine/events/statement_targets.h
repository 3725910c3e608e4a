#pragma once

#include <vector>

#include "query/ddl/objects/object_address.h"
#include "query/session/session_catalog.h"
#include "query/sql/ast/base.h"

namespace helios::compute {

// The objects that a statement alters, drops or comments on, as far as they exist, in its order. Of
// CREATE TRIGGER, POLICY and INDEX the table. What is wrong with a name is left to the statement.
std::vector<ObjectAddress> TargetsOf(SessionCatalog& catalog, const sql::ast::Statement& statement);

}  // namespace helios::compute
