#pragma once

#include <vector>

#include "query/sql/plan/write_nodes.h"

namespace helios::sql::plan {

// Which of a table's columns the expression, over the columns in layout order, looks at is added to
// `columns`.
void AddColumnsOf(const expr::Expr& expression, std::vector<bool>* columns);
// What an entry of the index is made from.
void AddColumnsOf(const IndexTarget& index, std::vector<bool>* columns);

// The columns whose old and new values a write looks at to keep everything true that hangs on the
// table's rows, by position in the layout.
std::vector<bool> ColumnsReadByWrites(const WriteTarget& target);

// The other ones, as far as their values may lie outside a row: what may be handed on unread.
std::vector<uint32_t> UnreadColumns(const WriteTarget& target, const std::vector<bool>& read);

}  // namespace helios::sql::plan
