#pragma once

#include <vector>

#include "common/catalog/foreign_data.h"
#include "common/catalog/object_kinds.h"

namespace helios::catalog {

// All wrappers, all servers or all user mappings, in OID order.
template <typename T>
std::vector<const T*> AllOf(const Snapshot& snapshot) {
  std::vector<const T*> all;
  // Views that read the kind's catalog use it too.
  for (const Object* user : snapshot.UsersOf(TraitsOf(T().kind()).catalog)) {
    if (const auto* const one = dynamic_cast<const T*>(user)) all.push_back(one);
  }
  return all;
}

}  // namespace helios::catalog
