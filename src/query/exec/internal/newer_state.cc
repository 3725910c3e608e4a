#include "query/exec/internal/newer_state.h"

namespace helios::exec {

bool IsOnlyRead(const plan::Plan& plan, const plan::ScanNode& scan) {
  if (plan.writes || !plan.subplans.empty() || !plan.text_indexes.empty()) return false;
  const plan::Node* node = plan.root.get();
  while (node != &scan) {
    // Nodes with one child read it once, but for those that keep its rows for others.
    const bool hands_on = node->children.size() == 1 && node->kind != plan::NodeKind::kLockRows &&
                          node->kind != plan::NodeKind::kWithCte;
    if (!hands_on) return false;
    node = node->children[0].get();
  }
  return true;
}

}  // namespace helios::exec
