// What \d prints below the columns of a relation.
#pragma once

#include <string>
#include <vector>

#include "tools/shell/internal/session.h"

namespace helios::shell {

struct Relation {
  std::string oid;
  std::string schema;
  std::string name;
  char kind = 'r';  // As in pg_class.
  bool is_unlogged = false;
  bool is_partition = false;

  bool IsView() const { return kind == 'v' || kind == 'm'; }
  bool IsPartitioned() const { return kind == 'p' || kind == 'I'; }
};

// Appends the lines. False, after printing why, when the catalog could not be read.
bool AddRelationFooters(Session& session, const Relation& relation, bool verbose,
                        std::vector<std::string>* footers);

// "Partition of: parent FOR VALUES ...", for tables and indexes that are partitions.
bool AddParentFooters(Session& session, const Relation& relation, bool verbose,
                      std::vector<std::string>* footers);

// The partitions or child tables: their number, or all of them if `verbose`.
bool AddChildFooters(Session& session, const Relation& relation, bool verbose,
                     std::vector<std::string>* footers);

}  // namespace helios::shell
