#pragma once

#include <memory>

#include "common/base/status.h"
#include "common/catalog/snapshot.h"
#include "query/session/session_state.h"

namespace helios::compute {

// On a follower, the leader's DDL waits for no reader. A table that was truncated has new storage,
// in which an older snapshot finds nothing. So a transaction at REPEATABLE READ keeps the catalog
// that belongs to its snapshot, and storage keeps what that catalog names. Whoever imports the
// snapshot gets both.

// Gives the open transaction its snapshot and the catalog of the same moment. Does nothing where it
// has a snapshot, at other isolation levels, and on a leader. To be called before a query is
// planned. After an error the transaction has no snapshot.
Status TakeSnapshotOfCatalog(SessionState& state);

// The catalog that belongs to the snapshot of the open transaction. Null: the newest one counts.
// Good for as long as the transaction keeps its snapshot.
const std::shared_ptr<const catalog::Snapshot>* CatalogOfSnapshot(SessionState& state);

}  // namespace helios::compute
