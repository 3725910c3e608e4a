// Scans of foreign tables become queries at their servers.
//
// Until the plan is finished, a foreign table is a table like any other, without keys. So it gets
// its conditions, its columns and its place among the joins from the usual passes. This pass then
// walks up from each such scan for as long as the server can do the work (remote_query.h).
#include <algorithm>
#include <optional>

#include "query/sql/optimizer/internal/barrier.h"
#include "query/sql/optimizer/internal/remote_query.h"
#include "query/sql/optimizer/optimizer.h"
#include "query/sql/stored/foreign_table.h"

namespace helios::sql::optimizer {

namespace {

class ForeignPlanner {
 public:
  explicit ForeignPlanner(PassContext& context)
      : snapshot_(*context.planner.snapshot),
        pushes_(context.planner.settings.enable_foreign_pushdown) {}

  Status Run(plan::NodePtr& tree) {
    HELIOS_TRY(std::optional<RemoteQuery> query, Visit(tree));
    if (query.has_value()) tree = query->Finish(*tree);
    return Status::Ok();
  }

  bool locks_rows() const { return locks_rows_; }

 private:
  using MaybeQuery = std::optional<RemoteQuery>;

  // The query that can stand for the tree. Nothing: those below the node are in their places.
  Result<MaybeQuery> Visit(plan::NodePtr& node) {
    if (node->kind == plan::NodeKind::kScan) return Begin(static_cast<plan::ScanNode&>(*node));
    std::vector<MaybeQuery> below;
    for (plan::NodePtr& child : node->children) {
      HELIOS_TRY(MaybeQuery query, Visit(child));
      below.push_back(std::move(query));
    }
    const auto is_remote = [](const MaybeQuery& query) { return query.has_value(); };
    if (!below.empty() && std::ranges::all_of(below, is_remote) && Take(*node, below)) {
      return std::move(below[0]);
    }
    locks_rows_ = locks_rows_ || node->kind == plan::NodeKind::kLockRows;
    for (size_t i = 0; i < below.size(); ++i) {
      if (below[i].has_value()) node->children[i] = below[i]->Finish(*node->children[i]);
    }
    return MaybeQuery();
  }

  Result<MaybeQuery> Begin(const plan::ScanNode& scan) {
    const catalog::Table* const table = snapshot_.FindTable(scan.table);
    if (!IsForeign(table)) return MaybeQuery();
    HELIOS_TRY(RequireHandler(snapshot_, *table));
    return MaybeQuery(std::in_place, scan, snapshot_, ++scan_count_, pushes_, sql_);
  }

  static bool Take(const plan::Node& node, std::vector<MaybeQuery>& below) {
    RemoteQuery& query = *below[0];
    switch (node.kind) {
      case plan::NodeKind::kFilter:
        return query.Take(static_cast<const plan::FilterNode&>(node));
      case plan::NodeKind::kProject:
        return query.Take(static_cast<const plan::ProjectNode&>(node));
      case plan::NodeKind::kAggregate:
        return query.Take(static_cast<const plan::AggregateNode&>(node));
      case plan::NodeKind::kSort:
        return query.Take(static_cast<const plan::SortNode&>(node));
      case plan::NodeKind::kLimit:
        return query.Take(static_cast<const plan::LimitNode&>(node));
      case plan::NodeKind::kJoin:
        return query.Take(static_cast<const plan::JoinNode&>(node), *below[1]);
      case plan::NodeKind::kLockRows:
        return static_cast<const plan::LockRowsNode&>(node).targets.empty();
      case plan::NodeKind::kUpdate:
      case plan::NodeKind::kDelete:
        if (plan::ForeignTargetOf(node) != nullptr) query.TakeWrite(node);
        return false;  // The node stays in any case.
      default:
        return false;
    }
  }

  const catalog::Snapshot& snapshot_;
  const bool pushes_;
  RemoteSql sql_;
  uint32_t scan_count_ = 0;
  bool locks_rows_ = false;
};

}  // namespace

void MarkHiddenScans(plan::Node& node, bool is_hidden) {
  if (node.kind == plan::NodeKind::kScan) {
    static_cast<plan::ScanNode&>(node).foreign.hides_rows = is_hidden;
  }
  for (plan::NodePtr& child : node.children) MarkHiddenScans(*child, is_hidden || IsBarrier(node));
}

Status AskForeignServers(PassContext& context) {
  plan::Plan& plan = context.plan;
  ForeignPlanner planner(context);
  HELIOS_TRY(planner.Run(plan.root));
  for (plan::NodePtr& subplan : plan.subplans) HELIOS_TRY(planner.Run(subplan));
  // A local row that changes under the statement makes it run again. What it has written elsewhere
  // must be rolled back then, as the effects of functions are.
  const bool writes_elsewhere = std::ranges::any_of(
      plan.write_targets, [](const auto& target) { return target->foreign != nullptr; });
  if (writes_elsewhere && (plan.write_targets.size() > 1 || planner.locks_rows())) {
    plan.calls_routines = true;
  }
  return Status::Ok();
}

}  // namespace helios::sql::optimizer
