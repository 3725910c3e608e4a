// An estimate scales up what some rows of one table add to sums and counts. That is right only if
// each row of that table adds the same whichever others are read. All other tables are read whole
// before the first answer, so they have to be small.

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "query/sql/optimizer/estimates.h"
#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/estimate.h"

namespace helios::sql::optimizer {
namespace {

// A table is small with at most so many rows, or with at most this share of the largest one's.
constexpr double kSmallTableRows = 10'000;
constexpr double kSmallTableShare = 0.1;

struct ReadTable {
  const plan::Node* node = nullptr;
  double rows = 0;

  bool is_table() const { return node->kind == plan::NodeKind::kScan; }
  std::string name() const {
    if (!is_table()) return "a function, a file or a list of values";
    return fmt::format("\"{}\"", static_cast<const plan::ScanNode*>(node)->table_name);
  }
};

void ListReadTables(const plan::Node& node, Estimator& estimator, std::vector<ReadTable>* tables) {
  for (const plan::NodePtr& child : node.children) ListReadTables(*child, estimator, tables);
  if (!node.children.empty()) return;
  const bool is_table = node.kind == plan::NodeKind::kScan;
  tables->push_back({&node, is_table ? estimator.TableRows(static_cast<const plan::ScanNode&>(node))
                                     : node.estimated_rows});
}

Result<ReadTable> FindLargeTable(PassContext& context) {
  Estimator estimator(context);
  std::vector<ReadTable> tables;
  ListReadTables(*context.plan.root, estimator, &tables);
  for (const plan::NodePtr& subplan : context.plan.subplans) {
    if (subplan != nullptr) ListReadTables(*subplan, estimator, &tables);
  }
  const ReadTable large = std::ranges::max(
      tables, {}, [](const ReadTable& table) { return table.is_table() ? table.rows : -1; });
  if (!large.is_table()) {
    return CannotEstimate("a query that reads no table",
                          "Only the rows of tables can be read in random order.");
  }
  for (const ReadTable& other : tables) {
    const double rows_max = std::max(kSmallTableRows, large.rows * kSmallTableShare);
    if (other.node == large.node || other.rows <= rows_max) continue;
    return CannotEstimate(
        "a join of two large tables",
        fmt::format("Beside {}, the query reads {} with about {:.0f} rows. All of these would have "
                    "to be read before the first answer. At most {:.0f} are.",
                    large.name(), other.name(), other.rows, rows_max));
  }
  return large;
}

// What the statement says to get such a node.
std::string_view ClauseOf(const plan::Node& node) {
  switch (node.kind) {
    case plan::NodeKind::kFilter:
      return "HAVING";
    case plan::NodeKind::kLimit:
      return "LIMIT or OFFSET";
    case plan::NodeKind::kAggregate:
      return "DISTINCT or an aggregate of aggregates";
    case plan::NodeKind::kDistinctOn:
      return "DISTINCT ON";
    case plan::NodeKind::kWindow:
      return "a window function";
    case plan::NodeKind::kSetOperation:
      return "UNION, INTERSECT or EXCEPT";
    case plan::NodeKind::kProjectSet:
      return "a set-returning function in the select list";
    case plan::NodeKind::kWithCte:
    case plan::NodeKind::kRecursiveUnion:
      return "a WITH query that is kept or recursive";
    case plan::NodeKind::kSort:
      return "ORDER BY in a sub-select";
    default:
      return "a join or a sub-select above the aggregates";
  }
}

bool HasNodeOfKind(const plan::Node& node, plan::NodeKind kind) {
  return node.kind == kind || std::ranges::any_of(node.children, [kind](const auto& child) {
           return HasNodeOfKind(*child, kind);
         });
}

bool LeadsTo(const plan::Node& node, const plan::Node* wanted) {
  return &node == wanted || std::ranges::any_of(node.children, [wanted](const auto& child) {
    return LeadsTo(*child, wanted);
  });
}

Status TurnTowards(const ReadTable& large, plan::JoinNode& join, PassContext& context) {
  using plan::JoinType;
  if (plan::Intersects(plan::OuterIds(*join.children[1], context.plan.subplans),
                       SetOf(*join.children[0]))) {
    return CannotEstimate("LATERAL", "Its right side would run again for each row.");
  }
  const bool is_right = LeadsTo(*join.children[1], large.node);
  const JoinType type = join.join_type;
  if (is_right ? type != JoinType::kInner && type != JoinType::kRight
               : plan::GivesRightRowsLast(type)) {
    return CannotEstimate("an outer join or a sub-select that searches the large table",
                          fmt::format("Whether a row has a partner in {} is known only when all of "
                                      "that table is read.",
                                      large.name()));
  }
  if (!is_right) return Status::Ok();
  std::swap(join.children[0], join.children[1]);
  if (type == JoinType::kRight) join.join_type = JoinType::kLeft;
  return Status::Ok();
}

// Requires: the node leads to the table.
Status PutFirst(const ReadTable& large, plan::Node& node, PassContext& context) {
  if (&node == large.node) return Status::Ok();
  if (node.kind == plan::NodeKind::kJoin) {
    auto& join = static_cast<plan::JoinNode&>(node);
    HELIOS_TRY(TurnTowards(large, join, context));
    HELIOS_TRY(PutFirst(large, *join.children[0], context));
    RefreshJoinIds(join);
    return Status::Ok();
  }
  if (node.kind != plan::NodeKind::kFilter && node.kind != plan::NodeKind::kProject) {
    return CannotEstimate(
        ClauseOf(node),
        fmt::format("Each row of {} has to reach the aggregates by itself.", large.name()));
  }
  return PutFirst(large, *node.children[0], context);
}

}  // namespace

Status CannotEstimate(std::string_view what, std::string_view why) {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("cannot estimate {}", what)
      .Detail("{}", why);
}

Status PutLargeTableFirst(PassContext& context) {
  const auto locks_rows = [](const plan::NodePtr& tree) {
    return tree != nullptr && HasNodeOfKind(*tree, plan::NodeKind::kLockRows);
  };
  if (locks_rows(context.plan.root) || std::ranges::any_of(context.plan.subplans, locks_rows)) {
    return CannotEstimate("FOR UPDATE or FOR SHARE", "An estimate only reads its snapshot.");
  }
  plan::Node* node = context.plan.root.get();
  if (!HasNodeOfKind(*node, plan::NodeKind::kAggregate)) {
    return CannotEstimate("a query without aggregates",
                          "Only sum, count and avg can be estimated.");
  }
  while (node->kind == plan::NodeKind::kProject || node->kind == plan::NodeKind::kSort) {
    node = node->children[0].get();
  }
  if (node->kind != plan::NodeKind::kAggregate) {
    return CannotEstimate(ClauseOf(*node),
                          "Bounds hold for the aggregates of each group, but not for what is "
                          "chosen or computed from them.");
  }
  HELIOS_TRY(const ReadTable large, FindLargeTable(context));
  if (!LeadsTo(*node, large.node)) {
    return CannotEstimate(
        "a sub-select that reads the large table",
        fmt::format("All of {} would have to be read before the first answer.", large.name()));
  }
  return PutFirst(large, *node->children[0], context);
}

}  // namespace helios::sql::optimizer
