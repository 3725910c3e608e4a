// A table with those that inherit from it, as statements see it that name it without ONLY.
#pragma once

#include <memory>
#include <vector>

#include "common/catalog/objects.h"
#include "query/sql/planner.h"

namespace helios::sql {

// Immutable. Lifetime: that of the snapshot whose tables it names.
struct TableTree {
  struct Member {
    const catalog::Table* table = nullptr;
    // For each of its live columns the position among those of the tree.
    std::vector<uint32_t> columns;
  };
  std::vector<Member> members;  // The table itself comes first.
  // The tree has the live columns of the table and, behind them, places for what others have
  // besides. A row belongs to one table, so that columns of one type share a place.
  std::vector<const catalog::Column*> extra;
};

// Null: nobody inherits from the table.
std::shared_ptr<const TableTree> FindTableTree(const catalog::Table& table,
                                               const catalog::Snapshot& snapshot);

// The columns of the tree. Like a partitioned table it has no space and no key of its own.
std::shared_ptr<const hidb::TableLayout> BuildTreeLayout(const catalog::Table& table,
                                                         const TableTree& tree,
                                                         const PlannerContext& context);

// For UPDATE, DELETE and MERGE: each row is written in its table.
Result<const plan::WriteTarget*> BuildTreeTarget(const catalog::Table& table, const TableTree& tree,
                                                 plan::Plan& plan, PlannerContext& context);

}  // namespace helios::sql
