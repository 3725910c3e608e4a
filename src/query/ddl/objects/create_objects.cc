// CREATE INDEX and SEQUENCE; ALTER SEQUENCE.

#include <algorithm>
#include <optional>

#include "common/base/error_reasons.h"
#include "common/catalog/partition_tree.h"
#include "common/types/io.h"
#include "common/types/text.h"
#include "query/ddl/databases/tablespaces.h"
#include "query/ddl/handlers.h"
#include "query/ddl/indexes/index_build.h"
#include "query/ddl/objects/temporary_uses.h"
#include "query/ddl/partitions/partition_parts.h"
#include "query/ddl/tables/table_builder.h"
#include "query/ddl/tables/table_options.h"
#include "query/ddl/types/stored_composites.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/access/schema_creation.h"
#include "query/session/access/schema_usage.h"
#include "query/session/notices.h"
#include "query/session/session_parts.h"
#include "query/sql/ast/util.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/stored/result_collations.h"
#include "query/sql/stored/view_rules.h"
#include "query/sql/stored/warehouse_tables.h"

namespace helios::compute {

namespace {

bool SkipExisting(SessionCatalog& catalog, bool if_not_exists, std::string_view name) {
  if (!if_not_exists) return false;
  catalog.state().SendNotice(
      SkipNotice("42P07", Error(ErrorCode::kDuplicateTable, ErrorReason::kDuplicateRelation)
                              .Message("relation \"{}\" already exists", name)));
  return true;
}

Status CheckIndexMethod(SessionCatalog& catalog, const ast::CreateIndexStatement& statement) {
  HELIOS_TRY(const catalog::IndexMethod* method,
             FindMethodByName(catalog, statement.access_method));
  const auto refuse = [method](std::string_view what) -> Status {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("access method \"{}\" does not support {}", method->name, what);
  };
  if (!method->has_many_columns && statement.elements.size() > 1) {
    return refuse("multicolumn indexes");
  }
  if (!method->has_unique && statement.unique) return refuse("unique indexes");
  if (!method->has_included_columns && !statement.including.empty()) {
    return refuse("included columns");
  }
  if (method->is_ordered) return Status::Ok();
  for (const ast::IndexElement& element : statement.elements) {
    if (element.direction != ast::SortDirection::kDefault) return refuse("ASC/DESC options");
    if (element.nulls != ast::NullsOrder::kDefault) return refuse("NULLS FIRST/LAST options");
  }
  return Status::Ok();
}

// An identity column keeps its sequence.
Status RequireNoIdentity(const catalog::Snapshot& snapshot, const catalog::Sequence& sequence) {
  const catalog::Table* const table = snapshot.FindTable(sequence.owned_by_table);
  if (table == nullptr) return Status::Ok();
  const catalog::Column* const column = table->FindColumn(sequence.owned_by_column);
  if (column == nullptr || column->identity == catalog::Identity::kNone) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("cannot change ownership of identity sequence")
      .Detail("Sequence \"{}\" is linked to table \"{}\".", sequence.name, table->name);
}

// Partitions get an index as well, except under ONLY.
Status RequireNothingWaits(SessionCatalog& catalog, Oid table, bool only) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  for (const catalog::Table* one : catalog::PartitionTree(*snapshot, *snapshot->FindTable(table))) {
    if (only && one->oid != table) continue;
    HELIOS_TRY(catalog.RequireNothingWaits(*one, "CREATE INDEX"));
  }
  return Status::Ok();
}

}  // namespace

Status RunCreateIndex(SessionParts& session, const ast::CreateIndexStatement& statement) {
  HELIOS_TRY(CheckIndexMethod(session.catalog(), statement));
  HELIOS_TRY(const catalog::Table* table, FindTableOrView(session.catalog(), statement.relation));
  if (table->table_kind == catalog::TableKind::kView ||
      table->table_kind == catalog::TableKind::kForeign) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("cannot create index on relation \"{}\"", table->name)
        .Detail("This operation is not supported for {}s.", KindName(*table));
  }
  HELIOS_TRY(RequireOwner(session.catalog(), *table));
  HELIOS_TRY(RequireCreate(session.catalog(), table->schema));
  const bool is_partitioned = table->table_kind == catalog::TableKind::kPartitioned;
  if (is_partitioned && statement.concurrently) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("cannot create index on partitioned table \"{}\" concurrently", table->name);
  }
  HELIOS_TRY(CheckNewIndexTablespace(session.catalog(), statement.tablespace, *table));
  const Oid table_oid = table->oid;
  // Nobody else sees a temporary table.
  const bool online = statement.concurrently && !table->temporary;
  std::optional<TableGuard> guard;
  if (online) {
    guard.emplace(session.state());
    HELIOS_TRY(guard->LockSettled(session, table_oid, table->name));
  } else {
    // Writers wait until the index is there: it is built in this transaction.
    HELIOS_TRY(session.catalog().LockRelation(table_oid, hidb::TableLockMode::kShare, table->name));
    HELIOS_TRY(RequireNothingWaits(session.catalog(), table_oid, statement.relation.only));
  }
  if (!statement.name.empty())
    HELIOS_TRY(session.catalog().LockName(table->schema, statement.name));
  DdlEditor editor(session.catalog());
  if (!statement.name.empty() && statement.if_not_exists &&
      editor.current().FindRelation(table->schema, statement.name) != nullptr) {
    SkipExisting(session.catalog(), true, statement.name);
    return Status::Ok();
  }
  TableBuilder builder(session.catalog(), editor, editor.Copy<catalog::Table>(table_oid));
  TableBuilder::IndexSpec spec;
  spec.name = statement.name;
  spec.local_name = statement.local_name;
  spec.prefix_lengths = statement.prefix_lengths;
  spec.unique = statement.unique;
  spec.building = online;
  spec.nulls_distinct = !statement.nulls_not_distinct;
  spec.method = statement.access_method;
  for (const ast::IndexElement& element : statement.elements) spec.elements.push_back(&element);
  spec.included = statement.including;
  spec.predicate = statement.where.get();
  for (const ast::Option& option : statement.options) spec.options[option.name] = option.text;
  HELIOS_TRY(std::shared_ptr<catalog::Index> index, builder.AddIndex(spec));
  if (is_partitioned && statement.relation.only && !builder.table().partitions.empty()) {
    index->state = catalog::Index::State::kBuilding;  // Until each partition has its part.
  }
  HELIOS_TRY(builder.Finish());
  editor.Save();
  if (is_partitioned) {
    return statement.relation.only ? Status::Ok() : CompletePartitions(session.runner(), table_oid);
  }
  if (!online) return BuildIndexes(session.runner(), table_oid, {index->oid});
  HELIOS_TRY(std::unique_ptr<hidb::SnapshotLease> before,
             session.state().storage().AcquireSnapshot());
  HELIOS_TRY(session.block().Commit());
  session.block().EnsureTransaction();
  return BuildIndexOnline(session, guard->txn(), table_oid, index->oid, std::move(before));
}

Status RunCreateSequence(SessionCatalog& catalog, const ast::CreateSequenceStatement& statement) {
  HELIOS_TRY(const Oid schema, CreationSchema(catalog, statement.relation));
  HELIOS_TRY(catalog.LockName(schema, statement.relation.name));
  DdlEditor editor(catalog);
  if (editor.current().FindRelation(schema, statement.relation.name) != nullptr) {
    if (SkipExisting(catalog, statement.if_not_exists, statement.relation.name)) {
      return Status::Ok();
    }
    return RequireFreeName(editor.current(), schema, statement.relation.name);
  }
  auto sequence = std::make_shared<catalog::Sequence>();
  HELIOS_TRY(sequence->oid, catalog.NewOid());
  sequence->storage_id = sequence->oid;
  sequence->name = statement.relation.name;
  sequence->schema = schema;
  HELIOS_TRY(sequence->owner, OwnerOfNew(catalog));
  ApplyDefaultPrivileges(catalog, sequence.get());
  std::optional<int64_t> restart;
  HELIOS_TRY(ApplySequenceOptions(catalog, statement.options, sequence.get(), true, &restart));
  HELIOS_TRY(ApplySequenceOwner(catalog, statement.options, sequence.get()));
  editor.Put(std::move(sequence));
  editor.Save();
  return Status::Ok();
}

Status ApplySequenceOwner(SessionCatalog& catalog, const std::vector<ast::Option>& options,
                          catalog::Sequence* sequence) {
  for (const ast::Option& option : options) {
    if (option.name != "owned_by") continue;
    HELIOS_TRY(RequireNoIdentity(*catalog.Current(), *sequence));
    if (option.list.size() == 1 && option.list[0] == "none") {
      sequence->owned_by_table = kInvalidOid;
      sequence->owned_by_column = 0;
      continue;
    }
    if (option.list.size() < 2) {
      return Error(ErrorCode::kSyntaxError)
          .Message("invalid OWNED BY option")
          .Hint("Specify OWNED BY table.column or OWNED BY NONE.");
    }
    ast::RelationName relation;
    relation.name = option.list[option.list.size() - 2];
    if (option.list.size() > 2) relation.schema = option.list[option.list.size() - 3];
    HELIOS_TRY(const catalog::Table* table, FindTableOrView(catalog, relation));
    if (table->schema != sequence->schema) {
      return Error(ErrorCode::kObjectNotInPrerequisiteState)
          .Message("sequence must be in same schema as table it is linked to");
    }
    const catalog::Column* column = table->FindColumn(option.list.back());
    if (column == nullptr) {
      return Error(ErrorCode::kUndefinedColumn, ErrorReason::kUnknownColumnOfTable)
          .Message("column \"{}\" of relation \"{}\" does not exist", option.list.back(),
                   table->name);
    }
    sequence->owned_by_table = table->oid;
    sequence->owned_by_column = column->number;
  }
  return Status::Ok();
}

Status RunAlterSequence(SessionCatalog& catalog, const ast::AlterSequenceStatement& statement) {
  HELIOS_TRY(const catalog::Sequence* found,
             FindSequence(catalog, statement.relation, statement.if_exists));
  if (found == nullptr) return Status::Ok();
  HELIOS_TRY(RequireOwner(catalog, *found));
  const Oid oid = found->oid;
  const std::string name = found->name;
  // nextval holds one of these two locks.
  if (found->owned_by_table != kInvalidOid)
    HELIOS_TRY(
        catalog.LockTable(found->owned_by_table, hidb::TableLockMode::kShareRowExclusive, name));
  HELIOS_TRY(catalog.LockRelation(oid, hidb::TableLockMode::kShareRowExclusive, name));
  DdlEditor editor(catalog);
  auto sequence = editor.Copy<catalog::Sequence>(oid);
  HELIOS_TRY(hidb::SequenceState state, catalog.state().storage().ReadSequence(
                                            sequence->storage_id, {.start = sequence->start}));
  std::optional<int64_t> restart;
  HELIOS_TRY(ApplySequenceOptions(catalog, statement.options, sequence.get(), false, &restart));
  HELIOS_TRY(ApplySequenceOwner(catalog, statement.options, sequence.get()));
  const auto is_owner = [](const ast::Option& option) { return option.name == "owned_by"; };
  if (!std::ranges::all_of(statement.options, is_owner)) {
    if (restart.has_value()) state = {*restart, false};
    // A counter of its own, so that a rollback brings the old one back.
    HELIOS_TRY(sequence->storage_id, catalog.NewOid());
    HELIOS_TRY(catalog.state().storage().SetSequence(sequence->storage_id, state));
  }
  editor.Put(std::move(sequence));
  editor.Save();
  return Status::Ok();
}

}  // namespace helios::compute
