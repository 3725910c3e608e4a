// The steps of a scan (storage_api/scan_steps.h) as a plan that carries them out.
#pragma once

#include <memory>
#include <vector>

#include "common/types/vector.h"
#include "query/exec/internal/operator.h"
#include "query/sql/plan/node.h"
#include "query/sql/plan/plan.h"
#include "storage_api/scan.h"

namespace helios::exec {

class GroupRun;

// The rows that have come with a request. It has no children.
struct GivenRowsNode : plan::GatherNode {
  std::vector<Chunk> chunks;
};

// One plan for the request and all requests within it. `run` outlives the plan's operators. Null:
// exchanges hand on their rows. Requires: the request has steps, and none of them fetches.
std::shared_ptr<plan::Plan> PlanOf(const hidb::ScanRequest& request, GroupRun* run);

Result<OperatorPtr> MakeGivenRows(QueryState& query, const GivenRowsNode& node);

}  // namespace helios::exec
