#pragma once

#include "common/base/status.h"
#include "storage_api/replication.h"

namespace helios::compute {

struct EngineCore;

// The positions that SQL shows as pg_lsn. While a database logs its changes, they are those of the
// change log, so that they compare with those of slots. Members of the group then stand as far
// behind its end as they are behind in the group's log. Otherwise they are those of that log.
Result<hidb::ReplicationState> ReadPositions(EngineCore& core);

}  // namespace helios::compute
