#pragma once

#include "common/catalog/snapshot.h"
#include "query/sql/ast/base.h"

namespace helios::compute {

// A copy of an expression of the table's definition, in which a column that is written with the
// table's schema, `s.t.a`, is named `t.a`: all that a definition binds against is its own table.
sql::ast::ExprPtr WithoutSchema(const sql::ast::Expr& expr, const catalog::Snapshot& snapshot,
                                const catalog::Table& table);

}  // namespace helios::compute
