// What a database holds. The queries work in PostgreSQL 13 to 18 and in HeliosDB.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "tools/importer/internal/site.h"

namespace helios::importer {

// A condition on pg_namespace as `n`.
inline constexpr const char* kIsUserSchema =
    "n.nspname !~ '^pg_' AND n.nspname NOT IN ('information_schema', 'heliosdb_import', "
    "'heliosdb_fence', 'heliosdb_ddl')";

struct Column {
  std::string name;  // Quoted.
  std::string type;
  bool is_generated = false;

  auto operator<=>(const Column&) const = default;  // NOLINT(modernize-use-nullptr): a 0 is meant.
};

// A table that has rows of its own: partitions count, their parent does not.
struct Table {
  int64_t oid = 0;
  std::string name;   // Quoted, with its schema.
  std::string title;  // The same for people.
  std::vector<Column> columns;
  bool is_unlogged = false;
  char replica_identity = 'd';  // As in pg_class.
  // Whether it can be updated while it is published.
  bool has_identity = false;
  int64_t byte_count = 0;
  int64_t estimated_row_count = 0;
};

// The largest first, so that jobs end at about the same time.
Result<std::vector<Table>> ReadTables(Site& site);
std::vector<Table> LoggedTables(std::vector<Table> tables);
std::vector<Table> UnloggedTables(std::vector<Table> tables);
// "ONLY a, ONLY b".
std::string OnlyList(const std::vector<Table>& tables);

// Whether it has nothing but the schema `public`.
Result<bool> IsEmpty(Site& site);

// A trigger that also fires for the changes of a subscription.
struct ReplicaTrigger {
  std::string table;  // Both quoted.
  std::string name;
  bool fires_always = false;
};
Result<std::vector<ReplicaTrigger>> ReadReplicaTriggers(Site& site);

// The quoted names of the materialized views that have been filled. Each follows those it reads.
Result<std::vector<std::string>> ReadFilledViews(Site& site);

}  // namespace helios::importer
