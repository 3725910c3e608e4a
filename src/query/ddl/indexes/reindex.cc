// REINDEX: an index is filled anew into a storage space of its own.
//
// Plain REINDEX does it in its transaction, which keeps everybody else from the table. CONCURRENTLY
// builds a second index beside the first while readers and writers go on, lets them exchange their
// spaces, and drops the second with the old space once nobody is left who may read that.

#include <algorithm>

#include "common/catalog/event_trigger.h"
#include "common/catalog/partition_tree.h"
#include "query/ddl/databases/tablespaces.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/handlers.h"
#include "query/ddl/indexes/index_build.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/session/access/maintenance.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/session_parts.h"
#include "query/sql/stored/collation_keys.h"

namespace helios::compute {

namespace {

// Indexes of a table with a space of their own: all but the primary key, which is the order of the
// rows.
std::vector<Oid> IndexesOf(const catalog::Snapshot& snapshot, const catalog::Table& table) {
  std::vector<Oid> indexes;
  if (table.table_kind == catalog::TableKind::kPartitioned) return indexes;
  for (const Oid oid : table.indexes) {
    if (snapshot.FindIndex(oid)->storage_id != 0) indexes.push_back(oid);
  }
  return indexes;
}

Status RebuildIndexes(QueryRunner& runner, Oid table, const std::vector<Oid>& indexes) {
  HELIOS_TRY(runner.catalog().LockRelation(table, hidb::TableLockMode::kAccessExclusive,
                                           runner.catalog().Current()->FindTable(table)->name));
  DdlEditor editor(runner.catalog());
  std::vector<Oid> rebuilt;
  for (const Oid oid : indexes) {
    if (editor.current().FindIndex(oid) == nullptr) continue;  // Gone while we waited.
    auto index = editor.Copy<catalog::Index>(oid);
    runner.state().txn().dropped_spaces.push_back(index->storage_id);
    HELIOS_TRY(index->storage_id, runner.catalog().NewOid());
    index->state = catalog::Index::State::kReady;
    sql::PlannerContext context = runner.catalog().MakePlannerContext();
    sql::NoteOrderVersions(*editor.current().FindTable(table), context, index.get());
    editor.Put(std::move(index));
    rebuilt.push_back(oid);
  }
  editor.Save();
  return BuildIndexes(runner, table, rebuilt, "REINDEX");
}

Status CommitAndGoOn(SessionParts& session) {
  HELIOS_TRY(session.block().Commit());
  session.block().EnsureTransaction();
  return Status::Ok();
}

// A second index of the same kind, not ready yet.
Result<Oid> AddTwin(SessionCatalog& catalog, Oid table_oid, Oid index_oid) {
  DdlEditor editor(catalog);
  auto table = editor.Copy<catalog::Table>(table_oid);
  auto twin = editor.Copy<catalog::Index>(index_oid);
  HELIOS_TRY(twin->oid, catalog.NewOid());
  twin->local_name.clear();
  twin->storage_id = twin->oid;
  twin->name = ChooseName(editor.current(), twin->schema, twin->name, "", "ccnew", {});
  twin->constraint = kInvalidOid;
  twin->state = catalog::Index::State::kBuilding;
  sql::PlannerContext context = catalog.MakePlannerContext();
  sql::NoteOrderVersions(*table, context, twin.get());
  table->indexes.push_back(twin->oid);
  const Oid oid = twin->oid;
  editor.Put(std::move(twin));
  editor.Put(std::move(table));
  editor.Save();
  return oid;
}

// The two exchange their spaces. Statements that were planned before go on reading the old one, so
// writers keep it up until DropTwin.
void ExchangeSpaces(SessionCatalog& catalog, Oid index_oid, Oid twin_oid) {
  DdlEditor editor(catalog);
  auto index = editor.Copy<catalog::Index>(index_oid);
  auto twin = editor.Copy<catalog::Index>(twin_oid);
  std::swap(index->storage_id, twin->storage_id);
  std::swap(index->options, twin->options);  // With the versions of what was filled when.
  index->state = catalog::Index::State::kReady;
  twin->state = catalog::Index::State::kBuilding;
  twin->name = ChooseName(editor.current(), twin->schema, index->name, "", "ccold", {});
  editor.Put(std::move(index));
  editor.Put(std::move(twin));
  editor.Save();
}

void DropTwin(SessionCatalog& catalog, Oid table_oid, Oid twin_oid) {
  DdlEditor editor(catalog);
  auto table = editor.Copy<catalog::Table>(table_oid);
  std::erase(table->indexes, twin_oid);
  catalog.state().txn().dropped_spaces.push_back(editor.current().FindIndex(twin_oid)->storage_id);
  editor.Remove(twin_oid);
  editor.Put(std::move(table));
  editor.Save();
}

// Commits, and drops an index that is no longer ready once all have ended who may still read it.
Status DropWhenUnread(SessionParts& session, const TableGuard& guard, Oid table_oid,
                      Oid index_oid) {
  HELIOS_TRY(CommitAndGoOn(session));
  hidb::LockOptions options;
  options.timeout_us = session.state().settings().run().lock_timeout_us;
  options.canceled = &session.state().canceled();
  options.relation = session.catalog().Current()->FindTable(table_oid)->name;
  HELIOS_TRY(session.state().storage().AwaitTableHolders(
      guard.txn(), table_oid, hidb::TableLockMode::kAccessExclusive, options));
  DropTwin(session.catalog(), table_oid, index_oid);
  return CommitAndGoOn(session);
}

Status RebuildOnline(SessionParts& session, Oid table_oid, Oid index_oid) {
  const catalog::Table* table = session.catalog().Current()->FindTable(table_oid);
  if (table == nullptr) return Status::Ok();  // Dropped since REINDEX began.
  if (table->temporary) return RebuildIndexes(session.runner(), table_oid, {index_oid});
  const std::string name = table->name;
  TableGuard guard(session.state());
  HELIOS_TRY(guard.LockSettled(session, table_oid, name));
  if (session.catalog().Current()->FindIndex(index_oid) == nullptr) return Status::Ok();
  HELIOS_TRY(const Oid twin_oid, AddTwin(session.catalog(), table_oid, index_oid));
  HELIOS_TRY(std::unique_ptr<hidb::SnapshotLease> before,
             session.state().storage().AcquireSnapshot());
  HELIOS_TRY(CommitAndGoOn(session));
  HELIOS_TRY(BuildIndexOnline(session, guard.txn(), table_oid, twin_oid, std::move(before),
                              "REINDEX CONCURRENTLY"));
  ExchangeSpaces(session.catalog(), index_oid, twin_oid);
  return DropWhenUnread(session, guard, table_oid, twin_oid);
}

struct Options {
  bool concurrently = false;
  bool verbose = false;
};

Result<Options> ReadOptions(SessionCatalog& catalog, const ast::ReindexStatement& statement) {
  Options options;
  for (const ast::Option& option : statement.options) {
    const bool on = option.value_kind == ast::OptionValueKind::kNone || option.boolean ||
                    option.text == "on" || option.text == "true" || option.text == "1";
    if (option.name == "concurrently") {
      options.concurrently = on;
    } else if (option.name == "verbose") {
      options.verbose = on;
    } else if (option.name == "tablespace") {
      return RefuseReindexTablespace(catalog, option.text);
    } else {
      return Error(ErrorCode::kSyntaxError)
          .Message("unrecognized REINDEX option \"{}\"", option.name)
          .Position(option.location < 0 ? 0 : option.location + 1);
    }
  }
  return options;
}

// What one statement rebuilds: indexes table by table.
using Work = std::vector<std::pair<Oid, std::vector<Oid>>>;

Result<Work> FindIndexWork(SessionCatalog& catalog, const ast::ReindexStatement& statement) {
  HELIOS_TRY(const catalog::Object* object, FindRelation(catalog, statement.relation));
  if (object->kind() != catalog::ObjectKind::kIndex) {
    return Error(ErrorCode::kWrongObjectType).Message("\"{}\" is not an index", object->name);
  }
  HELIOS_TRY(RequireMaintain(catalog, *object));
  const auto& index = static_cast<const catalog::Index&>(*object);
  // Of a partitioned table those of its partitions.
  Work work;
  std::vector<const catalog::Index*> indexes = {&index};
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  for (size_t i = 0; i < indexes.size(); ++i) {
    const catalog::Table& table = *snapshot->FindTable(indexes[i]->table);
    for (const Oid partition : table.partitions) {
      const catalog::Index* own =
          catalog::IndexInPartition(*snapshot, indexes[i]->oid, *snapshot->FindTable(partition));
      if (own != nullptr) indexes.push_back(own);
    }
    if (indexes[i]->storage_id == 0 || table.storage_id == 0) continue;
    work.push_back({table.oid, {indexes[i]->oid}});
  }
  return work;
}

Result<Work> FindTableWork(SessionCatalog& catalog, const ast::ReindexStatement& statement,
                           bool concurrently) {
  HELIOS_TRY(const catalog::Object* object, FindRelation(catalog, statement.relation));
  const auto* table = object->kind() == catalog::ObjectKind::kTable
                          ? static_cast<const catalog::Table*>(object)
                          : nullptr;
  if (table == nullptr || table->table_kind == catalog::TableKind::kView ||
      table->table_kind == catalog::TableKind::kForeign) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("\"{}\" is not a table or materialized view", object->name);
  }
  HELIOS_TRY(RequireMaintain(catalog, *table));
  if (table->indexes.empty()) {
    catalog.state().SendNotice(
        Notice::Severity::kNotice, "00000",
        concurrently ? fmt::format("table \"{}\" has no indexes that can be reindexed concurrently",
                                   table->name)
                     : fmt::format("table \"{}\" has no indexes to reindex", table->name));
  }
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  Work work;
  for (const catalog::Table* one : catalog::PartitionTree(*snapshot, *table)) {
    work.push_back({one->oid, IndexesOf(*snapshot, *one)});
  }
  return work;
}

// REINDEX SCHEMA, DATABASE and SYSTEM. The system catalog has no indexes.
Result<Work> FindWideWork(SessionCatalog& catalog, const ast::ReindexStatement& statement,
                          bool concurrently) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  Oid only_schema = kInvalidOid;
  if (statement.target == ast::ReindexTarget::kSchema) {
    HELIOS_TRY(const catalog::Schema* schema, FindSchemaByName(catalog, statement.name));
    HELIOS_TRY(RequireOwner(catalog, *schema));
    only_schema = schema->oid;
  } else {
    if (statement.target == ast::ReindexTarget::kSystem && concurrently) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("cannot reindex system catalogs concurrently");
    }
    if (!statement.name.empty() && statement.name != catalog.DatabaseName()) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("can only reindex the currently open database");
    }
    const catalog::Database* database = snapshot->FindDatabase(catalog.state().database_oid());
    HELIOS_TRY(RequireOwner(catalog, *database));
    if (statement.target == ast::ReindexTarget::kSystem) return Work();
  }
  Work work;
  for (const auto& [oid, object] : snapshot->objects()) {
    if (object->kind() != catalog::ObjectKind::kTable) continue;
    const auto& table = static_cast<const catalog::Table&>(*object);
    if (only_schema != kInvalidOid && table.schema != only_schema) continue;
    std::vector<Oid> indexes = IndexesOf(*snapshot, table);
    if (!indexes.empty()) work.push_back({oid, std::move(indexes)});
  }
  return work;
}

Result<Work> FindWork(SessionCatalog& catalog, const ast::ReindexStatement& statement,
                      bool concurrently) {
  switch (statement.target) {
    case ast::ReindexTarget::kIndex:
      return FindIndexWork(catalog, statement);
    case ast::ReindexTarget::kTable:
      return FindTableWork(catalog, statement, concurrently);
    default:
      return FindWideWork(catalog, statement, concurrently);
  }
}

}  // namespace

Status RunReindex(SessionParts& session, const ast::ReindexStatement& statement) {
  HELIOS_TRY(const Options options, ReadOptions(session.catalog(), statement));
  const bool wide = statement.target != ast::ReindexTarget::kIndex &&
                    statement.target != ast::ReindexTarget::kTable;
  if (wide || options.concurrently) {
    const char* what = options.concurrently                              ? "REINDEX CONCURRENTLY"
                       : statement.target == ast::ReindexTarget::kSchema ? "REINDEX SCHEMA"
                       : statement.target == ast::ReindexTarget::kSystem ? "REINDEX SYSTEM"
                                                                         : "REINDEX DATABASE";
    HELIOS_TRY(RequireNoBlock(session, what));
  }
  HELIOS_TRY(const Work work, FindWork(session.catalog(), statement, options.concurrently));
  for (const auto& [table, indexes] : work) {
    // Dropped while this waited for another one.
    if (session.catalog().Current()->FindTable(table) == nullptr) continue;
    if (!options.concurrently) {
      HELIOS_TRY(RebuildIndexes(session.runner(), table, indexes));
      // Each table has a transaction of its own, so that the others can be used meanwhile.
      if (wide) HELIOS_TRY(CommitAndGoOn(session));
      continue;
    }
    for (const Oid index : indexes) HELIOS_TRY(RebuildOnline(session, table, index));
  }
  if (!options.verbose) return Status::Ok();
  for (const auto& [table, indexes] : work) {
    for (const Oid oid : indexes) {
      const catalog::Index* index = session.catalog().Current()->FindIndex(oid);
      if (index == nullptr) continue;
      session.state().SendNotice(Notice::Severity::kInfo, "00000",
                                 fmt::format("index \"{}\" was reindexed", index->name));
    }
  }
  return Status::Ok();
}

Result<bool> DropIndexOnline(SessionParts& session, const ast::DropStatement& statement) {
  SessionCatalog& catalog = session.catalog();
  // Event triggers are told what goes, within one transaction.
  if (!catalog.Current()->UsersOf(catalog::kPgEventTrigger).empty()) return false;
  if (!statement.concurrently || statement.objects.size() != 1 ||
      !RequireNoBlock(session, "DROP INDEX").ok())
    return false;
  HELIOS_TRY(const catalog::Object* found,
             kIndexActions.find_dropped(catalog, statement, statement.objects[0]));
  if (found == nullptr) return true;
  const Oid oid = found->oid;
  const auto snapshot = catalog.Current();
  const catalog::Table& table = *snapshot->FindTable(catalog::TableOf(*found));
  if (table.temporary || table.storage_id == 0 || table.partition_of != kInvalidOid ||
      !RequireOwner(catalog, *found).ok())
    return false;
  TableGuard guard(session.state());
  HELIOS_TRY(guard.LockSettled(session, table.oid, table.name));
  DdlEditor editor(catalog);
  found = editor.current().FindIndex(oid);
  if (found == nullptr || !FindDependents(catalog, editor.current(), *found).empty()) return false;
  auto index = editor.Copy<catalog::Index>(oid);
  index->state = catalog::Index::State::kBuilding;
  editor.Put(std::move(index));
  editor.Save();
  HELIOS_TRY(DropWhenUnread(session, guard, table.oid, oid));
  return true;
}

}  // namespace helios::compute
