#include "query/sql/optimizer/internal/hidden_values.h"

#include <algorithm>

#include "common/catalog/inheritance.h"
#include "common/catalog/partition_tree.h"
#include "common/expr/function_registry.h"
#include "common/expr/leakproof.h"
#include "query/sql/name_rights.h"

namespace helios::sql::optimizer {
namespace {

// Whether a statement that names `named` reads `table` through it.
bool Reaches(const catalog::Snapshot& snapshot, const catalog::Table& named,
             const catalog::Table& table) {
  const auto has = [&table](const std::vector<const catalog::Table*>& tables) {
    return std::ranges::find(tables, table.oid, &catalog::Table::oid) != tables.end();
  };
  return named.oid == table.oid || has(catalog::PartitionTree(snapshot, named)) ||
         has(catalog::InheritanceTree(snapshot, named));
}

// As each role that the statement reads the table as: the session's, or those of views' owners.
bool MayRead(const catalog::Table& table, int16_t column, const PassContext& context) {
  const auto* const rights = dynamic_cast<const NameRights*>(context.planner.lookup);
  if (rights == nullptr) return true;
  const catalog::Column* const read = table.FindColumn(column);
  for (const plan::PrivilegeNeed& need : context.plan.privileges) {
    if (need.privilege != catalog::Privilege::kSelect) continue;
    const catalog::Table* named = context.planner.snapshot->FindTable(need.object);
    if (named == nullptr || !Reaches(*context.planner.snapshot, *named, table)) continue;
    // Rights on partitions and child tables are not asked for.
    const catalog::Column* same = read == nullptr ? nullptr : named->FindColumn(read->name);
    if (!rights->MayRead(need.role, *named, same == nullptr ? int16_t{0} : same->number)) {
      return false;
    }
  }
  return true;
}

}  // namespace

bool MayApply(Oid function, const catalog::Table& table, int16_t column,
              const PassContext& context) {
  return expr::IsLeakproof(function) || MayRead(table, column, context);
}

bool MayCompare(const catalog::Table& table, const catalog::Column& column,
                const PassContext& context) {
  const auto equals = expr::OperatorsNamed("=");
  const auto own = std::ranges::find_if(equals, [&column](const expr::Operator* op) {
    return op->left == column.type.oid && op->right == column.type.oid;
  });
  const Oid function = own == equals.end() ? kInvalidOid : (*own)->function->oid;
  return MayApply(function, table, column.number, context);
}

}  // namespace helios::sql::optimizer
