// Commands of ALTER TABLE whose meaning depends on the table, for dialects whose statements say the
// result and not the steps. A parser cannot see the catalog, so they are taken apart here, when the
// table is locked.
#pragma once

#include "common/base/status.h"
#include "common/catalog/objects.h"
#include "query/sql/ast/alter.h"

namespace helios::compute {

class SessionParts;

bool IsDerived(sql::ast::AlterAction action);

// Runs the statements that the command stands for. Requires: it is the statement's only one, and
// the table is locked.
Status RunDerived(SessionParts& session, const catalog::Table& table,
                  const sql::ast::AlterTableStatement& statement);

}  // namespace helios::compute
