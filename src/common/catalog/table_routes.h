// What the publications of a database say about one table, in a form that needs no catalog. The
// change log keeps it beside the table's definition. So a change is sent as it was published at its
// commit, whatever has been altered or dropped since.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/catalog/snapshot.h"

namespace helios::catalog {

// How one publication sends the table's changes.
struct TableRoute {
  std::string publication;
  uint8_t actions = 0;  // Of Publication::Action.
  // How many levels of partitioning lie between the table and the one under whose name its changes
  // go. 0: they go under its own, and the next four fields are empty.
  uint32_t height = 0;
  Oid root = kInvalidOid;
  std::string root_schema;
  std::string root_name;
  std::vector<std::string> root_columns;  // In the root's order.

  std::vector<std::string> columns;  // The column list; empty: all.
  std::string filter_sql;            // Empty: all rows.
};

// Empty when no publication sends changes of the table. The bytes: docs/formats/catalog.md.
std::string EncodeTableRoutes(const Snapshot& snapshot, const Table& table);
// An error for bytes that EncodeTableRoutes has not made.
Result<std::vector<TableRoute>> DecodeTableRoutes(std::string_view bytes);

}  // namespace helios::catalog
