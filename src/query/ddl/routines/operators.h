// CREATE OPERATOR.
#pragma once

#include "query/session/session_catalog.h"
#include "query/sql/ast/alter.h"
#include "query/sql/ast/operator.h"

namespace helios::compute {

Status RunCreateOperator(SessionCatalog& catalog,
                         const sql::ast::CreateOperatorStatement& statement);

}  // namespace helios::compute
