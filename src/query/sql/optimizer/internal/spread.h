// How the rows of a plan node are spread over data groups. For finished plans.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "common/catalog/snapshot.h"
#include "query/sql/plan/node.h"

namespace helios::sql::optimizer {

// Each row is in one group.
struct Spread {
  // Columns whose values say in which group a row is, as a shard key does.
  struct Key {
    std::vector<uint32_t> columns;  // Positions in the node's output.
    // Also of rows with a NULL there. An outer join makes such rows in any group.
    bool places_nulls = true;
    bool operator==(const Key&) const = default;
  };
  std::vector<uint32_t> groups;  // That may have rows, ascending. Never empty.
  std::vector<uint32_t> shards;  // The group of each shard, for `keys`. Never empty.
  std::vector<Key> keys;

  bool is_one_group() const { return groups.size() == 1; }
  bool operator==(const Spread&) const = default;
};

// One side of a join: JoinNode::Key::left or JoinNode::Key::right.
using JoinSide = expr::ExprPtr plan::JoinNode::Key::*;

// None: the table lies in the group that runs SQL, or its shards move.
std::optional<Spread> SpreadOfScan(const plan::ScanNode& scan, const catalog::Snapshot& snapshot);
// Of a node whose first columns are these expressions over `input`, as of a projection.
Spread SpreadBehind(const plan::Node& input, const Spread& spread,
                    std::span<const expr::ExprPtr> expressions);
// Of the rows of `input`, once they were divided among these shards by the expressions.
Spread SpreadBy(const plan::Node& input, std::span<const expr::Expr* const> keys,
                const std::vector<uint32_t>& shards);
// Of a join that runs in each group. Null stands for a side that each group has whole.
Spread SpreadOfJoin(const plan::JoinNode& join, const Spread* left, const Spread* right);

// For each column of `key`, the number of the join's key that compares it. None: rows that match
// may have other values there.
std::optional<std::vector<uint32_t>> FindJoinKeys(const plan::JoinNode& join, JoinSide side,
                                                  const Spread::Key& key);
// Whether rows that match are in the same group.
bool AreTogether(const plan::JoinNode& join, const Spread& left, const Spread& right);
// Whether equal values of the expression have equal slots.
bool CanSpreadBy(const expr::Expr& key);

}  // namespace helios::sql::optimizer
