#include "query/ddl/triggers/key_triggers.h"

#include <utility>
#include <vector>

#include "common/catalog/key_triggers.h"
#include "common/catalog/partition_tree.h"
#include "query/session/session_state.h"

namespace helios::compute {

namespace {

using catalog::Trigger;

// A trigger for each side of a foreign key that the table has, without a name.
std::vector<Trigger> TriggersOfKeys(const catalog::Snapshot& snapshot,
                                    const catalog::Table& table) {
  std::vector<Trigger> triggers;
  const auto add = [&triggers](const catalog::Constraint& key, Oid function, uint8_t event) {
    Trigger& trigger = triggers.emplace_back();
    trigger.function = function;
    trigger.type = Trigger::kEachRow | event;
    trigger.constraint = key.oid;
    trigger.deferrable = key.deferrable;
    trigger.initially_deferred = key.initially_deferred;
  };
  for (const catalog::Constraint& key : table.constraints) {
    if (key.kind != catalog::ConstraintKind::kForeignKey) continue;
    add(key, catalog::kCheckReferences, Trigger::kInsert);
  }
  std::vector<const catalog::Table*> referenced = catalog::PartitionAncestors(snapshot, table);
  referenced.push_back(&table);
  for (const catalog::Table* one : referenced) {
    for (const Oid oid : one->referenced_by) {
      const catalog::Table* const child = oid == table.oid ? &table : snapshot.FindTable(oid);
      if (child == nullptr) continue;
      for (const catalog::Constraint& key : child->constraints) {
        if (key.kind != catalog::ConstraintKind::kForeignKey || key.referenced_table != one->oid) {
          continue;
        }
        add(key, catalog::kCheckReferenced, Trigger::kDelete);
      }
    }
  }
  return triggers;
}

}  // namespace

Status SwitchKeys(SessionCatalog& catalog, const sql::ast::AlterCommand& command,
                  catalog::Table* table) {
  if (command.word != "all") return Status::Ok();
  std::vector<Trigger> triggers = TriggersOfKeys(*catalog.Current(), *table);
  for (Trigger& trigger : triggers) {
    HELIOS_TRY(trigger.oid, catalog.NewOid());
    trigger.name =
        fmt::format("RI_ConstraintTrigger_{}_{}",
                    trigger.function == catalog::kCheckReferences ? 'c' : 'a', trigger.oid);
    trigger.enabled = 'D';
  }
  if (!triggers.empty() && !catalog.state().IsSuperuser()) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("permission denied: \"{}\" is a system trigger", triggers.front().name);
  }
  std::erase_if(table->triggers, catalog::IsOfKey);
  if (command.action != sql::ast::AlterAction::kDisableTrigger) return Status::Ok();
  for (Trigger& trigger : triggers) table->triggers.push_back(std::move(trigger));
  std::ranges::sort(table->triggers, {}, &Trigger::name);
  return Status::Ok();
}

}  // namespace helios::compute
