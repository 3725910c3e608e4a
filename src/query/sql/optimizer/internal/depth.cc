// How deep a bound plan is. The passes recurse over it without asking for stack at every step,
// since most of them can give no error. So the depth is known before the first of them runs.
#include <algorithm>
#include <unordered_map>

#include "common/base/stack.h"
#include "query/sql/optimizer/internal/passes.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {
namespace {

// What the passes take at most for each node or expression on the way down.
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
constexpr size_t kStackBytesPerLevel = 4096;
#else
constexpr size_t kStackBytesPerLevel = 1536;
#endif

class DepthMeter {
 public:
  explicit DepthMeter(const plan::Plan& plan)
      : plan_(plan), subplans_(plan.subplans.size(), kUnknown) {}

  // The longest way down, through sub-selects and the queries of WITH, which move to where they are
  // read.
  size_t Of(const plan::Node& node) {
    if (StackIsLow()) {
      exceeded_ = true;
      return 0;
    }
    size_t deepest = 0;
    if (node.kind == plan::NodeKind::kWithCte) {
      const auto& with = static_cast<const plan::WithCteNode&>(node);
      for (size_t i = 0; i < with.cte_indexes.size(); ++i) {
        bodies_[with.cte_indexes[i]] = {with.children[i + 1].get(), kUnknown};
      }
      // Each body is measured once: nested ones would else take twice the time for each level.
      for (const uint32_t cte : with.cte_indexes) deepest = std::max(deepest, OfBody(cte));
      return std::max(deepest, Of(*with.children[0])) + 1;
    }
    if (node.kind == plan::NodeKind::kCteScan) {
      deepest = OfBody(static_cast<const plan::CteScanNode&>(node).cte);
    }
    plan::ForEachExpr(node, [&](const expr::Expr& expr) { deepest = std::max(deepest, Of(expr)); });
    for (const plan::NodePtr& child : node.children) deepest = std::max(deepest, Of(*child));
    return deepest + 1;
  }

  bool exceeded() const { return exceeded_; }

 private:
  static constexpr size_t kUnknown = SIZE_MAX;
  struct Body {
    const plan::Node* node = nullptr;
    size_t depth = kUnknown;
  };

  size_t Of(const expr::Expr& expr) {
    if (StackIsLow()) {
      exceeded_ = true;
      return 0;
    }
    size_t deepest = 0;
    if (expr.kind == expr::ExprKind::kSubplan) {
      const uint32_t index = expr::As<expr::SubplanExpr>(expr).subplan;
      if (subplans_[index] == kUnknown) subplans_[index] = Of(*plan_.subplans[index]);
      deepest = subplans_[index];
    }
    for (const expr::ExprPtr& child : expr.children) deepest = std::max(deepest, Of(*child));
    return deepest + 1;
  }

  size_t OfBody(uint32_t cte) {
    const auto found = bodies_.find(cte);
    if (found == bodies_.end()) return 0;
    if (found->second.depth == kUnknown) {
      const size_t depth = Of(*found->second.node);
      bodies_[cte].depth = depth;  // Others have come in between.
    }
    return bodies_[cte].depth;
  }

  const plan::Plan& plan_;
  std::vector<size_t> subplans_;
  std::unordered_map<uint32_t, Body> bodies_;
  bool exceeded_ = false;
};

}  // namespace

Status CheckDepth(const plan::Plan& plan) {
  DepthMeter meter(plan);
  const size_t depth = meter.Of(*plan.root);
  const bool fits = !meter.exceeded() && depth * kStackBytesPerLevel <= StackBytesLeft();
  return fits ? Status::Ok() : StackDepthExceeded();
}

}  // namespace helios::sql::optimizer
