#pragma once

#include "common/catalog/snapshot.h"
#include "query/sql/ast/select.h"

namespace helios::sql {

// Why a view with this query cannot be written through, in PostgreSQL's words; null: it can.
const char* WhyNotUpdatable(const ast::SelectStatement& query, const catalog::Snapshot& snapshot);

}  // namespace helios::sql
