// DROP of everything, with the parts that go with an object (a table's indexes, sequences of its
// columns). Dependents (dependents.h) must go first, or with CASCADE.

#include <algorithm>
#include <set>

#include "common/catalog/foreign_objects.h"
#include "common/catalog/names.h"
#include "common/catalog/partition_tree.h"
#include "common/catalog/rule.h"
#include "common/catalog/statistics_object.h"
#include "common/catalog/trigger.h"
#include "common/catalog/user_ranges.h"
#include "common/types/text.h"
#include "query/ddl/databases/extension_scripts.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/handlers.h"
#include "query/ddl/objects/dependents.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/ddl/privileges/policies.h"
#include "query/ddl/replication/publications.h"
#include "query/ddl/tables/alter_table.h"
#include "query/ddl/triggers/triggers.h"
#include "query/ddl/types/user_ranges.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/access/routine_names.h"
#include "query/session/notices.h"
#include "query/session/queries/query_runner.h"
#include "query/sql/deparse/deparse.h"

namespace helios::compute {

namespace {

using catalog::ObjectKind;

class Dropper {
 public:
  Dropper(QueryRunner& runner, DdlEditor& editor) : runner_(runner), editor_(editor) {}

  // Collects what goes with `oid`; the objects themselves go in Finish.
  void Collect(Oid oid) {
    if (!doomed_.insert(oid).second) return;
    const catalog::Object* object = editor_.current().Find(oid);
    if (object == nullptr) return;
    order_.push_back(oid);
    CollectPartitions(*object);
    if (object->kind() == ObjectKind::kExtension) {  // Its own wrapper goes without a word.
      for (const catalog::Wrapper* wrapper : catalog::AllOf<catalog::Wrapper>(editor_.current())) {
        if (wrapper->extension == oid) Collect(wrapper->oid);
      }
    }
    // Those of a range type or an extension need each other, so that all are known before any is
    // looked at.
    std::vector<Oid> parts = catalog::PartsOfRange(editor_.current(), *object);
    if (const auto* extension = dynamic_cast<const catalog::Extension*>(object))
      parts = extension->members;
    std::erase_if(parts, [this](Oid part) {
      return editor_.current().Find(part) == nullptr || !doomed_.insert(part).second;
    });
    order_.insert(order_.end(), parts.begin(), parts.end());
    for (const Oid part : parts) {
      CollectPartitions(*editor_.current().Find(part));
      CollectDependents(*editor_.current().Find(part));
    }
    if (object->kind() == ObjectKind::kTable) {
      const auto& table = static_cast<const catalog::Table&>(*object);
      if (table.partition_of != kInvalidOid && !doomed_.contains(table.partition_of)) {
        for (Dependent& key : FindKeysAbove(runner_.catalog(), editor_.current(), table)) {
          parts_.push_back({std::move(key), DescribeObject(runner_.catalog(), *object)});
        }
      }
    }
    CollectDependents(*object);
  }

  // The same for something that depends on what the text `on` describes.
  void CollectDependent(Dependent dependent, const std::string& on) {
    if (!dependent.is_whole()) {
      parts_.push_back({std::move(dependent), on});
    } else if (!doomed_.contains(dependent.object)) {
      dependents_.push_back({dependent.description, on, dependent.object});
      Collect(dependent.object);
    }
  }

  // What would have to go that was not named: parts of tables that stay, and whole objects.
  std::vector<std::pair<std::string, std::string>> Outside(const std::set<Oid>& targets) const {
    std::vector<std::pair<std::string, std::string>> outside;
    for (const WholeDependent& dependent : dependents_) {
      if (targets.find(dependent.oid) == targets.end()) {
        outside.emplace_back(dependent.description, dependent.on);
      }
    }
    for (const auto& [dependent, on] : parts_) {
      if (doomed_.find(dependent.object) == doomed_.end()) {
        outside.emplace_back(dependent.description, on);
      }
    }
    return outside;
  }

  Status Finish() {
    for (const auto& [dependent, on] : parts_) {
      if (doomed_.find(dependent.object) != doomed_.end()) continue;
      HELIOS_TRY(RemovePart(dependent));
    }
    for (auto oid = order_.rbegin(); oid != order_.rend(); ++oid) HELIOS_TRY(RemoveWhole(*oid));
    return Status::Ok();
  }

 private:
  void CollectDependents(const catalog::Object& object) {
    const std::string on = DescribeObject(runner_.catalog(), object);
    for (Dependent& dependent : FindDependents(runner_.catalog(), editor_.current(), object)) {
      CollectDependent(std::move(dependent), on);
    }
  }

  // A partitioned table takes its partitions along, an index those of the partitions.
  void CollectPartitions(const catalog::Object& object) {
    const catalog::Snapshot& snapshot = editor_.current();
    if (object.kind() == ObjectKind::kTable) {
      for (const Oid partition : static_cast<const catalog::Table&>(object).partitions) {
        Collect(partition);
      }
    } else if (object.kind() == ObjectKind::kIndex) {
      const catalog::Table* table =
          snapshot.FindTable(static_cast<const catalog::Index&>(object).table);
      if (table == nullptr) return;
      for (const Oid oid : table->partitions) {
        const catalog::Table* partition = snapshot.FindTable(oid);
        const catalog::Index* own =
            partition == nullptr ? nullptr
                                 : catalog::IndexInPartition(snapshot, object.oid, *partition);
        if (own != nullptr) Collect(own->oid);
      }
    }
  }

  struct WholeDependent {
    std::string description;
    std::string on;
    Oid oid;
  };

  // A part of a table that stays goes as ALTER TABLE ... DROP ... CASCADE drops it, with all that
  // needs it: keys, indexes, foreign keys of this and other tables.
  Status RemovePart(const Dependent& dependent) {
    const catalog::Object* const owner = editor_.current().Find(dependent.object);
    if (owner != nullptr && owner->kind() == ObjectKind::kType) {
      auto domain = editor_.Copy<catalog::UserType>(dependent.object);
      std::erase_if(domain->checks, [&dependent](const catalog::Constraint& check) {
        return check.name == dependent.constraint;
      });
      editor_.Put(std::move(domain));
      return Status::Ok();
    }
    const catalog::Table* table = editor_.current().FindTable(dependent.object);
    if (table == nullptr) return Status::Ok();  // Another part took it along.
    HELIOS_TRY(runner_.catalog().LockRelation(table->oid, hidb::TableLockMode::kAccessExclusive,
                                              table->name));
    if (dependent.default_only) return RemoveDefault(dependent);
    if (!dependent.policy.empty()) {
      auto copy = editor_.Copy<catalog::Table>(dependent.object);
      ErasePolicy(dependent.policy, copy.get());
      editor_.Put(std::move(copy));
      return Status::Ok();
    }
    if (!dependent.trigger.empty()) {
      auto copy = editor_.Copy<catalog::Table>(dependent.object);
      std::erase_if(copy->triggers, [&dependent](const catalog::Trigger& trigger) {
        return trigger.name == dependent.trigger;
      });
      editor_.Put(std::move(copy));
      return Status::Ok();
    }
    TableAlteration alteration(runner_, editor_, *editor_.current().FindTable(dependent.object));
    ast::AlterCommand command;
    command.behavior = ast::DropBehavior::kCascade;
    if (!dependent.constraint.empty()) {
      command.action = ast::AlterAction::kDropConstraint;
      command.name = dependent.constraint;
      if (alteration.table().FindConstraint(command.name) == nullptr) return Status::Ok();
    } else {
      const catalog::Column* column = alteration.table().FindColumn(dependent.column);
      if (column == nullptr) return Status::Ok();
      command.action = ast::AlterAction::kDropColumn;
      command.name = column->name;
    }
    HELIOS_TRY(alteration.Apply(command));
    HELIOS_TRY(alteration.Finish());
    if (dependent.constraint.empty()) return Status::Ok();
    // A foreign key is one of the partitions too, under the same name.
    for (const Oid oid : editor_.current().FindTable(dependent.object)->partitions) {
      HELIOS_TRY(RemovePart({.object = oid, .constraint = dependent.constraint}));
    }
    return Status::Ok();
  }

  // Constraint triggers of other tables that name the table go along without a word.
  void RemoveTriggersFrom(Oid table) {
    const auto names = [table](const catalog::Trigger& one) { return one.from_table == table; };
    for (const catalog::Object* user : editor_.current().UsersOf(table)) {
      if (user->kind() != ObjectKind::kTable || user->oid == table) continue;
      auto copy = editor_.Copy<catalog::Table>(user->oid);
      if (std::erase_if(copy->triggers, names) > 0) editor_.Put(std::move(copy));
    }
  }

  Status RemoveDefault(const Dependent& dependent) {
    auto table = editor_.Copy<catalog::Table>(dependent.object);
    catalog::Column& column = table->columns[dependent.column - 1];
    column.default_sql.clear();
    column.sequence = kInvalidOid;
    editor_.Put(std::move(table));
    return Status::Ok();
  }

  Status RemoveWhole(Oid oid) {
    const catalog::Object* object = editor_.current().Find(oid);
    if (object == nullptr) return Status::Ok();
    std::vector<hidb::SpaceId>& freed = runner_.state().txn().dropped_spaces;
    if (object->kind() == ObjectKind::kTable) {
      const auto table = editor_.Copy<catalog::Table>(oid);
      HELIOS_TRY(
          runner_.catalog().LockRelation(oid, hidb::TableLockMode::kAccessExclusive, table->name));
      HELIOS_TRY(runner_.catalog().RequireNothingWaits(*table, "DROP TABLE"));
      if (table->storage_id != 0) freed.push_back(table->storage_id);
      RemoveTriggersFrom(oid);
      for (const auto* rule : catalog::RulesOf(editor_.current(), oid)) editor_.Remove(rule->oid);
      if (editor_.current().FindTable(table->partition_of) != nullptr) {
        auto above = editor_.Copy<catalog::Table>(table->partition_of);
        std::erase(above->partitions, oid);
        editor_.Put(std::move(above));
      }
      for (const Oid index_oid : table->indexes) {
        const catalog::Index* index = editor_.current().FindIndex(index_oid);
        if (index != nullptr && index->storage_id != 0) freed.push_back(index->storage_id);
        editor_.Remove(index_oid);
      }
      for (const catalog::Sequence* sequence : OwnedSequences(editor_.current(), oid)) {
        editor_.Remove(sequence->oid);
      }
      for (const auto* statistics : catalog::StatisticsOf(editor_.current(), oid)) {
        editor_.Remove(statistics->oid);
      }
      for (const catalog::Constraint& constraint : table->constraints) {
        if (constraint.kind != catalog::ConstraintKind::kForeignKey ||
            constraint.referenced_table == oid ||
            editor_.current().FindTable(constraint.referenced_table) == nullptr) {
          continue;
        }
        auto parent = editor_.Copy<catalog::Table>(constraint.referenced_table);
        std::erase(parent->referenced_by, oid);
        editor_.Put(std::move(parent));
      }
    } else if (object->kind() == ObjectKind::kIndex) {
      const auto index = editor_.Copy<catalog::Index>(oid);
      auto table = editor_.Copy<catalog::Table>(index->table);
      HELIOS_TRY(runner_.catalog().LockRelation(table->oid, hidb::TableLockMode::kAccessExclusive,
                                                table->name));
      std::erase(table->indexes, oid);
      if (index->storage_id != 0) freed.push_back(index->storage_id);
      editor_.Put(std::move(table));
    }
    RemovePublished(editor_, oid);
    editor_.Remove(oid);
    return Status::Ok();
  }

  QueryRunner& runner_;
  DdlEditor& editor_;
  std::set<Oid> doomed_;
  std::vector<Oid> order_;
  std::vector<WholeDependent> dependents_;
  std::vector<std::pair<Dependent, std::string>> parts_;
};

Status DependentsExist(const std::string& object,
                       const std::vector<std::pair<std::string, std::string>>& outside) {
  std::string detail;
  for (const auto& [description, on] : outside) {
    detail += fmt::format("{}{} depends on {}", detail.empty() ? "" : "\n", description, on);
  }
  return Error(ErrorCode::kDependentObjectsStillExist)
      .Message("cannot drop {} because other objects depend on it", object)
      .Detail("{}", detail)
      .Hint("Use DROP ... CASCADE to drop the dependent objects too.");
}

void TellCascade(QueryRunner& runner,
                 const std::vector<std::pair<std::string, std::string>>& outside) {
  if (outside.size() == 1) {
    runner.state().SendNotice(CascadeNotice(outside[0].first));
  } else if (outside.size() > 1) {
    runner.state().SendNotice(CascadeNotice(fmt::format("{} other objects", outside.size())));
  }
}

}  // namespace

Status DropDependents(QueryRunner& runner, DdlEditor& editor,
                      const std::vector<Dependent>& dependents, const std::string& what,
                      bool cascade) {
  Dropper dropper(runner, editor);
  for (const Dependent& dependent : dependents) dropper.CollectDependent(dependent, what);
  const auto outside = dropper.Outside({});
  if (!outside.empty() && !cascade) return DependentsExist(what, outside);
  TellCascade(runner, outside);
  return dropper.Finish();
}

Status DropObjects(QueryRunner& runner, DdlEditor& editor, const std::vector<Oid>& targets,
                   bool cascade) {
  Dropper dropper(runner, editor);
  for (const Oid oid : targets) dropper.Collect(oid);
  const auto outside = dropper.Outside(std::set<Oid>(targets.begin(), targets.end()));
  if (!outside.empty() && !cascade) {
    const std::string what =
        targets.size() == 1 ? DescribeObject(runner.catalog(), *editor.current().Find(targets[0]))
                            : "desired object(s)";
    return DependentsExist(what, outside);
  }
  TellCascade(runner, outside);
  return dropper.Finish();
}

namespace {

// With CASCADE, the tables of a schema go along. Who changes one of them in the meantime, as the
// refresher of statistics does, would end the statement in 40001.
Status LockTablesOf(SessionCatalog& catalog, Oid schema) {
  std::vector<std::pair<Oid, std::string>> tables;
  for (const auto& [oid, object] : catalog.Current()->objects()) {
    if (object->kind() == ObjectKind::kTable && object->schema == schema) {
      tables.emplace_back(oid, object->name);
    }
  }
  for (const auto& [oid, name] : tables) {
    HELIOS_TRY(catalog.LockTable(oid, hidb::TableLockMode::kAccessExclusive, name));
  }
  return catalog.Rebase();
}

// Waits for those who use the table that goes, or whose index goes.
Status LockTarget(SessionCatalog& catalog, const catalog::Object& object) {
  Oid table = kInvalidOid;
  if (object.kind() == ObjectKind::kTable) table = object.oid;
  if (object.kind() == ObjectKind::kIndex) {
    table = static_cast<const catalog::Index&>(object).table;
  }
  if (object.kind() == ObjectKind::kStatistics) {
    table = static_cast<const catalog::StatisticsObject&>(object).table;
    const std::string name = catalog.Current()->FindTable(table)->name;
    return catalog.LockRelation(table, hidb::TableLockMode::kShareUpdateExclusive, name);
  }
  if (table == kInvalidOid) return Status::Ok();
  const catalog::Table* found = catalog.Current()->FindTable(table);
  if (found != nullptr && (found->partition_of != kInvalidOid || !found->partitions.empty())) {
    return catalog.LockRelation(table, hidb::TableLockMode::kAccessExclusive, object.name);
  }
  HELIOS_TRY(catalog.RequireUnused(table, object.name));
  HELIOS_TRY(catalog.LockTable(table, hidb::TableLockMode::kAccessExclusive, object.name));
  return catalog.Rebase();
}

Status RequireNoMember(SessionCatalog& catalog, const catalog::Object& object) {
  const catalog::Extension* const extension = ExtensionOfMember(*catalog.Current(), object.oid);
  if (extension == nullptr || extension->is_installing) return Status::Ok();
  return Error(ErrorCode::kDependentObjectsStillExist)
      .Message("cannot drop {} because extension {} requires it", DescribeObject(catalog, object),
               extension->name)
      .Hint("You can drop extension {} instead.", extension->name);
}

// A kind of object that the catalog does not keep: there is none of any name.
Status DropUnknown(SessionCatalog& catalog, const ast::DropStatement& statement) {
  if (statement.if_exists) {
    catalog.state().SendNotice(SkipNotice("00000", "object does not exist"));
    return Status::Ok();
  }
  const std::string name = statement.objects.empty() ? "" : statement.objects[0].names.back();
  return Error(ErrorCode::kUndefinedObject).Message("object \"{}\" does not exist", name);
}

}  // namespace

Status RunDrop(QueryRunner& runner, const ast::DropStatement& statement, UtilityResult*) {
  if (statement.object_type == ast::ObjectType::kTrigger) {
    return DropTriggers(runner.catalog(), statement);
  }
  if (statement.object_type == ast::ObjectType::kPolicy) {
    return DropPolicies(runner.catalog(), statement);
  }
  const std::optional<ObjectKind> kind = KindOf(statement.object_type);
  if (!kind.has_value()) return DropUnknown(runner.catalog(), statement);
  const KindActions& actions = ActionsOf(*kind);
  if (actions.drop != nullptr) return actions.drop(runner.catalog(), statement);
  std::vector<std::pair<Oid, const ast::ObjectName*>> named;
  for (const ast::ObjectName& name : statement.objects) {
    HELIOS_TRY(const catalog::Object* object,
               actions.find_dropped(runner.catalog(), statement, name));
    if (object == nullptr) continue;
    named.emplace_back(object->oid, &name);
    if (object->kind() == ObjectKind::kSchema &&
        statement.behavior == ast::DropBehavior::kCascade) {
      HELIOS_TRY(LockTablesOf(runner.catalog(), object->oid));
    } else {
      HELIOS_TRY(LockTarget(runner.catalog(), *object));
    }
  }
  DdlEditor editor(runner.catalog());
  std::vector<Oid> targets;
  for (const auto& [oid, name] : named) {
    const catalog::Object* object = editor.current().Find(oid);
    // Another may have dropped it while this statement waited.
    if (object == nullptr) {
      HELIOS_TRY(object, actions.find_dropped(runner.catalog(), statement, *name));
    }
    if (object == nullptr) continue;
    // The owner of the schema may drop what lies in it.
    const catalog::Schema* schema = editor.current().FindSchema(object->schema);
    if (schema == nullptr || !IsOwner(editor.current(), runner.state().role(), *schema)) {
      HELIOS_TRY(RequireOwner(runner.catalog(), *object));
    }
    HELIOS_TRY(RequireNoMember(runner.catalog(), *object));
    targets.push_back(object->oid);
  }
  if (targets.empty()) return Status::Ok();
  HELIOS_TRY(CheckDroppedParts(runner.catalog(), targets));
  HELIOS_TRY(
      DropObjects(runner, editor, targets, statement.behavior == ast::DropBehavior::kCascade));
  editor.Save();
  return Status::Ok();
}

Status RunDrop(SessionParts& session, const ast::DropStatement& statement, UtilityResult* result) {
  HELIOS_TRY(const bool is_done, DropIndexOnline(session, statement));
  return is_done ? Status::Ok() : RunDrop(session.runner(), statement, result);
}

Status DropCascading(QueryRunner& runner, const std::vector<Oid>& oids) {
  if (oids.empty()) return Status::Ok();
  DdlEditor editor(runner.catalog());
  HELIOS_TRY(DropObjects(runner, editor, oids, true));
  editor.Save();
  return Status::Ok();
}

Status DropTemporaryObjects(QueryRunner& runner) {
  const Oid schema = runner.catalog().temporary_schema();
  if (schema == kInvalidOid) return Status::Ok();
  std::vector<Oid> objects;
  const std::shared_ptr<const catalog::Snapshot> snapshot = runner.catalog().Current();
  for (const catalog::Object* object : snapshot->ObjectsIn(schema)) {
    // Indexes go with their tables.
    if (object->kind() != ObjectKind::kIndex) objects.push_back(object->oid);
  }
  return DropCascading(runner, objects);
}

}  // namespace helios::compute
