// An UPDATE, a DELETE and their kin get whole rows from below. Values that nobody looks at are only
// handed on from the old row to the new one, or dropped: they need not be read from outside their
// rows, nor written there again.
#include <algorithm>

#include "query/sql/optimizer/internal/passes.h"
#include "query/sql/plan/read_columns.h"
#include "query/sql/plan/walk.h"
#include "storage_api/bulk_load.h"
#include "storage_api/outside_values.h"

namespace helios::sql::optimizer {

namespace {
using plan::IdSet;
using plan::NodeKind;
using plan::NodePtr;

class UnreadMarker {
 public:
  explicit UnreadMarker(PassContext& context) : context_(context) {}

  void Visit(plan::Node& node) {
    for (NodePtr& child : node.children) Visit(*child);
    switch (node.kind) {
      case NodeKind::kUpdate: {
        auto& update = static_cast<plan::UpdateNode&>(node);
        if (update.check_option != nullptr || MovesRows(*update.target, update.set)) return;
        return MarkChild(node, *update.target, &update.unread_columns);
      }
      case NodeKind::kDelete: {
        auto& remove = static_cast<plan::DeleteNode&>(node);
        if (remove.target->partitions != nullptr) return;
        return MarkChild(node, *remove.target, &remove.unread_columns);
      }
      case NodeKind::kMerge: {
        auto& merge = static_cast<plan::MergeNode&>(node);
        const bool moves =
            std::any_of(merge.actions.begin(), merge.actions.end(),
                        [&](const auto& action) { return MovesRows(*merge.target, action.set); });
        if (moves || merge.has_returning || merge.check_option != nullptr) return;
        return MarkChild(node, *merge.target, &merge.unread_columns);
      }
      case NodeKind::kInsert: {
        auto& insert = static_cast<plan::InsertNode&>(node);
        if (insert.on_conflict != plan::InsertNode::OnConflict::kUpdate ||
            insert.check_option != nullptr || !insert.old_ids.empty() ||
            MovesRows(*insert.target, insert.set)) {
          return;
        }
        insert.unread_columns = NotUsed(node, insert.row_ids, *insert.target);
        return;
      }
      default:
        return;
    }
  }

 private:
  using Assignments = std::vector<std::pair<uint32_t, expr::ExprPtr>>;

  // Whether a row's key or partition may change: then all that it has outside moves with it.
  static bool MovesRows(const plan::WriteTarget& target, const Assignments& set) {
    if (target.partitions != nullptr) return true;
    // A row id may change with the shard key.
    const std::vector<uint32_t>& keys = target.layout->key_columns.empty()
                                            ? target.layout->shard_columns
                                            : target.layout->key_columns;
    const auto is_key = [&](const auto& assignment) {
      return std::find(keys.begin(), keys.end(), assignment.first) != keys.end();
    };
    return std::any_of(set.begin(), set.end(), is_key) ||
           std::any_of(target.generated.begin(), target.generated.end(), is_key);
  }

  // Positions of the table's columns, which `ids` begins with, that neither the node's expressions
  // nor the target look at.
  std::vector<uint32_t> NotUsed(plan::Node& node, const std::vector<uint32_t>& ids,
                                const plan::WriteTarget& target) {
    IdSet used;
    AddUsed(node, &used);
    std::vector<bool> read = plan::ColumnsReadByWrites(target);
    for (size_t position = 0; position < read.size(); ++position) {
      if (used.contains(ids[position])) read[position] = true;
    }
    return plan::UnreadColumns(target, read);
  }

  void MarkChild(plan::Node& node, const plan::WriteTarget& target,
                 std::vector<uint32_t>* unread_columns) {
    // Column segments and bulk loads know no stored form.
    const auto& count_rows = context_.planner.row_count;
    if (node.children[0]->estimated_rows >= hidb::kLoadEstimateMin && count_rows &&
        target.layout->shards == nullptr &&
        count_rows(hidb::OutsideSpace(target.layout->space)) == 0)
      return;
    const std::vector<uint32_t>& ids = node.children[0]->ids;
    IdSet unread;
    for (uint32_t position : NotUsed(node, ids, target)) unread.insert(ids[position]);
    IdSet used_below;
    AddAllUsed(*node.children[0], &used_below);
    for (uint32_t id : used_below) unread.erase(id);
    if (unread.empty()) return;
    // What no scan gives, such as a view's computed column, comes as it is.
    IdSet marked;
    MarkScans(*node.children[0], unread, &marked);
    for (uint32_t position = 0; position < target.layout->columns.size(); ++position) {
      if (marked.contains(ids[position])) unread_columns->push_back(position);
    }
  }

  void AddUsed(plan::Node& node, IdSet* used) {
    plan::ForEachExpr(node, [&](const expr::Expr& expr) {
      plan::CollectIds(expr, context_.plan.subplans, used);
    });
  }
  void AddAllUsed(plan::Node& node, IdSet* used) {
    AddUsed(node, used);
    for (NodePtr& child : node.children) AddAllUsed(*child, used);
  }

  static void MarkScans(plan::Node& node, const IdSet& unread, IdSet* marked) {
    for (NodePtr& child : node.children) MarkScans(*child, unread, marked);
    if (node.kind != NodeKind::kScan) return;
    auto& scan = static_cast<plan::ScanNode&>(node);
    for (size_t i = 0; i < scan.columns.size(); ++i) {
      if (!unread.contains(scan.ids[i])) continue;
      scan.unread_columns.push_back(scan.columns[i]);
      marked->insert(scan.ids[i]);
    }
  }

  PassContext& context_;
};
}  // namespace

void MarkUnreadColumns(PassContext& context) {
  if (context.plan.uses_foreign_tables) return;  // Their rows have no stored form.
  UnreadMarker marker(context);
  marker.Visit(*context.plan.root);
}

}  // namespace helios::sql::optimizer
