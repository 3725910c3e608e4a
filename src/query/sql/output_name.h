#pragma once

#include <optional>
#include <string>

#include "query/sql/ast/base.h"

namespace helios::sql {

// What PostgreSQL calls a column of a query that is this expression; nothing: "?column?".
std::optional<std::string> OutputNameOf(const ast::Expr& expr);

}  // namespace helios::sql
