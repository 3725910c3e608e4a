#include "query/sql/binder/internal/foreign_key_locks.h"

#include <algorithm>
#include <set>
#include <span>

#include "common/catalog/objects.h"
#include "query/sql/binder/internal/published_writes.h"
#include "query/sql/plan/partition_targets.h"
#include "query/sql/stored/referenced_keys.h"

namespace helios::sql::binder {

namespace {
using Seen = std::set<const plan::WriteTarget*>;
using Action = catalog::ForeignKeyAction;

// A table and those that inherit from it: each has foreign keys of its own. Partitions have those
// of the table above them.
std::span<const plan::PartitionTargets::Leaf> InheritanceOf(const plan::WriteTarget& target) {
  if (target.partitions == nullptr || !target.partitions->levels.empty()) return {};
  return target.partitions->leaves;
}

// What an UPDATE sets, by the positions of the leaf's columns.
Assignments SetIn(const plan::PartitionTargets::Leaf& leaf, const Assignments& set) {
  Assignments own;
  for (const auto& [column, value] : set) {
    const auto place = std::ranges::find(leaf.columns, column);
    if (place == leaf.columns.end()) continue;
    own.emplace_back(static_cast<uint32_t>(place - leaf.columns.begin()), nullptr);
  }
  return own;
}

void LockChildren(const plan::WriteTarget& target, const Assignments* set, Seen* seen,
                  Needs* needs) {
  if (!seen->insert(&target).second) return;
  for (const plan::PartitionTargets::Leaf& leaf : InheritanceOf(target)) {
    const Assignments own = set == nullptr ? Assignments() : SetIn(leaf, *set);
    LockChildren(*leaf.target, set == nullptr ? nullptr : &own, seen, needs);
  }
  for (const plan::ReferencedByTarget& reference : target.referenced_by) {
    const auto is_key = [&](const auto& assignment) {
      return std::ranges::find(reference.key_columns, assignment.first) !=
             reference.key_columns.end();
    };
    // A generated column counts as assigned.
    if (set != nullptr && std::ranges::none_of(*set, is_key) &&
        std::ranges::none_of(target.generated, is_key)) {
      continue;
    }
    const Action action = set != nullptr ? reference.on_update : reference.on_delete;
    if (action == Action::kNoAction || action == Action::kRestrict) {
      needs->AddLock(reference.child, reference.child_name, hidb::TableLockMode::kRowShare);
      continue;
    }
    needs->AddLock(reference.child, reference.child_name, hidb::TableLockMode::kRowExclusive);
    if (reference.child_target == nullptr) continue;
    if (action == Action::kCascade && set == nullptr) {
      LockChildren(*reference.child_target, nullptr, seen, needs);
      continue;
    }
    // The children's key columns change, which their own children may refer to.
    Assignments changed;
    for (const uint32_t column : reference.child_columns) changed.emplace_back(column, nullptr);
    LockParents(*reference.child_target, needs);
    LockChildren(*reference.child_target, &changed, seen, needs);
  }
}

bool Sets(const Assignments& set, const std::vector<uint32_t>& columns) {
  return std::ranges::any_of(set, [&columns](const auto& assignment) {
    return std::ranges::find(columns, assignment.first) != columns.end();
  });
}

// Asks for nothing that the table's acl gives to its owner, as nearly all do.
void NeedAsOwner(Oid oid, std::span<const catalog::Privilege> privileges,
                 const catalog::Snapshot& snapshot, Needs* needs) {
  const catalog::Table* table = snapshot.FindTable(oid);
  if (table == nullptr || !table->acl.has_value()) return;
  const auto own = std::ranges::find(*table->acl, table->owner, &catalog::AclEntry::grantee);
  for (const catalog::Privilege privilege : privileges) {
    const bool has_it = own != table->acl->end() &&
                        (own->privileges & static_cast<catalog::PrivilegeMask>(privilege)) != 0;
    if (!has_it) needs->AddPrivilegeAs(table->owner, oid, privilege);
  }
}

// What it takes to look for a key and to keep it from going.
constexpr catalog::Privilege kToLook[] = {catalog::Privilege::kSelect, catalog::Privilege::kUpdate};
}  // namespace

void NeedParents(const plan::WriteTarget& target, const Assignments* set,
                 const catalog::Snapshot& snapshot, Needs* needs) {
  for (const plan::ReferenceTarget& reference : target.references) {
    if (set != nullptr && !Sets(*set, reference.columns)) continue;
    NeedAsOwner(reference.parent, kToLook, snapshot, needs);
  }
}

void NeedChildren(const plan::WriteTarget& target, const Assignments* set,
                  const catalog::Snapshot& snapshot, Needs* needs) {
  for (const plan::ReferencedByTarget& reference : target.referenced_by) {
    if (set != nullptr && !Sets(*set, reference.key_columns)) continue;
    const Action action = set != nullptr ? reference.on_update : reference.on_delete;
    // Another row may have taken over the key by the end of the statement.
    if (action == Action::kNoAction) NeedAsOwner(target.table, kToLook, snapshot, needs);
    const bool deletes = action == Action::kCascade && set == nullptr;
    const catalog::Privilege privileges[] = {
        catalog::Privilege::kSelect,
        deletes ? catalog::Privilege::kDelete : catalog::Privilege::kUpdate};
    NeedAsOwner(reference.child, privileges, snapshot, needs);
  }
}

void LockParents(const plan::WriteTarget& target, Needs* needs) {
  for (const plan::PartitionTargets::Leaf& leaf : InheritanceOf(target)) {
    LockParents(*leaf.target, needs);
  }
  for (const plan::ReferenceTarget& reference : target.references) {
    needs->AddLock(reference.parent, reference.parent_name, hidb::TableLockMode::kRowShare);
  }
}

Status PrepareRowChanges(const plan::WriteTarget& target, const Assignments* set,
                         BindContext& context) {
  std::vector<uint32_t> columns;
  for (size_t i = 0; set != nullptr && i < set->size(); ++i) columns.push_back((*set)[i].first);
  HELIOS_TRY(FollowForeignKeys(target, set == nullptr ? nullptr : &columns, context.plan(),
                               context.planner()));
  Seen seen;
  LockChildren(target, set, &seen, &context.needs());
  return CheckPublishedWrite(target, set, context.snapshot());
}

}  // namespace helios::sql::binder
