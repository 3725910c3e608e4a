#pragma once

#include <optional>
#include <vector>

#include "query/session/session.h"
#include "query/sql/ast/base.h"

namespace helios::compute {

class SessionImpl;

// The columns that a statement which is not planned returns (SHOW, EXPLAIN, EXECUTE, FETCH); none:
// no rows.
Result<std::optional<std::vector<FieldDescription>>> DescribeUtility(
    SessionImpl& session, const sql::ast::Statement& statement);

}  // namespace helios::compute
