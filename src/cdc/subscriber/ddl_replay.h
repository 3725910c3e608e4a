#pragma once

#include "cdc/subscriber/messages.h"
#include "cdc/subscriber/table_writer.h"
#include "cdc/subscriber/worker_session.h"

namespace helios::subscriber {

// Carries out a new row of a subscription's DDL log (docs/formats/subscriptions.md). A statement
// runs as the role that ran it at the publisher. If it is refused, it is rolled back, and its row
// is written to `log` with the error. Errors that may pass are returned instead.
//
// Requires: `local` is writing, as the subscription's owner.
Status ReplayDdl(const Job& job, WorkerSession& local, const RelationMessage& relation,
                 RowMessage row, TableWriter& log);

}  // namespace helios::subscriber
