#include "query/sql/optimizer/internal/column_origin.h"

#include <vector>

#include "query/sql/plan/node.h"

namespace helios::sql::optimizer {
namespace {

using plan::JoinType;
using plan::NodeKind;

// For an output that an expression over the child makes.
std::optional<ColumnOrigin> OriginBelow(const plan::Node& child,
                                        const std::vector<expr::ExprPtr>& expressions,
                                        uint32_t position) {
  if (position >= expressions.size() || expressions[position]->kind != expr::ExprKind::kColumn) {
    return std::nullopt;
  }
  return OriginOf(child, expr::As<expr::ColumnExpr>(*expressions[position]).index);
}

}  // namespace

std::optional<ColumnOrigin> OriginOf(const plan::Node& node, uint32_t position) {
  switch (node.kind) {
    case NodeKind::kScan: {
      const auto& scan = static_cast<const plan::ScanNode&>(node);
      if (position >= scan.columns.size()) return std::nullopt;
      return ColumnOrigin(&scan, scan.columns[position]);
    }
    case NodeKind::kFilter:
    case NodeKind::kSort:
    case NodeKind::kLimit:
      return OriginOf(*node.children[0], position);
    case NodeKind::kAggregate:
      return OriginBelow(*node.children[0], static_cast<const plan::AggregateNode&>(node).groups,
                         position);
    case NodeKind::kProject:
      return OriginBelow(*node.children[0], static_cast<const plan::ProjectNode&>(node).expressions,
                         position);
    case NodeKind::kJoin: {
      const JoinType type = static_cast<const plan::JoinNode&>(node).join_type;
      if (type == JoinType::kRightSemi || type == JoinType::kRightAnti) {
        return OriginOf(*node.children[1], position);
      }
      const auto left_width = static_cast<uint32_t>(node.children[0]->types.size());
      if (position < left_width) return OriginOf(*node.children[0], position);
      if (type == JoinType::kMark) return std::nullopt;
      return OriginOf(*node.children[1], position - left_width);
    }
    default:
      return std::nullopt;
  }
}

}  // namespace helios::sql::optimizer
