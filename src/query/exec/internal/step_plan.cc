#include "query/exec/internal/step_plan.h"

#include <algorithm>
#include <span>
#include <utility>
#include <variant>

#include "common/base/check.h"
#include "query/exec/internal/exchange/group_run.h"
#include "query/sql/optimizer/optimizer.h"
#include "storage_api/scan_columns.h"
#include "storage_api/scan_steps.h"

namespace helios::exec {
namespace {

using expr::ExprPtr;
using hidb::StepExpr;
using plan::NodeKind;

// Makes the nodes for the steps of one request, without their children.
class NodeMaker {
 public:
  NodeMaker(const hidb::ScanRequest& request, GroupRun* run)
      : parameters_(request.context->parameters), run_(run) {}

  plan::NodePtr NodeOf(const hidb::FilterStep& step) const {
    auto node = std::make_unique<plan::FilterNode>();
    node->predicate = Own(step.condition);
    return node;
  }
  plan::NodePtr NodeOf(const hidb::ProjectStep& step) const {
    auto node = std::make_unique<plan::ProjectNode>();
    node->expressions = Own(step.expressions);
    return node;
  }
  plan::NodePtr NodeOf(const hidb::AggregateStep& step) const {
    auto node = std::make_unique<plan::AggregateNode>();
    node->groups = Own(step.groups);
    for (const hidb::AggregateStep::Call& from : step.calls) {
      plan::AggregateNode::Call& call = node->calls.emplace_back();
      call.function = from.function;
      call.arguments = Own(from.arguments);
      call.order_by = Own(from.order_by);
      call.filter = Own(from.filter);
      call.distinct = from.distinct;
      call.direct_argument_count = from.direct_argument_count;
      call.type = from.type;
    }
    node->grouping_sets = step.grouping_sets;
    node->determined_groups = step.determined_groups;
    node->grouping_calls = step.grouping_calls;
    return node;
  }
  plan::NodePtr NodeOf(const hidb::SortStep& step) const {
    auto node = std::make_unique<plan::SortNode>();
    node->keys = Own(step.keys);
    node->limit_hint = Own(step.row_count);
    return node;
  }
  plan::NodePtr NodeOf(const hidb::JoinStep& step) const {
    auto node = std::make_unique<plan::JoinNode>();
    node->join_type = static_cast<plan::JoinType>(step.type);
    for (const hidb::JoinStep::Key& key : step.keys) {
      node->keys.push_back({Own(key.left), Own(key.right), key.null_safe});
    }
    node->condition = Own(step.condition);
    node->null_aware = step.null_aware;
    return node;
  }
  plan::NodePtr NodeOf(const hidb::LimitStep& step) const {
    auto node = std::make_unique<plan::LimitNode>();
    node->limit = Own(step.row_count);
    node->offset = Own(step.offset);
    return node;
  }

  plan::NodePtr NodeOf(const hidb::ExchangeStep& step) const {
    std::unique_ptr<plan::ExchangeNode> node = std::make_unique<plan::ExchangeNode>();
    if (run_ != nullptr) {
      auto of_run = std::make_unique<RunExchangeNode>();
      of_run->run = run_;
      of_run->number = step.number;
      node = std::move(of_run);
    }
    using Way = plan::ExchangeNode::Way;
    node->way = step.keys.empty() ? Way::kBroadcast : Way::kRepartition;
    node->senders = step.senders;
    node->keys = Own(step.keys);
    node->shards = node->groups = step.receivers;
    std::ranges::sort(node->groups);
    node->groups.erase(std::unique(node->groups.begin(), node->groups.end()), node->groups.end());
    return node;
  }
  static plan::NodePtr NodeOf(const hidb::RowsStep& step) {
    auto node = std::make_unique<GivenRowsNode>();
    node->chunks = step.chunks;
    return node;
  }
  static plan::NodePtr NodeOf(const hidb::FetchStep&) {
    HELIOS_CHECK(false);
    return nullptr;
  }

 private:
  // Each request numbers its parameters by itself. So the plan has their values instead.
  ExprPtr Own(const StepExpr& expression) const {
    if (expression == nullptr) return nullptr;
    return expr::Rewrite(expression->Clone(), [this](ExprPtr node) -> ExprPtr {
      if (node->kind != expr::ExprKind::kParameter) return node;
      auto constant = std::make_unique<expr::ConstantExpr>(
          parameters_[expr::As<expr::ParameterExpr>(*node).slot]);
      constant->value.SetPhysical(node->physical);
      constant->type = node->type;
      constant->physical = node->physical;
      return constant;
    });
  }
  std::vector<ExprPtr> Own(const std::vector<StepExpr>& expressions) const {
    std::vector<ExprPtr> own;
    own.reserve(expressions.size());
    for (const StepExpr& expression : expressions) own.push_back(Own(expression));
    return own;
  }
  std::vector<plan::SortKey> Own(const std::vector<hidb::StepSortKey>& keys) const {
    std::vector<plan::SortKey> own;
    own.reserve(keys.size());
    for (const hidb::StepSortKey& key : keys) {
      own.push_back({Own(key.expression), key.order.descending, key.order.nulls_first});
    }
    return own;
  }

  const std::span<const Value> parameters_;
  GroupRun* const run_;
};

void GiveColumns(const std::vector<hidb::TypeForm>& columns, plan::Node* node) {
  for (const hidb::TypeForm& column : columns) {
    node->types.push_back(column.type);
    node->physicals.push_back(column.physical);
  }
}

plan::NodePtr ScanFor(const hidb::ScanRequest& whole) {
  auto request = std::make_shared<hidb::ScanRequest>(whole);
  request->steps = nullptr;
  const uint64_t read_row_count = whole.steps == nullptr ? 0 : whole.steps->read_row_count;
  auto scan = std::make_unique<plan::ScanNode>();
  GiveColumns(hidb::ColumnsOf(whole), scan.get());
  scan->layout = request->table;
  scan->columns = request->columns;
  scan->filter = request->filter;
  scan->limit = request->limit;
  scan->estimated_rows = static_cast<double>(read_row_count);
  // One stream at a time may ask the filters of operators that are elsewhere.
  scan->ordered = !request->any_order || request->entries != nullptr || request->work != nullptr;
  scan->given = std::move(request);
  return scan;
}

// Lets the scan that feeds the left side leave out rows that the join would drop. For joins that
// come without advice on that.
void SendKeys(const plan::JoinNode& join) {
  if (!plan::DropsUnmatchedLeft(join.join_type)) return;
  // Keys of the join, by number, and the columns that are compared with them.
  std::vector<std::pair<uint32_t, uint32_t>> columns;
  for (uint32_t key = 0; key < join.keys.size(); ++key) {
    const expr::Expr& left = *join.keys[key].left;
    if (left.kind != expr::ExprKind::kColumn || join.keys[key].null_safe) continue;
    columns.emplace_back(key, expr::As<expr::ColumnExpr>(left).index);
  }
  plan::Node* node = join.children[0].get();
  while (node->kind == NodeKind::kFilter || node->kind == NodeKind::kProject) {
    if (node->kind == NodeKind::kProject) {
      const auto& expressions = static_cast<const plan::ProjectNode&>(*node).expressions;
      std::erase_if(columns, [&](const auto& column) {
        return expressions[column.second]->kind != expr::ExprKind::kColumn;
      });
      for (auto& column : columns) {
        column.second = expr::As<expr::ColumnExpr>(*expressions[column.second]).index;
      }
    }
    node = node->children[0].get();
  }
  if (node->kind != NodeKind::kScan) return;
  auto& scan = static_cast<plan::ScanNode&>(*node);
  std::erase_if(columns, [&](const auto& column) {
    return column.second >= scan.columns.size() ||
           scan.types[column.second].oid != join.keys[column.first].right->type.oid;
  });
  if (columns.empty() || scan.limit != 0 || scan.ordered) return;
  scan.join_keys.push_back({.join = &join, .columns = std::move(columns), .drops_rows = true});
}

// In the order of hidb::ListScans.
void AddLeaves(plan::Node& node, std::vector<plan::Node*>* leaves) {
  if (node.children.empty()) leaves->push_back(&node);
  for (const plan::NodePtr& child : node.children) AddLeaves(*child, leaves);
}

void UseKeys(const hidb::JoinStep& step, plan::JoinNode& join) {
  if (step.key_uses.empty()) return SendKeys(join);
  std::vector<plan::Node*> leaves;
  AddLeaves(*join.children[0], &leaves);
  for (const hidb::JoinStep::KeyUse& use : step.key_uses) {
    HELIOS_CHECK(leaves[use.scan]->kind == NodeKind::kScan);
    plan::ScanNode::JoinKeys& keys =
        static_cast<plan::ScanNode&>(*leaves[use.scan]).join_keys.emplace_back();
    keys.join = &join;
    keys.columns = use.columns;
    keys.drops_rows = use.drops_rows;
    keys.lookup = use.lookup;
    keys.index = use.index;
    keys.lookup_keys_max = use.lookup_keys_max;
    keys.lookup_rows_max = use.lookup_rows_max;
  }
}

// The order of each chunk is enough for the aggregate, so threads may share the scan.
void FollowKey(plan::AggregateNode& aggregate) {
  plan::Node* node = aggregate.children[0].get();
  while (node->kind == NodeKind::kFilter || node->kind == NodeKind::kProject) {
    node = node->children[0].get();
  }
  if (node->kind != NodeKind::kScan || aggregate.groups.empty() ||
      aggregate.grouping_sets.size() != 1 ||
      aggregate.grouping_sets[0].size() != aggregate.groups.size()) {
    return;
  }
  auto& scan = static_cast<plan::ScanNode&>(*node);
  // The compute node may have chosen another index since, for the keys of a join.
  if (scan.given->any_order || scan.given->index != nullptr || scan.given->work != nullptr) return;
  scan.ordered = false;
  aggregate.follows_key = true;
}

plan::NodePtr TreeOf(const hidb::ScanRequest& request, GroupRun* run) {
  plan::NodePtr top = hidb::ReadsTable(request) ? ScanFor(request) : nullptr;
  if (request.steps == nullptr) return top;
  const NodeMaker maker(request, run);
  std::vector<hidb::TypeForm> columns = hidb::ColumnsOf(request);
  for (const hidb::ScanStep& step : request.steps->list) {
    plan::NodePtr node = std::visit([&maker](const auto& one) { return maker.NodeOf(one); }, step);
    columns = hidb::ColumnsBehind(step, std::move(columns));
    GiveColumns(columns, node.get());
    if (top != nullptr) node->children.push_back(std::move(top));
    if (const auto* join = std::get_if<hidb::JoinStep>(&step)) {
      node->children.push_back(TreeOf(*join->right, run));
      UseKeys(*join, static_cast<plan::JoinNode&>(*node));
    }
    const auto* const aggregate = std::get_if<hidb::AggregateStep>(&step);
    if (aggregate != nullptr && aggregate->follows_key) {
      FollowKey(static_cast<plan::AggregateNode&>(*node));
    }
    top = std::move(node);
  }
  return top;
}

class GivenRows : public Operator {
 public:
  GivenRows(QueryState& query, const GivenRowsNode& node)
      : Operator(query, node), chunks_(node.chunks) {}

 protected:
  Status DoOpen() override {
    next_ = 0;
    return Status::Ok();
  }
  Status DoNext(Chunk* out) override {
    *out = next_ < chunks_.size() ? chunks_[next_++] : Chunk();
    return Status::Ok();
  }

 private:
  const std::vector<Chunk>& chunks_;
  size_t next_ = 0;
};

}  // namespace

std::shared_ptr<plan::Plan> PlanOf(const hidb::ScanRequest& request, GroupRun* run) {
  auto plan = std::make_shared<plan::Plan>();
  plan->root = TreeOf(request, run);
  sql::optimizer::MarkUnusedJoinColumns(*plan);
  return plan;
}

Result<OperatorPtr> MakeGivenRows(QueryState& query, const GivenRowsNode& node) {
  return std::make_unique<GivenRows>(query, node);
}

}  // namespace helios::exec
