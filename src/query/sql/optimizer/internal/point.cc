// Point statements, and what turns a finished plan's shape into one.
#include <algorithm>
#include <utility>
#include <vector>

#include "common/catalog/view_triggers.h"
#include "query/sql/optimizer/optimizer.h"
#include "query/sql/plan/partition_targets.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {

namespace {
using plan::NodeKind;

bool IsPlain(const expr::Expr& expr) { return !expr::ContainsSubplan(expr); }

// A scan of exactly one row by its whole primary key.
const plan::ScanNode* PointScan(const plan::Node& node) {
  if (node.kind != NodeKind::kScan) return nullptr;
  const auto& scan = static_cast<const plan::ScanNode&>(node);
  if (scan.index != nullptr || scan.with_writer || scan.layout->key_columns.empty() ||
      scan.bounds.size() != 1 || scan.bounds[0].equal.size() != scan.layout->key_columns.size()) {
    return nullptr;
  }
  for (const expr::ExprPtr& value : scan.bounds[0].equal) {
    if (!IsPlain(*value)) return nullptr;
  }
  return &scan;
}

bool AllPlain(const plan::Node& node) {
  bool plain = true;
  plan::ForEachExpr(node, [&](const expr::Expr& expr) { plain = plain && IsPlain(expr); });
  return plain;
}

bool IsColumn(const expr::Expr& expr, size_t index) {
  return expr.kind == expr::ExprKind::kColumn && expr::As<expr::ColumnExpr>(expr).index == index;
}

// The select list of one row, from the projects above its scan: each is over the one below it.
class SelectList {
 public:
  // False: `project` reads a computed column otherwise than by handing it on once.
  bool Add(const plan::ProjectNode& project) {
    if (!AllPlain(project)) return false;
    std::vector<const expr::Expr*> above;
    std::vector<bool> is_taken(list_.size(), false);
    for (const expr::ExprPtr& expression : project.expressions) {
      if (list_.empty()) {
        above.push_back(expression.get());
        continue;
      }
      if (expression->kind != expr::ExprKind::kColumn) return false;
      const uint32_t index = expr::As<expr::ColumnExpr>(*expression).index;
      if (index >= list_.size()) return false;
      const bool is_computed = list_[index]->kind != expr::ExprKind::kColumn;
      if (is_computed && is_taken[index]) return false;
      is_taken[index] = true;
      above.push_back(list_[index]);
    }
    list_ = std::move(above);
    return true;
  }
  bool computes() const {
    return std::ranges::any_of(
        list_, [](const expr::Expr* expr) { return expr->kind != expr::ExprKind::kColumn; });
  }
  std::vector<const expr::Expr*>& list() { return list_; }

 private:
  std::vector<const expr::Expr*> list_;  // Over the scan's columns; empty: these themselves.
};

// Whether the lock is about the row of `scan`, whose key is the scan's last column. `below`: the
// select list between them.
bool LocksOwnRow(const plan::LockRowsNode& lock, const plan::ScanNode& scan, SelectList& below) {
  if (lock.targets.size() != 1 || !scan.with_row_key) return false;
  const plan::LockRowsNode::Target& target = lock.targets[0];
  if (target.space != scan.layout->space) return false;
  const size_t row_key = scan.columns.size();
  if (below.list().empty()) return target.key_column == row_key;
  // Where nobody waits, a row that is skipped or refused has been computed before that.
  if (target.wait != hidb::LockWait::kWait && below.computes()) return false;
  return target.key_column < below.list().size() &&
         IsColumn(*below.list()[target.key_column], row_key);
}

// A query of one row: a scan, its lock if it has one, and select lists above either.
bool FindGet(const plan::Plan& plan, plan::PointStatement* point) {
  const plan::Node* node = plan.root.get();
  const plan::ProjectNode* above = nullptr;
  const plan::ProjectNode* below = nullptr;
  if (node->kind == NodeKind::kProject) {
    above = static_cast<const plan::ProjectNode*>(node);
    node = node->children[0].get();
  }
  if (node->kind == NodeKind::kLockRows) {
    point->lock = static_cast<const plan::LockRowsNode*>(node);
    node = node->children[0].get();
    if (node->kind == NodeKind::kProject) {
      below = static_cast<const plan::ProjectNode*>(node);
      node = node->children[0].get();
    }
  }
  point->scan = PointScan(*node);
  if (point->scan == nullptr || plan.output.size() > plan.root->ids.size()) return false;
  SelectList list;
  if (below != nullptr && !list.Add(*below)) return false;
  if (point->lock != nullptr && !LocksOwnRow(*point->lock, *point->scan, list)) return false;
  if (above != nullptr && !list.Add(*above)) return false;
  point->select_list = std::move(list.list());
  return true;
}

// Whether the triggers of a view do the work.
bool HasInsteadOf(const plan::WriteTarget& target) {
  return std::ranges::any_of(target.triggers, [](const plan::TriggerTarget& trigger) {
    return trigger.trigger.Is(catalog::kInsteadOf);
  });
}

bool IsSimpleTarget(const plan::WriteTarget& target) {
  return target.foreign == nullptr && target.references.empty() && target.referenced_by.empty() &&
         !HasInsteadOf(target) &&
         (target.partitions == nullptr ||
          std::ranges::all_of(target.partitions->leaves,
                              [](const plan::PartitionTargets::Leaf& leaf) {
                                return IsSimpleTarget(*leaf.target);
                              }));
}
}  // namespace

void FindPointStatement(plan::Plan& plan) {
  if (plan.root == nullptr || !plan.subplans.empty() || plan.reads_assigned ||
      plan.skips_violations)
    return;
  const plan::Node& root = *plan.root;
  plan::PointStatement point;
  switch (root.kind) {
    case NodeKind::kScan:
    case NodeKind::kLockRows:
    case NodeKind::kProject:
      if (!FindGet(plan, &point)) return;
      point.kind = plan::PointStatement::Kind::kGet;
      break;
    case NodeKind::kInsert: {
      point.insert = static_cast<const plan::InsertNode*>(&root);
      const plan::Node& source = *root.children[0];
      if (source.kind != NodeKind::kValues || !IsSimpleTarget(*point.insert->target) ||
          !AllPlain(root) || !AllPlain(source)) {
        return;
      }
      point.values = static_cast<const plan::ValuesNode*>(&source);
      if (point.values->rows.size() != 1 ||
          point.insert->on_conflict != plan::InsertNode::OnConflict::kError ||
          point.insert->check_option != nullptr || !point.insert->policy_checks.empty() ||
          point.insert->with_system_columns) {
        return;
      }
      point.kind = plan::PointStatement::Kind::kInsert;
      break;
    }
    case NodeKind::kUpdate: {
      point.update = static_cast<const plan::UpdateNode*>(&root);
      point.scan = PointScan(*root.children[0]);
      if (point.scan == nullptr || !IsSimpleTarget(*point.update->target) || !AllPlain(root) ||
          point.update->check_option != nullptr || !point.update->policy_checks.empty() ||
          point.update->with_new_key) {
        return;
      }
      point.kind = plan::PointStatement::Kind::kUpdate;
      break;
    }
    case NodeKind::kDelete: {
      point.del = static_cast<const plan::DeleteNode*>(&root);
      point.scan = PointScan(*root.children[0]);
      if (point.scan == nullptr || !IsSimpleTarget(*point.del->target) || !AllPlain(root)) return;
      point.kind = plan::PointStatement::Kind::kDelete;
      break;
    }
    default:
      return;
  }
  plan.point = std::move(point);
}

}  // namespace helios::sql::optimizer
