#pragma once

#include <functional>

#include "common/base/status.h"
#include "query/session/queries/portals.h"
#include "query/session/session_catalog.h"
#include "query/sql/ast/base.h"

namespace helios::compute {

// Runs a statement that changes the catalog. It looks at objects, waits for locks on them, and
// changes them as it saw them: whoever held the locks may have committed another state meanwhile.
// Then what it did is taken back, and it begins anew on the newest catalog, with its locks in hand.
// `run` is called once for each beginning. Other statements simply run.
//
// 40001 is left for objects without locks, and for what the transaction did before this statement.
// Requires: a transaction is open.
Status RunOnNewestCatalog(SessionCatalog& catalog, Portals& portals,
                          const sql::ast::Statement& statement, const std::function<Status()>& run);

}  // namespace helios::compute
