#pragma once

#include "cdc/publisher/command.h"
#include "common/base/status.h"
#include "query/session/replication_client.h"
#include "query/session/sender_progress.h"

namespace helios::compute {
class SessionCatalog;
}

namespace helios::publisher {

// START_REPLICATION: sends the changes behind a slot until the client has enough, and moves the
// slot to what the client reports as flushed. 08006 when the client is gone, or has been silent for
// wal_sender_timeout. 08P01 for a malformed reply. Other errors as of Decoder.
Status StreamChanges(compute::SessionCatalog& catalog, const Command& command,
                     compute::ReplicationClient& client, compute::SenderProgress& progress);

}  // namespace helios::publisher
