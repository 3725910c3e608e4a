// Reads of jsonb fields move from aggregates, joins and the like into a projection right above
// their scan. There storage can give them as columns, and whole documents pass no join or sort.

#include <algorithm>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "common/expr/jsonb_fields.h"
#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/passes.h"

namespace helios::sql::optimizer {
namespace {

// Smaller tables seldom have column segments.
constexpr double kPushedTableRowsMin = 16384;

class FieldPusher {
 public:
  FieldPusher(PassContext& context, Estimator& estimator)
      : context_(context), estimator_(estimator) {}

  bool has_changed() const { return !projections_.empty(); }

  void Visit(plan::Node& node) {
    if (node.is_pipelined || node.kind == plan::NodeKind::kFallback) return;
    for (size_t index = 0; index < node.children.size(); ++index) {
      // The right side runs for each row, and gets an index in memory.
      if (node.kind == plan::NodeKind::kApply && index > 0) break;
      Visit(*node.children[index]);
      if (!MayRewrite(node) || !ReadsManyDocuments(*node.children[index])) continue;
      if (node.kind == plan::NodeKind::kProject && !HandsOnColumns(node)) {
        projections_.insert(&node);
      } else {
        AddProjection(node.children[index]);
      }
    }
    if (projections_.empty() || !MayRewrite(node)) return;
    const expr::EachRow each_row = TakesEachRow(node) ? expr::EachRow::kYes : expr::EachRow::kNo;
    plan::ForEachExpr(node, [&](expr::ExprPtr& expression) {
      expr::ReplaceFieldReads(expression, each_row,
                              [&](const expr::FieldRead& read) { return PushBelow(node, read); });
    });
  }

 private:
  static bool HandsOnColumns(const plan::Node& node) {
    return node.kind == plan::NodeKind::kJoin || node.kind == plan::NodeKind::kFilter ||
           node.kind == plan::NodeKind::kWindow ||
           (node.kind == plan::NodeKind::kProject &&
            static_cast<const plan::ProjectNode&>(node).shape_only);
  }
  static bool MayRewrite(const plan::Node& node) {
    return HandsOnColumns(node) || node.kind == plan::NodeKind::kAggregate ||
           node.kind == plan::NodeKind::kProject;
  }
  // Whether the node evaluates all its expressions for each row of a scan.
  bool TakesEachRow(const plan::Node& node) const {
    if (node.kind != plan::NodeKind::kAggregate) return false;
    const auto& aggregate = static_cast<const plan::AggregateNode&>(node);
    return projections_.contains(node.children[0].get()) &&
           std::ranges::all_of(aggregate.calls,
                               [](const auto& call) { return call.filter == nullptr; });
  }

  bool ReadsManyDocuments(const plan::Node& node) {
    if (node.kind != plan::NodeKind::kScan) return false;
    const auto& scan = static_cast<const plan::ScanNode&>(node);
    const auto is_jsonb = [this](uint32_t id) {
      return context_.columns[id].type.oid == type_oid::kJsonb;
    };
    return scan.index == nullptr && !scan.with_row_key && !scan.ordered && !scan.is_pipelined &&
           std::ranges::any_of(scan.ids, is_jsonb) &&
           estimator_.TableRows(scan) * scan.bound_selectivity >= kPushedTableRowsMin &&
           plan::OuterIds(scan, context_.plan.subplans).empty();
  }

  // Also where only the filter reads documents: the scan then learns that nobody else does.
  void AddProjection(plan::NodePtr& node) {
    auto project = std::make_unique<plan::ProjectNode>();
    project->ids = node->ids;
    for (const uint32_t id : node->ids) project->expressions.push_back(ColumnOf(context_, id));
    project->children.push_back(std::move(node));
    projections_.insert(project.get());
    node = std::move(project);
  }

  // Returns the column that has the field. Null: the document comes from no such projection.
  expr::ExprPtr PushBelow(plan::Node& node, const expr::FieldRead& read) {
    for (const plan::NodePtr& child : node.children) {
      if (std::ranges::count(child->ids, read.column) == 0) continue;
      if (child->kind == plan::NodeKind::kProject && !HandsOnColumns(*child))
        return Compute(static_cast<plan::ProjectNode&>(*child), read);
      expr::ExprPtr column = HandsOnColumns(*child) ? PushBelow(*child, read) : nullptr;
      if (column == nullptr) continue;
      // In front: marks and the results of windows are the last ids.
      const uint32_t id = expr::As<expr::ColumnExpr>(*column).index;
      if (std::ranges::count(child->ids, id) == 0) child->ids.insert(child->ids.begin(), id);
      return column;
    }
    return nullptr;
  }

  expr::ExprPtr Compute(plan::ProjectNode& project, expr::FieldRead read) {
    const expr::Expr& document =
        *project.expressions[std::ranges::find(project.ids, read.column) - project.ids.begin()];
    if (document.kind != expr::ExprKind::kColumn) return nullptr;
    expr::ExprPtr value = read.whole->Clone();
    const uint32_t below = expr::As<expr::ColumnExpr>(document).index;
    plan::RenameIds(*value, {{std::exchange(read.column, below), below}}, context_.plan.subplans);
    read.whole = value->Clone();
    if (!projections_.contains(&project)) value = PushBelow(project, read);
    if (value == nullptr) return nullptr;
    for (size_t index = 0; index < project.expressions.size(); ++index) {
      if (expr::Equal(*project.expressions[index], *value))
        return ColumnOf(context_, project.ids[index]);
    }
    project.ids.push_back(context_.columns.Add(
        {.name = expr::ToString(*read.whole), .type = value->type, .physical = value->physical}));
    project.expressions.push_back(std::move(value));
    return ColumnOf(context_, project.ids.back());
  }

  PassContext& context_;
  Estimator& estimator_;
  std::set<const plan::Node*> projections_;  // Those right above such scans.
};

}  // namespace

bool PushFields(plan::Node& node, PassContext& context, Estimator& estimator) {
  if (context.plan.uses_foreign_tables) return false;
  FieldPusher pusher(context, estimator);
  pusher.Visit(node);
  return pusher.has_changed();
}

}  // namespace helios::sql::optimizer
