// Casts that users made: CREATE CAST. Those that the server brings are in
// common/expr/function_registry.h.
#pragma once

#include <string>
#include <vector>

#include "common/catalog/objects.h"
#include "common/catalog/snapshot.h"

namespace helios::catalog {

// It has neither schema nor owner: whoever owns one of its types may drop it.
struct Cast : Object {
  ObjectKind kind() const override { return ObjectKind::kCast; }

  Oid source = kInvalidOid;
  Oid target = kInvalidOid;
  Oid function = kInvalidOid;  // Of method 'f'; a built-in one or a user's.
  char context = 'e';          // PostgreSQL's letters in pg_cast: explicit, assignment, implicit,
  char method = 'f';           // function, inout, binary.
};

// What the catalog calls the cast between two types: Object::name.
std::string CastName(Oid source, Oid target);

// Null: users made none between these types.
const Cast* FindCast(const Snapshot& snapshot, Oid source, Oid target);
// All of them, in OID order.
std::vector<const Cast*> Casts(const Snapshot& snapshot);

// By what Snapshot::UsersOf finds the cast: its types and function, and two keys that are no OIDs
// of users' objects, one of all casts and one of those between the two types.
std::vector<Oid> UsedByCast(const Cast& cast);

}  // namespace helios::catalog
