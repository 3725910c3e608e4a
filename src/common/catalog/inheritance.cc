#include "common/catalog/inheritance.h"

#include <algorithm>
#include <map>

namespace helios::catalog {

std::vector<const Table*> ParentsOf(const Snapshot& snapshot, const Table& table) {
  std::vector<const Table*> parents;
  for (const Oid oid : table.inherits) {
    if (oid == kInvalidOid) continue;
    // Null: the child is a temporary table, and another session has dropped the parent.
    if (const Table* parent = snapshot.FindTable(oid)) parents.push_back(parent);
  }
  return parents;
}

std::vector<const Table*> ChildrenOf(const Snapshot& snapshot, const Table& table) {
  std::vector<const Table*> children;
  if (table.table_kind != TableKind::kTable) return children;
  for (const Object* user : snapshot.UsersOf(table.oid)) {
    if (user->kind() != ObjectKind::kTable) continue;
    const auto& child = static_cast<const Table&>(*user);
    if (std::ranges::find(child.inherits, table.oid) == child.inherits.end()) continue;
    // An object may use the table in several ways.
    if (children.empty() || children.back() != &child) children.push_back(&child);
  }
  return children;
}

std::vector<const Table*> InheritanceTree(const Snapshot& snapshot, const Table& table) {
  std::vector<const Table*> found = {&table};
  std::map<Oid, size_t> parents_ahead;  // Of the tree, and not in its list yet.
  for (size_t i = 0; i < found.size(); ++i) {
    for (const Table* child : ChildrenOf(snapshot, *found[i])) {
      if (++parents_ahead[child->oid] == 1) found.push_back(child);
    }
  }
  if (found.size() == 1) return found;
  std::vector<const Table*> tree = {&table};
  for (size_t i = 0; i < tree.size(); ++i) {
    for (const Table* child : ChildrenOf(snapshot, *tree[i])) {
      if (--parents_ahead[child->oid] == 0) tree.push_back(child);
    }
  }
  return tree;
}

int16_t InheritedCount(const Snapshot& snapshot, const Table& table, const Column& column) {
  int16_t count = 0;
  for (const Table* parent : ParentsOf(snapshot, table)) {
    count += parent->FindColumn(column.name) != nullptr ? 1 : 0;
  }
  return count;
}

int16_t InheritedCount(const Snapshot& snapshot, const Table& table, const Constraint& check) {
  int16_t count = 0;
  if (check.kind != ConstraintKind::kCheck || check.no_inherit) return count;
  for (const Table* parent : ParentsOf(snapshot, table)) {
    count += FindInheritedCheck(*parent, check.name) != nullptr ? 1 : 0;
  }
  return count;
}

const Constraint* FindInheritedCheck(const Table& table, std::string_view name) {
  const Constraint* found = table.FindConstraint(name);
  const bool is_inherited =
      found != nullptr && found->kind == ConstraintKind::kCheck && !found->no_inherit;
  return is_inherited ? found : nullptr;
}

}  // namespace helios::catalog
