// Gives a bound tree the names that mean, in today's catalog, what it is bound to. The binder then
// reads it like any other tree, and its text restores it from a dump.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "common/catalog/snapshot.h"
#include "query/sql/definition/tree.h"

namespace helios::sql::definition {

// What a definition belongs to, by its present names.
struct Owner {
  std::string name;                      // Of the table or routine; empty: the tree's names stay.
  std::vector<std::string> row_columns;  // One for each of BoundTree::row_columns.
  std::vector<std::string> all_columns;  // Of the table.
};

// 42704 or 42703 when something that the tree is bound to is gone; it is then half named.
Status GiveNames(const std::shared_ptr<const catalog::Snapshot>& snapshot, const Owner& owner,
                 Tree* tree);

// The part of it that names the items of FROM, and columns. Requires: objects have their names.
Status NameColumns(const catalog::Snapshot& snapshot, const Owner& owner, Tree* tree);

// Requires: the tree has its names.
std::string Print(const Tree& tree);

}  // namespace helios::sql::definition
