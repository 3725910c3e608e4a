#pragma once

#include <memory>
#include <span>

#include "query/exec/executor.h"

namespace helios::sql::plan {
struct WriteTarget;
}

namespace helios::exec {

// Writes the entries of new indexes for the rows that the context's view shows, own writes
// included. `target` belongs to `owner`; `indexes` are positions in target.indexes. 23505 when a
// unique one meets a key twice: `could not create unique index "x"`; 23P01 when the rows violate an
// exclusion constraint. Large write sets are staged on the way.
Status BackfillIndexes(std::shared_ptr<const plan::Plan> owner, const plan::WriteTarget& target,
                       std::span<const size_t> indexes, ExecutionContext context);

// Fills an index that writers already maintain and that nobody reads. It adds entries for the rows
// in the context's snapshot, which the caller holds until the end. It locks nothing, and leaves
// rows with equal keys to CheckIndexUnique.
Status FillIndexOnline(std::shared_ptr<const plan::Plan> owner, const plan::WriteTarget& target,
                       size_t index, ExecutionContext context);

// 23505 as BackfillIndexes when two rows of the context's snapshot have one key in the index.
Status CheckIndexUnique(std::shared_ptr<const plan::Plan> owner, const plan::WriteTarget& target,
                        size_t index, ExecutionContext context);

}  // namespace helios::exec
