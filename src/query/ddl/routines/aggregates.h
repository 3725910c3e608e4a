// CREATE AGGREGATE. Aggregates are routines of the catalog, so that other statements treat them as
// functions.
#pragma once

#include "query/session/session_catalog.h"
#include "query/sql/ast/aggregate.h"

namespace helios::compute {

Status RunCreateAggregate(SessionCatalog& catalog,
                          const sql::ast::CreateAggregateStatement& statement);

}  // namespace helios::compute
