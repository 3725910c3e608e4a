// SELECT rank() OVER (ORDER BY d) ... ORDER BY d LIMIT 10: what a row's rank is depends on the rows
// before it alone, so the window needs no more of them than the LIMIT lets through.
#include <algorithm>

#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/passes.h"
#include "query/sql/optimizer/internal/tree_copy.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {
namespace {

using expr::ExprPtr;
using plan::NodeKind;
using plan::NodePtr;

// What the calls of a window need beyond the rows up to the last one that is wanted.
struct Lookahead {
  int64_t row_count = 0;
  bool needs_peers = false;
};

constexpr int64_t kLookaheadRowsMax = 1 << 20;

// Nothing: a call may look at any later row.
std::optional<Lookahead> LookaheadOf(const plan::WindowNode& window) {
  using enum expr::WindowFunctionKind;
  using Frame = plan::WindowFrame;
  Lookahead all;
  for (const plan::WindowNode::Call& call : window.calls) {
    const auto is = [&call](expr::WindowFunctionKind kind) {
      return call.window != nullptr && call.window->kind == kind;
    };
    if (is(kRowNumber) || is(kRank) || is(kDenseRank)) continue;
    if (is(kPercentRank) || is(kCumeDist) || is(kNtile)) return std::nullopt;
    std::optional<int64_t> rows = 0;
    if (is(kLag) || is(kLead)) {
      rows = call.arguments.size() > 1 ? IntegerOf(call.arguments[1]) : 1;
      if (is(kLag) && rows > 0) rows = 0;
    } else if (call.frame.end == Frame::Bound::kFollowing &&
               call.frame.mode == Frame::Mode::kRows) {
      rows = IntegerOf(call.frame.end_offset);
    } else if (call.frame.end > Frame::Bound::kCurrentRow) {
      return std::nullopt;
    } else {
      all.needs_peers |= call.frame.mode != Frame::Mode::kRows;
    }
    if (!rows.has_value() || *rows < 0 || *rows > kLookaheadRowsMax) return std::nullopt;
    all.row_count = std::max(all.row_count, *rows);
  }
  return all;
}

// `with_peers`: the rows that equal the last wanted one are wanted too.
void LimitInput(plan::WindowNode& window, ExprPtr rows, bool with_peers) {
  const std::optional<Lookahead> ahead = LookaheadOf(window);
  if (rows == nullptr || !ahead.has_value() || !window.partition_by.empty() ||
      window.order_by.empty() || (with_peers && ahead->row_count > 0) ||
      expr::ContainsVolatile(*rows) ||
      std::ranges::any_of(window.order_by, [](const plan::SortKey& key) {
        return expr::ContainsVolatile(*key.expression) || expr::ContainsSubplan(*key.expression);
      })) {
    return;
  }
  if (ahead->row_count > 0) {
    plan::LimitNode both;
    both.limit = std::move(rows);
    both.offset = std::make_unique<expr::ConstantExpr>(Value::Int8(ahead->row_count));
    rows = RowsWanted(both);
    if (rows == nullptr) return;
  }
  window.children[0] = MakeLimit(MakeSort(std::move(window.children[0]), CopyKeys(window.order_by)),
                                 std::move(rows));
  auto& limit = static_cast<plan::LimitNode&>(*window.children[0]);
  limit.with_ties = with_peers || ahead->needs_peers;
  if (limit.with_ties) limit.tie_keys = CopyKeys(window.order_by);
}

// WHERE row_number <= 20
void BoundByRank(const plan::FilterNode& filter, plan::WindowNode& window) {
  for (const ExprPtr& test : plan::SplitAnd(filter.predicate->Clone())) {
    if (test->kind != expr::ExprKind::kFunction || test->children.size() != 2 ||
        test->children[0]->kind != expr::ExprKind::kColumn)
      continue;
    const std::string& op = expr::As<expr::FunctionExpr>(*test).operator_name;
    const std::optional<int64_t> last = IntegerOf(test->children[1]);
    const auto calls = window.ids.end() - std::ssize(window.calls);
    const auto id =
        std::find(calls, window.ids.end(), expr::As<expr::ColumnExpr>(*test->children[0]).index);
    if ((op != "<" && op != "<=" && op != "=") || last.value_or(0) <= 0 || id == window.ids.end())
      continue;
    const expr::WindowFunction* const function = window.calls[id - calls].window;
    using enum expr::WindowFunctionKind;
    if (function == nullptr || (function->kind != kRowNumber && function->kind != kRank)) continue;
    return LimitInput(window, std::make_unique<expr::ConstantExpr>(Value::Int8(*last)),
                      function->kind == kRank);
  }
}

// Whether both orders are the same. `map`: the columns between the two.
bool HaveSameOrder(const std::vector<plan::SortKey>& above, const plan::WindowNode& window,
                   const std::vector<plan::ExprMap>& maps, PassContext& context) {
  if (above.size() != window.order_by.size()) return false;
  for (size_t i = 0; i < above.size(); ++i) {
    const plan::SortKey& key = window.order_by[i];
    if (above[i].descending != key.descending || above[i].nulls_first != key.nulls_first) {
      return false;
    }
    ExprPtr expression = above[i].expression->Clone();
    for (const plan::ExprMap& map : maps) {
      if (expr::ContainsSubplan(*expression)) return false;
      plan::ReplaceColumns(expression, map, context.plan.subplans);
    }
    if (expr::ContainsVolatile(*expression) || !expr::Equal(*expression, *key.expression)) {
      return false;
    }
  }
  return true;
}

void BoundWindow(const plan::LimitNode& limit, plan::SortNode& sort, PassContext& context) {
  std::vector<plan::ExprMap> maps;
  plan::Node* below = sort.children[0].get();
  for (; below->kind == NodeKind::kProject; below = below->children[0].get()) {
    maps.push_back(plan::OutputsOf(static_cast<const plan::ProjectNode&>(*below)));
  }
  if (below->kind != NodeKind::kWindow) return;
  auto& window = static_cast<plan::WindowNode&>(*below);
  if (HaveSameOrder(sort.keys, window, maps, context))
    LimitInput(window, RowsWanted(limit), /*with_peers=*/false);
}

}  // namespace

void LimitWindows(plan::Node& node, PassContext& context) {
  if (node.kind == NodeKind::kFilter && node.children[0]->kind == NodeKind::kWindow) {
    BoundByRank(static_cast<plan::FilterNode&>(node),
                static_cast<plan::WindowNode&>(*node.children[0]));
  }
  if (node.kind == NodeKind::kLimit) {
    plan::Node* below = node.children[0].get();
    while (below->kind == NodeKind::kProject) below = below->children[0].get();
    if (below->kind == NodeKind::kSort) {
      BoundWindow(static_cast<plan::LimitNode&>(node), static_cast<plan::SortNode&>(*below),
                  context);
    }
  }
  for (const NodePtr& child : node.children) LimitWindows(*child, context);
}

}  // namespace helios::sql::optimizer
