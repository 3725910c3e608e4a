#include "query/sql/optimizer/internal/run_cost.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "query/sql/optimizer/internal/cost_model.h"

namespace helios::sql::optimizer {
namespace {

double KeptPart(const plan::ScanNode& scan, const plan::ScanNode::JoinKeys& keys,
                Estimator& estimator) {
  const auto& join = static_cast<const plan::JoinNode&>(*keys.join);
  std::vector<int16_t> columns;
  for (const auto& [key, position] : keys.columns) {
    columns.push_back(static_cast<int16_t>(scan.layout->columns[scan.columns[position]].id));
  }
  const double distinct =
      estimator.DistinctTogether(scan.table, columns, estimator.TableRows(scan));
  double part = join.children[1]->estimated_rows / std::max(distinct, 1.0);
  if (join.join_type == plan::JoinType::kInner || join.join_type == plan::JoinType::kSemi) {
    part = std::min(part, join.estimated_rows / std::max(join.children[0]->estimated_rows, 1.0));
  }
  return std::clamp(part, kKeptPartMin, 1.0);
}

}  // namespace

double SentBytesOf(SqlType type, PhysicalType physical) {
  if (physical != PhysicalType::kVarlen) return static_cast<double>(PhysicalWidth(physical));
  return type.oid == type_oid::kNumeric ? kNumericBytes : kStringBytes;
}

Flow FlowOf(const plan::Node& node, const Used& used, std::map<const plan::Node*, double> below,
            Estimator& estimator) {
  Flow flow{.row_count = node.estimated_rows, .kept_parts = std::move(below)};
  flow.kept_parts.erase(&node);
  if (node.kind == plan::NodeKind::kScan) {
    const auto& scan = static_cast<const plan::ScanNode&>(node);
    for (const plan::ScanNode::JoinKeys& keys : scan.join_keys) {
      if (!keys.drops_rows && !keys.expects_lookup) continue;
      flow.kept_parts[keys.join] = KeptPart(scan, keys, estimator);
    }
  }
  for (const auto& [join, part] : flow.kept_parts) flow.row_count *= part;
  flow.row_count = std::max(flow.row_count, 1.0);
  for (size_t i = 0; i < node.physicals.size(); ++i) {
    if (used[i]) flow.row_bytes += SentBytesOf(node.types[i], node.physicals[i]);
  }
  return flow;
}

double RunCost::TotalBelowRun() const {
  double total = total_;
  for (const auto& [join, saving] : savings_) total += saving.on_server;
  return total;
}

void RunCost::AddForRows(const Flow& rows, double for_each) {
  const double amount = rows.row_count * for_each;
  total_ += amount;
  for (const auto& [join, part] : rows.kept_parts) AddSaving(join, amount / part - amount);
}

void RunCost::AddSending(const Flow& rows, double copy_count) {
  AddForRows(rows, kPackRowCost + copy_count * rows.row_bytes * kSentByteCost);
}

void RunCost::Add(const RunCost& other) {
  total_ += other.total_;
  for (const auto& [join, saving] : other.savings_) {
    Saving& own = savings_[join];
    own.here += saving.here;
    own.below_exchange += saving.below_exchange;
    own.on_server += saving.on_server;
    own.sent_keys += saving.sent_keys;
  }
}

void RunCost::CrossGroups() {
  for (auto& [join, saving] : savings_) saving.below_exchange += std::exchange(saving.here, 0);
}

void RunCost::CrossServer() {
  CrossGroups();
  for (auto& [join, saving] : savings_) saving.on_server += std::exchange(saving.below_exchange, 0);
}

void RunCost::Settle(const plan::Node* join, Keys keys) {
  const auto found = savings_.find(join);
  if (found == savings_.end()) return;
  total_ += keys == Keys::kOnServer ? found->second.sent_keys : found->second.on_server;
  if (keys == Keys::kOfOneGroup) total_ += found->second.below_exchange;
  savings_.erase(found);
}

}  // namespace helios::sql::optimizer
