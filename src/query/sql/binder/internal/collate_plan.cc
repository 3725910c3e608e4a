// Collations of plans: from the scans up, each node with the columns that the nodes below it give.
#include <algorithm>

#include "common/base/stack.h"
#include "query/sql/binder/internal/collations.h"
#include "query/sql/plan/walk.h"
#include "query/sql/resolve/expr_rules.h"

namespace helios::sql::binder {

namespace {
using expr::As;
using expr::ExprKind;
using plan::NodeKind;
using Strength = Collated::Strength;

Error NotSupported(std::string_view what, const catalog::Collation& collation) {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("{} is not supported under the nondeterministic collation \"{}\"", what,
               collation.name);
}
}  // namespace

Status ApplyCollations(BindContext& context) {
  return context.has_collate() ? CollationPass(context).Run() : Status::Ok();
}

Result<Collated> ApplyCollations(BindContext& context, const catalog::Table* table, ExprPtr* expr) {
  return CollationPass(context, table).Visit(expr);
}

Status CollationPass::Run() {
  HELIOS_TRY(VisitNode(context_.plan().root));
  // Marks go everywhere, also where nothing looks at the value.
  for (size_t i = 0; i < context_.subplans().size(); ++i) {
    visited_.resize(context_.subplans().size(), false);
    if (visited_[i] || context_.subplans()[i] == nullptr) continue;
    visited_[i] = true;
    HELIOS_TRY(VisitNode(context_.subplans()[i]));
  }
  return Status::Ok();
}

void CollationPass::Note(uint32_t id, const Collated& collated) { known_[id] = collated; }

void CollationPass::Copy(const std::vector<uint32_t>& from, const std::vector<uint32_t>& to) {
  for (size_t i = 0; i < from.size() && i < to.size(); ++i) {
    const Result<Collated> collated = OfColumn(from[i], -1);
    if (collated.ok()) Note(to[i], *collated);
  }
}

Status CollationPass::VisitExpressions(plan::Node& node) {
  Status status;
  plan::ForEachExpr(node, [&](ExprPtr& expr) {
    if (status.ok()) status = Visit(&expr).status();
  });
  return status;
}

Status CollationPass::VisitNode(NodePtr& node) {
  HELIOS_TRY(CheckStack());
  if (node->kind == NodeKind::kWithCte) return VisitWith(static_cast<plan::WithCteNode&>(*node));
  if (node->kind == NodeKind::kRecursiveUnion) {
    return VisitRecursive(static_cast<plan::RecursiveUnionNode&>(*node));
  }
  for (NodePtr& child : node->children) HELIOS_TRY(VisitNode(child));
  switch (node->kind) {
    case NodeKind::kProject: {
      auto& project = static_cast<plan::ProjectNode&>(*node);
      for (size_t i = 0; i < project.expressions.size(); ++i) {
        const ExprPtr& value = project.expressions[i];
        const bool is_same = value->kind == ExprKind::kColumn &&
                             As<expr::ColumnExpr>(*value).index == project.ids[i];
        if (is_same) continue;
        HELIOS_TRY(const Collated collated, Visit(&project.expressions[i]));
        Note(project.ids[i], collated);
      }
      return Status::Ok();
    }
    case NodeKind::kProjectSet:
      return VisitSets(static_cast<plan::ProjectSetNode&>(*node));
    case NodeKind::kValues:
      return VisitRows(static_cast<plan::ValuesNode&>(*node));
    case NodeKind::kTableFunction:
      return VisitFunctions(static_cast<plan::TableFunctionNode&>(*node));
    case NodeKind::kSort:
      return VisitSortKeys(&static_cast<plan::SortNode&>(*node).keys);
    case NodeKind::kLimit: {
      auto& limit = static_cast<plan::LimitNode&>(*node);
      for (ExprPtr* count : {&limit.limit, &limit.offset}) {
        if (*count != nullptr) HELIOS_TRY(Visit(count));
      }
      return VisitSortKeys(&limit.tie_keys);
    }
    case NodeKind::kDistinctOn:
      return VisitEqualKeys(&static_cast<plan::DistinctOnNode&>(*node).keys);
    case NodeKind::kAggregate:
      return VisitAggregate(node);
    case NodeKind::kWindow:
      return VisitWindow(node);
    case NodeKind::kSetOperation:
      return VisitSetOperation(node);
    case NodeKind::kCteScan:
      Copy(cte_ids_[static_cast<const plan::CteScanNode&>(*node).cte], node->ids);
      return Status::Ok();
    case NodeKind::kWorkTable:
      Copy(work_ids_[static_cast<const plan::WorkTableNode&>(*node).work_table], node->ids);
      return Status::Ok();
    default:
      return VisitExpressions(*node);
  }
}

// A query may read those before it, and the statement all of them.
Status CollationPass::VisitWith(plan::WithCteNode& with) {
  for (size_t i = 0; i < with.cte_indexes.size(); ++i) {
    HELIOS_TRY(VisitNode(with.children[i + 1]));
    cte_ids_[with.cte_indexes[i]] = with.children[i + 1]->ids;
  }
  return VisitNode(with.children[0]);
}

Status CollationPass::VisitRecursive(plan::RecursiveUnionNode& node) {
  HELIOS_TRY(VisitNode(node.children[0]));
  work_ids_[node.work_table] = node.children[0]->ids;
  Copy(node.children[0]->ids, node.ids);
  if (node.distinct) {
    node.distinct_keys.resize(node.ids.size());
    for (uint32_t i = 0; i < node.ids.size(); ++i) {
      HELIOS_TRY(const Collated collated, OfColumn(node.ids[i], -1));
      if (collated.collation == kInvalidOid) continue;
      HELIOS_TRY(const catalog::Collation* collation, Deciding(collated, Use::kEquality));
      if (collation == nullptr) continue;
      ExprPtr column = columns_.Make(node.ids[i]);
      As<expr::ColumnExpr>(*column).index = i;
      HELIOS_TRY(node.distinct_keys[i], KeyFor(std::move(column), collated, Use::kEquality));
    }
  }
  return VisitNode(node.children[1]);
}

Status CollationPass::VisitRows(plan::ValuesNode& values) {
  std::vector<Collated> columns(values.ids.size());
  for (auto& row : values.rows) {
    for (size_t i = 0; i < row.size(); ++i) {
      HELIOS_TRY(const Collated one, Visit(&row[i]));
      if (i < columns.size()) HELIOS_TRY(Merge(one, &columns[i]));
    }
  }
  for (size_t i = 0; i < columns.size(); ++i) Note(values.ids[i], columns[i]);
  return Status::Ok();
}

Status CollationPass::VisitFunctions(plan::TableFunctionNode& node) {
  Collated merged;
  for (plan::TableFunctionNode::Call& call : node.calls) {
    if (call.scalar != nullptr) {
      HELIOS_TRY(const Collated one, Visit(&call.scalar));
      HELIOS_TRY(Merge(one, &merged));
    }
    HELIOS_TRY(const Collated inputs, VisitArguments(&call.arguments));
    PassToSet(inputs, &call.function);
    HELIOS_TRY(Merge(inputs, &merged));
  }
  // What one function gives has the collation of its arguments, as far as it is text.
  if (node.calls.size() != 1 || merged.strength == Strength::kNone) return Status::Ok();
  for (const uint32_t id : node.ids) {
    if (catalog::CollationOf(snapshot_, columns_[id].type.oid) != kInvalidOid) Note(id, merged);
  }
  return Status::Ok();
}

Status CollationPass::VisitSets(plan::ProjectSetNode& node) {
  for (size_t i = 0; i < node.items.size(); ++i) {
    plan::ProjectSetNode::Item& item = node.items[i];
    if (item.scalar != nullptr) {
      const bool is_same = item.scalar->kind == ExprKind::kColumn &&
                           As<expr::ColumnExpr>(*item.scalar).index == node.ids[i];
      if (is_same) continue;
      HELIOS_TRY(const Collated collated, Visit(&item.scalar));
      Note(node.ids[i], collated);
      continue;
    }
    HELIOS_TRY(const Collated merged, VisitArguments(&item.arguments));
    PassToSet(merged, &item.function);
    const bool is_text =
        catalog::CollationOf(snapshot_, columns_[node.ids[i]].type.oid) != kInvalidOid;
    if (is_text && merged.strength != Strength::kNone) Note(node.ids[i], merged);
  }
  return Status::Ok();
}

Status CollationPass::VisitSetOperation(NodePtr& node) {
  using Operation = plan::SetOperationNode::Operation;
  auto& set = static_cast<plan::SetOperationNode&>(*node);
  const catalog::Collation* deciding = nullptr;
  for (size_t i = 0; i < set.ids.size(); ++i) {
    Collated merged;
    for (const NodePtr& child : set.children) {
      HELIOS_TRY(const Collated one, OfColumn(child->ids[i], -1));
      HELIOS_TRY(Merge(one, &merged));
    }
    const bool is_open = merged.strength == Strength::kConflict;
    if (is_open && set.operation != Operation::kUnionAll) return Mismatch(merged);
    Note(set.ids[i], is_open ? Collated() : merged);
    if (set.operation == Operation::kUnionAll || merged.strength == Strength::kNone) continue;
    HELIOS_TRY(const catalog::Collation* collation, Deciding(merged, Use::kEquality));
    if (collation != nullptr) deciding = collation;
  }
  if (deciding == nullptr) return Status::Ok();
  const bool is_by_sides =
      set.operation == Operation::kIntersect || set.operation == Operation::kExcept;
  if (is_by_sides && expr::HasFold(deciding->locale)) return KeepBySides(node);
  if (set.operation != Operation::kUnion) return NotSupported("INTERSECT or EXCEPT", *deciding);
  set.operation = Operation::kUnionAll;
  auto distinct = std::make_unique<plan::AggregateNode>();
  distinct->ids = set.ids;
  distinct->grouping_sets.emplace_back();
  for (uint32_t i = 0; i < set.ids.size(); ++i) {
    distinct->groups.push_back(columns_.Make(set.ids[i]));
    distinct->grouping_sets[0].push_back(i);
  }
  distinct->children.push_back(std::move(node));
  node = std::move(distinct);
  return VisitAggregate(node);
}

Status CollationPass::KeepBySides(NodePtr& node) {
  using Operation = plan::SetOperationNode::Operation;
  auto& set = static_cast<plan::SetOperationNode&>(*node);
  const bool is_except = std::exchange(set.operation, Operation::kUnionAll) == Operation::kExcept;
  const std::vector<uint32_t> ids = set.ids;
  const SqlType truth{type_oid::kBool, -1};
  const auto project = [this](NodePtr input, const std::vector<uint32_t>& kept) {
    auto result = std::make_unique<plan::ProjectNode>();
    result->ids = kept;
    result->expressions.reserve(kept.size() + 1);
    for (const uint32_t id : kept) result->expressions.push_back(columns_.Make(id));
    result->children.push_back(std::move(input));
    return result;
  };
  // Each row tells whether it is of the left side.
  for (NodePtr& side : set.children) {
    const std::vector<uint32_t> own = side->ids;
    auto marked = project(std::move(side), own);
    marked->ids.push_back(columns_.Add("side", truth));
    marked->expressions.push_back(
        std::make_unique<expr::ConstantExpr>(Value::Bool(&side == set.children.data())));
    side = std::move(marked);
  }
  set.ids.push_back(columns_.Add("side", truth));
  auto groups = std::make_unique<plan::AggregateNode>();
  groups->ids = ids;
  groups->grouping_sets.emplace_back();
  for (uint32_t i = 0; i < ids.size(); ++i) {
    groups->groups.push_back(columns_.Make(ids[i]));
    groups->grouping_sets[0].push_back(i);
  }
  auto both = std::make_unique<expr::AndExpr>();
  for (const std::string_view name : {"bool_or", "bool_and"}) {
    plan::AggregateNode::Call& call = groups->calls.emplace_back();
    call.function = expr::AggregatesNamed(name).front();
    call.arguments.push_back(columns_.Make(set.ids.back()));
    call.type = truth;
    groups->ids.push_back(columns_.Add(std::string(name), truth));
    both->children.push_back(columns_.Make(groups->ids.back()));
  }
  if (!is_except) {
    auto has_right = std::make_unique<expr::NotExpr>();
    has_right->children.push_back(std::move(both->children[1]));
    both->children[1] = std::move(has_right);
  }
  groups->children.push_back(std::move(node));
  node = std::move(groups);
  HELIOS_TRY(VisitAggregate(node));
  auto filter = std::make_unique<plan::FilterNode>();
  filter->ids = node->ids;
  filter->predicate = std::move(both);
  filter->children.push_back(std::move(node));
  node = project(std::move(filter), ids);
  return Status::Ok();
}

Status CollationPass::VisitSortKeys(std::vector<plan::SortKey>* keys) {
  const ExprRules* const rules = ExprRulesOf(context_.rules());
  for (plan::SortKey& key : *keys) {
    if (rules != nullptr) {
      HELIOS_TRY(key.expression, rules->SortValue(types_, std::move(key.expression)));
    }
    HELIOS_TRY(const Collated collated, Visit(&key.expression));
    if (key.expression->kind == ExprKind::kColumn && positions_ == nullptr) {
      const auto known = known_.find(As<expr::ColumnExpr>(*key.expression).index);
      const bool is_open = known != known_.end() && known->second.strength == Strength::kConflict;
      if (is_open) return Mismatch(known->second);
    }
    HELIOS_TRY(key.expression, KeyFor(std::move(key.expression), collated, Use::kOrder));
  }
  return Status::Ok();
}

Status CollationPass::VisitEqualKeys(std::vector<ExprPtr>* keys) {
  for (ExprPtr& key : *keys) {
    HELIOS_TRY(const Collated collated, Visit(&key));
    HELIOS_TRY(key, KeyFor(std::move(key), collated, Use::kEquality));
  }
  return Status::Ok();
}

}  // namespace helios::sql::binder
