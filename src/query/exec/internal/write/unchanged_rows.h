#pragma once

#include <string>
#include <vector>

#include "query/exec/internal/write/outside_writer.h"

namespace helios::exec {

// Counts the rows of an UPDATE that get the values which they have already, for clients that are
// told of changed rows alone (ExecutionContext::unchanged_rows). `old_rows` with `keys` are about
// to become `new_rows`. Requires: somebody asks, and the rows are locked and not written yet.
Status NoteUnchanged(QueryState& query, const plan::WriteTarget& target,
                     const std::vector<std::string>& keys, const Chunk& old_rows,
                     const Chunk& new_rows, const StoredColumns& stored);

}  // namespace helios::exec
