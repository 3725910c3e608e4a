// What runs a function when rows of a table change. Triggers belong to their table's record.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/catalog/definition.h"

namespace helios::catalog {

struct Trigger {
  // When it fires, in `type`: the bits of pg_trigger.tgtype.
  static constexpr uint8_t kEachRow = 1 << 0;  // Else once for a statement.
  static constexpr uint8_t kBefore = 1 << 1;   // Else after.
  static constexpr uint8_t kInsert = 1 << 2;
  static constexpr uint8_t kDelete = 1 << 3;
  static constexpr uint8_t kUpdate = 1 << 4;
  static constexpr uint8_t kTruncate = 1 << 5;

  Oid oid = kInvalidOid;
  std::string name;
  Oid function = kInvalidOid;
  uint8_t type = 0;
  std::vector<int16_t> columns;  // UPDATE OF, by attnum; empty: any.
  // WHEN: an expression over `old` and `new`.
  Definition when_sql;
  std::vector<std::string> arguments;
  std::string old_table;  // REFERENCING OLD TABLE AS; empty: there is none.
  std::string new_table;
  // CREATE CONSTRAINT TRIGGER: it has a constraint's OID too, and may wait for the commit.
  Oid constraint = kInvalidOid;
  Oid from_table = kInvalidOid;
  bool deferrable = false;
  bool initially_deferred = false;
  char enabled = 'O';  // pg_trigger.tgenabled: O, D (never), R (with the role replica), A (always).
  std::string comment;

  bool Is(uint8_t bits) const { return (type & bits) == bits; }
};

}  // namespace helios::catalog
