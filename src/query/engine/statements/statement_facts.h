#pragma once

#include <cstdint>

#include "query/session/queries/portal.h"
#include "query/sql/ast/base.h"

namespace helios::compute {

// What a portal's statement was and has done; `rows` were sent.
StatementFacts FactsOf(const sql::ast::Statement& statement, const Portal& portal, uint64_t rows);

}  // namespace helios::compute
