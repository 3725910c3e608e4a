#include "query/sql/optimizer/internal/tree_copy.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "query/sql/plan/estimate_node.h"
#include "query/sql/plan/partition_scan_node.h"
#include "query/sql/plan/walk.h"
#include "query/sql/plan/write_nodes.h"

namespace helios::sql::optimizer {
namespace {

using expr::As;
using expr::ExprKind;
using expr::ExprPtr;
using plan::NodeKind;
using plan::NodePtr;

constexpr size_t kCopiedNodesMax = 300;

ExprPtr CopyOf(const ExprPtr& value) { return value == nullptr ? nullptr : value->Clone(); }

std::vector<ExprPtr> CopyOf(const std::vector<ExprPtr>& values) {
  std::vector<ExprPtr> copies;
  copies.reserve(values.size());
  for (const ExprPtr& value : values) copies.push_back(value->Clone());
  return copies;
}

void CopyFields(const plan::ScanNode& from, plan::ScanNode& to) {
  to.table = from.table;
  to.table_name = from.table_name;
  to.alias = from.alias;
  to.index_name = from.index_name;
  to.layout = from.layout;
  to.index = from.index;
  to.columns = from.columns;
  to.with_writer = from.with_writer;
  to.with_row_key = from.with_row_key;
  to.filter = from.filter;
  to.reverse = from.reverse;
  to.ordered = from.ordered;
  to.path_cost = from.path_cost;
  to.bound_selectivity = from.bound_selectivity;
  for (const auto& bound : from.bounds) to.bounds.push_back(bound.Clone());
  for (const auto& bound : from.skip_bounds) to.skip_bounds.push_back(bound.Clone());
}

void CopyFields(const plan::ValuesNode& from, plan::ValuesNode& to) {
  for (const std::vector<ExprPtr>& row : from.rows) to.rows.push_back(CopyOf(row));
}

void CopyFields(const plan::TableFunctionNode& from, plan::TableFunctionNode& to) {
  for (const auto& call : from.calls) {
    to.calls.push_back({call.function, CopyOf(call.scalar), CopyOf(call.arguments),
                        call.column_types, call.expand_record});
  }
  to.with_ordinality = from.with_ordinality;
}

void CopyFields(const plan::FilterNode& from, plan::FilterNode& to) {
  to.predicate = CopyOf(from.predicate);
  to.once = from.once;
  to.is_barrier = from.is_barrier;
}

void CopyFields(const plan::ProjectNode& from, plan::ProjectNode& to) {
  to.expressions = CopyOf(from.expressions);
  to.shape_only = from.shape_only;
}

void CopyFields(const plan::ProjectSetNode& from, plan::ProjectSetNode& to) {
  for (const auto& item : from.items) {
    to.items.push_back(
        {CopyOf(item.scalar), item.function, CopyOf(item.arguments), item.column_types});
  }
}

void CopyFields(const plan::AggregateNode& from, plan::AggregateNode& to) {
  to.groups = CopyOf(from.groups);
  for (const auto& call : from.calls) {
    to.calls.push_back({call.function, CopyOf(call.arguments), CopyKeys(call.order_by),
                        CopyOf(call.filter), call.distinct, call.direct_argument_count, call.type,
                        call.has_distinct_key});
  }
  to.grouping_sets = from.grouping_sets;
  to.grouping_calls = from.grouping_calls;
  to.presorted = from.presorted;
}

void CopyFields(const plan::JoinNode& from, plan::JoinNode& to) {
  to.join_type = from.join_type;
  for (const auto& key : from.keys)
    to.keys.push_back({CopyOf(key.left), CopyOf(key.right), key.null_safe});
  to.condition = CopyOf(from.condition);
  to.null_aware = from.null_aware;
  to.keeps_order = from.keeps_order;
  to.hoists_values = from.hoists_values;
}

void CopyFields(const plan::SortNode& from, plan::SortNode& to) {
  to.keys = CopyKeys(from.keys);
  to.presorted_count = from.presorted_count;
}

void CopyFields(const plan::LimitNode& from, plan::LimitNode& to) {
  to.limit = CopyOf(from.limit);
  to.offset = CopyOf(from.offset);
  to.with_ties = from.with_ties;
  to.tie_keys = CopyKeys(from.tie_keys);
}

void CopyFields(const plan::DistinctOnNode& from, plan::DistinctOnNode& to) {
  to.keys = CopyOf(from.keys);
}

void CopyFields(const plan::SetOperationNode& from, plan::SetOperationNode& to) {
  to.operation = from.operation;
  to.merge_keys = CopyKeys(from.merge_keys);
}

void CopyFields(const plan::WindowNode& from, plan::WindowNode& to) {
  to.partition_by = CopyOf(from.partition_by);
  to.presorted = from.presorted;
  to.order_by = CopyKeys(from.order_by);
  for (const auto& call : from.calls) {
    const plan::WindowFrame& frame = call.frame;
    to.calls.push_back({call.window,
                        call.aggregate,
                        CopyOf(call.arguments),
                        CopyOf(call.filter),
                        call.type,
                        {frame.mode, frame.start, frame.end, CopyOf(frame.start_offset),
                         CopyOf(frame.end_offset), frame.minus, frame.plus, frame.exclude}});
  }
}

void CopyFields(const plan::LockRowsNode& from, plan::LockRowsNode& to) {
  to.targets = from.targets;
}

void CopyFields(const plan::FallbackNode& from, plan::FallbackNode& to) {
  to.work_max = from.work_max;
  to.locks_rows = from.locks_rows;
}

template <typename Kind>
NodePtr CopyAs(const plan::Node& node) {
  auto copy = std::make_unique<Kind>();
  CopyFields(static_cast<const Kind&>(node), *copy);
  return copy;
}

using Copier = NodePtr (*)(const plan::Node&);

// Null: such a node is not copied.
Copier CopierOf(const plan::Node& node) {
  switch (node.kind) {
    case NodeKind::kScan:
      return CopyAs<plan::ScanNode>;
    case NodeKind::kValues:
      return CopyAs<plan::ValuesNode>;
    case NodeKind::kFilter:
      return CopyAs<plan::FilterNode>;
    case NodeKind::kProject:
      return CopyAs<plan::ProjectNode>;
    case NodeKind::kProjectSet:
      return CopyAs<plan::ProjectSetNode>;
    case NodeKind::kJoin:
      return CopyAs<plan::JoinNode>;
    case NodeKind::kSort:
      return CopyAs<plan::SortNode>;
    case NodeKind::kLimit:
      return CopyAs<plan::LimitNode>;
    case NodeKind::kDistinctOn:
      return CopyAs<plan::DistinctOnNode>;
    case NodeKind::kSetOperation:
      return CopyAs<plan::SetOperationNode>;
    case NodeKind::kWindow:
      return CopyAs<plan::WindowNode>;
    case NodeKind::kLockRows:
      return CopyAs<plan::LockRowsNode>;
    case NodeKind::kFallback:
      return CopyAs<plan::FallbackNode>;
    case NodeKind::kTableFunction:
      return plan::AsEstimate(node) == nullptr ? CopyAs<plan::TableFunctionNode> : nullptr;
    case NodeKind::kAggregate:
      return static_cast<const plan::AggregateNode&>(node).phase ==
                     plan::AggregateNode::Phase::kWhole
                 ? CopyAs<plan::AggregateNode>
                 : nullptr;
    default:
      return nullptr;
  }
}

bool IsForeignScan(const plan::Node& node, const PassContext& context) {
  if (node.kind != NodeKind::kScan || !context.plan.uses_foreign_tables) return false;
  return static_cast<const plan::ScanNode&>(node).layout->space == 0;
}

}  // namespace

void ForEachSubplan(const plan::Node& node,
                    const std::function<void(const expr::SubplanExpr&)>& visit) {
  plan::ForEachExpr(node, [&](const expr::Expr& root) {
    expr::Walk(root, [&](const expr::Expr& part) {
      if (part.kind == ExprKind::kSubplan) visit(As<expr::SubplanExpr>(part));
      return true;
    });
  });
}

bool HasNode(const plan::Node& tree, const plan::Plan& plan,
             const std::function<bool(const plan::Node&)>& test) {
  bool is_found = test(tree);
  const auto search = [&](const NodePtr& part) {
    is_found = is_found || (part != nullptr && HasNode(*part, plan, test));
  };
  if (!plan.subplans.empty()) {
    ForEachSubplan(tree, [&](const expr::SubplanExpr& one) { search(plan.subplans[one.subplan]); });
  }
  std::ranges::for_each(tree.children, search);
  return is_found;
}

bool CanCopy(const plan::Node& tree, const PassContext& context) {
  size_t count = 0;
  return !HasNode(tree, context.plan, [&](const plan::Node& node) {
    return CopierOf(node) == nullptr || IsForeignScan(node, context) || ++count > kCopiedNodesMax;
  });
}

std::vector<plan::SortKey> CopyKeys(const std::vector<plan::SortKey>& keys) {
  std::vector<plan::SortKey> copies;
  copies.reserve(keys.size());
  for (const plan::SortKey& key : keys)
    copies.push_back({key.expression->Clone(), key.descending, key.nulls_first});
  return copies;
}

NodePtr CopyNode(const plan::Node& node) {
  const Copier copier = CopierOf(node);
  HELIOS_CHECK(copier != nullptr);
  NodePtr copy = copier(node);
  copy->ids = node.ids;
  copy->estimated_rows = node.estimated_rows;
  copy->is_pipelined = node.is_pipelined;
  return copy;
}

NodePtr CopyTree(const plan::Node& tree) {
  NodePtr copy = CopyNode(tree);
  for (const NodePtr& child : tree.children) copy->children.push_back(CopyTree(*child));
  return copy;
}

void CopySubplans(plan::Node& tree, plan::Plan& plan) {
  if (plan.subplans.empty()) return;
  plan::ForEachExpr(tree, [&](ExprPtr& root) {
    root = expr::Rewrite(std::move(root), [&](ExprPtr part) {
      if (part->kind != ExprKind::kSubplan) return part;
      uint32_t& number = As<expr::SubplanExpr>(*part).subplan;
      NodePtr body = CopyTree(*plan.subplans[number]);
      CopySubplans(*body, plan);
      number = static_cast<uint32_t>(plan.subplans.size());
      plan.subplans.push_back(std::move(body));
      return part;
    });
  });
  for (const NodePtr& child : tree.children) CopySubplans(*child, plan);
}

std::vector<uint32_t> OutputIds(const plan::Node& node) {
  size_t own_count = 0;
  std::vector<uint32_t> right;
  switch (node.kind) {
    case NodeKind::kJoin: {
      const plan::JoinType type = static_cast<const plan::JoinNode&>(node).join_type;
      if (type == plan::JoinType::kMark) {
        own_count = 1;
      } else if (type != plan::JoinType::kSemi && type != plan::JoinType::kAnti) {
        right = OutputIds(*node.children[1]);
      }
      break;
    }
    case NodeKind::kWindow:
      own_count = static_cast<const plan::WindowNode&>(node).calls.size();
      break;
    case NodeKind::kFilter:
    case NodeKind::kSort:
    case NodeKind::kLimit:
    case NodeKind::kDistinctOn:
    case NodeKind::kLockRows:
    case NodeKind::kWithCte:
      break;
    default:
      return node.ids;
  }
  std::vector<uint32_t> ids = OutputIds(*node.children[0]);
  ids.insert(ids.end(), right.begin(), right.end());
  ids.insert(ids.end(), node.ids.end() - static_cast<ptrdiff_t>(own_count), node.ids.end());
  return ids;
}

NodePtr WithShape(NodePtr node, std::vector<uint32_t> ids) {
  auto shape = std::make_unique<plan::ProjectNode>();
  shape->shape_only = true;
  shape->ids = std::move(ids);
  shape->estimated_rows = node->estimated_rows;
  shape->children.push_back(std::move(node));
  return shape;
}

}  // namespace helios::sql::optimizer
