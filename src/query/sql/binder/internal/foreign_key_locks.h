#pragma once

#include <utility>
#include <vector>

#include "query/sql/binder/internal/bind_context.h"
#include "query/sql/binder/internal/needs.h"

namespace helios::sql::binder {

// New values by column position, in layout order.
using Assignments = std::vector<std::pair<uint32_t, expr::ExprPtr>>;

// Locks for the parents of rows that come.
void LockParents(const plan::WriteTarget& target, Needs* needs);
// Each update and delete calls this. It follows the foreign keys to the children of the rows, locks
// their tables, and checks the publications of all. `set`: the columns that change; null: rows go.
Status PrepareRowChanges(const plan::WriteTarget& target, const Assignments* set,
                         BindContext& context);

// A foreign key looks into the table at its other end with the rights of that table's owner, who
// may have lost them. `set`: the columns that change; null: the whole row comes,
void NeedParents(const plan::WriteTarget& target, const Assignments* set,
                 const catalog::Snapshot& snapshot, Needs* needs);
// or goes.
void NeedChildren(const plan::WriteTarget& target, const Assignments* set,
                  const catalog::Snapshot& snapshot, Needs* needs);

}  // namespace helios::sql::binder
