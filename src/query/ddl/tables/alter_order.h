// In which order the commands of ALTER TABLE run, and under which lock. Both are PostgreSQL's.
#pragma once

#include <vector>

#include "query/session/session_catalog.h"
#include "query/sql/ast/alter.h"

namespace helios::compute {

std::vector<const sql::ast::AlterCommand*> InPasses(
    const std::vector<sql::ast::AlterCommand>& commands);
// Whether the command runs in a later pass than the one that adds keys.
bool FollowsConstraints(const sql::ast::AlterCommand& command);

// The strongest that any of its commands needs.
hidb::TableLockMode LockModeOf(const sql::ast::AlterTableStatement& statement);

}  // namespace helios::compute
