// Hash joins tell the scans on their left side which keys the right side has.
//
// The right side of a hash join is read first. Rows of the left side that have none of its keys are
// dropped in the end, if the type of the join is such; so a scan below may leave them out. With few
// keys it looks them up by an index, and the rest of the table is not read at all. How many keys
// there are shows when the plan runs: here each scan learns from which joins it may ask them, and
// up to how many are worth a look-up.
//
// This works on finished plans, where columns are positions.

#include <algorithm>

#include "query/sql/optimizer/internal/access_path.h"
#include "query/sql/optimizer/internal/cost_model.h"
#include "query/sql/optimizer/internal/passes.h"
#include "query/sql/stored/collation_keys.h"

namespace helios::sql::optimizer {
namespace {

// Of the rows of a scan: where more than this part finds a partner, the join alone looks for them.
constexpr double kDroppingPartMax = 0.5;
// A scan of more rows tries the keys of a filtered table whatever the estimate is: it stops by
// itself when most rows match.
constexpr double kTriedRowsMin = 100'000;

using expr::As;
using expr::ExprKind;
using plan::JoinType;
using plan::NodeKind;

// Keys of the join, by number, and columns of a node that must equal them: where they do not, what
// comes of the row is dropped by the join.
using Columns = std::vector<std::pair<uint32_t, uint32_t>>;

// Each once: equalities may lead to the same column by several ways.
void Add(uint32_t key, uint32_t position, Columns* columns) {
  const std::pair<uint32_t, uint32_t> column(key, position);
  if (std::ranges::find(*columns, column) == columns->end()) columns->push_back(column);
}

bool IsVolatile(const plan::Node& node) {
  bool is_volatile = false;
  plan::ForEachExpr(node, [&](const expr::Expr& e) { is_volatile |= expr::ContainsVolatile(e); });
  return is_volatile;
}

bool IsFiltered(const plan::Node& node) {
  if (node.kind == NodeKind::kScan)
    return static_cast<const plan::ScanNode&>(node).filter != nullptr;
  return std::ranges::any_of(node.children,
                             [](const plan::NodePtr& child) { return IsFiltered(*child); });
}

// The position of a plain column; nothing for other expressions.
std::optional<uint32_t> PositionOf(const expr::Expr& expr) {
  if (expr.kind != ExprKind::kColumn) return std::nullopt;
  return As<expr::ColumnExpr>(expr).index;
}

// The columns of the child, for expressions that are plain columns of it.
Columns Below(const Columns& columns, const std::vector<expr::ExprPtr>& expressions) {
  Columns below;
  for (const auto& [key, position] : columns) {
    if (position >= expressions.size()) continue;
    if (const auto column = PositionOf(*expressions[position])) below.emplace_back(key, *column);
  }
  return below;
}

class KeySender {
 public:
  explicit KeySender(PassContext& context) : context_(context), estimator_(context) {}

  void Visit(plan::Node& node) {
    for (plan::NodePtr& child : node.children) Visit(*child);
    if (node.kind != NodeKind::kJoin) return;
    const auto& join = static_cast<const plan::JoinNode&>(node);
    if (!plan::DropsUnmatchedLeft(join.join_type)) return;
    Columns columns;
    for (uint32_t key = 0; key < join.keys.size(); ++key) {
      const auto position = PositionOf(*join.keys[key].left);
      if (position && !join.keys[key].null_safe) columns.emplace_back(key, *position);
    }
    join_ = &join;
    // The scan need not fetch the other columns of rows that it drops itself. Where most rows
    // match, that saves less than looking for their keys twice takes.
    const bool drops_most =
        join.estimated_rows < kDroppingPartMax * join.children[0]->estimated_rows ||
        (join.children[0]->estimated_rows > kTriedRowsMin && IsFiltered(*join.children[1]));
    Send(*join.children[0], columns, drops_most);
  }

 private:
  // `saves_work`: an operator in between does less when it gets fewer rows.
  void Send(plan::Node& node, const Columns& columns, bool saves_work);
  void SendThroughJoin(plan::JoinNode& join, const Columns& columns);
  void SendToScan(plan::ScanNode& scan, const Columns& columns, bool saves_work);
  void FindLookup(const plan::ScanNode& scan, plan::ScanNode::JoinKeys* keys);

  PassContext& context_;
  Estimator estimator_;
  const plan::JoinNode* join_ = nullptr;  // The one whose keys are sent.
};

void KeySender::Send(plan::Node& node, const Columns& columns, bool saves_work) {
  // An effect of a row is wanted whatever becomes of the row.
  if (columns.empty() || IsVolatile(node)) return;
  switch (node.kind) {
    case NodeKind::kScan:
      return SendToScan(static_cast<plan::ScanNode&>(node), columns, saves_work);
    case NodeKind::kFilter:
      return Send(*node.children[0], columns, saves_work);
    case NodeKind::kProject:
      return Send(*node.children[0],
                  Below(columns, static_cast<const plan::ProjectNode&>(node).expressions),
                  saves_work);
    case NodeKind::kAggregate: {
      // A group is of use as a whole or not at all.
      const auto& aggregate = static_cast<const plan::AggregateNode&>(node);
      const bool is_plain = aggregate.grouping_sets.size() == 1 &&
                            aggregate.grouping_sets[0].size() == aggregate.groups.size();
      if (is_plain) Send(*node.children[0], Below(columns, aggregate.groups), true);
      return;
    }
    case NodeKind::kJoin:
      return SendThroughJoin(static_cast<plan::JoinNode&>(node), columns);
    case NodeKind::kApply: {
      const size_t width = node.children[0]->types.size();
      Columns left;
      std::ranges::copy_if(columns, std::back_inserter(left),
                           [&](const auto& column) { return column.second < width; });
      return Send(*node.children[0], left, true);
    }
    case NodeKind::kSetOperation:
      if (static_cast<const plan::SetOperationNode&>(node).operation !=
          plan::SetOperationNode::Operation::kUnionAll) {
        return;
      }
      for (plan::NodePtr& child : node.children) Send(*child, columns, saves_work);
      return;
    default:
      return;
  }
}

void KeySender::SendThroughJoin(plan::JoinNode& join, const Columns& columns) {
  const JoinType type = join.join_type;
  const auto left_width = static_cast<uint32_t>(join.children[0]->types.size());
  const auto width = left_width + static_cast<uint32_t>(join.children[1]->types.size());
  const uint32_t first =
      type == JoinType::kRightSemi || type == JoinType::kRightAnti ? left_width : 0;
  Columns left, right;
  for (const auto& [key, position] : columns) {
    const uint32_t column = first + position;
    if (column < left_width) {
      left.emplace_back(key, column);
    } else if (type != JoinType::kMark && type != JoinType::kSingle && column < width) {
      right.emplace_back(key, column - left_width);
    }
  }
  // What the join itself holds to be equal. IN and NOT IN also ask whether there are other rows.
  const bool asks_for_others = type == JoinType::kMark || join.null_aware;
  const size_t left_count = left.size();
  const size_t right_count = right.size();
  for (const plan::JoinNode::Key& pair : join.keys) {
    const auto l = PositionOf(*pair.left);
    const auto r = PositionOf(*pair.right);
    if (!l || !r || pair.null_safe || asks_for_others || type == JoinType::kSingle) continue;
    for (size_t i = 0; i < left_count; ++i) {
      if (left[i].second == *l) Add(left[i].first, *r, &right);
    }
    for (size_t i = 0; i < right_count; ++i) {
      if (right[i].second == *r) Add(right[i].first, *l, &left);
    }
  }
  Send(*join.children[0], left, true);
  Send(*join.children[1], right, true);
}

void KeySender::SendToScan(plan::ScanNode& scan, const Columns& columns, bool saves_work) {
  if (scan.ordered || scan.limit != 0 || scan.nearest.has_value() || scan.entries != nullptr) {
    return;
  }
  plan::ScanNode::JoinKeys keys;
  keys.join = join_;
  for (uint32_t key = 0; key < join_->keys.size(); ++key) {
    const auto found = std::ranges::find_if(columns, [&](const auto& column) {
      return column.first == key && column.second < scan.columns.size() &&
             scan.types[column.second].oid == join_->keys[key].right->type.oid;
    });
    if (found != columns.end()) keys.columns.push_back(*found);
  }
  if (keys.columns.empty()) return;
  keys.drops_rows = saves_work;
  FindLookup(scan, &keys);
  if (keys.drops_rows || !keys.lookup.empty()) scan.join_keys.push_back(std::move(keys));
}

// How many parts of its key a scan holds equal to values of its own, if it asks for nothing else.
std::optional<size_t> CountOwnParts(const plan::ScanNode& scan) {
  if (scan.bounds.empty()) return 0;
  const plan::ScanNode::Bound& bound = scan.bounds[0];
  const bool has_more = scan.bounds.size() > 1 || bound.any != nullptr || bound.lower != nullptr ||
                        bound.upper != nullptr || bound.next_is_null || bound.row_key != nullptr;
  if (has_more) return std::nullopt;
  return bound.equal.size();
}

void KeySender::FindLookup(const plan::ScanNode& scan, plan::ScanNode::JoinKeys* keys) {
  const catalog::Table* table = context_.planner.snapshot->FindTable(scan.table);
  const std::optional<size_t> own_part_count = CountOwnParts(scan);
  if (table == nullptr || !own_part_count.has_value()) return;
  const double rows = estimator_.TableRows(scan);
  const double scan_cost = ScanCost(rows * scan.bound_selectivity);
  double best_cost = scan_cost;
  double best_row_cost = 1;
  const catalog::Index* best = nullptr;
  // `position_of` gives the column of a part, by its position in the layout.
  const auto consider = [&](size_t part_count, const auto& position_of, double row_cost,
                            const catalog::Index* index) {
    std::vector<uint32_t> lookup;
    std::vector<int16_t> columns;
    // The scan's filter does not hold what its bounds say: only the same index will do.
    const bool is_own = index == nullptr
                            ? scan.index == nullptr
                            : scan.index != nullptr && scan.index->space == index->storage_id;
    if (!is_own && *own_part_count > 0) return;
    for (size_t part = 0; part < part_count; ++part) {
      if (part < *own_part_count) {
        lookup.push_back(plan::ScanNode::JoinKeys::kOwnBound);
        columns.push_back(static_cast<int16_t>(scan.layout->columns[position_of(part)].id));
        continue;
      }
      const auto found = std::ranges::find_if(keys->columns, [&](const auto& column) {
        return scan.columns[column.second] == position_of(part);
      });
      if (found == keys->columns.end()) break;
      lookup.push_back(found->first);
      columns.push_back(static_cast<int16_t>(scan.layout->columns[position_of(part)].id));
    }
    const double matches =
        rows / std::max(1.0, estimator_.DistinctTogether(scan.table, columns, rows));
    const double cost = kKeyLookupCost + std::max(1.0, matches) * row_cost;
    if (lookup.size() == *own_part_count || cost >= best_cost) return;
    best_cost = cost;
    best_row_cost = row_cost;
    best = index;
    keys->lookup = std::move(lookup);
  };
  const std::vector<uint32_t>& primary = scan.layout->key_columns;
  consider(
      primary.size(), [&](size_t part) { return primary[part]; }, 1, nullptr);
  for (const Oid oid : table->indexes) {
    const catalog::Index* index = context_.planner.snapshot->FindIndex(oid);
    if (!IsReadable(index) || !context_.planner.settings.enable_indexscan ||
        !index->predicate_sql.empty()) {
      continue;
    }
    const auto position_of = [&](size_t part) {
      const auto& all = scan.layout->columns;
      const auto found = std::ranges::find_if(all, [&](const hidb::ColumnLayout& column) {
        return static_cast<int32_t>(column.id) == index->keys[part].column;
      });
      return static_cast<uint32_t>(found - all.begin());
    };
    const size_t plain_count = CountPlainParts(*context_.planner.snapshot, *table, *index);
    consider(plain_count, position_of, kKeyFetchCost, index);
  }
  if (keys->lookup.empty()) return;
  keys->lookup_keys_max = std::min(kLookupKeysMax, static_cast<uint64_t>(scan_cost / best_cost));
  keys->lookup_rows_max = static_cast<uint64_t>(scan_cost / best_row_cost);
  keys->expects_lookup =
      join_->children[1]->estimated_rows <= static_cast<double>(keys->lookup_keys_max);
  if (best != nullptr) {
    keys->index = BuildIndexLayout(*best, *table, context_.planner);
    keys->index_name = best->name;
  } else if (const catalog::Constraint* constraint = table->PrimaryKey();
             constraint != nullptr && !table->primary_key.empty()) {
    keys->index_name = constraint->name;
  }
}

}  // namespace

void SendJoinKeys(PassContext& context) {
  KeySender sender(context);
  sender.Visit(*context.plan.root);
  for (plan::NodePtr& subplan : context.plan.subplans) {
    if (subplan != nullptr) sender.Visit(*subplan);
  }
}

}  // namespace helios::sql::optimizer
