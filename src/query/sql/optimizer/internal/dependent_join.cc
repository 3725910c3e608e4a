#include "query/sql/optimizer/internal/dependent_join.h"

#include <algorithm>

#include "common/expr/function_registry.h"
#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/passes.h"

namespace helios::sql::optimizer {

using expr::As;
using expr::ExprKind;
using expr::ExprPtr;
using plan::IdSet;
using plan::JoinType;
using plan::NodeKind;
using plan::NodePtr;

namespace {
bool IsComparison(const expr::Expr& expr) {
  if (expr.kind != ExprKind::kFunction) return false;
  const std::string& name = As<expr::FunctionExpr>(expr).operator_name;
  return name == "=" || name == "<>" || name == "<" || name == "<=" || name == ">" || name == ">=";
}
}  // namespace

bool DependentJoin::Depends(const plan::Node& node) const {
  return plan::Intersects(plan::OuterIds(node, context_.plan.subplans), outer_set_);
}

// --- whether

bool DependentJoin::IsWorthIt(plan::Node& input, const plan::Node& body, Estimator& estimator) {
  constexpr double kManyOuterRows = 20000;
  const IdSet columns = SetOf(input);
  outer_.clear();
  for (uint32_t id : plan::OuterIds(body, context_.plan.subplans)) {
    if (columns.contains(id)) outer_.push_back(id);
  }
  std::sort(outer_.begin(), outer_.end());
  outer_set_ = IdSet(outer_.begin(), outer_.end());
  const bool comparable = std::all_of(outer_.begin(), outer_.end(), [&](uint32_t id) {
    return expr::EqualityOperator(context_.columns[id].type.oid) != nullptr;
  });
  return !outer_.empty() && comparable && IsRepeatable(input) && IsRepeatable(body) &&
         UsesValuesAlike(body) &&
         (HasEquality(body, false) ||
          (ReadsFewRows(body, estimator) && estimator.Visit(input) >= kManyOuterRows));
}

// Of one table. To start the sub-select then takes longer than to compare a value with all rows.
bool DependentJoin::ReadsFewRows(const plan::Node& node, Estimator& estimator) const {
  constexpr double kFewRows = 500;
  if (node.kind == NodeKind::kScan)
    return estimator.TableRows(static_cast<const plan::ScanNode&>(node)) <= kFewRows;
  // Below a LIMIT all pairs would be sorted.
  return node.children.size() == 1 && node.kind != NodeKind::kLimit && HasRule(node) &&
         ReadsFewRows(*node.children[0], estimator);
}

// The outer rows are all read before the first is handed on, and the sub-select runs another number
// of times: neither may be noticed.
bool DependentJoin::IsRepeatable(const plan::Node& node) const {
  // System tables make their rows by what is asked for, and are small.
  if (node.kind == NodeKind::kLockRows || node.kind == NodeKind::kSystemScan) return false;
  bool is_repeatable = true;
  plan::ForEachExpr(node, [&](const expr::Expr& root) {
    is_repeatable = is_repeatable && !expr::ContainsVolatile(root);
    expr::Walk(root, [&](const expr::Expr& expr) {
      if (expr.kind != ExprKind::kSubplan || !is_repeatable) return is_repeatable;
      const NodePtr& subplan = context_.plan.subplans[As<expr::SubplanExpr>(expr).subplan];
      is_repeatable = subplan != nullptr && IsRepeatable(*subplan);
      return is_repeatable;
    });
  });
  return is_repeatable && std::all_of(node.children.begin(), node.children.end(),
                                      [&](const NodePtr& child) { return IsRepeatable(*child); });
}

// One outer value stands for all that are equal to it, so those that can be told apart may only be
// compared. And sub-selects below may not use outer values: copies of an expression share their
// sub-select, which can have one domain only.
bool DependentJoin::UsesValuesAlike(const plan::Node& body) const {
  bool alike = true;
  plan::ForEachExpr(body, [&](const expr::Expr& root) {
    const auto is_other = [&](const expr::Expr& expr) {
      return expr.kind == ExprKind::kColumn &&
             outer_set_.contains(As<expr::ColumnExpr>(expr).index) &&
             !AreEqualValuesAlike(expr.type.oid);
    };
    alike = alike && !is_other(root);
    expr::Walk(root, [&](const expr::Expr& expr) {
      if (expr.kind == ExprKind::kSubplan) {
        alike = alike && !Depends(*context_.plan.subplans[As<expr::SubplanExpr>(expr).subplan]);
      }
      const bool compares = IsComparison(expr);
      for (const ExprPtr& child : expr.children) alike = alike && (compares || !is_other(*child));
      return alike;
    });
  });
  return alike && std::all_of(body.children.begin(), body.children.end(),
                              [&](const NodePtr& child) { return UsesValuesAlike(*child); });
}

bool DependentJoin::HasEquality(const plan::Node& node, bool below_limit) const {
  if (!Depends(node) || !HasRule(node)) return false;
  const expr::Expr* condition = nullptr;
  if (node.kind == NodeKind::kFilter) {
    condition = static_cast<const plan::FilterNode&>(node).predicate.get();
  } else if (node.kind == NodeKind::kJoin) {
    condition = static_cast<const plan::JoinNode&>(node).condition.get();
  } else if (node.kind == NodeKind::kScan) {
    condition = static_cast<const plan::ScanNode&>(node).filter.get();
  }
  if (condition != nullptr) {
    for (const ExprPtr& conjunct : plan::SplitAnd(condition->Clone())) {
      if (IsEqualityWithOuter(*conjunct, below_limit)) return true;
    }
  }
  const bool limited = below_limit || node.kind == NodeKind::kLimit;
  return std::any_of(node.children.begin(), node.children.end(),
                     [&](const NodePtr& child) { return HasEquality(*child, limited); });
}

bool DependentJoin::IsEqualityWithOuter(const expr::Expr& conjunct, bool below_limit) const {
  if (!IsEquality(conjunct) || conjunct.children[0]->type.oid != conjunct.children[1]->type.oid) {
    return false;
  }
  for (const size_t side : {0, 1}) {
    IdSet outer, inner;
    plan::CollectIds(*conjunct.children[side], {}, &outer);
    plan::CollectIds(*conjunct.children[1 - side], {}, &inner);
    if (outer.empty() || inner.empty() || !plan::IsSubset(outer, outer_set_) ||
        plan::Intersects(inner, outer_set_)) {
      continue;
    }
    // An index finds the first rows of one value without the others.
    return !below_limit || !lookup_.LeadsIndex(*conjunct.children[1 - side]);
  }
  return false;
}

bool DependentJoin::HasRule(const plan::Node& node) const {
  switch (node.kind) {
    case NodeKind::kFilter:
    case NodeKind::kProject:
    case NodeKind::kSort:
    case NodeKind::kWindow:
    case NodeKind::kSetOperation:
      return true;
    case NodeKind::kScan:
      return static_cast<const plan::ScanNode&>(node).filter != nullptr;
    case NodeKind::kAggregate: {
      const auto& aggregate = static_cast<const plan::AggregateNode&>(node);
      // An empty set gives a row for no rows, beside those of the other sets.
      const auto& sets = aggregate.grouping_sets;
      return std::none_of(sets.begin(), sets.end(), [](const auto& set) { return set.empty(); }) &&
             (!aggregate.groups.empty() || IsKnownOverNoRows(aggregate));
    }
    case NodeKind::kJoin:
      return HasRuleForJoin(static_cast<const plan::JoinNode&>(node));
    case NodeKind::kLimit:
      return HasRuleForLimit(static_cast<const plan::LimitNode&>(node));
    case NodeKind::kDistinctOn:
      return node.children[0]->kind == NodeKind::kSort;
    default:
      return false;
  }
}

bool DependentJoin::HasRuleForJoin(const plan::JoinNode& join) const {
  switch (join.join_type) {
    case JoinType::kRight:
    case JoinType::kFull:
      return false;
    default:
      // The values of the domain are no part of what NOT IN compares.
      return !join.null_aware || !Depends(*join.children[1]);
  }
}

// The order below a LIMIT is that of the sort which stands there, with nothing but projections in
// between.
bool DependentJoin::HasRuleForLimit(const plan::LimitNode& limit) {
  const auto is_count = [](const ExprPtr& expr) { return IntegerOf(expr).value_or(-1) >= 0; };
  if (limit.with_ties || (limit.limit != nullptr && !is_count(limit.limit)) ||
      (limit.offset != nullptr && !is_count(limit.offset))) {
    return false;
  }
  const plan::Node* node = limit.children[0].get();
  while (node->kind == NodeKind::kProject) node = node->children[0].get();
  if (node->kind == NodeKind::kSort) return true;
  for (; !node->children.empty(); node = node->children[0].get()) {
    if (node->kind == NodeKind::kSort) return false;
    if (node->kind == NodeKind::kJoin || node->kind == NodeKind::kAggregate) break;
  }
  return true;
}

// --- how

void DependentJoin::Unnest(NodePtr* input, NodePtr* body, std::vector<ExprPtr>* conjuncts) {
  const uint32_t rows_cte = context_.plan.cte_count++;
  domain_cte_ = context_.plan.cte_count++;
  const auto read = [&](std::vector<uint32_t> ids, std::string name) {
    auto scan = std::make_unique<plan::CteScanNode>();
    scan->cte = rows_cte;
    scan->name = std::move(name);
    scan->ids = std::move(ids);
    return scan;
  };
  // The different values, out of the same rows.
  std::vector<uint32_t> copies;
  plan::IdMap copy_of;
  for (uint32_t id : (*input)->ids) {
    copies.push_back(AddColumnLike(context_, id));
    copy_of[id] = copies.back();
  }
  auto domain = std::make_unique<plan::AggregateNode>();
  std::vector<uint32_t> set;
  for (uint32_t id : outer_) {
    set.push_back(static_cast<uint32_t>(set.size()));
    domain->groups.push_back(ColumnOf(context_, copy_of.at(id)));
    domain->ids.push_back(AddColumnLike(context_, id));
  }
  domain->grouping_sets.push_back(std::move(set));
  domain->children.push_back(read(std::move(copies), "outer_rows"));

  with_ = std::make_unique<plan::WithCteNode>();
  with_->first_cte = rows_cte;
  with_->cte_indexes = {rows_cte, domain_cte_};
  with_->materialize = {true, true};
  with_->always_run = {false, false};
  const std::vector<uint32_t> ids = (*input)->ids;
  // Readers know the columns by position, and later passes may turn the input's around.
  auto rows = std::make_unique<plan::ProjectNode>();
  rows->shape_only = true;
  rows->ids = ids;
  rows->children.push_back(std::move(*input));
  with_->children.push_back(nullptr);
  with_->children.push_back(std::move(rows));
  with_->children.push_back(std::move(domain));
  *input = read(ids, "outer_rows");

  const Domain found = Sink(*body);
  for (uint32_t id : outer_) conjuncts->push_back(SameValue(context_, id, found.at(id)));
}

NodePtr DependentJoin::Finish(NodePtr node) {
  with_->ids = node->ids;
  with_->children[0] = std::move(node);
  return std::move(with_);
}

NodePtr DependentJoin::ReadDomain(Domain* domain) {
  auto scan = std::make_unique<plan::CteScanNode>();
  scan->cte = domain_cte_;
  scan->name = "outer_values";
  for (uint32_t id : outer_) {
    scan->ids.push_back(AddColumnLike(context_, id));
    (*domain)[id] = scan->ids.back();
  }
  return scan;
}

void DependentJoin::Rename(plan::Node& node, const Domain& domain) {
  plan::ForEachExpr(node,
                    [&](ExprPtr& expr) { plan::RenameIds(*expr, domain, context_.plan.subplans); });
}

std::vector<ExprPtr> DependentJoin::Agree(const Domain& a, const Domain& b) const {
  std::vector<ExprPtr> conjuncts;
  for (uint32_t id : outer_) conjuncts.push_back(SameValue(context_, a.at(id), b.at(id)));
  return conjuncts;
}

DependentJoin::Domain DependentJoin::JoinDomain(NodePtr& node) {
  Domain domain;
  NodePtr values = ReadDomain(&domain);
  plan::RenameIds(*node, domain, context_.plan.subplans);
  node = MakeJoin(JoinType::kInner, std::move(values), std::move(node), {});
  return domain;
}

DependentJoin::Domain DependentJoin::Sink(NodePtr& node) {
  if (!Depends(*node) || !HasRule(*node)) return JoinDomain(node);
  switch (node->kind) {
    case NodeKind::kProject:
      return SinkProject(static_cast<plan::ProjectNode&>(*node));
    case NodeKind::kAggregate:
      return SinkAggregate(node);
    case NodeKind::kJoin:
      return SinkJoin(static_cast<plan::JoinNode&>(*node));
    case NodeKind::kWindow:
      return SinkWindow(static_cast<plan::WindowNode&>(*node));
    case NodeKind::kDistinctOn:
      return SinkDistinctOn(static_cast<plan::DistinctOnNode&>(*node));
    case NodeKind::kSetOperation:
      return SinkSetOperation(static_cast<plan::SetOperationNode&>(*node));
    case NodeKind::kLimit:
      return SinkLimit(node);
    case NodeKind::kScan: {
      ExprPtr filter = std::exchange(static_cast<plan::ScanNode&>(*node).filter, nullptr)->Clone();
      node = plan::MakeFilter(std::move(node), std::move(filter));
      return Sink(node);
    }
    default: {  // A filter or a sort.
      Domain domain = Sink(node->children[0]);
      Rename(*node, domain);
      node->ids = node->children[0]->ids;
      return domain;
    }
  }
}

DependentJoin::Domain DependentJoin::SinkProject(plan::ProjectNode& project) {
  Domain domain = Sink(project.children[0]);
  Rename(project, domain);
  for (uint32_t id : outer_) {
    project.ids.push_back(domain.at(id));
    if (!project.shape_only) project.expressions.push_back(ColumnOf(context_, domain.at(id)));
  }
  return domain;
}

DependentJoin::Domain DependentJoin::SinkAggregate(NodePtr& node) {
  auto& aggregate = static_cast<plan::AggregateNode&>(*node);
  const Domain below = Sink(aggregate.children[0]);
  Rename(aggregate, below);
  const bool has_groups = !aggregate.groups.empty();
  Domain domain;
  std::vector<uint32_t> ids, keys;
  for (uint32_t id : outer_) {
    domain[id] = AddColumnLike(context_, id);
    ids.push_back(domain[id]);
    keys.push_back(static_cast<uint32_t>(aggregate.groups.size()));
    aggregate.groups.push_back(ColumnOf(context_, below.at(id)));
  }
  const auto behind_groups = static_cast<ptrdiff_t>(aggregate.groups.size() - outer_.size());
  aggregate.ids.insert(aggregate.ids.begin() + behind_groups, ids.begin(), ids.end());
  if (aggregate.grouping_sets.empty()) {
    std::vector<uint32_t>& all = aggregate.grouping_sets.emplace_back();
    for (uint32_t i = 0; i < keys[0]; ++i) all.push_back(i);
  }
  for (std::vector<uint32_t>& set : aggregate.grouping_sets) {
    set.insert(set.end(), keys.begin(), keys.end());
  }
  return has_groups ? domain : AddEmptyGroups(node, domain);
}

DependentJoin::Domain DependentJoin::AddEmptyGroups(NodePtr& node, const Domain& domain) {
  auto& aggregate = static_cast<plan::AggregateNode&>(*node);
  Domain all;
  NodePtr values = ReadDomain(&all);
  auto project = std::make_unique<plan::ProjectNode>();
  for (uint32_t id : outer_) {
    project->ids.push_back(all.at(id));
    project->expressions.push_back(ColumnOf(context_, all.at(id)));
  }
  for (size_t i = 0; i < aggregate.calls.size(); ++i) {
    uint32_t& id = aggregate.ids[aggregate.groups.size() + i];
    project->ids.push_back(id);
    id = AddColumnLike(context_, id);
    project->expressions.push_back(
        OrOverNoRows(ColumnOf(context_, id), *aggregate.calls[i].function));
  }
  project->children.push_back(
      MakeJoin(JoinType::kLeft, std::move(values), std::move(node), Agree(all, domain)));
  node = std::move(project);
  return all;
}

DependentJoin::Domain DependentJoin::SinkJoin(plan::JoinNode& join) {
  const bool on_right = Depends(*join.children[1]);
  const bool right_only =
      join.join_type == JoinType::kInner && on_right && !Depends(*join.children[0]) &&
      !plan::Intersects(plan::OuterIds(*join.children[1], context_.plan.subplans),
                        SetOf(*join.children[0]));
  std::vector<ExprPtr> conjuncts = plan::SplitAnd(std::move(join.condition));
  Domain domain = Sink(join.children[right_only ? 1 : 0]);
  if (on_right && !right_only) {
    for (ExprPtr& conjunct : Agree(domain, Sink(join.children[1]))) {
      conjuncts.push_back(std::move(conjunct));
    }
  }
  join.condition = plan::JoinAnd(std::move(conjuncts));
  Rename(join, domain);
  RefreshJoinIds(join);
  return domain;
}

DependentJoin::Domain DependentJoin::SinkWindow(plan::WindowNode& window) {
  Domain domain = Sink(window.children[0]);
  Rename(window, domain);
  for (uint32_t id : outer_) window.partition_by.push_back(ColumnOf(context_, domain.at(id)));
  std::vector<uint32_t> ids = window.children[0]->ids;
  ids.insert(ids.end(), window.ids.end() - static_cast<ptrdiff_t>(window.calls.size()),
             window.ids.end());
  window.ids = std::move(ids);
  return domain;
}

DependentJoin::Domain DependentJoin::SinkDistinctOn(plan::DistinctOnNode& distinct) {
  Domain domain = Sink(distinct.children[0]);
  Rename(distinct, domain);
  std::vector<plan::SortKey> order;
  for (uint32_t id : outer_) {
    order.push_back({ColumnOf(context_, domain.at(id)), false, false});
    distinct.keys.push_back(ColumnOf(context_, domain.at(id)));
  }
  auto& sort = static_cast<plan::SortNode&>(*distinct.children[0]);
  for (plan::SortKey& key : sort.keys) order.push_back(std::move(key));
  sort.keys = std::move(order);
  distinct.ids = sort.ids;
  return domain;
}

DependentJoin::Domain DependentJoin::SinkSetOperation(plan::SetOperationNode& node) {
  for (NodePtr& child : node.children) {
    auto shape = std::make_unique<plan::ProjectNode>();
    shape->shape_only = true;
    shape->ids = child->ids;
    const Domain domain = Sink(child);
    for (uint32_t id : outer_) shape->ids.push_back(domain.at(id));
    shape->children.push_back(std::move(child));
    child = std::move(shape);
  }
  Domain domain;
  for (uint32_t id : outer_) {
    domain[id] = AddColumnLike(context_, id);
    node.ids.push_back(domain[id]);
  }
  return domain;
}

// LIMIT n becomes a window that numbers the rows, and a filter on the numbers.
DependentJoin::Domain DependentJoin::SinkLimit(NodePtr& node) {
  auto& limit = static_cast<plan::LimitNode&>(*node);
  NodePtr* slot = &limit.children[0];
  while ((*slot)->kind == NodeKind::kProject) slot = &(*slot)->children[0];
  auto window = std::make_unique<plan::WindowNode>();
  if ((*slot)->kind == NodeKind::kSort) {
    window->order_by = std::move(static_cast<plan::SortNode&>(**slot).keys);
    NodePtr below = std::move((*slot)->children[0]);
    *slot = std::move(below);
  }
  plan::ColumnRecord record;
  record.name = "row_number";
  record.type = {type_oid::kInt8};
  record.physical = PhysicalType::kInt64;
  const uint32_t number = context_.columns.Add(std::move(record));
  plan::WindowNode::Call& call = window->calls.emplace_back();
  call.window = expr::WindowFunctionsNamed("row_number")[0];
  call.type = {type_oid::kInt8};
  window->ids = (*slot)->ids;
  window->ids.push_back(number);
  window->children.push_back(std::move(*slot));
  const int64_t skipped = IntegerOf(limit.offset).value_or(0);
  const auto compare = [&](std::string_view name, int64_t bound) {
    return CallOperator(name, ColumnOf(context_, number),
                        std::make_unique<expr::ConstantExpr>(Value::Int8(bound)));
  };
  std::vector<ExprPtr> wanted;
  wanted.push_back(compare(">", skipped));
  if (const auto rows = IntegerOf(limit.limit); rows && *rows <= INT64_MAX - skipped) {
    wanted.push_back(compare("<=", skipped + *rows));
  }
  *slot = plan::MakeFilter(std::move(window), plan::JoinAnd(std::move(wanted)));
  NodePtr rest = std::move(limit.children[0]);
  node = std::move(rest);
  return Sink(node);
}

}  // namespace helios::sql::optimizer
