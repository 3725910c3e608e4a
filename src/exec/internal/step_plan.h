// The steps of a scan (hidb/scan_steps.h) as a plan that carries them out.
#pragma once

#include <memory>
#include <vector>

#include "exec/internal/operator.h"
#include "hidb/scan.h"
#include "sql/plan/node.h"
#include "sql/plan/plan.h"
#include "types/vector.h"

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
