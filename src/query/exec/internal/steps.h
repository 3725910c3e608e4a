// Parts of plans as the steps of a scan (storage_api/scan_steps.h). step_plan.h has the way back.
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "query/exec/internal/operator.h"
#include "query/sql/plan/exchange_node.h"
#include "query/sql/plan/plan.h"
#include "query/sql/plan/source_nodes.h"
#include "storage_api/scan.h"
#include "storage_api/scan_steps.h"

namespace helios::exec {

// The scan that feeds this part of a plan, on the left side of all joins.
const sql::plan::ScanNode& ScanOf(const sql::plan::Node& part);

// What the nodes above that scan do, up to `top`, with the present values of parameters. Requires:
// they are such as the planner puts below a GatherNode.
Result<std::shared_ptr<const hidb::ScanSteps>> StepsOf(QueryState& query,
                                                       const sql::plan::Node& top);

// The exchanges between groups at and below the node, in the order of hidb::ListExchanges.
std::vector<const plan::ExchangeNode*> ListExchangeNodes(const plan::Node& top);

// The rows of those nodes of a run that send them from the compute node.
using SentRows = std::map<const plan::ExchangeNode*, std::vector<Chunk>>;
// What storage is asked for the run below `gather`.
Result<hidb::ScanRequest> RequestOfRun(QueryState& query, const plan::ExchangeNode& gather,
                                       const SentRows& sent);

}  // namespace helios::exec
