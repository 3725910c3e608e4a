// Which snapshot a statement reads where queries keep one and writes see the newest rows
// (SessionPolicy::writes_see_newest).
#pragma once

#include <memory>

#include "common/base/status.h"
#include "query/session/session_parts.h"
#include "query/sql/plan/node.h"

namespace helios::compute {

// The kept snapshot for a plan that only reads. Null: it takes one as in READ COMMITTED. So does a
// query that would meet the transaction's own writes in an index whose older entries they did not
// see, and one inside a statement that writes.
Result<std::shared_ptr<hidb::SnapshotLease>> FindReadSnapshot(SessionState& state,
                                                              const sql::plan::Plan& plan);
// After a plan that writes has run.
void NoteWrittenTables(Transaction& txn, const sql::plan::Plan& plan);

}  // namespace helios::compute
