#include "query/sql/optimizer/internal/run_ways.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "query/sql/optimizer/internal/cost_model.h"
#include "query/sql/optimizer/internal/split_aggregate.h"

namespace helios::sql::optimizer {
namespace {

using plan::JoinNode;
using plan::JoinType;
using Exchange = plan::ExchangeNode::Way;
using Groups = std::vector<uint32_t>;

Groups Unite(const Groups& a, const Groups& b) {
  Groups all;
  std::ranges::set_union(a, b, std::back_inserter(all));
  return all;
}

// The rows of a child, once they are where its parent needs them.
struct Arrival {
  RunWay::Input input;
  RunCost cost;
  Groups groups;                 // That take part.
  std::optional<Spread> spread;  // None: each receiver has all rows.
};

Arrival Stay(const RunWayPtr& way) { return {{.way = way}, way->cost, way->groups, way->spread}; }

// Each receiver calls each other sender.
double CountCalls(const Groups& senders, const Groups& receivers) {
  const size_t own_count = senders.size() + receivers.size() - Unite(senders, receivers).size();
  return static_cast<double>(senders.size() * receivers.size() - own_count);
}

Arrival Broadcast(const RunWayPtr& way, const Flow& flow, const Groups& receivers) {
  Arrival arrival{{.way = way, .exchange = Exchange::kBroadcast, .receivers = receivers},
                  way->cost,
                  Unite(way->groups, receivers),
                  std::nullopt};
  const double call_count = CountCalls(way->spread.groups, receivers);
  arrival.cost.AddFixed(call_count * kCallCost);
  arrival.cost.AddSending(flow, call_count / static_cast<double>(way->spread.groups.size()));
  arrival.cost.CrossGroups();
  return arrival;
}

Arrival Send(const RunChild& child, const Groups& receivers) {
  Arrival arrival{{.exchange = Exchange::kSend, .receivers = receivers},
                  child.at_server,
                  receivers,
                  std::nullopt};
  arrival.cost.AddSending(child.flow, static_cast<double>(receivers.size()));
  arrival.cost.CrossServer();
  return arrival;
}

// `from` stays where it is so far. `spread` is that of its rows afterwards.
Arrival Repartition(Arrival from, const Flow& flow, std::vector<uint32_t> keys, Spread spread) {
  const Groups& senders = from.spread->groups;
  const double call_count = CountCalls(senders, spread.groups);
  from.cost.AddFixed(call_count * kCallCost);
  from.cost.AddForRows(flow, kSplitRowCost);
  from.cost.AddSending(flow,
                       call_count / static_cast<double>(senders.size() * spread.groups.size()));
  from.cost.CrossGroups();
  from.input.exchange = Exchange::kRepartition;
  from.input.receivers = spread.shards;
  from.input.keys = std::move(keys);
  from.groups = Unite(from.groups, spread.groups);
  from.spread = std::move(spread);
  return from;
}

class JoinWays {
 public:
  JoinWays(const JoinNode& join, const Flow& output, const RunChild& left, const RunChild& right)
      : join_(join), output_(output), left_(left), right_(right) {}

  std::vector<RunWay> Find(const PlannerSettings& settings) && {
    for (const RunWayPtr& left : left_.ways) {
      for (const RunWayPtr& right : right_.ways) {
        const bool are_together = AreTogether(join_, left->spread, right->spread);
        if (are_together) Add(Stay(left), Stay(right));
        // NOT IN asks whether there is a NULL anywhere.
        if (!are_together && settings.enable_repartition && !join_.null_aware) {
          AddRepartitionings(left, right);
        }
        if (settings.enable_broadcast && !are_together) AddBroadcasts(left, right);
      }
    }
    if (settings.enable_broadcast) AddSends();
    return std::move(ways_);
  }

 private:
  // A row of a side that several groups have whole must not come by itself: each would give it.
  bool MayHaveWholeRight(const Spread& left) const {
    return left.is_one_group() || !plan::GivesRightRowsLast(join_.join_type);
  }
  bool MayHaveWholeLeft(const Spread& right) const {
    const JoinType type = join_.join_type;
    // A right row's partners are all there. Left rows that match leave no trace of their own.
    return right.is_one_group() || type == JoinType::kInner || type == JoinType::kRight ||
           type == JoinType::kRightSemi || type == JoinType::kRightAnti;
  }

  void AddBroadcasts(const RunWayPtr& left, const RunWayPtr& right) {
    if (MayHaveWholeRight(left->spread)) {
      Add(Stay(left), Broadcast(right, right_.flow, ReceiversOfRight(*left)));
    }
    if (MayHaveWholeLeft(right->spread)) {
      Add(Broadcast(left, left_.flow, right->spread.groups), Stay(right));
    }
  }
  void AddSends() {
    for (const RunWayPtr& left : left_.ways) {
      if (!right_.can_be_sent || !MayHaveWholeRight(left->spread)) continue;
      Add(Stay(left), Send(right_, ReceiversOfRight(*left)));
    }
    for (const RunWayPtr& right : right_.ways) {
      if (!left_.can_be_sent || !MayHaveWholeLeft(right->spread)) continue;
      Add(Send(left_, right->spread.groups), Stay(right));
    }
  }
  // Groups that only send rows to the left side can use the keys too.
  const Groups& ReceiversOfRight(const RunWay& left) const {
    return plan::GivesRightRowsLast(join_.join_type) ? left.spread.groups : left.groups;
  }

  void AddRepartitionings(const RunWayPtr& left, const RunWayPtr& right) {
    constexpr JoinSide kLeft = &JoinNode::Key::left;
    constexpr JoinSide kRight = &JoinNode::Key::right;
    for (const Spread::Key& key : left->spread.keys) {
      const auto keys = FindJoinKeys(join_, kLeft, key);
      if (keys.has_value()) Add(Stay(left), Divide(right, kRight, *keys, left->spread.shards));
    }
    for (const Spread::Key& key : right->spread.keys) {
      const auto keys = FindJoinKeys(join_, kRight, key);
      if (keys.has_value()) Add(Divide(left, kLeft, *keys, right->spread.shards), Stay(right));
    }
    std::vector<uint32_t> keys;
    for (uint32_t i = 0; i < join_.keys.size(); ++i) {
      const JoinNode::Key& key = join_.keys[i];
      if (CanSpreadBy(*key.left) && key.left->type.oid == key.right->type.oid) keys.push_back(i);
    }
    if (keys.empty()) return;
    // The shards of a table, if there are any: a further table that lies so then needs no exchange.
    Groups shards = (left->spread.is_one_group() ? right : left)->spread.shards;
    if (left->spread.is_one_group() && right->spread.is_one_group()) {
      shards = Unite(left->spread.groups, right->spread.groups);
    }
    Add(Divide(left, kLeft, keys, shards), Divide(right, kRight, keys, shards));
  }
  Arrival Divide(const RunWayPtr& way, JoinSide side, const std::vector<uint32_t>& keys,
                 const Groups& shards) const {
    const bool is_left = side == &JoinNode::Key::left;
    std::vector<const expr::Expr*> expressions;
    for (const uint32_t key : keys) expressions.push_back((join_.keys[key].*side).get());
    return Repartition(Stay(way), (is_left ? left_ : right_).flow, keys,
                       SpreadBy(*join_.children[is_left ? 0 : 1], expressions, shards));
  }

  void Add(Arrival left, Arrival right) {
    RunWay& way = ways_.emplace_back();
    way.spread = SpreadOfJoin(join_, left.spread.has_value() ? &*left.spread : nullptr,
                              right.spread.has_value() ? &*right.spread : nullptr);
    const auto count_copies = [](const Arrival& side) {
      return side.spread.has_value() ? 1.0 : static_cast<double>(side.input.receivers.size());
    };
    way.cost = std::move(left.cost);
    way.cost.AddForRows(left_.flow, kProbeCost * count_copies(left));
    way.cost.Settle(&join_, right.spread.has_value() ? RunCost::Keys::kOfOneGroup
                                                     : RunCost::Keys::kWholeInEachGroup);
    way.cost.Add(right.cost);
    way.cost.AddForRows(right_.flow, kBuildCost * count_copies(right));
    way.cost.AddForRows(output_, kOutputCost);
    way.groups = Unite(left.groups, right.groups);
    way.inputs = {std::move(left.input), std::move(right.input)};
    way.joins_or_exchanges = true;
  }

  const JoinNode& join_;
  const Flow& output_;
  const RunChild& left_;
  const RunChild& right_;
  std::vector<RunWay> ways_;
};

// The aggregate behind a repartitioning by those of its groups that allow one.
std::optional<RunWay> RepartitionGroups(const plan::AggregateNode& aggregate, const Flow& output,
                                        const RunChild& input, const RunWayPtr& below,
                                        bool is_split) {
  RunWay way;
  way.spread = {.groups = below->spread.groups, .shards = below->spread.shards, .keys = {{}}};
  std::vector<uint32_t>& keys = way.spread.keys[0].columns;
  for (uint32_t i = 0; i < aggregate.groups.size(); ++i) {
    const bool is_determined =
        std::ranges::find(aggregate.determined_groups, i) != aggregate.determined_groups.end();
    if (!is_determined && CanSpreadBy(*aggregate.groups[i])) keys.push_back(i);
  }
  if (keys.empty()) return std::nullopt;
  Arrival arrival = Stay(below);
  Flow sent = input.flow;
  if (is_split) {
    arrival.cost.AddForRows(input.flow, kGroupRowCost);
    sent = PartialFlow(output, input.flow, below->spread.groups.size());
  }
  arrival = Repartition(std::move(arrival), sent, keys, way.spread);
  way.cost = std::move(arrival.cost);
  way.cost.AddForRows(sent, kGroupRowCost);
  way.inputs = {std::move(arrival.input)};
  way.groups = below->groups;
  way.is_split = is_split;
  way.joins_or_exchanges = true;
  return way;
}

}  // namespace

std::vector<RunWay> WaysOfJoin(const JoinNode& join, const Flow& output, const RunChild& left,
                               const RunChild& right, const PlannerSettings& settings) {
  // Without keys it is a loop over pairs of rows.
  if (join.keys.empty()) return {};
  return JoinWays(join, output, left, right).Find(settings);
}

std::vector<RunWay> WaysOfAggregate(const plan::AggregateNode& aggregate, const Flow& output,
                                    const RunChild& input, const PlannerSettings& settings) {
  // A set without groups gives a row in each group that takes part.
  const bool is_plain = !aggregate.groups.empty() && aggregate.grouping_sets.size() == 1 &&
                        aggregate.grouping_sets[0].size() == aggregate.groups.size();
  if (!is_plain) return {};
  std::vector<RunWay> ways;
  for (const RunWayPtr& below : input.ways) {
    RunWay in_place = WayAbove(below);
    in_place.spread = SpreadBehind(*aggregate.children[0], below->spread, aggregate.groups);
    if (below->spread.is_one_group() ||
        std::ranges::any_of(in_place.spread.keys, &Spread::Key::places_nulls)) {
      in_place.cost.AddForRows(input.flow, kGroupRowCost);
      ways.push_back(std::move(in_place));
      continue;
    }
    for (const bool is_split : {false, true}) {
      if (!settings.enable_repartition || (is_split && !CanSplit(aggregate))) continue;
      if (auto way = RepartitionGroups(aggregate, output, input, below, is_split)) {
        ways.push_back(*std::move(way));
      }
    }
  }
  return ways;
}

RunWay WayAbove(const RunWayPtr& child) {
  return {.spread = child->spread,
          .cost = child->cost,
          .inputs = {{.way = child}},
          .groups = child->groups,
          .joins_or_exchanges = child->joins_or_exchanges};
}

Flow PartialFlow(const Flow& output, const Flow& input, size_t group_count) {
  Flow partial = output;
  partial.row_count =
      std::min(input.row_count, output.row_count * static_cast<double>(group_count));
  return partial;
}

}  // namespace helios::sql::optimizer
