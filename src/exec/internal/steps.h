// Parts of plans as the steps of a scan (hidb/scan_steps.h), and back.
#pragma once

#include <memory>

#include "exec/internal/operator.h"
#include "hidb/scan.h"
#include "hidb/scan_steps.h"
#include "sql/plan/plan.h"
#include "sql/plan/source_nodes.h"

namespace helios::exec {

// The scan that feeds this part of a plan, on the left side of all joins.
const sql::plan::ScanNode& ScanOf(const sql::plan::Node& part);

// What the nodes above that scan do, up to `top`, with the present values of parameters. Requires:
// they are such as the planner puts below a GatherNode.
Result<std::shared_ptr<const hidb::ScanSteps>> StepsOf(QueryState& query,
                                                       const sql::plan::Node& top);

// A plan that carries out the request. Requires: it has steps.
std::shared_ptr<const sql::plan::Plan> PlanOf(hidb::ScanRequest request);
// A plan that does the steps to the rows of `source`.
std::shared_ptr<sql::plan::Plan> PlanOver(sql::plan::NodePtr source, const hidb::ScanSteps& steps);

}  // namespace helios::exec
