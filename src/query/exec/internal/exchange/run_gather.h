// The compute node's part in a run (docs/adr/0071-groups-exchange-rows.md).
#pragma once

#include "query/exec/internal/operator.h"
#include "query/sql/plan/exchange_node.h"

namespace helios::exec {

// The operator at the top of a run. It makes the rows that the groups get from here, sends the
// request, and gives the rows of all groups. Where they refuse, it carries out the nodes itself.
Result<OperatorPtr> MakeRunGather(QueryState& query, const plan::ExchangeNode& node);

}  // namespace helios::exec
