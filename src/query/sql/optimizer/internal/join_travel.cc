#include "query/sql/optimizer/internal/join_travel.h"

#include <algorithm>

#include "query/sql/optimizer/internal/cost_model.h"
#include "query/sql/optimizer/internal/run_cost.h"
#include "storage_api/shards.h"

namespace helios::sql::optimizer {
namespace {

bool HasShardedScan(const plan::Node& node) {
  if (node.kind == plan::NodeKind::kScan) {
    return static_cast<const plan::ScanNode&>(node).layout->shards != nullptr;
  }
  return std::ranges::any_of(node.children, [](const auto& one) { return HasShardedScan(*one); });
}

bool IsKeyOf(const JoinSite& site, uint32_t id) {
  return std::ranges::find(site.keys, id) != site.keys.end();
}

}  // namespace

JoinTravel::JoinTravel(PassContext& context) : context_(context) {
  std::vector<const plan::Node*> trees{context.plan.root.get()};
  for (const plan::NodePtr& subplan : context.plan.subplans) {
    if (subplan != nullptr) trees.push_back(subplan.get());
  }
  is_needed_ = std::ranges::any_of(trees, [](const auto* tree) { return HasShardedScan(*tree); });
  if (!is_needed_) return;
  for (const plan::Node* const tree : trees) AddUses(*tree);
}

void JoinTravel::AddUses(const plan::Node& node) {
  if (node.kind == plan::NodeKind::kScan) return;
  plan::ForEachExpr(node, [this](const expr::Expr& expression) {
    plan::CollectIds(expression, context_.plan.subplans, &used_);
  });
  for (const plan::NodePtr& child : node.children) AddUses(*child);
}

JoinSite JoinTravel::SiteOf(const plan::Node& input) const {
  JoinSite site;
  for (const uint32_t id : input.ids) {
    const plan::ColumnRecord& column = context_.columns[id];
    if (used_.contains(id)) site.row_bytes += SentBytesOf(column.type, column.physical);
  }
  const plan::Node* first = &input;
  while (!first->children.empty()) first = first->children[0].get();
  if (first->kind != plan::NodeKind::kScan) return site;
  const auto& scan = static_cast<const plan::ScanNode&>(*first);
  if (scan.layout->shards == nullptr) return site;
  site.group_count = scan.layout->shards->Groups().size();
  if (scan.layout->shard_columns.size() != 1) return site;
  for (size_t i = 0; i < scan.columns.size(); ++i) {
    if (scan.columns[i] == scan.layout->shard_columns[0]) site.keys.push_back(scan.ids[i]);
  }
  return site;
}

double JoinTravel::CostOf(const Side& left, const Side& right, std::span<const Equality> equalities,
                          JoinSite* joined) {
  const size_t group_count = std::max(left.site.group_count, right.site.group_count);
  *joined = {.group_count = group_count, .row_bytes = left.site.row_bytes + right.site.row_bytes};
  if (group_count < 2) return 0;
  const double left_bytes = left.row_count * left.site.row_bytes;
  const double right_bytes = right.row_count * right.site.row_bytes;
  // Broadcasts, and then repartitionings.
  double least = std::min(left_bytes, right_bytes) * static_cast<double>(group_count);
  joined->keys = (left_bytes < right_bytes ? right : left).site.keys;
  for (const auto& [left_id, right_id] : equalities) {
    const bool left_stays = IsKeyOf(left.site, left_id);
    const bool right_stays = IsKeyOf(right.site, right_id);
    const double bytes = (left_stays ? 0 : left_bytes) + (right_stays ? 0 : right_bytes);
    if (bytes >= least) continue;
    least = bytes;
    joined->keys = {left_id, right_id};
    for (const Side* const side : {left_stays ? &left : nullptr, right_stays ? &right : nullptr}) {
      if (side == nullptr) continue;
      joined->keys.insert(joined->keys.end(), side->site.keys.begin(), side->site.keys.end());
    }
  }
  return least * kOrderedSentByteCost;
}

}  // namespace helios::sql::optimizer
