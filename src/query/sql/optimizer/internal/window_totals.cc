// `sum(x) OVER ()` needs all rows before it gives the first, so one thread would have to keep them.
// An aggregate of a second scan gives the same totals on all threads, and keeps nothing.

#include <algorithm>
#include <memory>
#include <utility>

#include "common/expr/any_thread.h"
#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/passes.h"
#include "query/sql/optimizer/internal/repeated_input.h"
#include "query/sql/optimizer/internal/tree_copy.h"

namespace helios::sql::optimizer {
namespace {

// Fewer rows are kept at little cost, as are those that a filter leaves of a much larger table.
constexpr double kTotalledRowsMin = 50000;
constexpr double kTotalledShareMin = 0.1;

bool IsTotal(const plan::WindowNode::Call& call) {
  using Frame = plan::WindowFrame;
  const Frame& frame = call.frame;
  // Without ORDER BY all rows are peers of the current one.
  const bool ends_last =
      frame.end == Frame::Bound::kUnboundedFollowing ||
      (frame.end == Frame::Bound::kCurrentRow && frame.mode == Frame::Mode::kRange);
  const auto is_plain = [](const expr::ExprPtr& value) {
    return value == nullptr || expr::IsForAnyThread(*value);
  };
  return call.aggregate != nullptr && call.aggregate->oid < kFirstUserOid &&
         !call.aggregate->order_matters && frame.start == Frame::Bound::kUnboundedPreceding &&
         ends_last && frame.exclude == Frame::Exclude::kNone && is_plain(call.filter) &&
         std::ranges::all_of(call.arguments, is_plain);
}

bool ShouldJoinTotals(const plan::WindowNode& window, PassContext& context, Estimator& estimator) {
  const plan::Node& input = *window.children[0];
  if (window.is_pipelined || !window.partition_by.empty() || !window.order_by.empty() ||
      input.estimated_rows < kTotalledRowsMin || !std::ranges::all_of(window.calls, IsTotal)) {
    return false;
  }
  const std::optional<double> read_rows = CountRepeatedRows(input, estimator);
  return read_rows.has_value() && input.estimated_rows >= *read_rows * kTotalledShareMin &&
         CanCopy(input, context);
}

plan::NodePtr JoinTotals(plan::WindowNode& window, PassContext& context) {
  auto totals = std::make_unique<plan::AggregateNode>();
  totals->ids.assign(window.ids.end() - static_cast<ptrdiff_t>(window.calls.size()),
                     window.ids.end());
  for (plan::WindowNode::Call& call : window.calls) {
    plan::AggregateNode::Call& total = totals->calls.emplace_back();
    total.function = call.aggregate;
    total.arguments = std::move(call.arguments);
    total.filter = std::move(call.filter);
    total.type = call.type;
  }
  plan::IdMap new_ids;
  totals->children.push_back(CopyWithNewIds(*window.children[0], context, &new_ids));
  plan::ForEachExpr(*totals, [&](expr::ExprPtr& value) {
    plan::RenameIds(*value, new_ids, context.plan.subplans);
  });
  return MakeJoin(plan::JoinType::kLeft, std::move(window.children[0]), std::move(totals), {});
}

}  // namespace

bool JoinWindowTotals(plan::NodePtr& node, PassContext& context, Estimator& estimator) {
  if (context.plan.writes) return false;
  bool has_changed = false;
  for (plan::NodePtr& child : node->children) {
    has_changed |= JoinWindowTotals(child, context, estimator);
  }
  if (node->kind != plan::NodeKind::kWindow) return has_changed;
  auto& window = static_cast<plan::WindowNode&>(*node);
  if (!ShouldJoinTotals(window, context, estimator)) return has_changed;
  node = JoinTotals(window, context);
  return true;
}

}  // namespace helios::sql::optimizer
