#include "query/ddl/tables/alter_table.h"

#include <algorithm>

#include "common/catalog/index_methods.h"
#include "common/types/text.h"
#include "query/ddl/databases/tablespaces.h"
#include "query/ddl/foreign_data/foreign_tables.h"
#include "query/ddl/handlers.h"
#include "query/ddl/indexes/index_build.h"
#include "query/ddl/partitions/inheritance.h"
#include "query/ddl/partitions/partitions.h"
#include "query/ddl/privileges/policies.h"
#include "query/ddl/privileges/role_edit.h"
#include "query/ddl/replication/replica_identity.h"
#include "query/ddl/sharding/shards.h"
#include "query/ddl/tables/alter_order.h"
#include "query/ddl/tables/alter_rules.h"
#include "query/ddl/tables/cluster.h"
#include "query/ddl/tables/derived_commands.h"
#include "query/ddl/tables/not_null.h"
#include "query/ddl/tables/rewrite_reason.h"
#include "query/ddl/tables/statistics_objects.h"
#include "query/ddl/tables/table_options.h"
#include "query/ddl/triggers/key_triggers.h"
#include "query/ddl/triggers/rules.h"
#include "query/ddl/triggers/system_triggers.h"
#include "query/ddl/triggers/triggers.h"
#include "query/ddl/types/stored_composites.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/schema_events.h"
#include "query/session/session_parts.h"
#include "query/sql/ast/util.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/stored/foreign_table.h"
#include "query/sql/stored/sort_key.h"

namespace helios::compute {

using ast::AlterAction;

namespace {

// What existing rows get in a new column whose value is the same for all of them.
std::string NewColumnValue(const catalog::Column& column) {
  return column.missing_text.has_value() ? sql::QuoteLiteral(*column.missing_text) : "NULL";
}

}  // namespace

TableAlteration::TableAlteration(QueryRunner& runner, DdlEditor& editor,
                                 const catalog::Table& table)
    : runner_(runner),
      editor_(editor),
      before_(table),
      table_(std::make_shared<catalog::Table>(table)),
      builder_(runner.catalog(), editor, table_) {}

Status TableAlteration::ChangeOwner(const ast::AlterCommand& command) {
  HELIOS_TRY(const catalog::Role* role, FindRoleByName(runner_.catalog(), *command.owner));
  HELIOS_TRY(RequireNewOwner(runner_.catalog(), *table_, *role));
  SetOwner(*table_, role->oid);
  std::vector<Oid> parts = table_->indexes;
  for (const catalog::Sequence* sequence : OwnedSequences(editor_.current(), table_->oid)) {
    parts.push_back(sequence->oid);
  }
  for (const Oid part : parts) helios::compute::ChangeOwner(editor_, part, role->oid);
  return Status::Ok();
}

Status TableAlteration::ChangeOptions(const ast::AlterCommand& command) {
  asks_for_shards_ |= HasShardOptions(command.options);
  if (command.action == AlterAction::kResetOptions) {
    for (const ast::Option& option : command.options) HELIOS_TRY(ResetOption(option.name));
    return Status::Ok();
  }
  HELIOS_TRY(SetOptions(command.options, table_.get()));
  return ResolveColumnLists(command.options, runner_.catalog().Lookup(), table_.get());
}

Status TableAlteration::Apply(const ast::AlterCommand& command) {
  if (FollowsConstraints(command)) HELIOS_TRY(FinishConstraints());  // Those of new columns.
  switch (command.action) {
    case AlterAction::kAddColumn:
      return AddColumn(command);
    case AlterAction::kDropColumn:
      return DropColumn(command);
    case AlterAction::kSetDefault:
    case AlterAction::kDropDefault:
      return SetDefault(command);
    case AlterAction::kSetNotNull:
      return SetNotNull(command);
    case AlterAction::kDropNotNull:
      return DropNotNull(command);
    case AlterAction::kDropExpression:
      return DropExpression(command);
    case AlterAction::kSetExpression:
      return SetExpression(command);
    case AlterAction::kAlterType:
      HELIOS_TRY(AlterType(command));
      return sql::CheckSortKey(*table_, runner_.catalog().Lookup());
    case AlterAction::kAddIdentity:
      return AddIdentity(command);
    case AlterAction::kSetIdentity:
      return SetIdentity(command);
    case AlterAction::kDropIdentity:
      return DropIdentity(command);
    case AlterAction::kAddConstraint:
      return AddConstraint(command);
    case AlterAction::kDropConstraint:
      return DropConstraint(command);
    case AlterAction::kValidateConstraint:
      return ValidateConstraint(command);
    case AlterAction::kAlterConstraint:
      return AlterConstraint(command);
    case AlterAction::kSetStorage:
      return SetStorage(command);
    case AlterAction::kMoveColumn:
      return MoveColumn(command);
    case AlterAction::kSetColumnOptions:
    case AlterAction::kResetColumnOptions:
      return SetColumnOptions(command);
    case AlterAction::kSetStatistics:
      return SetStatistics(command);
    case AlterAction::kSetUpdateTime:
      return SetUpdateTime(command);
    case AlterAction::kResetColumn:
      return ResetColumn(command);
    default:
      return ApplyToTable(command);
  }
}

Status TableAlteration::ApplyToTable(const ast::AlterCommand& command) {
  switch (command.action) {
    case AlterAction::kOwnerTo:
      return ChangeOwner(command);
    case AlterAction::kEnableTrigger:
    case AlterAction::kDisableTrigger:
      if (command.word == "all") HELIOS_TRY(RequireSystemTriggers(runner_.catalog(), *table_));
      HELIOS_TRY(SwitchKeys(runner_.catalog(), command, table_.get()));
      return SetTriggerState(command, table_.get());
    case AlterAction::kEnableRule:
    case AlterAction::kDisableRule:
      return SetRuleState(editor_, *table_, command);
    case AlterAction::kEnableRowSecurity:
    case AlterAction::kDisableRowSecurity:
    case AlterAction::kForceRowSecurity:
    case AlterAction::kNoForceRowSecurity:
      SetRowSecurity(command.action, table_.get());
      return Status::Ok();
    case AlterAction::kInherit:
    case AlterAction::kNoInherit:
      return ChangeParents(runner_.catalog(), command, table_.get());
    case AlterAction::kSetOptions:
    case AlterAction::kResetOptions:
      return ChangeOptions(command);
    case AlterAction::kClusterOn:
    case AlterAction::kSetWithoutCluster:
      return SetClusteredIndex(editor_.current(), command.name, table_.get());
    case AlterAction::kSetTablespace:
      return MoveTo(command.name);
    case AlterAction::kForeignOptions:
      return ChangeOptionsOfForeign(runner_.catalog(), command.name, command.options, table_.get());
    case AlterAction::kReplicaIdentity:
      return SetReplicaIdentity(editor_.current(), command, table_.get());
    case AlterAction::kSetLogged:
    case AlterAction::kSetUnlogged:
      return SetLogged(command.action == AlterAction::kSetLogged);
    case AlterAction::kSetCompression:  // Segments choose their own encodings.
      return Status::Ok();
    default:
      return ApplyDialectCommand(command);
  }
}

// The rows follow when all commands are done. Partitions stay where they are.
Status TableAlteration::MoveTo(const std::string& tablespace) {
  HELIOS_TRY(table_->group, GroupToMoveTo(runner_.catalog(), tablespace, *table_));
  return Status::Ok();
}

// What becomes of values of the table's row type in columns of other tables.
Result<StoredComposites> TableAlteration::StoredRows() const {
  std::vector<StoredComposites::Attribute> attributes;
  bool fills = rewrite_;
  for (const catalog::Column& column : table_->columns) {
    if (column.dropped) continue;
    StoredComposites::Attribute attribute{column.type.oid, std::nullopt};
    size_t position = 0;
    for (const catalog::Column& old : before_.columns) {
      if (old.number == column.number) attribute.source = position;
      position += old.dropped ? 0 : 1;
    }
    fills |= !attribute.source.has_value() && (!column.default_sql.empty() || column.generated ||
                                               column.identity != catalog::Identity::kNone);
    attributes.push_back(attribute);
  }
  const Oid type = catalog::RowTypeOf(table_->oid);
  if (fills) {
    if (const auto column = ColumnHolding(editor_.current(), type)) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("cannot alter table \"{}\" because column \"{}\" uses its row type",
                   before_.name, *column);
    }
  }
  return StoredComposites(runner_, type, std::move(attributes));
}

// Whether columns came or went.
bool TableAlteration::ChangesShape() const {
  if (table_->columns.size() != before_.columns.size()) return true;
  for (size_t i = 0; i < before_.columns.size(); ++i) {
    if (table_->columns[i].dropped != before_.columns[i].dropped) return true;
  }
  return false;
}

Status TableAlteration::FireRewrite() {
  SchemaEvents* const events = runner_.state().events();
  if (events == nullptr || before_.storage_id == 0) return Status::Ok();
  for (const catalog::Column& column : table_->columns) {
    if (column.dropped || before_.FindColumn(column.number) != nullptr) continue;
    const bool differs = new_values_.contains(column.number);  // From row to row.
    if (!differs && !HasConditions(editor_.current(), column.type.oid)) continue;
    rewrite_reason_ |= kRewriteForDefault;
  }
  return events->BeforeRewrite(before_.oid, rewrite_reason_);
}

Status TableAlteration::Finish() {
  HELIOS_TRY(FinishConstraints());
  HELIOS_TRY(
      PlaceRowsAnew(runner_.catalog(), editor_.current(), before_, asks_for_shards_, table_.get()));
  HELIOS_TRY(FireRewrite());
  HELIOS_TRY(FollowColumns(runner_.catalog(), editor_, before_, *table_));
  HELIOS_TRY(StoredComposites stored, StoredRows());
  if (ChangesShape()) HELIOS_TRY(stored.Prepare(editor_));
  const bool moves = rewrite_ || MovesRows(before_, *table_);
  HELIOS_TRY(moves && before_.storage_id != 0 ? MoveRows() : KeepRows());
  return stored.Rewrite();
}

Status TableAlteration::KeepRows() {
  HELIOS_TRY(builder_.Finish());
  editor_.Save();
  // The rows are in the partitions, which are looked at one by one.
  if (table_->table_kind == catalog::TableKind::kPartitioned) return Status::Ok();
  if (sql::IsForeign(table_.get())) return Status::Ok();  // Its constraints are taken on trust.
  // Indexes first: the checks are queries, which may use them.
  HELIOS_TRY(BuildIndexes(runner_, table_->oid, builder_.added_indexes()));
  return ValidateConstraints(runner_, table_->oid, to_validate_, new_not_null_);
}

// Gives the table and its indexes new spaces and writes every row there. That checks everything
// that an insert checks and fills every index.
Status TableAlteration::MoveRows() {
  const std::vector<Oid>& added = builder_.added_indexes();
  runner_.state().txn().dropped_spaces.push_back(before_.storage_id);
  HELIOS_TRY(table_->storage_id, runner_.catalog().NewOid());
  for (const Oid oid : table_->indexes) {
    auto index = editor_.Copy<catalog::Index>(oid);
    if (index->storage_id == 0) continue;
    const bool is_new = std::find(added.begin(), added.end(), oid) != added.end();
    if (!is_new) runner_.state().txn().dropped_spaces.push_back(index->storage_id);
    HELIOS_TRY(index->storage_id, runner_.catalog().NewOid());
    editor_.Put(std::move(index));
  }
  std::vector<std::string> values;
  for (catalog::Column& column : table_->columns) {
    if (column.dropped) continue;
    const auto found = new_values_.find(column.number);
    values.push_back(found != new_values_.end() ? found->second
                     : before_.FindColumn(column.number) != nullptr
                         ? QuoteIdentifier(before_.FindColumn(column.number)->name)
                         : NewColumnValue(column));
    column.missing_text.reset();
  }
  HELIOS_TRY(builder_.Finish());
  editor_.Save();
  // The saved table has its expressions bound for the new types.
  const catalog::Table saved = *editor_.current().FindTable(table_->oid);
  return RewriteTable(runner_, before_, saved, values);
}

Status TableBuilder::AddIdentity(int16_t number, const ast::Constraint& constraint) {
  return ApplyColumnConstraint(constraint, static_cast<size_t>(number - 1));
}

namespace {

const char* TriggerAction(const ast::AlterCommand& command) {
  const bool enables = command.action == AlterAction::kEnableTrigger;
  if (command.word == "all") return enables ? "ENABLE TRIGGER ALL" : "DISABLE TRIGGER ALL";
  if (command.word == "user") return enables ? "ENABLE TRIGGER USER" : "DISABLE TRIGGER USER";
  if (command.word == "always") return "ENABLE ALWAYS TRIGGER";
  if (command.word == "replica") return "ENABLE REPLICA TRIGGER";
  return enables ? "ENABLE TRIGGER" : "DISABLE TRIGGER";
}

// What only tables can have done to them, in PostgreSQL's words; null: any relation.
const char* TableAction(const ast::AlterCommand& command) {
  switch (command.action) {
    case AlterAction::kAddColumn:
      return "ADD COLUMN";
    case AlterAction::kDropColumn:
      return "DROP COLUMN";
    case AlterAction::kSetDefault:
    case AlterAction::kDropDefault:
      return "ALTER COLUMN ... SET DEFAULT";
    case AlterAction::kSetNotNull:
      return "ALTER COLUMN ... SET NOT NULL";
    case AlterAction::kDropNotNull:
      return "ALTER COLUMN ... DROP NOT NULL";
    case AlterAction::kDropExpression:
      return "ALTER COLUMN ... DROP EXPRESSION";
    case AlterAction::kSetExpression:
      return "ALTER COLUMN ... SET EXPRESSION";
    case AlterAction::kAlterType:
      return "ALTER COLUMN ... SET DATA TYPE";
    case AlterAction::kAddIdentity:
      return "ALTER COLUMN ... ADD IDENTITY";
    case AlterAction::kSetIdentity:
      return "ALTER COLUMN ... SET";
    case AlterAction::kDropIdentity:
      return "ALTER COLUMN ... DROP IDENTITY";
    case AlterAction::kAddConstraint:
      return "ADD CONSTRAINT";
    case AlterAction::kAlterConstraint:
      return "ALTER CONSTRAINT";
    case AlterAction::kValidateConstraint:
      return "VALIDATE CONSTRAINT";
    case AlterAction::kDropConstraint:
      return "DROP CONSTRAINT";
    case AlterAction::kEnableRowSecurity:
      return "ENABLE ROW SECURITY";
    case AlterAction::kDisableRowSecurity:
      return "DISABLE ROW SECURITY";
    case AlterAction::kForceRowSecurity:
      return "FORCE ROW SECURITY";
    case AlterAction::kNoForceRowSecurity:
      return "NO FORCE ROW SECURITY";
    case AlterAction::kInherit:
      return "INHERIT";
    case AlterAction::kNoInherit:
      return "NO INHERIT";
    case AlterAction::kEnableTrigger:
    case AlterAction::kDisableTrigger:
      return TriggerAction(command);
    case AlterAction::kReplicaIdentity:
      return "REPLICA IDENTITY";
    case AlterAction::kSetTablespace:
      return "SET TABLESPACE";
    default:
      return nullptr;
  }
}

Status CheckRelationKind(const ast::AlterTableStatement& statement, const catalog::Table& table) {
  const bool is_view = table.table_kind == catalog::TableKind::kView;
  if (statement.object_type == ast::ObjectType::kView && !is_view) {
    return Error(ErrorCode::kWrongObjectType).Message("\"{}\" is not a view", table.name);
  }
  if (statement.object_type == ast::ObjectType::kIndex) {
    return Error(ErrorCode::kWrongObjectType).Message("\"{}\" is not an index", table.name);
  }
  if (sql::IsForeign(&table)) return CheckForeignAlter(statement, table);
  if (statement.object_type == ast::ObjectType::kForeignTable) {
    return Error(ErrorCode::kWrongObjectType).Message("\"{}\" is not a foreign table", table.name);
  }
  if (table.table_kind == catalog::TableKind::kTable ||
      table.table_kind == catalog::TableKind::kPartitioned) {
    return Status::Ok();
  }
  for (const ast::AlterCommand& command : statement.commands) {
    const bool is_default =
        command.action == AlterAction::kSetDefault || command.action == AlterAction::kDropDefault;
    const bool is_placed = !is_view && (command.action == AlterAction::kSetTablespace ||
                                        command.action == AlterAction::kReplicaIdentity);
    const char* action = TableAction(command);
    if (action == nullptr || (is_view && is_default) || is_placed) continue;
    return Error(ErrorCode::kWrongObjectType)
        .Message("ALTER action {} cannot be performed on relation \"{}\"", action, table.name)
        .Detail("This operation is not supported for {}views.", is_view ? "" : "materialized ");
  }
  return Status::Ok();
}

// ALTER TABLE on a sequence or an index: what only tables have is an error.
Status CheckWithoutColumns(SessionCatalog& catalog, const catalog::Object& object,
                           const ast::AlterCommand& command) {
  static constexpr std::pair<AlterAction, std::string_view> kOfTables[] = {
      {AlterAction::kAddColumn, "ADD COLUMN"},
      {AlterAction::kDropColumn, "DROP COLUMN"},
      {AlterAction::kSetDefault, "ALTER COLUMN ... SET DEFAULT"},
      {AlterAction::kDropDefault, "ALTER COLUMN ... DROP DEFAULT"},
      {AlterAction::kSetNotNull, "ALTER COLUMN ... SET NOT NULL"},
      {AlterAction::kDropNotNull, "ALTER COLUMN ... DROP NOT NULL"},
      {AlterAction::kAlterType, "ALTER COLUMN ... SET DATA TYPE"},
      {AlterAction::kAddConstraint, "ADD CONSTRAINT"},
      {AlterAction::kDropConstraint, "DROP CONSTRAINT"},
      {AlterAction::kEnableRowSecurity, "ENABLE ROW SECURITY"},
      {AlterAction::kDisableRowSecurity, "DISABLE ROW SECURITY"},
      {AlterAction::kForceRowSecurity, "FORCE ROW SECURITY"},
      {AlterAction::kNoForceRowSecurity, "NO FORCE ROW SECURITY"},
      {AlterAction::kInherit, "INHERIT"},
      {AlterAction::kNoInherit, "NO INHERIT"},
      {AlterAction::kSetTablespace, "SET TABLESPACE"},
  };
  const bool is_sequence = object.kind() == catalog::ObjectKind::kSequence;
  if (command.action == AlterAction::kSetTablespace && !is_sequence) {
    const Oid table = static_cast<const catalog::Index&>(object).table;
    return CheckIndexTablespace(catalog, command.name, *catalog.Current()->FindTable(table));
  }
  for (const auto& [action, name] : kOfTables) {
    if (action != command.action) continue;
    return Error(ErrorCode::kWrongObjectType)
        .Message("ALTER action {} cannot be performed on relation \"{}\"", name, object.name)
        .Detail("This operation is not supported for {}.", is_sequence ? "sequences" : "indexes");
  }
  return Status::Ok();
}

// ALTER INDEX ... SET and RESET: from the next REINDEX on, as in PostgreSQL.
Status SetIndexOptions(SessionCatalog& catalog, DdlEditor& editor, const catalog::Object& object,
                       const ast::AlterCommand& command) {
  const bool sets = command.action == AlterAction::kSetOptions;
  if (object.kind() != catalog::ObjectKind::kIndex ||
      (!sets && command.action != AlterAction::kResetOptions)) {
    return Status::Ok();
  }
  auto index = editor.Copy<catalog::Index>(object.oid);
  for (const ast::Option& option : command.options) {
    if (option.name == catalog::kPartialNullsDistinctOption ||
        option.name == catalog::kTextConfigOption) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("cannot change parameter \"{}\" of an existing index", option.name);
    }
    if (sets) {
      index->options[option.name] = option.text;
    } else {
      index->options.erase(option.name);
    }
  }
  HELIOS_TRY(CheckIndexKind(*index, catalog));
  editor.Put(std::move(index));
  return Status::Ok();
}

// Indexes and sequences of columns stay with their tables.
Status ChangeSequenceOwner(SessionCatalog& catalog, DdlEditor& editor,
                           const catalog::Object& object, const catalog::Role& owner) {
  if (object.kind() != catalog::ObjectKind::kSequence) {
    catalog.state().SendNotice(Notice::Severity::kWarning, "42809",
                               fmt::format("cannot change owner of index \"{}\"", object.name),
                               "Change the ownership of the index's table, instead.");
    return Status::Ok();
  }
  const auto& sequence = static_cast<const catalog::Sequence&>(object);
  const catalog::Table* table = catalog.Current()->FindTable(sequence.owned_by_table);
  if (table != nullptr && object.owner != owner.oid) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("cannot change owner of sequence \"{}\"", object.name)
        .Detail("Sequence \"{}\" is linked to table \"{}\".", object.name, table->name);
  }
  HELIOS_TRY(RequireNewOwner(catalog, object, owner));
  ChangeOwner(editor, object.oid, owner.oid);
  return Status::Ok();
}

// ALTER SEQUENCE ... OWNER TO, ALTER INDEX ... SET and their like.
Status AlterWithoutColumns(SessionCatalog& catalog, const catalog::Object& object,
                           const ast::AlterTableStatement& statement) {
  DdlEditor editor(catalog);
  for (const ast::AlterCommand& command : statement.commands) {
    if (IsDerived(command.action)) {
      return Error(ErrorCode::kWrongObjectType).Message("\"{}\" is not a table", object.name);
    }
    if (command.action == AlterAction::kAttachPartition) {
      return AttachIndex(catalog, object, command);
    }
    HELIOS_TRY(CheckWithoutColumns(catalog, object, command));
    HELIOS_TRY(SetIndexOptions(catalog, editor, object, command));
    if (command.action != AlterAction::kOwnerTo) continue;
    HELIOS_TRY(const catalog::Role* role, FindRoleByName(catalog, *command.owner));
    HELIOS_TRY(ChangeSequenceOwner(catalog, editor, object, *role));
  }
  editor.Save();
  return Status::Ok();
}

}  // namespace

Status RunAlterTable(SessionParts& session, const ast::AlterTableStatement& statement,
                     UtilityResult*) {
  QueryRunner& runner = session.runner();
  if (statement.object_type == ast::ObjectType::kType) {
    return RunAlterComposite(runner, statement);
  }
  HELIOS_TRY(const catalog::Object* object,
             FindRelation(runner.catalog(), statement.relation, statement.if_exists));
  if (object == nullptr) return Status::Ok();
  HELIOS_TRY(RequireOwner(runner.catalog(), *object));
  if (object->kind() != catalog::ObjectKind::kTable) {
    return AlterWithoutColumns(runner.catalog(), *object, statement);
  }
  const auto& table = static_cast<const catalog::Table&>(*object);
  HELIOS_TRY(CheckRelationKind(statement, table));
  const Oid oid = object->oid;
  // Dialects may ask whether the table is there, and no more.
  if (statement.commands.empty()) return Status::Ok();
  const ast::AlterCommand& first = statement.commands.front();
  if (first.action == AlterAction::kDetachPartition && first.concurrently) {
    return DetachOnline(session, statement);
  }
  if (first.action == AlterAction::kAttachPartition ||
      first.action == AlterAction::kDetachPartition) {
    if (table.table_kind != catalog::TableKind::kPartitioned) {
      return Error(ErrorCode::kInvalidObjectDefinition)
          .Message("table \"{}\" is not partitioned", table.name);
    }
    HELIOS_TRY(runner.catalog().LockRelation(
        oid, LockOfPartitionCommand(*runner.catalog().Current(), table, first), table.name));
    return first.action == AlterAction::kAttachPartition ? AttachPartition(runner, oid, first)
                                                         : DetachPartition(runner, oid, first);
  }
  HELIOS_TRY(runner.catalog().LockRelation(oid, LockModeOf(statement), object->name));
  HELIOS_TRY(LockRelatives(runner.catalog(), oid, statement));
  const std::shared_ptr<const catalog::Snapshot> snapshot = runner.catalog().Current();
  if (IsDerived(first.action)) return RunDerived(session, *snapshot->FindTable(oid), statement);
  const ast::StatementPtr copy = ast::Clone(statement);
  auto& named = ast::As<ast::AlterTableStatement>(*copy);
  NameNotNullColumns(runner.catalog(), *snapshot->FindTable(oid), &named);
  HELIOS_TRY(LockRelatives(runner.catalog(), oid, named));
  HELIOS_TRY(CheckAlterInTree(*snapshot, *snapshot->FindTable(oid), named));
  return AlterTable(runner, oid, named);
}

Result<catalog::Table> AlterAlone(QueryRunner& runner, Oid oid,
                                  const std::vector<ast::AlterCommand>& commands) {
  HELIOS_TRY(runner.catalog().RequireNothingWaits(*runner.catalog().Current()->FindTable(oid),
                                                  "ALTER TABLE"));
  for (const ast::AlterCommand& command : commands) {
    if (command.action != AlterAction::kAddColumn && command.action != AlterAction::kDropColumn) {
      continue;
    }
    HELIOS_TRY(LockTablesHolding(runner.catalog(), catalog::RowTypeOf(oid)));
    break;
  }
  DdlEditor locked(runner.catalog());
  catalog::Table before = *locked.current().FindTable(oid);
  TableAlteration alteration(runner, locked, before);
  for (const ast::AlterCommand* command : InPasses(commands)) {
    HELIOS_TRY(alteration.Apply(*command));
  }
  HELIOS_TRY(alteration.Finish());
  return before;
}

Status AlterTable(QueryRunner& runner, Oid oid, const ast::AlterTableStatement& statement) {
  HELIOS_TRY(const catalog::Table before, AlterAlone(runner, oid, statement.commands));
  HELIOS_TRY(AlterChildTables(runner, statement, before));
  return AlterPartitions(runner, statement, before);
}

}  // namespace helios::compute
