#include "query/sql/stored/referenced_keys.h"

#include <algorithm>
#include <utility>

#include "common/base/stack.h"
#include "common/catalog/objects.h"
#include "common/catalog/trigger.h"
#include "query/sql/plan/partition_targets.h"

namespace helios::sql {
namespace {

using KeyLoss = plan::WriteTarget::KeyLoss;
using Action = catalog::ForeignKeyAction;

bool Writes(Action action) { return action != Action::kNoAction && action != Action::kRestrict; }

// Whether an update of these columns may change one that a foreign key refers to.
bool MayChangeKeys(const plan::WriteTarget& target, const std::vector<uint32_t>& columns,
                   const catalog::Snapshot& snapshot) {
  const catalog::Table& table = *snapshot.FindTable(target.table);
  const auto changes_rows = [](const plan::TriggerTarget& one) {
    return one.trigger.Is(catalog::Trigger::kBefore);
  };
  if (table.partition_of != kInvalidOid || std::ranges::any_of(target.triggers, changes_rows))
    return true;
  const auto is_set = [&](int16_t number) {
    return table.FindColumn(number)->generated ||
           std::ranges::any_of(columns, [&](uint32_t position) {
             return target.layout->columns[position].id == number;
           });
  };
  const auto refers_to_them = [&](const catalog::Constraint& key) {
    return key.kind == catalog::ConstraintKind::kForeignKey && key.referenced_table == table.oid &&
           std::ranges::any_of(key.referenced_columns, is_set);
  };
  return std::ranges::any_of(table.referenced_by, [&](Oid oid) {
    const catalog::Table* const child = snapshot.FindTable(oid);
    return child != nullptr && std::ranges::any_of(child->constraints, refers_to_them);
  });
}

}  // namespace

Status FollowForeignKeys(const plan::WriteTarget& target, const std::vector<uint32_t>* columns,
                         plan::Plan& plan, PlannerContext& context) {
  HELIOS_TRY(CheckStack());
  // A row that moves to another partition is deleted from its own.
  const bool deletes = columns == nullptr || target.partitions != nullptr;
  const KeyLoss loss = deletes ? KeyLoss::kDeletes : KeyLoss::kUpdates;
  if (loss <= target.key_loss || context.snapshot->FindTable(target.table) == nullptr ||
      (!deletes && !MayChangeKeys(target, *columns, *context.snapshot))) {
    return Status::Ok();
  }
  plan::WriteTarget& own =
      **std::ranges::find(plan.write_targets, &target, &std::unique_ptr<plan::WriteTarget>::get);
  // Above tables that inherit from another, the leaves have the foreign keys.
  const bool has_keys = target.partitions == nullptr || !target.partitions->levels.empty();
  if (std::exchange(own.key_loss, loss) == KeyLoss::kNone && has_keys)
    HELIOS_TRY(AddReferencedBy(&own, plan, context));
  for (const plan::ReferencedByTarget& key : target.referenced_by) {
    if (deletes && key.on_delete == Action::kCascade) {
      HELIOS_TRY(FollowForeignKeys(*key.child_target, nullptr, plan, context));
    } else if (Writes(key.on_update) || (deletes && Writes(key.on_delete))) {
      HELIOS_TRY(FollowForeignKeys(*key.child_target, &key.child_columns, plan, context));
    }
  }
  if (target.partitions == nullptr) return Status::Ok();
  for (const auto& leaf : target.partitions->leaves)
    HELIOS_TRY(FollowForeignKeys(*leaf.target, nullptr, plan, context));
  return Status::Ok();
}

}  // namespace helios::sql
