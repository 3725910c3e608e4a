#include "query/exec/internal/steps.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "common/base/check.h"
#include "query/exec/internal/parallel.h"
#include "query/exec/internal/scan.h"
#include "query/sql/plan/node.h"
#include "storage_api/scan_steps.h"
#include "storage_api/shards.h"
#include "storage_api/write_set.h"

namespace helios::exec {
namespace {

using expr::ExprPtr;
using hidb::StepExpr;
using plan::NodeKind;

// Whether a request begins with the node's rows.
bool IsLeaf(const plan::Node& node) { return node.kind == NodeKind::kScan || plan::IsSend(node); }

const plan::Node& LeafOf(const plan::Node& part) {
  return IsLeaf(part) ? part : LeafOf(*part.children[0]);
}

// Adds the leaves in the order of hidb::ListScans, each with whether the keys of `join` may drop
// its rows. Rows that go to other groups afterwards need keys that are those of all groups.
void AddLeaves(const plan::Node& node, const plan::JoinNode& join, bool may_drop,
               std::vector<std::pair<const plan::Node*, bool>>* leaves) {
  if (IsLeaf(node)) {
    leaves->emplace_back(&node, may_drop);
    return;
  }
  if (const plan::ExchangeNode* const exchange = plan::AsExchange(node)) {
    const plan::ExchangeNode* const right = plan::AsExchange(*join.children[1]);
    may_drop = may_drop && right != nullptr && right->keys.empty() &&
               std::ranges::includes(right->groups, exchange->senders);
  }
  for (const plan::NodePtr& child : node.children) AddLeaves(*child, join, may_drop, leaves);
}

void AddExchangeNodes(const plan::Node& node, std::vector<const plan::ExchangeNode*>* exchanges) {
  if (IsLeaf(node)) return;
  for (size_t i = node.children.size(); i > 0; --i) {
    AddExchangeNodes(*node.children[i - 1], exchanges);
  }
  if (const plan::ExchangeNode* const exchange = plan::AsExchange(node)) {
    exchanges->push_back(exchange);
  }
}

class StepMaker {
 public:
  // `sent` is null outside of a run.
  StepMaker(QueryState& query, const plan::Node& top, const SentRows* sent)
      : query_(query), plan_(query.plan), exchanges_(ListExchangeNodes(top)), sent_(sent) {}

  // What the nodes from the leaf up to `top` do.
  Result<std::shared_ptr<hidb::ScanSteps>> MakeSteps(const plan::Node& top) const {
    std::vector<const plan::Node*> nodes;
    const plan::Node* leaf = &top;
    for (; !IsLeaf(*leaf); leaf = leaf->children[0].get()) nodes.push_back(leaf);
    if (leaf->kind != NodeKind::kScan) nodes.push_back(leaf);
    auto steps = std::make_shared<hidb::ScanSteps>();
    for (size_t i = nodes.size(); i > 0; --i) {
      HELIOS_TRY(hidb::ScanStep step, Make(*nodes[i - 1]));
      steps->list.push_back(std::move(step));
    }
    if (leaf->kind == NodeKind::kScan) {
      steps->read_row_count = static_cast<uint64_t>(ScannedRows(query_, ScanOf(*leaf)));
    }
    return steps;
  }

  // The request for the leaf, with these steps if there are any.
  Result<hidb::ScanRequest> MakeRequest(const plan::Node& leaf,
                                        std::shared_ptr<hidb::ScanSteps> steps) const {
    if (leaf.kind != NodeKind::kScan) {
      hidb::ScanRequest request = hidb::RequestWithoutTable(std::move(steps));
      request.view = query_.StatementView();
      request.context = &query_.eval;
      return request;
    }
    HELIOS_TRY(hidb::ScanRequest request, RequestOf(query_, ScanOf(leaf)));
    if (!steps->list.empty()) request.steps = std::move(steps);
    return request;
  }

 private:
  Result<hidb::ScanStep> Make(const plan::Node& node) const {
    switch (node.kind) {
      case NodeKind::kJoin:
        return Make(static_cast<const plan::JoinNode&>(node));
      case NodeKind::kGather:
        return Make(*plan::AsExchange(node));
      case NodeKind::kFilter:
        return hidb::FilterStep{Share(static_cast<const plan::FilterNode&>(node).predicate)};
      case NodeKind::kProject:
        return hidb::ProjectStep{Share(static_cast<const plan::ProjectNode&>(node).expressions)};
      case NodeKind::kAggregate:
        return Make(static_cast<const plan::AggregateNode&>(node));
      case NodeKind::kSort: {
        const auto& sort = static_cast<const plan::SortNode&>(node);
        return hidb::SortStep{Share(sort.keys), Share(sort.limit_hint)};
      }
      default: {
        HELIOS_CHECK(node.kind == NodeKind::kLimit);
        const auto& limit = static_cast<const plan::LimitNode&>(node);
        return hidb::LimitStep{Share(limit.limit), Share(limit.offset)};
      }
    }
  }

  StepExpr Share(const ExprPtr& expression) const { return {plan_, expression.get()}; }
  std::vector<StepExpr> Share(const std::vector<ExprPtr>& expressions) const {
    std::vector<StepExpr> shared;
    shared.reserve(expressions.size());
    for (const ExprPtr& expression : expressions) shared.push_back(Share(expression));
    return shared;
  }
  std::vector<hidb::StepSortKey> Share(const std::vector<plan::SortKey>& keys) const {
    std::vector<hidb::StepSortKey> shared;
    shared.reserve(keys.size());
    for (const plan::SortKey& key : keys) {
      shared.push_back({Share(key.expression), {key.descending, key.nulls_first}});
    }
    return shared;
  }

  Result<hidb::ScanStep> Make(const plan::JoinNode& node) const {
    using Type = hidb::JoinStep::Type;
    static_assert(static_cast<int>(Type::kRightAnti) ==
                      static_cast<int>(plan::JoinType::kRightAnti) &&
                  static_cast<int>(Type::kMark) == static_cast<int>(plan::JoinType::kMark));
    hidb::JoinStep step;
    step.type = static_cast<Type>(node.join_type);
    for (const plan::JoinNode::Key& key : node.keys) {
      step.keys.push_back({Share(key.left), Share(key.right), key.null_safe});
    }
    step.condition = Share(node.condition);
    step.null_aware = node.null_aware;
    const plan::Node& right = *node.children[1];
    HELIOS_TRY(std::shared_ptr<hidb::ScanSteps> steps, MakeSteps(right));
    HELIOS_TRY(hidb::ScanRequest request, MakeRequest(LeafOf(right), std::move(steps)));
    step.right = std::make_shared<const hidb::ScanRequest>(std::move(request));
    std::vector<std::pair<const plan::Node*, bool>> leaves;
    AddLeaves(*node.children[0], node, /*may_drop=*/true, &leaves);
    for (uint32_t i = 0; i < leaves.size(); ++i) {
      const auto [leaf, may_drop] = leaves[i];
      if (leaf->kind != NodeKind::kScan || !may_drop) continue;
      for (const plan::ScanNode::JoinKeys& keys : ScanOf(*leaf).join_keys) {
        if (keys.join == &node) AddKeyUse(ScanOf(*leaf), i, keys, &step);
      }
    }
    return step;
  }

  void AddKeyUse(const plan::ScanNode& scan, uint32_t number, const plan::ScanNode::JoinKeys& keys,
                 hidb::JoinStep* join) const {
    hidb::JoinStep::KeyUse use{.scan = number, .columns = keys.columns};
    const bool fits = std::ranges::all_of(keys.columns, [&](const auto& pair) {
      const hidb::ColumnLayout& column = scan.layout->columns[scan.columns[pair.second]];
      return hidb::IsKeyOf(*join->keys[pair.first].right, {column.type, column.physical});
    });
    if (!fits) return;
    use.drops_rows = keys.drops_rows || keys.expects_lookup;
    // A request has only those of the transaction's writes that its own way of reading meets.
    const hidb::WriteSet* const writes = query_.context.writes;
    const bool lacks_writes = keys.index != nullptr && writes != nullptr &&
                              writes->Capture().buffer->HasWrites(keys.index->space);
    if (scan.bounds.empty() && !lacks_writes && query_.context.reads == nullptr) {
      // Each group looks for all keys, and would read only its own part of the table.
      const size_t group_count =
          scan.layout->shards == nullptr ? 1 : scan.layout->shards->Groups().size();
      use.lookup = keys.lookup;
      use.index = keys.index;
      use.lookup_keys_max = keys.lookup_keys_max / group_count;
      use.lookup_rows_max = keys.lookup_rows_max / group_count;
      if (!hidb::CanLookUp(*join, use, *scan.layout)) use.lookup.clear();
    }
    if (use.lookup.empty()) use.index = nullptr;
    if (use.drops_rows || !use.lookup.empty()) join->key_uses.push_back(std::move(use));
  }

  hidb::ScanStep Make(const plan::ExchangeNode& node) const {
    if (node.is_between_groups()) {
      const auto position = std::ranges::find(exchanges_, &node) - exchanges_.begin();
      return hidb::ExchangeStep{.number = static_cast<uint32_t>(position + 1),
                                .senders = node.senders,
                                .receivers = node.keys.empty() ? node.groups : node.shards,
                                .keys = Share(node.keys)};
    }
    hidb::RowsStep step{.chunks = sent_->at(&node), .receivers = node.groups};
    for (size_t i = 0; i < node.types.size(); ++i) {
      step.columns.push_back({node.types[i], PhysicalOf(node, i)});
    }
    return step;
  }

  hidb::AggregateStep Make(const plan::AggregateNode& node) const {
    hidb::AggregateStep step;
    step.groups = Share(node.groups);
    for (const plan::AggregateNode::Call& from : node.calls) {
      const size_t column = step.groups.size() + step.calls.size();
      hidb::AggregateStep::Call& call = step.calls.emplace_back();
      call.function = from.function;
      call.arguments = Share(from.arguments);
      call.order_by = Share(from.order_by);
      call.filter = Share(from.filter);
      call.distinct = from.distinct;
      call.direct_argument_count = from.direct_argument_count;
      call.type = from.type;
      call.physical = node.physicals[column];
    }
    step.grouping_sets = node.grouping_sets;
    step.determined_groups = node.determined_groups;
    step.grouping_calls = node.grouping_calls;
    step.follows_key = node.follows_key;
    return step;
  }

  QueryState& query_;
  const std::shared_ptr<const plan::Plan>& plan_;
  const std::vector<const plan::ExchangeNode*> exchanges_;
  const SentRows* const sent_;
};

// Leaves the columns that somebody reads, and NULL in the place of the others.
hidb::ProjectStep DropUnused(const plan::ExchangeNode& node) {
  hidb::ProjectStep step;
  for (uint32_t i = 0; i < node.types.size(); ++i) {
    ExprPtr column = std::make_unique<expr::ColumnExpr>(i, node.types[i]);
    if (node.IsUnused(i)) {
      Value null = Value::Null(node.types[i]);
      null.SetPhysical(PhysicalOf(node, i));
      column = std::make_unique<expr::ConstantExpr>(std::move(null));
    }
    column->physical = PhysicalOf(node, i);
    step.expressions.emplace_back(std::move(column));
  }
  return step;
}

}  // namespace

const plan::ScanNode& ScanOf(const plan::Node& part) {
  const plan::Node* node = &part;
  while (node->kind != NodeKind::kScan) node = node->children[0].get();
  return static_cast<const plan::ScanNode&>(*node);
}

Result<std::shared_ptr<const hidb::ScanSteps>> StepsOf(QueryState& query, const plan::Node& top) {
  HELIOS_TRY(std::shared_ptr<const hidb::ScanSteps> steps,
             StepMaker(query, top, /*sent=*/nullptr).MakeSteps(top));
  return steps;
}

std::vector<const plan::ExchangeNode*> ListExchangeNodes(const plan::Node& top) {
  std::vector<const plan::ExchangeNode*> exchanges;
  AddExchangeNodes(top, &exchanges);
  return exchanges;
}

Result<hidb::ScanRequest> RequestOfRun(QueryState& query, const plan::ExchangeNode& gather,
                                       const SentRows& sent) {
  const plan::Node& top = *gather.children[0];
  const StepMaker maker(query, top, &sent);
  HELIOS_TRY(std::shared_ptr<hidb::ScanSteps> steps, maker.MakeSteps(top));
  if (std::find(gather.is_unused.begin(), gather.is_unused.end(), true) != gather.is_unused.end()) {
    steps->list.emplace_back(DropUnused(gather));
  }
  steps->groups = gather.groups;
  return maker.MakeRequest(LeafOf(top), std::move(steps));
}

}  // namespace helios::exec
