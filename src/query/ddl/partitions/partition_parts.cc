#include "query/ddl/partitions/partition_parts.h"

#include <algorithm>

#include "common/catalog/index_methods.h"
#include "common/catalog/key_triggers.h"
#include "common/catalog/partition_tree.h"
#include "query/ddl/indexes/index_build.h"
#include "query/ddl/tables/alter_table.h"
#include "query/ddl/triggers/triggers.h"
#include "query/sql/definition/load.h"

namespace helios::compute {

namespace ast = sql::ast;

namespace {

using catalog::ConstraintKind;

// Whether the constraint has an index of its own.
bool IsKey(const catalog::Constraint& constraint) {
  return constraint.kind == ConstraintKind::kPrimary ||
         constraint.kind == ConstraintKind::kUnique ||
         constraint.kind == ConstraintKind::kExclusion;
}

// Empty: the index is not that of an exclusion constraint.
std::vector<std::string> OperatorsOf(const catalog::Table& table, const catalog::Index& index) {
  const auto found =
      std::ranges::find(table.constraints, index.constraint, &catalog::Constraint::oid);
  return found == table.constraints.end() ? std::vector<std::string>() : found->operators;
}

ast::ForeignKeyAction ActionOf(catalog::ForeignKeyAction action) {
  switch (action) {
    case catalog::ForeignKeyAction::kNoAction:
      return ast::ForeignKeyAction::kNoAction;
    case catalog::ForeignKeyAction::kRestrict:
      return ast::ForeignKeyAction::kRestrict;
    case catalog::ForeignKeyAction::kCascade:
      return ast::ForeignKeyAction::kCascade;
    case catalog::ForeignKeyAction::kSetNull:
      return ast::ForeignKeyAction::kSetNull;
    case catalog::ForeignKeyAction::kSetDefault:
      return ast::ForeignKeyAction::kSetDefault;
  }
  return ast::ForeignKeyAction::kNoAction;
}

ast::NameList NamesOf(const catalog::Table& table, const std::vector<int16_t>& columns) {
  ast::NameList names;
  for (const int16_t column : columns) names.push_back(table.FindColumn(column)->name);
  return names;
}

}  // namespace

ast::Constraint KeyAsWritten(const catalog::Snapshot& snapshot, const catalog::Table& table,
                             const catalog::Constraint& constraint) {
  ast::Constraint written;
  written.columns = NamesOf(table, constraint.columns);
  written.deferrable = constraint.deferrable;
  written.initially_deferred = constraint.initially_deferred;
  if (IsKey(constraint)) {
    const catalog::Index& index = *snapshot.FindIndex(constraint.index);
    written.without_overlaps = constraint.temporal_key.has_value();
    written.constraint =
        constraint.temporal_key.value_or(constraint.kind) == ConstraintKind::kPrimary
            ? ast::ConstraintKind::kPrimaryKey
            : ast::ConstraintKind::kUnique;
    written.including = NamesOf(table, index.included);
    written.nulls_not_distinct = !index.nulls_distinct;
    for (const auto& [name, text] : index.options) {
      ast::Option& option = written.options.emplace_back();
      option.name = name;
      option.text = text;
    }
    return written;
  }
  const catalog::Table& referenced = *snapshot.FindTable(constraint.referenced_table);
  written.constraint = ast::ConstraintKind::kForeignKey;
  written.name = constraint.name;
  written.referenced.schema = snapshot.FindSchema(referenced.schema)->name;
  written.referenced.name = referenced.name;
  written.referenced_columns = NamesOf(referenced, constraint.referenced_columns);
  written.match =
      constraint.match_full ? ast::ForeignKeyMatch::kFull : ast::ForeignKeyMatch::kSimple;
  written.has_period = written.references_period = constraint.has_period;
  written.on_delete = ActionOf(constraint.on_delete);
  written.on_update = ActionOf(constraint.on_update);
  written.on_delete_columns = NamesOf(table, constraint.on_delete_set_columns);
  written.not_valid = !constraint.validated;
  written.not_enforced = !constraint.enforced;
  return written;
}

bool IsSameIndex(const catalog::Table& above, const catalog::Index& wanted,
                 const catalog::Table& partition, const catalog::Index& own) {
  if (own.unique != wanted.unique || own.nulls_distinct != wanted.nulls_distinct ||
      catalog::ArePartialNullsDistinct(own) != catalog::ArePartialNullsDistinct(wanted) ||
      own.method != wanted.method || own.predicate_sql != wanted.predicate_sql ||
      own.keys.size() != wanted.keys.size() || own.included.size() != wanted.included.size() ||
      (wanted.constraint != kInvalidOid && own.constraint == kInvalidOid) ||
      (wanted.primary && !own.primary) ||
      OperatorsOf(above, wanted) != OperatorsOf(partition, own)) {
    return false;
  }
  for (size_t i = 0; i < own.keys.size(); ++i) {
    const catalog::IndexKey &a = own.keys[i], &b = wanted.keys[i];
    if (a.column != catalog::ColumnInPartition(above, b.column, partition) ||
        a.expression_sql != b.expression_sql || a.descending != b.descending ||
        a.nulls_first != b.nulls_first || a.collation != b.collation || a.opclass != b.opclass) {
      return false;
    }
  }
  return true;
}

namespace {

// Whether a foreign key of the partition asks for all that the one of the table above it does.
bool IsSameReference(const catalog::Table& above, const catalog::Constraint& wanted,
                     const catalog::Table& partition, const catalog::Constraint& own) {
  std::vector<int16_t> columns, set_columns;
  for (const int16_t column : wanted.columns) {
    columns.push_back(catalog::ColumnInPartition(above, column, partition));
  }
  for (const int16_t column : wanted.on_delete_set_columns) {
    set_columns.push_back(catalog::ColumnInPartition(above, column, partition));
  }
  return own.kind == wanted.kind && own.columns == columns &&
         own.referenced_table == wanted.referenced_table &&
         own.referenced_columns == wanted.referenced_columns && own.on_delete == wanted.on_delete &&
         own.on_update == wanted.on_update && own.on_delete_set_columns == set_columns &&
         own.has_period == wanted.has_period && own.match_full == wanted.match_full &&
         own.deferrable == wanted.deferrable &&
         own.initially_deferred == wanted.initially_deferred && own.enforced == wanted.enforced &&
         (own.validated || !wanted.validated);
}

}  // namespace

const catalog::Constraint* FindReference(const catalog::Table& above,
                                         const catalog::Constraint& wanted,
                                         const catalog::Table& partition) {
  const auto stands_for_it = [&](const catalog::Constraint& own) {
    return IsSameReference(above, wanted, partition, own);
  };
  const catalog::Constraint* const same = partition.FindConstraint(wanted.name);
  if (same != nullptr && stands_for_it(*same)) return same;
  const auto found = std::ranges::find_if(partition.constraints, stands_for_it);
  return found == partition.constraints.end() ? nullptr : &*found;
}

namespace {

Result<std::vector<ast::IndexElement>> ElementsOf(SessionCatalog& catalog,
                                                  const catalog::Table& above,
                                                  const catalog::Index& wanted) {
  std::vector<ast::IndexElement> elements;
  for (const catalog::IndexKey& key : wanted.keys) {
    ast::IndexElement& element = elements.emplace_back();
    if (key.column == 0) {
      HELIOS_TRY(element.expr, sql::LoadExpression(key.expression_sql, catalog.Current(), &above));
    } else {
      element.column = above.FindColumn(key.column)->name;
    }
    element.direction =
        key.descending ? ast::SortDirection::kDescending : ast::SortDirection::kDefault;
    element.nulls = key.nulls_first ? ast::NullsOrder::kFirst : ast::NullsOrder::kLast;
    if (!key.opclass.empty()) element.op_class = {key.opclass};
  }
  return elements;
}

// The constraint that owns the index, as a statement would say it.
Result<ast::Constraint> OwnerAsWritten(SessionCatalog& catalog, const catalog::Table& above,
                                       const catalog::Index& wanted) {
  const catalog::Constraint& constraint =
      *std::ranges::find(above.constraints, wanted.constraint, &catalog::Constraint::oid);
  if (constraint.kind != ConstraintKind::kExclusion || constraint.temporal_key.has_value()) {
    return KeyAsWritten(*catalog.Current(), above, constraint);
  }
  ast::Constraint written;
  written.constraint = ast::ConstraintKind::kExclusion;
  written.access_method = wanted.method;
  written.including = NamesOf(above, wanted.included);
  written.deferrable = constraint.deferrable;
  written.initially_deferred = constraint.initially_deferred;
  HELIOS_TRY(std::vector<ast::IndexElement> elements, ElementsOf(catalog, above, wanted));
  for (size_t i = 0; i < elements.size(); ++i) {
    if (!wanted.keys[i].nulls_first && !wanted.keys[i].descending)
      elements[i].nulls = ast::NullsOrder::kDefault;
    written.exclusions.push_back({std::move(elements[i]), {constraint.operators[i]}});
  }
  if (!wanted.predicate_sql.empty()) {
    HELIOS_TRY(written.where, sql::LoadExpression(wanted.predicate_sql, catalog.Current(), &above));
  }
  return written;
}

Result<std::shared_ptr<catalog::Index>> MakeIndex(SessionCatalog& catalog, TableBuilder& builder,
                                                  const catalog::Table& above,
                                                  const catalog::Index& wanted) {
  HELIOS_TRY(const std::vector<ast::IndexElement> elements, ElementsOf(catalog, above, wanted));
  ast::ExprPtr predicate;
  if (!wanted.predicate_sql.empty()) {
    HELIOS_TRY(predicate, sql::LoadExpression(wanted.predicate_sql, catalog.Current(), &above));
  }
  TableBuilder::IndexSpec spec;
  spec.unique = wanted.unique;
  spec.nulls_distinct = wanted.nulls_distinct;
  spec.method = wanted.method;
  spec.options = wanted.options;
  for (const ast::IndexElement& element : elements) spec.elements.push_back(&element);
  spec.included = NamesOf(above, wanted.included);
  spec.predicate = predicate.get();
  HELIOS_TRY(std::shared_ptr<catalog::Index> index, builder.AddIndex(spec));
  for (size_t i = 0; i < index->keys.size(); ++i) {
    index->keys[i].collation = wanted.keys[i].collation;
  }
  return index;
}

// ALTER TABLE partition ADD CONSTRAINT, with all that this checks and builds.
Status AddToPartition(QueryRunner& runner, Oid partition, ast::Constraint constraint) {
  DdlEditor editor(runner.catalog());
  TableAlteration alteration(runner, editor, *editor.current().FindTable(partition));
  ast::AlterCommand command;
  command.action = ast::AlterAction::kAddConstraint;
  command.constraint = std::make_unique<ast::Constraint>(std::move(constraint));
  HELIOS_TRY(alteration.Apply(command));
  return alteration.Finish();
}

Oid FindSameIndex(const catalog::Snapshot& snapshot, const catalog::Table& above,
                  const catalog::Index& wanted, const catalog::Table& partition) {
  for (const Oid oid : partition.indexes) {
    const catalog::Index* own = snapshot.FindIndex(oid);
    if (own->partition_of == kInvalidOid && IsSameIndex(above, wanted, partition, *own)) return oid;
  }
  return kInvalidOid;
}

// The partition's own index for one of the table above it: one that is there, or a new one.
Status AddIndexToPartition(QueryRunner& runner, Oid table, Oid wanted_oid, Oid partition_oid) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = runner.catalog().Current();
  const catalog::Table& above = *snapshot->FindTable(table);
  const catalog::Table& partition = *snapshot->FindTable(partition_oid);
  const catalog::Index& wanted = *snapshot->FindIndex(wanted_oid);
  if (catalog::IndexInPartition(*snapshot, wanted_oid, partition) != nullptr) return Status::Ok();
  Oid own = FindSameIndex(*snapshot, above, wanted, partition);
  if (own == kInvalidOid && wanted.constraint != kInvalidOid) {
    HELIOS_TRY(ast::Constraint written, OwnerAsWritten(runner.catalog(), above, wanted));
    HELIOS_TRY(AddToPartition(runner, partition_oid, std::move(written)));
    const catalog::Snapshot& now = *runner.catalog().Current();
    own = FindSameIndex(now, above, wanted, *now.FindTable(partition_oid));
    if (own == kInvalidOid) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("constraint \"{}\" is not supported on a partitioned table", wanted.name);
    }
  } else if (own == kInvalidOid) {
    DdlEditor editor(runner.catalog());
    TableBuilder builder(runner.catalog(), editor, editor.Copy<catalog::Table>(partition_oid));
    HELIOS_TRY(const std::shared_ptr<catalog::Index> index,
               MakeIndex(runner.catalog(), builder, above, wanted));
    HELIOS_TRY(builder.Finish());
    own = index->oid;
    editor.Save();
    HELIOS_TRY(BuildIndexes(runner, partition_oid, {own}));
  }
  DdlEditor editor(runner.catalog());
  auto index = editor.Copy<catalog::Index>(own);
  index->partition_of = wanted_oid;
  editor.Put(std::move(index));
  editor.Save();
  return Status::Ok();
}

Status AddConstraintsToPartition(QueryRunner& runner, Oid table, Oid partition_oid) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = runner.catalog().Current();
  const catalog::Table& above = *snapshot->FindTable(table);
  for (const catalog::Constraint& constraint : above.constraints) {
    const catalog::Table& partition = *runner.catalog().Current()->FindTable(partition_oid);
    const catalog::Constraint* const same = partition.FindConstraint(constraint.name);
    const bool is_reference = constraint.kind == ConstraintKind::kForeignKey;
    if (IsKey(constraint) || (same != nullptr && !is_reference)) continue;
    ast::Constraint written;
    if (is_reference) {
      if (FindReference(above, constraint, partition) != nullptr) continue;
      written = KeyAsWritten(*snapshot, above, constraint);
      if (same != nullptr) written.name.clear();  // Another constraint has it.
    } else {
      written.constraint = ast::ConstraintKind::kCheck;
      written.name = constraint.name;
      written.not_valid = !constraint.validated;
      HELIOS_TRY(written.expr, sql::LoadExpression(constraint.check_sql, snapshot, &above));
    }
    HELIOS_TRY(AddToPartition(runner, partition_oid, std::move(written)));
  }
  return Status::Ok();
}

bool IsRowTrigger(const catalog::Trigger& trigger) {
  return trigger.Is(catalog::Trigger::kEachRow) && !catalog::IsOfKey(trigger);
}

// A trigger of the table above as the partition has it. `known`: what it has been there; null: new.
Result<catalog::Trigger> TriggerFor(SessionCatalog& catalog, const catalog::Table& above,
                                    const catalog::Trigger& trigger,
                                    const catalog::Table& partition,
                                    const catalog::Trigger* known) {
  catalog::Trigger copy = trigger;
  if (known != nullptr) {
    copy.oid = known->oid;
    copy.constraint = known->constraint;
    copy.enabled = known->enabled;
    copy.comment = known->comment;
  } else {
    HELIOS_TRY(copy.oid, catalog.NewOid());
    if (copy.constraint != kInvalidOid) {
      HELIOS_TRY(copy.constraint, catalog.NewOid());
    }
    copy.comment.clear();
  }
  for (int16_t& column : copy.columns) {
    column = catalog::ColumnInPartition(above, column, partition);
  }
  return copy;
}

}  // namespace

std::vector<ast::Constraint> KeysAsWritten(const catalog::Snapshot& snapshot,
                                           const catalog::Table& table) {
  std::vector<ast::Constraint> keys;
  for (const catalog::Constraint& constraint : table.constraints) {
    if (constraint.kind == ConstraintKind::kCheck) continue;
    keys.push_back(KeyAsWritten(snapshot, table, constraint));
  }
  return keys;
}

Status CompletePartition(QueryRunner& runner, Oid table, Oid partition) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = runner.catalog().Current();
  const catalog::Table& above = *snapshot->FindTable(table);
  HELIOS_TRY(AddConstraintsToPartition(runner, table, partition));
  for (const Oid index : above.indexes) {
    HELIOS_TRY(AddIndexToPartition(runner, table, index, partition));
  }
  DdlEditor editor(runner.catalog());
  auto changed = editor.Copy<catalog::Table>(partition);
  for (const catalog::Trigger& trigger : above.triggers) {
    if (!IsRowTrigger(trigger) || FindTrigger(*changed, trigger.name) != nullptr) continue;
    HELIOS_TRY(catalog::Trigger copy,
               TriggerFor(runner.catalog(), above, trigger, *changed, nullptr));
    changed->triggers.push_back(std::move(copy));
  }
  std::ranges::sort(changed->triggers, {}, &catalog::Trigger::name);
  editor.Put(std::move(changed));
  editor.Save();
  return CompletePartitions(runner, partition);
}

Status CompletePartitions(QueryRunner& runner, Oid table) {
  const std::vector<Oid> partitions = runner.catalog().Current()->FindTable(table)->partitions;
  for (const Oid partition : partitions) HELIOS_TRY(CompletePartition(runner, table, partition));
  return Status::Ok();
}

Status FollowTriggers(SessionCatalog& catalog, DdlEditor& editor, const catalog::Table& before,
                      const catalog::Table& table) {
  for (const Oid oid : table.partitions) {
    const auto partition = editor.Copy<catalog::Table>(oid);
    const catalog::Table partition_before = *partition;
    std::erase_if(partition->triggers, [&before](const catalog::Trigger& own) {
      return TriggerAbove(before, own) != nullptr;
    });
    for (const catalog::Trigger& trigger : table.triggers) {
      if (!IsRowTrigger(trigger)) continue;
      // It may have another name now.
      const auto was = std::ranges::find(before.triggers, trigger.oid, &catalog::Trigger::oid);
      const catalog::Trigger* const known =
          was == before.triggers.end() ? nullptr : FindTrigger(partition_before, was->name);
      if (FindTrigger(*partition, trigger.name) != nullptr) {
        return Error(ErrorCode::kDuplicateObject)
            .Message("trigger \"{}\" for relation \"{}\" already exists", trigger.name,
                     partition->name);
      }
      HELIOS_TRY(catalog::Trigger copy, TriggerFor(catalog, table, trigger, *partition, known));
      partition->triggers.push_back(std::move(copy));
    }
    std::ranges::sort(partition->triggers, {}, &catalog::Trigger::name);
    editor.Put(partition);
    HELIOS_TRY(FollowTriggers(catalog, editor, partition_before, *partition));
  }
  return Status::Ok();
}

bool IsInherited(const catalog::Snapshot& snapshot, const catalog::Table& partition,
                 const catalog::Constraint& constraint) {
  const catalog::Table* above = snapshot.FindTable(partition.partition_of);
  if (above == nullptr) return false;
  if (IsKey(constraint)) {
    const catalog::Index* index = snapshot.FindIndex(constraint.index);
    return index != nullptr && index->partition_of != kInvalidOid;
  }
  if (constraint.kind == ConstraintKind::kForeignKey) {
    return std::ranges::any_of(above->constraints, [&](const catalog::Constraint& wanted) {
      const catalog::Constraint* const own = FindReference(*above, wanted, partition);
      return own != nullptr && own->oid == constraint.oid;
    });
  }
  const catalog::Constraint* same = above->FindConstraint(constraint.name);
  return same != nullptr && same->kind == constraint.kind;
}

}  // namespace helios::compute
