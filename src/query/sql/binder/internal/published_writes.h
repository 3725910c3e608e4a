// What publications ask of a statement that updates or deletes rows: a subscriber must be able to
// find them.
#pragma once

#include "common/catalog/snapshot.h"
#include "query/sql/binder/internal/foreign_key_locks.h"

namespace helios::sql::binder {

// Looks at the table, at those below it, and at those that the actions of foreign keys change.
// `set`: what an update assigns; null: rows are deleted. 55000 for a published table without a
// replica identity, 42P10 for a row filter or a column list that does not fit its identity.
Status CheckPublishedWrite(const plan::WriteTarget& target, const Assignments* set,
                           const catalog::Snapshot& snapshot);

}  // namespace helios::sql::binder
