#include "exec/internal/steps.h"

#include <utility>
#include <vector>

#include "base/check.h"
#include "exec/internal/parallel.h"
#include "exec/internal/scan.h"
#include "hidb/scan_columns.h"
#include "hidb/scan_steps.h"
#include "sql/plan/node.h"

namespace helios::exec {
namespace {

using expr::ExprPtr;
using hidb::StepExpr;
using plan::NodeKind;

// --- from a plan

class StepMaker {
 public:
  explicit StepMaker(QueryState& query) : query_(query), plan_(query.plan) {}

  Result<hidb::ScanStep> Make(const plan::Node& node) const {
    switch (node.kind) {
      case NodeKind::kJoin:
        return Make(static_cast<const plan::JoinNode&>(node));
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

 private:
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
    HELIOS_TRY(hidb::ScanRequest request, RequestOf(query_, ScanOf(right)));
    if (right.kind != NodeKind::kScan) {
      HELIOS_TRY(request.steps, StepsOf(query_, right));
    }
    step.right = std::make_shared<const hidb::ScanRequest>(std::move(request));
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
    return step;
  }

  QueryState& query_;
  const std::shared_ptr<const plan::Plan>& plan_;
};

// --- to a plan

ExprPtr Own(const StepExpr& expression) {
  return expression == nullptr ? nullptr : expression->Clone();
}
std::vector<ExprPtr> Own(const std::vector<StepExpr>& expressions) {
  std::vector<ExprPtr> own;
  own.reserve(expressions.size());
  for (const StepExpr& expression : expressions) own.push_back(Own(expression));
  return own;
}
std::vector<plan::SortKey> Own(const std::vector<hidb::StepSortKey>& keys) {
  std::vector<plan::SortKey> own;
  own.reserve(keys.size());
  for (const hidb::StepSortKey& key : keys) {
    own.push_back({Own(key.expression), key.order.descending, key.order.nulls_first});
  }
  return own;
}

plan::NodePtr NodeOf(const hidb::FilterStep& step) {
  auto node = std::make_unique<plan::FilterNode>();
  node->predicate = Own(step.condition);
  return node;
}
plan::NodePtr NodeOf(const hidb::ProjectStep& step) {
  auto node = std::make_unique<plan::ProjectNode>();
  node->expressions = Own(step.expressions);
  return node;
}
plan::NodePtr NodeOf(const hidb::AggregateStep& step) {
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
plan::NodePtr NodeOf(const hidb::SortStep& step) {
  auto node = std::make_unique<plan::SortNode>();
  node->keys = Own(step.keys);
  node->limit_hint = Own(step.row_count);
  return node;
}
plan::NodePtr NodeOf(const hidb::JoinStep& step) {
  auto node = std::make_unique<plan::JoinNode>();
  node->join_type = static_cast<plan::JoinType>(step.type);
  for (const hidb::JoinStep::Key& key : step.keys) {
    node->keys.push_back({Own(key.left), Own(key.right), key.null_safe});
  }
  node->condition = Own(step.condition);
  node->null_aware = step.null_aware;
  return node;
}
plan::NodePtr NodeOf(const hidb::LimitStep& step) {
  auto node = std::make_unique<plan::LimitNode>();
  node->limit = Own(step.row_count);
  node->offset = Own(step.offset);
  return node;
}

void GiveColumns(const std::vector<hidb::TypeForm>& columns, plan::Node* node) {
  for (const hidb::TypeForm& column : columns) {
    node->types.push_back(column.type);
    node->physicals.push_back(column.physical);
  }
}

plan::NodePtr ScanFor(std::shared_ptr<const hidb::ScanRequest> request, uint64_t read_row_count) {
  auto scan = std::make_unique<plan::ScanNode>();
  scan->layout = request->table;
  scan->columns = request->columns;
  scan->filter = request->filter;
  scan->limit = request->limit;
  scan->estimated_rows = static_cast<double>(read_row_count);
  // One stream at a time may ask the filters of operators that are elsewhere, or do steps.
  scan->ordered = !request->any_order || request->entries != nullptr || request->work != nullptr ||
                  request->steps != nullptr;
  scan->given = std::move(request);
  return scan;
}

// Lets the scan that feeds the left side leave out rows that the join would drop.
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

}  // namespace

const plan::ScanNode& ScanOf(const plan::Node& part) {
  const plan::Node* node = &part;
  while (node->kind != NodeKind::kScan) node = node->children[0].get();
  return static_cast<const plan::ScanNode&>(*node);
}

Result<std::shared_ptr<const hidb::ScanSteps>> StepsOf(QueryState& query, const plan::Node& top) {
  std::vector<const plan::Node*> nodes;
  for (const plan::Node* node = &top; node->kind != NodeKind::kScan;
       node = node->children[0].get()) {
    nodes.push_back(node);
  }
  auto steps = std::make_shared<hidb::ScanSteps>();
  const StepMaker maker(query);
  for (auto node = nodes.rbegin(); node != nodes.rend(); ++node) {
    HELIOS_TRY(hidb::ScanStep step, maker.Make(**node));
    steps->list.push_back(std::move(step));
  }
  steps->read_row_count = static_cast<uint64_t>(ScannedRows(query, ScanOf(top)));
  return std::shared_ptr<const hidb::ScanSteps>(std::move(steps));
}

std::shared_ptr<const plan::Plan> PlanOf(hidb::ScanRequest request) {
  const std::shared_ptr<const hidb::ScanSteps> steps = std::exchange(request.steps, nullptr);
  const auto parameter_count = static_cast<uint32_t>(request.context->parameters.size());
  const std::vector<hidb::TypeForm> columns = hidb::ColumnsOf(request);
  plan::NodePtr scan =
      ScanFor(std::make_shared<const hidb::ScanRequest>(std::move(request)), steps->read_row_count);
  GiveColumns(columns, scan.get());
  std::shared_ptr<plan::Plan> plan = PlanOver(std::move(scan), *steps);
  plan->statement_parameter_count = plan->slot_count = parameter_count;
  return plan;
}

std::shared_ptr<plan::Plan> PlanOver(plan::NodePtr source, const hidb::ScanSteps& steps) {
  auto plan = std::make_shared<plan::Plan>();
  std::vector<hidb::TypeForm> columns;
  columns.reserve(source->types.size());
  for (size_t i = 0; i < source->types.size(); ++i) {
    columns.push_back({source->types[i], source->physicals[i]});
  }
  plan->root = std::move(source);
  for (const hidb::ScanStep& step : steps.list) {
    plan::NodePtr node = std::visit([](const auto& one) { return NodeOf(one); }, step);
    columns = hidb::ColumnsBehind(step, std::move(columns));
    GiveColumns(columns, node.get());
    node->children.push_back(std::move(plan->root));
    if (const auto* join = std::get_if<hidb::JoinStep>(&step)) {
      node->children.push_back(ScanFor(join->right, /*read_row_count=*/0));
      GiveColumns(hidb::OutputOf(*join->right), node->children.back().get());
      SendKeys(static_cast<const plan::JoinNode&>(*node));
    }
    plan->root = std::move(node);
  }
  return plan;
}

}  // namespace helios::exec
