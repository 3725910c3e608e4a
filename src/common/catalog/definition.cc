#include "common/catalog/definition.h"

#include <algorithm>

namespace helios::catalog {

bool Definition::Uses(Oid object, int16_t column) const {
  return tree != nullptr && std::ranges::binary_search(tree->uses, BoundTree::Use{object, column});
}

std::vector<Oid> Definition::UsedObjects() const {
  std::vector<Oid> objects;
  if (tree == nullptr) return objects;
  for (const BoundTree::Use& use : tree->uses) {
    if (use.column == 0) objects.push_back(use.object);
  }
  return objects;
}

}  // namespace helios::catalog
