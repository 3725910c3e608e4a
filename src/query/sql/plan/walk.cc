#include "query/sql/plan/walk.h"

#include <algorithm>
#include <type_traits>

#include "query/sql/plan/entry_search.h"
#include "query/sql/plan/file_scan_node.h"
#include "query/sql/plan/foreign_nodes.h"
#include "query/sql/plan/partition_scan_node.h"
#include "query/sql/plan/write_nodes.h"

namespace helios::sql::plan {

namespace {
using expr::ExprPtr;

// `node` as one of its kind, const where it is.
template <typename T, typename AnyNode>
auto& As(AnyNode& node) {
  return static_cast<std::conditional_t<std::is_const_v<AnyNode>, const T, T>&>(node);
}

// The list of every node's expressions. It is written once for plans that are being made (AnyNode
// is Node) and for those that are only read (const Node). `visit` gets the pointers that own them.
template <typename AnyNode, typename Visit>
class ExprLister {
 public:
  explicit ExprLister(const Visit& visit) : visit_(visit) {}

  void List(AnyNode& node) const {  // NOLINT(readability-function-size): a list.
    switch (node.kind) {
      case NodeKind::kScan:
        return Scan(As<ScanNode>(node));
      case NodeKind::kSystemScan:
        Values(As<SystemScanNode>(node).equal_hints);
        if (auto* const file = AsFileScan(node)) {
          for (auto& hint : file->hints) One(hint.value);
        }
        if (auto* const foreign = AsForeignScan(node)) All(foreign->parameters);
        return;
      case NodeKind::kTableFunction:
        for (auto& call : As<TableFunctionNode>(node).calls) {
          One(call.scalar);
          All(call.arguments);
        }
        return;
      case NodeKind::kValues:
        for (auto& row : As<ValuesNode>(node).rows) All(row);
        return;
      case NodeKind::kFilter:
        return One(As<FilterNode>(node).predicate);
      case NodeKind::kProject:
        return All(As<ProjectNode>(node).expressions);
      case NodeKind::kProjectSet:
        for (auto& item : As<ProjectSetNode>(node).items) {
          One(item.scalar);
          All(item.arguments);
        }
        return;
      case NodeKind::kAggregate:
        return Aggregate(As<AggregateNode>(node));
      case NodeKind::kJoin:
        for (auto& key : As<JoinNode>(node).keys) {
          One(key.left);
          One(key.right);
        }
        return One(As<JoinNode>(node).condition);
      case NodeKind::kApply:
        return One(As<ApplyNode>(node).condition);
      case NodeKind::kSort:
        Keys(As<SortNode>(node).keys);
        return One(As<SortNode>(node).limit_hint);
      case NodeKind::kLimit:
        One(As<LimitNode>(node).limit);
        One(As<LimitNode>(node).offset);
        return Keys(As<LimitNode>(node).tie_keys);
      case NodeKind::kDistinctOn:
        return All(As<DistinctOnNode>(node).keys);
      case NodeKind::kWindow:
        return Window(As<WindowNode>(node));
      case NodeKind::kInsert:
        return Insert(As<InsertNode>(node));
      case NodeKind::kUpdate:
        Values(As<UpdateNode>(node).set);
        All(As<UpdateNode>(node).returning);
        Policies(As<UpdateNode>(node).policy_checks);
        return One(As<UpdateNode>(node).check_option);
      case NodeKind::kDelete:
        return All(As<DeleteNode>(node).returning);
      case NodeKind::kMerge:
        All(As<MergeNode>(node).returning);
        One(As<MergeNode>(node).check_option);
        for (auto& action : As<MergeNode>(node).actions) {
          One(action.condition);
          Values(action.set);
          All(action.values);
          Policies(action.policy_checks);
        }
        return;
      case NodeKind::kSetOperation:
        if (auto* const partitions = AsPartitionScan(node)) {
          for (auto& level : partitions->levels) Bounds(level.bounds);
        }
        return Keys(As<SetOperationNode>(node).merge_keys);
      case NodeKind::kCteScan:
      case NodeKind::kWithCte:
      case NodeKind::kRecursiveUnion:
      case NodeKind::kWorkTable:
      case NodeKind::kLockRows:
      case NodeKind::kGather:
      case NodeKind::kFallback:
        return;
    }
  }

 private:
  void One(auto& expr) const {
    if (expr != nullptr) visit_(expr);
  }
  void All(auto& exprs) const {
    for (auto& expr : exprs) One(expr);
  }
  void Keys(auto& keys) const {
    for (auto& key : keys) One(key.expression);
  }
  void Values(auto& assignments) const {
    for (auto& assignment : assignments) One(assignment.second);
  }
  void Policies(auto& checks) const {
    for (auto& check : checks) One(check.condition);
  }
  // A filter is shared and does not change: who may change it gets a copy.
  void Filter(const ScanNode& scan) const { One(scan.filter); }
  void Filter(ScanNode& scan) const {
    if (scan.filter == nullptr) return;
    ExprPtr filter = scan.filter->Clone();
    visit_(filter);
    scan.filter = std::move(filter);
  }
  // So is what is looked for in an inverted index.
  void Arguments(auto& search) const {
    One(search.argument);
    All(search.conditions);
    for (auto& part : search.parts) Arguments(part);
  }
  void Entries(const ScanNode& scan) const {
    if (scan.entries != nullptr) Arguments(*scan.entries);
  }
  void Entries(ScanNode& scan) const {
    if (scan.entries == nullptr) return;
    auto entries = std::make_shared<EntrySearch>(scan.entries->Clone());
    Arguments(*entries);
    scan.entries = std::move(entries);
  }
  void Scan(auto& scan) const {
    Filter(scan);
    Entries(scan);
    if (scan.nearest.has_value()) {
      One(scan.nearest->vector);
      One(scan.nearest->first_rows);
      One(scan.nearest->distance_max);
      One(scan.nearest->distance);
    }
    Bounds(scan.bounds);
    Bounds(scan.skip_bounds);
    All(scan.shard_key);
  }
  void Bounds(auto& bounds) const {
    for (auto& bound : bounds) {
      All(bound.equal);
      One(bound.any);
      One(bound.lower);
      One(bound.upper);
      One(bound.row_key);
    }
  }
  void Window(auto& window) const {
    All(window.partition_by);
    Keys(window.order_by);
    for (auto& call : window.calls) {
      All(call.arguments);
      One(call.filter);
      One(call.frame.start_offset);
      One(call.frame.end_offset);
    }
  }
  void Aggregate(auto& aggregate) const {
    All(aggregate.groups);
    for (auto& call : aggregate.calls) {
      All(call.arguments);
      Keys(call.order_by);
      One(call.filter);
    }
  }
  void Insert(auto& insert) const {
    Values(insert.set);
    One(insert.set_where);
    All(insert.returning);
    One(insert.check_option);
    Policies(insert.policy_checks);
  }

  const Visit& visit_;
};
}  // namespace

void ForEachExpr(Node& node, const std::function<void(ExprPtr&)>& visit) {
  ExprLister<Node, std::function<void(ExprPtr&)>>(visit).List(node);
}

void ForEachExpr(const Node& node, const std::function<void(const expr::Expr&)>& visit) {
  const auto look = [&visit](const auto& expr) { visit(*expr); };
  ExprLister<const Node, decltype(look)>(look).List(node);
}

namespace {
void CollectOuter(const Node& node, const std::vector<NodePtr>& subplans, IdSet* used,
                  IdSet* provided) {
  provided->insert(node.ids.begin(), node.ids.end());
  if (node.kind == NodeKind::kInsert || node.kind == NodeKind::kUpdate) {
    const auto& extra = node.kind == NodeKind::kInsert
                            ? static_cast<const InsertNode&>(node).row_ids
                            : static_cast<const UpdateNode&>(node).row_ids;
    provided->insert(extra.begin(), extra.end());
  }
  if (node.kind == NodeKind::kInsert) {
    const auto& system = static_cast<const InsertNode&>(node).system_ids;
    provided->insert(system.begin(), system.end());
    for (const uint32_t id : static_cast<const InsertNode&>(node).old_ids) provided->insert(id);
  }
  if (node.kind == NodeKind::kMerge) {
    for (const uint32_t id : static_cast<const MergeNode&>(node).returned_ids) provided->insert(id);
  }
  if (node.kind == NodeKind::kUpdate && static_cast<const UpdateNode&>(node).with_new_key) {
    provided->insert(static_cast<const UpdateNode&>(node).new_key_id);
  }
  ForEachExpr(node, [&](const expr::Expr& expr) { CollectIds(expr, subplans, used); });
  for (const NodePtr& child : node.children) CollectOuter(*child, subplans, used, provided);
}
}  // namespace

void CollectIds(const expr::Expr& expr, const std::vector<NodePtr>& subplans, IdSet* ids) {
  if (expr.kind == expr::ExprKind::kColumn) {
    ids->insert(expr::As<expr::ColumnExpr>(expr).index);
    return;
  }
  if (expr.kind == expr::ExprKind::kSubplan) {
    const uint32_t subplan = expr::As<expr::SubplanExpr>(expr).subplan;
    if (subplan < subplans.size() && subplans[subplan] != nullptr) {
      const IdSet outer = OuterIds(*subplans[subplan], subplans);
      ids->insert(outer.begin(), outer.end());
    }
  }
  for (const ExprPtr& child : expr.children) CollectIds(*child, subplans, ids);
}

IdSet OuterIds(const Node& root, const std::vector<NodePtr>& subplans) {
  IdSet used, provided;
  CollectOuter(root, subplans, &used, &provided);
  for (uint32_t id : provided) used.erase(id);
  return used;
}

bool Intersects(const IdSet& a, const IdSet& b) {
  const IdSet& small = a.size() < b.size() ? a : b;
  const IdSet& large = a.size() < b.size() ? b : a;
  return std::any_of(small.begin(), small.end(), [&](uint32_t id) { return large.contains(id); });
}

bool IsSubset(const IdSet& small, const IdSet& large) {
  return std::all_of(small.begin(), small.end(), [&](uint32_t id) { return large.contains(id); });
}

void RenameIds(expr::Expr& expr, const IdMap& map, std::vector<NodePtr>& subplans) {
  if (expr.kind == expr::ExprKind::kColumn) {
    auto& column = expr::As<expr::ColumnExpr>(expr);
    const auto found = map.find(column.index);
    if (found != map.end()) column.index = found->second;
    return;
  }
  if (expr.kind == expr::ExprKind::kSubplan) {
    const uint32_t subplan = expr::As<expr::SubplanExpr>(expr).subplan;
    if (subplans[subplan] != nullptr) RenameIds(*subplans[subplan], map, subplans);
  }
  for (ExprPtr& child : expr.children) RenameIds(*child, map, subplans);
}

void RenameIds(Node& root, const IdMap& map, std::vector<NodePtr>& subplans) {
  const auto rename_list = [&](std::vector<uint32_t>& ids) {
    for (uint32_t& id : ids) {
      const auto found = map.find(id);
      if (found != map.end()) id = found->second;
    }
  };
  rename_list(root.ids);
  ForEachExpr(root, [&](ExprPtr& expr) { RenameIds(*expr, map, subplans); });
  for (NodePtr& child : root.children) RenameIds(*child, map, subplans);
}

void ReplaceColumns(ExprPtr& expr, const ExprMap& map, std::vector<NodePtr>& subplans) {
  if (expr->kind == expr::ExprKind::kColumn) {
    const auto found = map.find(expr::As<expr::ColumnExpr>(*expr).index);
    if (found != map.end()) expr = found->second->Clone();
    return;
  }
  if (expr->kind == expr::ExprKind::kSubplan) {
    const uint32_t subplan = expr::As<expr::SubplanExpr>(*expr).subplan;
    if (subplans[subplan] != nullptr) ReplaceColumns(*subplans[subplan], map, subplans);
  }
  for (ExprPtr& child : expr->children) ReplaceColumns(child, map, subplans);
}

void ReplaceColumns(Node& root, const ExprMap& map, std::vector<NodePtr>& subplans) {
  ForEachExpr(root, [&](ExprPtr& expr) { ReplaceColumns(expr, map, subplans); });
  for (NodePtr& child : root.children) ReplaceColumns(*child, map, subplans);
}

ExprMap OutputsOf(const ProjectNode& project) {
  ExprMap map;
  for (size_t i = 0; i < project.expressions.size(); ++i) {
    map.emplace(project.ids[i], project.expressions[i]->Clone());
  }
  return map;
}

SqlType WithoutDomains(SqlType type, const TypeLookup& lookup) {
  if (type.oid < kFirstUserOid) return type;  // The lookup takes a lock.
  const TypeLookup::UserType* user = lookup.FindUserType(type.oid);
  if (user == nullptr) return type;
  if (user->kind == TypeLookup::UserKind::kDomain) return WithoutDomains(user->base, lookup);
  if (user->kind != TypeLookup::UserKind::kArray) return type;
  const Oid element = WithoutDomains({user->element, -1}, lookup).oid;
  if (element == user->element) return type;
  const TypeInfo* builtin = FindType(element);
  return {builtin != nullptr ? builtin->array : lookup.FindUserType(element)->array, type.typmod};
}

std::vector<ExprPtr> SplitAnd(ExprPtr expr) {
  std::vector<ExprPtr> result;
  if (expr == nullptr) return result;
  if (expr->kind != expr::ExprKind::kAnd) {
    result.push_back(std::move(expr));
    return result;
  }
  for (ExprPtr& child : expr->children) {
    for (ExprPtr& part : SplitAnd(std::move(child))) result.push_back(std::move(part));
  }
  return result;
}

ExprPtr JoinAnd(std::vector<ExprPtr> conjuncts) {
  if (conjuncts.empty()) return nullptr;
  if (conjuncts.size() == 1) return std::move(conjuncts[0]);
  auto result = std::make_unique<expr::AndExpr>();
  result->children = std::move(conjuncts);
  return result;
}

NodePtr MakeFilter(NodePtr node, ExprPtr predicate) {
  auto filter = std::make_unique<FilterNode>();
  filter->ids = node->ids;
  filter->predicate = std::move(predicate);
  filter->children.push_back(std::move(node));
  return filter;
}

}  // namespace helios::sql::plan
