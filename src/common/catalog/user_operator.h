// Operators that users made: CREATE OPERATOR. Those that the server brings are in
// common/expr/function_registry.h.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/catalog/objects.h"
#include "common/catalog/snapshot.h"

namespace helios::catalog {

struct UserOperator : Object {
  ObjectKind kind() const override { return ObjectKind::kOperator; }

  Oid left = kInvalidOid;  // kInvalidOid: a prefix operator.
  Oid right = kInvalidOid;
  Oid result = kInvalidOid;
  // A built-in one or a user's. kInvalidOid: another operator names this one as its commutator or
  // negator, but nobody has made it yet.
  Oid function = kInvalidOid;
  // Of users or built in; what is gone may still be named.
  Oid commutator = kInvalidOid;
  Oid negator = kInvalidOid;
  // For dumps: the planner does without these.
  Oid restriction_estimator = kInvalidOid;
  Oid join_estimator = kInvalidOid;
  bool hashes = false;
  bool merges = false;

  // By which the catalog knows it: "=(23,25)", its name and types. To be made anew when one of them
  // changes.
  std::string signature;
  void UpdateSignature();
};

// The OID of the catalog itself; Snapshot::UsersOf finds the operators of users by it.
inline constexpr Oid kPgOperator = 2617;

// Those of this name in any schema, in OID order.
std::vector<const UserOperator*> OperatorsOfUsers(const Snapshot& snapshot, std::string_view name);
// Null when absent.
const UserOperator* FindOperator(const Snapshot& snapshot, Oid oid);
const UserOperator* FindOperator(const Snapshot& snapshot, Oid schema, std::string_view name,
                                 Oid left, Oid right);

// By what Snapshot::UsersOf finds the operator: its types and function, and two keys that are no
// OIDs of users' objects, one of all operators and one of those that share the name.
std::vector<Oid> UsedByOperator(const UserOperator& op);

}  // namespace helios::catalog
