#pragma once

#include "query/sql/binder/internal/recorded_names.h"

namespace helios::sql::definition {

// Replaces what would mean something else with other columns or functions: `*`, NATURAL, `row.f`
// for a call and `f(row)` for a field. `recorded` is of this tree. True: the tree has changed, and
// has to be bound and expanded again.
bool Expand(const binder::RecordedNames& recorded, ast::ExprPtr* root);

}  // namespace helios::sql::definition
