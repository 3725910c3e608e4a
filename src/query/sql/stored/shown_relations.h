// What stands in FROM, as PostgreSQL shows it.
#pragma once

#include "query/sql/binder/internal/recorded_names.h"

namespace helios::sql {

// Writes NATURAL as the columns that it means now: others may come to have common names later.
void WriteNatural(const std::vector<std::string>& columns, ast::FromJoin& join);

// Gives functions the names of their columns, NATURAL joins theirs, and relations of inner queries
// other names than those of the queries around them have: `t_1` within a query of `t`. Requires:
// columns are written with their relations, and `recorded` is of this tree.
void ShowRelations(const binder::RecordedNames& recorded, ast::SelectStatement& query);

}  // namespace helios::sql
