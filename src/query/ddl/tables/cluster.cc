#include "query/ddl/tables/cluster.h"

#include <charconv>
#include <memory>
#include <utility>
#include <vector>

#include "common/catalog/index_methods.h"
#include "common/types/text.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/handlers.h"
#include "query/ddl/indexes/index_build.h"
#include "query/session/access/maintenance.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/acting_as.h"
#include "query/session/session_parts.h"

namespace helios::compute {

namespace {

namespace ast = sql::ast;

// The index, if rows can be kept in its order.
Result<const catalog::Index*> FindOrder(const catalog::Snapshot& snapshot,
                                        const catalog::Table& table, const std::string& name) {
  const catalog::Object* found = snapshot.FindRelation(table.schema, name);
  if (found == nullptr) {
    return Error(ErrorCode::kUndefinedObject)
        .Message("index \"{}\" for table \"{}\" does not exist", name, table.name);
  }
  const auto* index = found->kind() == catalog::ObjectKind::kIndex
                          ? static_cast<const catalog::Index*>(found)
                          : nullptr;
  if (index == nullptr || index->table != table.oid) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("\"{}\" is not an index for table \"{}\"", name, table.name);
  }
  const auto refuse = [](std::string text) -> Status {
    return Error(ErrorCode::kFeatureNotSupported).Message("{}", text);
  };
  if (!catalog::MethodOf(*index).is_clustering) {
    return refuse(fmt::format(
        "cannot cluster on index \"{}\" because access method does not support clustering", name));
  }
  if (!index->predicate_sql.empty()) {
    return refuse(fmt::format("cannot cluster on partial index \"{}\"", name));
  }
  if (index->state != catalog::Index::State::kReady) {
    return refuse(fmt::format("cannot cluster on invalid index \"{}\"", name));
  }
  return index;
}

// ORDER BY as the index has it.
std::string OrderOf(SessionCatalog& catalog, const catalog::Table& table,
                    const catalog::Index& index) {
  std::string order;
  for (const catalog::IndexKey& key : index.keys) {
    order += order.empty() ? "" : ", ";
    order += key.column != 0 ? QuoteIdentifier(table.FindColumn(key.column)->name)
                             : "(" + key.expression_sql.text + ")";
    if (key.collation != kInvalidOid) {
      const auto name = catalog.Lookup().NameOf(type_oid::kRegcollation, key.collation);
      if (name.has_value()) order += " COLLATE " + *name;
    }
    order += key.descending ? " DESC" : "";
    order += key.nulls_first ? " NULLS FIRST" : " NULLS LAST";
  }
  return order;
}

// Writes the rows, in the order of the index, into new spaces of the table and its indexes.
Status MoveRows(QueryRunner& runner, const catalog::Table& before, const catalog::Index& order,
                DdlEditor& editor, std::shared_ptr<catalog::Table> table) {
  SessionCatalog& catalog = runner.catalog();
  const std::string order_by = OrderOf(catalog, before, order);
  std::vector<hidb::SpaceId>& freed = runner.state().txn().dropped_spaces;
  freed.push_back(before.storage_id);
  HELIOS_TRY(table->storage_id, catalog.NewOid());
  for (catalog::Column& column : table->columns) column.missing_text.reset();
  for (const Oid oid : table->indexes) {
    auto index = editor.Copy<catalog::Index>(oid);
    if (index->storage_id == 0) continue;
    freed.push_back(index->storage_id);
    HELIOS_TRY(index->storage_id, catalog.NewOid());
    editor.Put(std::move(index));
  }
  editor.Put(table);
  editor.Save();
  // The index may compute what it sorts by.
  const ActingAs owner(runner.state(), before.owner, ActingAs::Kind::kRestricted);
  return RewriteRows(
      runner, before, *table, [](Chunk*) { return Status::Ok(); }, order_by);
}

// `name` empty: by the index of the last time.
Status ClusterTable(QueryRunner& runner, Oid oid, std::string name) {
  SessionCatalog& catalog = runner.catalog();
  HELIOS_TRY(catalog.LockRelation(oid, hidb::TableLockMode::kAccessExclusive,
                                  catalog.Current()->FindTable(oid)->name));
  DdlEditor editor(catalog);
  const catalog::Table before = *editor.current().FindTable(oid);
  if (name.empty()) {
    const catalog::Index* last = editor.current().FindIndex(ClusteredIndex(before));
    if (last == nullptr) {
      return Error(ErrorCode::kUndefinedObject)
          .Message("there is no previously clustered index for table \"{}\"", before.name);
    }
    name = last->name;
  }
  HELIOS_TRY(const catalog::Index* index, FindOrder(editor.current(), before, name));
  // Partitions keep the order of their own keys.
  if (before.table_kind == catalog::TableKind::kPartitioned) return Status::Ok();
  HELIOS_TRY(catalog.RequireNothingWaits(before, "CLUSTER"));
  auto table = std::make_shared<catalog::Table>(before);
  HELIOS_TRY(SetClusteredIndex(editor.current(), name, table.get()));
  if (before.primary_key.empty() && before.storage_id != 0) {
    return MoveRows(runner, before, catalog::Index(*index), editor, std::move(table));
  }
  editor.Put(std::move(table));
  editor.Save();
  return Status::Ok();
}

Result<bool> ReadVerbose(const ast::ClusterStatement& statement) {
  bool is_verbose = false;
  for (const ast::Option& option : statement.options) {
    if (option.name != "verbose") {
      return Error(ErrorCode::kSyntaxError)
          .Message("unrecognized CLUSTER option \"{}\"", option.name)
          .Position(option.location < 0 ? 0 : option.location + 1);
    }
    is_verbose = option.value_kind == ast::OptionValueKind::kNone || option.boolean;
  }
  return is_verbose;
}

// Each table in a transaction of its own.
Status ClusterAll(SessionParts& session) {
  HELIOS_TRY(RequireNoBlock(session, "CLUSTER"));
  SessionCatalog& catalog = session.catalog();
  std::vector<Oid> tables;
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  for (const auto& [oid, object] : snapshot->objects()) {
    if (object->kind() != catalog::ObjectKind::kTable) continue;
    const auto& table = static_cast<const catalog::Table&>(*object);
    if (snapshot->FindIndex(ClusteredIndex(table)) != nullptr &&
        RequireMaintain(catalog, table).ok()) {
      tables.push_back(oid);
    }
  }
  for (const Oid oid : tables) {
    if (catalog.Current()->FindTable(oid) == nullptr) continue;  // Dropped meanwhile.
    HELIOS_TRY(ClusterTable(session.runner(), oid, ""));
    HELIOS_TRY(session.block().Commit());
    session.block().EnsureTransaction();
  }
  return Status::Ok();
}

}  // namespace

Oid ClusteredIndex(const catalog::Table& table) {
  const auto noted = table.options.find(std::string(kClusteredOption));
  Oid oid = kInvalidOid;
  if (noted == table.options.end()) return oid;
  const std::string& text = noted->second;
  std::from_chars(text.data(), text.data() + text.size(), oid);
  return oid;
}

Status SetClusteredIndex(const catalog::Snapshot& snapshot, const std::string& index,
                         catalog::Table* table) {
  if (table->table_kind == catalog::TableKind::kView) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("ALTER action {} cannot be performed on relation \"{}\"",
                 index.empty() ? "SET WITHOUT CLUSTER" : "CLUSTER ON", table->name)
        .Detail("This operation is not supported for views.");
  }
  if (table->table_kind == catalog::TableKind::kPartitioned) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("cannot mark index clustered in partitioned table");
  }
  if (index.empty()) {
    table->options.erase(std::string(kClusteredOption));
    return Status::Ok();
  }
  HELIOS_TRY(const catalog::Index* found, FindOrder(snapshot, *table, index));
  table->options[std::string(kClusteredOption)] = std::to_string(found->oid);
  return Status::Ok();
}

Status RunCluster(SessionParts& session, const ast::ClusterStatement& statement) {
  HELIOS_TRY(const bool is_verbose, ReadVerbose(statement));
  if (statement.relation == nullptr) return ClusterAll(session);
  SessionCatalog& catalog = session.catalog();
  HELIOS_TRY(const catalog::Object* found, FindRelation(catalog, *statement.relation));
  const std::string kind = KindName(*found);
  if (kind != "table" && kind != "materialized view") {
    return Error(ErrorCode::kWrongObjectType)
        .Message("\"{}\" is not a table or materialized view", found->name);
  }
  HELIOS_TRY(RequireMaintain(catalog, *found));
  const Oid oid = found->oid;
  const auto& table = static_cast<const catalog::Table&>(*found);
  if (table.table_kind == catalog::TableKind::kPartitioned) {
    HELIOS_TRY(RequireNoBlock(session, "CLUSTER"));
  }
  HELIOS_TRY(ClusterTable(session.runner(), oid, statement.index));
  if (!is_verbose) return Status::Ok();
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const catalog::Table& now = *snapshot->FindTable(oid);
  const catalog::Index* index = snapshot->FindIndex(ClusteredIndex(now));
  if (index == nullptr) return Status::Ok();
  session.state().SendNotice(
      Notice::Severity::kInfo, "00000",
      fmt::format("clustering \"{}.{}\" using index scan on \"{}\"",
                  snapshot->FindSchema(now.schema)->name, now.name, index->name));
  return Status::Ok();
}

}  // namespace helios::compute
