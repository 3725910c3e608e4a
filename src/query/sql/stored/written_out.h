#pragma once

#include "query/sql/binder/internal/recorded_names.h"

namespace helios::sql {

// Whether the statement calls functions as if they were fields, as in `row.f`, or reads fields as
// if it called functions, as in `f(row)`. What else has such a name decides what is meant.
bool HasTurnedNames(const binder::RecordedNames& recorded);
// Writes them as what they are, for text that is to mean the same for ever. `recorded` is of this
// tree, and is no more of use for it afterwards.
void TurnNames(const binder::RecordedNames& recorded, ast::StatementPtr* tree);
void TurnNames(const binder::RecordedNames& recorded, ast::ExprPtr* tree);

}  // namespace helios::sql
