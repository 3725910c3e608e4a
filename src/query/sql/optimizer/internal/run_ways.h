// The ways in which data groups can carry out a join or an aggregate together.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "query/sql/optimizer/internal/run_cost.h"
#include "query/sql/optimizer/internal/spread.h"
#include "query/sql/plan/exchange_node.h"
#include "query/sql/planner.h"

namespace helios::sql::optimizer {

struct RunWay;
using RunWayPtr = std::shared_ptr<const RunWay>;  // Shared by the ways of the parent.

// One way in which data groups make the rows of a node.
struct RunWay {
  // How the rows of a child come to the node.
  struct Input {
    RunWayPtr way;                                    // Null: the compute node makes them.
    std::optional<plan::ExchangeNode::Way> exchange;  // None: they stay where they are.
    std::vector<uint32_t> receivers;                  // Of a repartitioning, by shard.
    std::vector<uint32_t> keys;  // Of a repartitioning: numbers of join keys, or of groups.
  };
  Spread spread;
  RunCost cost;
  std::vector<Input> inputs;     // By child.
  std::vector<uint32_t> groups;  // All that take part, ascending.
  bool is_split = false;         // Of an aggregate: a partial one comes before the repartitioning.
  bool joins_or_exchanges = false;  // At or below the node.
};

// What is known of a node's child.
struct RunChild {
  Flow flow;
  std::vector<RunWayPtr> ways;
  RunCost at_server;         // Of the cheapest way to have its rows on the compute node.
  bool can_be_sent = false;  // From there.
};

std::vector<RunWay> WaysOfJoin(const plan::JoinNode& join, const Flow& output, const RunChild& left,
                               const RunChild& right, const PlannerSettings& settings);
std::vector<RunWay> WaysOfAggregate(const plan::AggregateNode& aggregate, const Flow& output,
                                    const RunChild& input, const PlannerSettings& settings);
// The way of a node that works on each row of its child where that is.
RunWay WayAbove(const RunWayPtr& child);
// The rows that all partial aggregates give together.
Flow PartialFlow(const Flow& output, const Flow& input, size_t group_count);

}  // namespace helios::sql::optimizer
