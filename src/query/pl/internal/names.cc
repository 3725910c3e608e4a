#include "query/pl/internal/names.h"

namespace helios::pl {
namespace {

// Looks for names[used - 1] in the block that ends at `entry`.
VariableId FindInBlock(const Tree& tree, uint32_t entry, std::span<const std::string> names,
                       size_t used, const std::function<bool(VariableId)>& has_fields) {
  for (; tree.names[entry].variable != kNone; entry = tree.names[entry].previous) {
    const NameEntry& known = tree.names[entry];
    if (known.name != names[used - 1]) continue;
    if (names.size() == used || has_fields(known.variable)) return known.variable;
  }
  return kNone;
}

}  // namespace

std::optional<std::pair<VariableId, size_t>> FindName(
    const Tree& tree, uint32_t seen_from, std::span<const std::string> names,
    const std::function<bool(VariableId)>& has_fields) {
  for (uint32_t at = seen_from; at != kNone;) {
    const VariableId plain = FindInBlock(tree, at, names, 1, has_fields);
    if (plain != kNone) return std::pair(plain, size_t{1});
    uint32_t label = at;
    while (tree.names[label].variable != kNone) label = tree.names[label].previous;
    if (names.size() > 1 && tree.names[label].name == names[0]) {
      const VariableId qualified = FindInBlock(tree, at, names, 2, has_fields);
      if (qualified != kNone) return std::pair(qualified, size_t{2});
    }
    at = tree.names[label].previous;
  }
  return std::nullopt;
}

}  // namespace helios::pl
