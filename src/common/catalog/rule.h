#pragma once

#include <vector>

#include "common/catalog/objects.h"
#include "common/catalog/snapshot.h"

namespace helios::catalog {

// CREATE RULE. Its name is unique within its table, whose owner's rights its actions have.
struct Rule : Object {
  ObjectKind kind() const override { return ObjectKind::kRule; }

  enum class Event : char { kUpdate = '2', kInsert = '3', kDelete = '4' };  // pg_rewrite.ev_type

  Oid table = kInvalidOid;
  Event event = Event::kInsert;
  bool is_instead = false;
  char enabled = 'O';  // As Trigger::enabled.
  Definition condition;
  std::vector<Definition> actions;  // Empty: NOTHING.
};

// The OID of the catalog itself; Snapshot::UsersOf finds all rules by it.
inline constexpr Oid kPgRewrite = 2618;

// Those of a table, or with kPgRewrite all, in the order of their names.
std::vector<const Rule*> RulesOf(const Snapshot& snapshot, Oid table);

// "INSERT"
std::string_view WordOf(Rule::Event event);

}  // namespace helios::catalog
