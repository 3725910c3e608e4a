// Steps that several groups carry out together (docs/adr/0071-groups-exchange-rows.md).
#pragma once

#include <memory>

#include "cluster/router/gather.h"
#include "cluster/router/space_map.h"
#include "common/base/status.h"
#include "storage_api/scan.h"
#include "storage_api/storage_service.h"

namespace helios::router {

// Gives the request to each of the groups that its steps name, with that group's part of each table
// within, and returns the rows of all in no order. Errors of the groups come from here or from the
// stream, and end the work of the others. `first` is group 0.
//
// Null if a group cannot do it, or if the snapshot does not find a table where the steps expect it.
// No rows were read then. Requires: the request has a context, and what it points to outlives the
// stream.
Result<std::unique_ptr<hidb::ScanStream>> GatherRun(const GatherEnvironment& environment,
                                                    const SpaceMap& spaces,
                                                    hidb::StorageService& first,
                                                    hidb::ScanRequest request);

}  // namespace helios::router
