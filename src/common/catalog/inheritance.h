// Tables that inherit from others by INHERITS. Only the child table names its parent, so that a
// temporary one is known to its session alone.
#pragma once

#include <string_view>
#include <vector>

#include "common/catalog/constraint.h"
#include "common/catalog/objects.h"
#include "common/catalog/snapshot.h"

namespace helios::catalog {

// The tables that the table inherits from, in the order in which they came.
std::vector<const Table*> ParentsOf(const Snapshot& snapshot, const Table& table);

// The tables that inherit from the table itself, in the order of their OIDs.
std::vector<const Table*> ChildrenOf(const Snapshot& snapshot, const Table& table);

// The table and all below it, each once and behind every table of the tree that it inherits from.
std::vector<const Table*> InheritanceTree(const Snapshot& snapshot, const Table& table);

// How many of its parents the table has the column from; likewise a check.
int16_t InheritedCount(const Snapshot& snapshot, const Table& table, const Column& column);
int16_t InheritedCount(const Snapshot& snapshot, const Table& table, const Constraint& check);

// The check that those who inherit from the table have too; null: there is none of this name.
const Constraint* FindInheritedCheck(const Table& table, std::string_view name);

}  // namespace helios::catalog
