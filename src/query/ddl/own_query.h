#pragma once

#include <string>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/catalog/snapshot.h"
#include "common/types/vector.h"
#include "query/sql/ast/base.h"

namespace helios::compute {

class QueryRunner;

// The first rows of a query that a schema change makes itself; it takes no locks and needs no
// privilege but those to call functions. `reader`: whose policies count; the system sees all rows.
Result<Chunk> RunOwnQuery(QueryRunner& runner, const std::string& text,
                          Oid reader = catalog::kBootstrapRole);
Result<Chunk> RunOwnQuery(QueryRunner& runner, const sql::ast::Statement& query,
                          Oid reader = catalog::kBootstrapRole);

}  // namespace helios::compute
