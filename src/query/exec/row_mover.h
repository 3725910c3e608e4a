#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "query/exec/executor.h"

namespace helios::sql::plan {
struct WriteTarget;
}

namespace helios::exec {

// How far the rows of a table in one group have been gone through.
struct MoveCursor {
  uint32_t group = 0;
  std::string next_key = {};  // No row in front of it has to leave the group.
  bool is_at_end = false;
};

// Looks at the next rows in the cursor's group, and writes those anew that are to lie in another
// one (docs/adr/0070-rows-move-by-writes.md). Rows and bytes of a call are bounded. It waits for a
// row only while it has locked none. Returns how many rows it wrote. `target` belongs to `owner`.
//
// The cursor is right only if the transaction commits. Requires: the table's shards move, and the
// transaction has locked the table as a writer .
Result<uint64_t> MoveSomeRows(std::shared_ptr<const plan::Plan> owner,
                              const plan::WriteTarget& target, ExecutionContext context,
                              MoveCursor* cursor);

}  // namespace helios::exec
