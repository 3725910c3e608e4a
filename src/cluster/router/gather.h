#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "cluster/router/gather_reach.h"
#include "common/base/status.h"
#include "common/sys/clock.h"
#include "storage_api/groups.h"
#include "storage_api/scan.h"
#include "storage_api/shards.h"
#include "storage_api/storage_service.h"

namespace helios::router {

// What gathering needs of the router. Lifetime: longer than the streams.
struct GatherEnvironment {
  // Called from any thread.
  std::function<Result<hidb::StorageService*>(hidb::GroupId)> find;
  // Runs a task beside its caller; false: it cannot.
  std::function<bool(std::function<void()> task)> run_beside;
  const sys::Clock* clock = nullptr;
};

// Has a view show one moment in all groups. If each of them showed its newest state, a row that
// goes from one to the other meanwhile could be in none of them. The lease, which may be null,
// keeps what the view shows. `first` is group 0.
Result<std::unique_ptr<hidb::SnapshotLease>> FixSnapshot(hidb::StorageService& first,
                                                         hidb::ReadView* view);

// The rows of a sharded table that several groups have, as if one of them had sent them all. Where
// the request wants an order, they are merged by it. Otherwise those come first that are there
// first.
//
// All groups are asked at once, and errors of theirs come from the stream. What the request points
// to must outlive that, as for any scan. `moment` may be null: then somebody else keeps the
// snapshot that the request names. Requires: it names one.
//
// Steps of the request are carried out in each group, so that their rows come in no order. Null if
// a group cannot do that, or if the steps need what only the caller can evaluate.
Result<std::unique_ptr<hidb::ScanStream>> GatherRows(const GatherEnvironment& environment,
                                                     hidb::ScanRequest request,
                                                     std::shared_ptr<const hidb::ShardMap> shards,
                                                     std::vector<GroupRanges> reach,
                                                     std::unique_ptr<hidb::SnapshotLease> moment);

}  // namespace helios::router
