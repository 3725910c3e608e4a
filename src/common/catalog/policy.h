// Row-level security: which rows of a table a role may see and write. Policies belong to their
// table's record.
#pragma once

#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/catalog/definition.h"

namespace helios::catalog {

struct Policy {
  // PostgreSQL's letters in pg_policy.polcmd.
  enum class Command : char {
    kAll = '*',
    kSelect = 'r',
    kInsert = 'a',
    kUpdate = 'w',
    kDelete = 'd',
  };

  Oid oid = kInvalidOid;
  std::string name;
  Command command = Command::kAll;
  bool permissive = true;  // Else restrictive: it must hold beside the others.
  std::vector<Oid> roles;  // Empty: PUBLIC.
  // Conditions over the table's columns; empty: there is none.
  Definition using_sql;
  Definition check_sql;
  std::string comment;
};

}  // namespace helios::catalog
