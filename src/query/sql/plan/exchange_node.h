// Plan nodes that take rows from one server to another.
#pragma once

#include <cstdint>
#include <vector>

#include "common/expr/expr.h"
#include "query/sql/plan/node.h"

namespace helios::sql::plan {

// Of a *run*: a part of a plan that several data groups carry out together
// (docs/adr/0071-groups-exchange-rows.md). The node gives the rows of its child. So a server that
// has all rows can carry out the same part alone, by passing over these nodes.
struct ExchangeNode : GatherNode {
  enum class Way : uint8_t {
    kGather,       // The top of a run: rows go from all of `groups` to the compute node.
    kSend,         // The child runs on the compute node, and each of `groups` gets all rows.
    kBroadcast,    // Each of `groups` gets all rows of the senders.
    kRepartition,  // Each row of the senders goes to one of `groups`.
  };
  Way way = Way::kGather;
  std::vector<uint32_t> senders;  // Ascending. Of kBroadcast and kRepartition.
  // Of kRepartition: a row goes where a table has it whose shard key are `keys`, and whose shards
  // lie in these groups.
  std::vector<expr::ExprPtr> keys;
  std::vector<uint32_t> shards;
  // By column: no node above reads it, so it may be NULL. Empty: all are read.
  std::vector<bool> is_unused;

  bool is_between_groups() const { return way == Way::kBroadcast || way == Way::kRepartition; }
  bool IsUnused(size_t column) const { return !is_unused.empty() && is_unused[column]; }
};

// Null for all other nodes.
inline const ExchangeNode* AsExchange(const Node& node) {
  return node.kind == NodeKind::kGather ? dynamic_cast<const ExchangeNode*>(&node) : nullptr;
}
inline ExchangeNode* AsExchange(Node& node) {
  return node.kind == NodeKind::kGather ? dynamic_cast<ExchangeNode*>(&node) : nullptr;
}
// Whether the nodes below it run on the compute node, though those above run in data groups.
inline bool IsSend(const Node& node) {
  const ExchangeNode* const exchange = AsExchange(node);
  return exchange != nullptr && exchange->way == ExchangeNode::Way::kSend;
}

}  // namespace helios::sql::plan
