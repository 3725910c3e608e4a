#include "query/sql/optimizer/internal/run_planner.h"

#include <algorithm>
#include <map>
#include <memory>
#include <utility>

#include "query/sql/optimizer/internal/column_origin.h"
#include "query/sql/optimizer/internal/cost_model.h"
#include "query/sql/optimizer/internal/gather.h"
#include "query/sql/optimizer/internal/passes.h"
#include "query/sql/optimizer/internal/split_aggregate.h"
#include "storage_api/shards.h"

namespace helios::sql::optimizer {
namespace {

using plan::ExchangeNode;
using plan::NodeKind;
using plan::NodePtr;

constexpr size_t kWaysMax = 4;  // That are kept of a node.

// Whether the node's reader may stop before the end of this child's rows.
bool MayStop(const plan::Node& node, size_t child, bool may_stop) {
  switch (node.kind) {
    case NodeKind::kLimit: {
      const std::optional<int64_t> count =
          IntegerOf(static_cast<const plan::LimitNode&>(node).limit);
      return !count.has_value() ||
             static_cast<double>(*count) < kEarlyStopPartMax * node.children[0]->estimated_rows;
    }
    case NodeKind::kJoin:
      return may_stop && child == 0 &&
             !plan::GivesRightRowsLast(static_cast<const plan::JoinNode&>(node).join_type);
    case NodeKind::kSort:
      return static_cast<const plan::SortNode&>(node).first_key_ascends;
    case NodeKind::kApply:
      return may_stop || child == 1;
    case NodeKind::kAggregate:
    case NodeKind::kWindow:
      return false;
    default:
      return may_stop;
  }
}

// Whether the rows are for a writer, who locks them in the order of their keys.
bool HasRowsOfWriter(const plan::Node& node) {
  if (node.kind != NodeKind::kScan) {
    return std::ranges::any_of(node.children,
                               [](const auto& one) { return HasRowsOfWriter(*one); });
  }
  const auto& scan = static_cast<const plan::ScanNode&>(node);
  return scan.with_row_key || !scan.unread_columns.empty();
}

// Of a scan whose rows go to the compute node. Threads there share a long one, and ask for its
// parts.
double CountCalls(const plan::ScanNode& scan, double table_rows) {
  const bool asks_one = scan.layout->shards == nullptr || !scan.shard_key.empty();
  const double group_count =
      asks_one ? 1 : static_cast<double>(scan.layout->shards->Groups().size());
  const double read_rows = table_rows * scan.bound_selectivity;
  return read_rows < kSharedScanRowsMin ? group_count
                                        : group_count * kSharedScanCalls + read_rows / kRowsOfCall;
}

// The cheapest ones, each with another spread.
std::vector<RunWayPtr> KeepBest(std::vector<RunWay> ways) {
  std::ranges::stable_sort(ways, {}, [](const RunWay& way) { return way.cost.TotalBelowRun(); });
  std::vector<RunWayPtr> best;
  for (RunWay& way : ways) {
    const auto is_alike = [&way](const RunWayPtr& other) { return other->spread == way.spread; };
    if (best.size() == kWaysMax || std::ranges::any_of(best, is_alike)) continue;
    best.push_back(std::make_shared<const RunWay>(std::move(way)));
  }
  return best;
}

// Whether the number of its groups is a guess: no statistics tell of a computed value.
bool HasComputedGroup(const plan::AggregateNode& aggregate) {
  for (uint32_t i = 0; i < aggregate.groups.size(); ++i) {
    if (!OriginOf(aggregate, i).has_value()) return true;
  }
  return false;
}

// Of a run whose groups give these rows.
RunCost CostOfGathering(const RunWay& way, const Flow& rows) {
  RunCost cost = way.cost;
  cost.AddFixed(static_cast<double>(way.groups.size()) * kCallCost +
                (way.joins_or_exchanges ? kRunStartCost : 0));
  cost.AddSending(rows, /*copy_count=*/1);
  return cost;
}

// --- from a way to nodes

std::unique_ptr<ExchangeNode> PutAbove(NodePtr child, ExchangeNode::Way way,
                                       std::vector<uint32_t> groups) {
  auto exchange = std::make_unique<ExchangeNode>();
  exchange->way = way;
  exchange->groups = std::move(groups);
  std::ranges::sort(exchange->groups);
  exchange->groups.erase(std::unique(exchange->groups.begin(), exchange->groups.end()),
                         exchange->groups.end());
  TakeColumns(*child, exchange.get());
  exchange->children.push_back(std::move(child));
  return exchange;
}

const expr::ExprPtr& KeyOf(const plan::Node& node, size_t child, uint32_t number) {
  if (node.kind == NodeKind::kAggregate) {
    return static_cast<const plan::AggregateNode&>(node).groups[number];
  }
  const plan::JoinNode::Key& key = static_cast<const plan::JoinNode&>(node).keys[number];
  return child == 0 ? key.left : key.right;
}

void PutExchanges(plan::Node& node, const RunWay& way, std::vector<NodePtr*>* sent) {
  for (size_t i = 0; i < way.inputs.size(); ++i) {
    const RunWay::Input& input = way.inputs[i];
    if (input.way != nullptr) PutExchanges(*node.children[i], *input.way, sent);
    if (!input.exchange.has_value()) continue;
    if (way.is_split) {
      NodePtr partial = TakePartialAggregate(static_cast<plan::AggregateNode&>(node));
      node.children.push_back(std::move(partial));
    }
    auto exchange = PutAbove(std::move(node.children[i]), *input.exchange, input.receivers);
    if (input.way == nullptr) {
      sent->push_back(exchange->children.data());
    } else {
      exchange->senders = input.way->spread.groups;
    }
    for (const uint32_t key : input.keys) exchange->keys.push_back(KeyOf(node, i, key)->Clone());
    if (!input.keys.empty()) exchange->shards = input.receivers;
    node.children[i] = std::move(exchange);
  }
}

}  // namespace

RunPlanner::RunPlanner(PassContext& context)
    : context_(context),
      estimator_(context),
      has_effects_(std::ranges::any_of(context.plan.subplans, [](const NodePtr& subplan) {
        return subplan != nullptr && HasEffects(*subplan);
      })) {}

void RunPlanner::Study(const plan::Node& tree, bool may_stop) {
  Study(tree, Used(tree.types.size(), true), may_stop);
}

const RunPlanner::Choice& RunPlanner::Study(const plan::Node& node, const Used& used,
                                            bool may_stop) {
  Choice choice;
  std::map<const plan::Node*, double> kept_parts;
  const std::vector<Used> used_below = UsedOfChildren(node, used);
  for (size_t i = 0; i < node.children.size(); ++i) {
    const Choice& child = Study(*node.children[i], used_below[i], MayStop(node, i, may_stop));
    kept_parts.insert(child.flow.kept_parts.begin(), child.flow.kept_parts.end());
    choice.reads_groups |= child.reads_groups;
  }
  if (node.kind == NodeKind::kScan) choice.reads_groups = ReadsDataGroups(node, context_);
  choice.flow = FlowOf(node, used, std::move(kept_parts), estimator_);
  choice.at_server = CostAtServer(node, choice);
  // An exchange takes all rows before it gives any.
  const bool may_run = !may_stop || !context_.planner.settings.enable_gathered_join;
  if (choice.reads_groups && CanTravelAlone(node)) {
    const bool takes_all = node.kind == NodeKind::kAggregate || node.kind == NodeKind::kSort;
    if (may_run || takes_all) {
      choice.ways = KeepBest(FindWays(node, choice.flow));
      ChooseRun(node, &choice);
    }
  }
  // If the groups refuse the run, these rows are made a second time.
  choice.can_be_sent = (may_run || node.kind == NodeKind::kAggregate) &&
                       choice.flow.byte_count() <= kSentBytesMax && !has_effects_ &&
                       !HasEffects(node) && !HasRowsOfWriter(node);
  return choices_[&node] = std::move(choice);
}

std::vector<RunWay> RunPlanner::FindWays(const plan::Node& node, const Flow& flow) {
  const PlannerSettings& settings = context_.planner.settings;
  std::vector<RunWay> ways;
  switch (node.kind) {
    case NodeKind::kScan: {
      const auto& scan = static_cast<const plan::ScanNode&>(node);
      const std::optional<Spread> spread = SpreadOfScan(scan, *context_.planner.snapshot);
      if (!spread.has_value() || scan.ordered || scan.limit != 0 || HasRowsOfWriter(scan)) break;
      ways.push_back({.spread = *spread, .cost = CostOfScan(scan, flow), .groups = spread->groups});
      break;
    }
    case NodeKind::kFilter:
    case NodeKind::kProject:
      for (const RunWayPtr& below : ChoiceOf(node, 0).ways) {
        ways.push_back(WayAbove(below));
        if (node.kind == NodeKind::kFilter) continue;
        ways.back().spread = SpreadBehind(*node.children[0], below->spread,
                                          static_cast<const plan::ProjectNode&>(node).expressions);
      }
      break;
    case NodeKind::kJoin:
      return WaysOfJoin(static_cast<const plan::JoinNode&>(node), flow, ChoiceOf(node, 0),
                        ChoiceOf(node, 1), settings);
    case NodeKind::kAggregate:
      return WaysOfAggregate(static_cast<const plan::AggregateNode&>(node), flow, ChoiceOf(node, 0),
                             settings);
    default:
      break;
  }
  return ways;
}

// Only what differs between the ways.
RunCost RunPlanner::CostOfScan(const plan::ScanNode& scan, const Flow& flow) {
  RunCost cost;
  cost.AddForRows(flow, kOutputCost);
  for (const plan::ScanNode::JoinKeys& keys : scan.join_keys) {
    const double key_count = keys.join->children[1]->estimated_rows;
    double hashed_part = 1;
    if (keys.expects_lookup) {
      cost.AddSaving(keys.join, ScanCost(estimator_.TableRows(scan)));
      // The nearer the keys come to their limit, the likelier the scan reads all rows after all.
      hashed_part = std::min(1.0, key_count / static_cast<double>(keys.lookup_keys_max + 1));
    }
    if ((keys.drops_rows || keys.expects_lookup) && ReadsDataGroups(scan, context_)) {
      cost.AddForSentKeys(
          keys.join, key_count * kSentKeyCost + hashed_part * scan.estimated_rows * kHashedRowCost);
    }
  }
  return cost;
}

RunCost RunPlanner::CostAtServer(const plan::Node& node, const Choice& choice) {
  RunCost cost;
  if (node.kind == NodeKind::kScan) {
    const auto& scan = static_cast<const plan::ScanNode&>(node);
    cost = CostOfScan(scan, choice.flow);
    if (choice.reads_groups) {
      cost.AddFixed(CountCalls(scan, estimator_.TableRows(scan)) * kCallCost);
      cost.AddSending(choice.flow, /*copy_count=*/1);
    }
    return cost;
  }
  for (size_t i = 0; i < node.children.size(); ++i) cost.Add(ChoiceOf(node, i).at_server);
  if (node.kind == NodeKind::kAggregate) {
    cost.AddForRows(ChoiceOf(node, 0).flow, kServerWeight * kGroupRowCost);
  } else if (node.kind == NodeKind::kJoin) {
    cost.AddForRows(ChoiceOf(node, 0).flow, kServerWeight * kProbeCost);
    cost.AddForRows(ChoiceOf(node, 1).flow, kServerWeight * kBuildCost);
    cost.AddForRows(choice.flow, kServerWeight * kOutputCost);
    cost.Settle(&node, RunCost::Keys::kOnServer);
    if (choice.reads_groups && !context_.planner.settings.enable_gathered_join) {
      cost.AddFixed(kDisabledCost);
    }
  }
  return cost;
}

void RunPlanner::ChooseRun(const plan::Node& node, Choice* choice) const {
  const auto consider = [choice](RunCost cost, const RunWayPtr& way, bool is_divided) {
    if (cost.total() >= choice->at_server.total()) return;
    choice->at_server = std::move(cost);
    choice->run = way;
    choice->is_divided = is_divided;
  };
  for (const RunWayPtr& way : choice->ways) {
    consider(CostOfGathering(*way, choice->flow), way, /*is_divided=*/false);
  }
  const bool is_aggregate = node.kind == NodeKind::kAggregate;
  const bool can_divide = is_aggregate
                              ? CanSplit(static_cast<const plan::AggregateNode&>(node))
                              : node.kind == NodeKind::kSort &&
                                    static_cast<const plan::SortNode&>(node).limit_hint != nullptr;
  if (!can_divide) return;
  const Choice& input = ChoiceOf(node, 0);
  Flow result = choice->flow;
  if (!is_aggregate) {
    const std::optional<int64_t> count =
        IntegerOf(static_cast<const plan::SortNode&>(node).limit_hint);
    result.row_count = static_cast<double>(count.value_or(kUsualLimit));
  }
  for (const RunWayPtr& way : input.ways) {
    Flow partial = PartialFlow(result, input.flow, way->spread.groups.size());
    // One row from each group is always right: far more rows may come than were estimated.
    if (is_aggregate && static_cast<const plan::AggregateNode&>(node).groups.empty()) {
      partial.row_count = 0;
    }
    // A partial aggregate in vain costs less than all rows sent in vain.
    if (is_aggregate && HasComputedGroup(static_cast<const plan::AggregateNode&>(node))) {
      partial.row_count = std::min(partial.row_count, input.flow.row_count * kGuessedGroupPartMax);
    }
    RunCost cost = CostOfGathering(*way, partial);
    if (is_aggregate) {
      cost.AddForRows(input.flow, kGroupRowCost);
      cost.AddForRows(partial, kServerWeight * kGroupRowCost);
    }
    consider(std::move(cost), way, /*is_divided=*/true);
  }
}

bool RunPlanner::MakeRun(NodePtr& node, std::vector<NodePtr*>* sent) const {
  const auto found = choices_.find(node.get());
  if (found == choices_.end()) return false;
  const Choice& choice = found->second;
  // What reads one table alone needs no run.
  if (choice.run == nullptr || !choice.run->joins_or_exchanges) return false;
  PutExchanges(choice.is_divided ? *node->children[0] : *node, *choice.run, sent);
  if (choice.is_divided) {
    NodePtr part = TakePart(*node);
    node->children.push_back(
        PutAbove(std::move(part), ExchangeNode::Way::kGather, choice.run->groups));
  } else {
    node = PutAbove(std::move(node), ExchangeNode::Way::kGather, choice.run->groups);
  }
  return true;
}

}  // namespace helios::sql::optimizer
