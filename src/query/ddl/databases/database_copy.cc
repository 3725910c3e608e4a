// The content of a new database: a copy of its template's.
//
// Objects keep their OIDs, as in PostgreSQL: rows hold some of them, in arrays and columns like
// regclass. What is stored gets spaces of its own. So the transaction takes on a catalog in which
// the tables are empty, and fills them as a table is rewritten. Rows and records commit in one
// step.

#include <algorithm>
#include <functional>
#include <iterator>

#include "common/catalog/databases.h"
#include "common/catalog/index_methods.h"
#include "common/catalog/trigger.h"
#include "common/catalog/vector_opclasses.h"
#include "common/types/text.h"
#include "query/ddl/databases/databases.h"
#include "query/ddl/indexes/index_build.h"
#include "query/session/acting_as.h"
#include "query/session/large_objects/large_objects.h"
#include "query/session/session_parts.h"
#include "query/session/settings/stored_settings.h"

namespace helios::compute {

namespace {

using ObjectPtr = std::shared_ptr<const catalog::Object>;

template <typename T>
Result<ObjectPtr> WithNewSpace(SessionCatalog& catalog, const catalog::Object& object) {
  auto copy = std::make_shared<T>(static_cast<const T&>(object));
  HELIOS_TRY(copy->storage_id, catalog.NewOid());
  return ObjectPtr(std::move(copy));
}

// The object as the new database has it.
Result<ObjectPtr> CopyOf(SessionCatalog& catalog, const ObjectPtr& object) {
  if (SpaceOf(*object) == 0) return object;
  switch (object->kind()) {
    case catalog::ObjectKind::kTable: {
      auto table = std::make_shared<catalog::Table>(static_cast<const catalog::Table&>(*object));
      HELIOS_TRY(table->storage_id, catalog.NewOid());
      if (table->shard_move.is_under_way()) {
        table->shard_groups = std::exchange(table->shard_move.next_groups, {});
      }
      // Each row is written with all its columns.
      for (catalog::Column& column : table->columns) column.missing_text.reset();
      return ObjectPtr(std::move(table));
    }
    case catalog::ObjectKind::kIndex:
      return WithNewSpace<catalog::Index>(catalog, *object);
    default:
      return WithNewSpace<catalog::Sequence>(catalog, *object);
  }
}

// Whether the index calls functions, which may read other tables: it is filled when all have their
// rows. Those of vectors call none of users.
bool IsComputed(const catalog::Index& index) {
  if (catalog::MethodOf(index).is_vector()) return false;
  return !index.predicate_sql.empty() ||
         std::ranges::any_of(index.keys,
                             [](const catalog::IndexKey& key) { return key.column == 0; });
}

// The template's rows keep its constraints, and parents may come after their children. Rows may
// break what a unique index shall ensure that CREATE INDEX CONCURRENTLY could not finish. Such
// indexes stay empty, as that begins them, and REINDEX fills them.
catalog::Table WithoutChecks(catalog::Table table, const catalog::Snapshot& snapshot) {
  std::erase_if(table.indexes, [&snapshot](Oid oid) {
    const catalog::Index& index = *snapshot.FindIndex(oid);
    return index.state != catalog::Index::State::kReady || IsComputed(index);
  });
  std::erase_if(table.constraints, [](const catalog::Constraint& constraint) {
    return constraint.kind == catalog::ConstraintKind::kCheck ||
           constraint.kind == catalog::ConstraintKind::kForeignKey;
  });
  table.referenced_by.clear();
  table.triggers.clear();
  return table;
}

// The search path of sessions in the database, as far as it is not a role's own.
std::string UsualSearchPath(SessionState& state, const catalog::Snapshot& source) {
  const catalog::Database& database = *source.FindDatabase(source.database());
  for (const SettingMap& settings :
       {SettingsFor(database), SettingsFor(*catalog::CommonRecord(source), kForAllRoles)}) {
    const auto found = settings.find("search_path");
    if (found != settings.end()) return found->second;
  }
  Settings usual;
  usual.FollowServer(*state.core().options.settings);
  return usual.Raw("search_path");
}

// Indexes and generated columns call functions for each row. These find what they name as in the
// template, and have the rights of the table's owner, who may have written them: not those of
// whoever copies the database.
Status RunAsOwner(SessionParts& session, const catalog::Table& table, std::string search_path,
                  const std::function<Status()>& fill) {
  SessionState& state = session.state();
  if (!search_path.empty()) search_path += ", ";
  search_path += QuoteIdentifier(session.catalog().Current()->Find(table.schema)->name);
  HELIOS_TRY(state.settings().Set("search_path", search_path, /*local=*/true,
                                  /*is_superuser=*/true));
  const ActingAs owner(state, table.owner, ActingAs::Kind::kRestricted);
  return fill();
}

Status FillComputedIndexes(SessionParts& session, const std::string& search_path) {
  const std::shared_ptr<const catalog::Snapshot> copied = session.catalog().Current();
  for (const auto& [oid, object] : copied->objects()) {
    if (object->kind() != catalog::ObjectKind::kTable || SpaceOf(*object) == 0) continue;
    const auto& table = static_cast<const catalog::Table&>(*object);
    std::vector<Oid> computed;
    std::ranges::copy_if(table.indexes, std::back_inserter(computed), [&copied](Oid index_oid) {
      const catalog::Index& index = *copied->FindIndex(index_oid);
      return index.state == catalog::Index::State::kReady && IsComputed(index);
    });
    if (computed.empty()) continue;
    HELIOS_TRY(RunAsOwner(session, table, search_path, [&] {
      return BuildIndexes(session.runner(), table.oid, computed, "CREATE DATABASE");
    }));
  }
  return Status::Ok();
}

Status CopySequence(hidb::StorageService& storage, const catalog::Sequence& from,
                    const catalog::Sequence& to) {
  hidb::SequenceOptions options;
  options.start = from.start;
  HELIOS_TRY(const hidb::SequenceState state, storage.ReadSequence(from.storage_id, options));
  if (!state.is_called && state.last_value == from.start) return Status::Ok();
  return storage.SetSequence(to.storage_id, state);
}

}  // namespace

Status CopyDatabase(SessionParts& session, const catalog::Snapshot& source,
                    std::shared_ptr<const catalog::Database> database) {
  SessionCatalog& catalog = session.catalog();
  SessionState& state = session.state();
  CatalogStore& store = state.core().catalog;
  // Large tables are locked as a whole, which must not touch the session's own database.
  state.txn().set_owner(SessionState::LockOwner(state.process_id(), database->oid));
  // Sees also what is stored and not durable yet: this commits after it.
  state.txn().BeginLocking();
  const std::shared_ptr<const catalog::Snapshot> base = store.Newest()->Begin(database->oid);
  catalog::Editor editor(base);
  const Oid oid = database->oid;
  editor.Put(std::move(database));
  for (const auto& [unused, object] : source.objects()) {
    if (catalog::IsShared(*object)) continue;
    // Two databases cannot read from one slot.
    if (object->kind() == catalog::ObjectKind::kSubscription) continue;
    HELIOS_TRY(ObjectPtr copy, CopyOf(catalog, object));
    editor.Put(std::move(copy));
  }
  catalog.Set(base, editor.Finish(store.NextPrivateVersion()));

  const std::string search_path = UsualSearchPath(state, source);
  const std::shared_ptr<const catalog::Snapshot> copied = catalog.Current();
  for (const auto& [object_oid, object] : source.objects()) {
    if (catalog::IsShared(*object) || SpaceOf(*object) == 0) continue;
    if (object->kind() == catalog::ObjectKind::kTable) {
      const auto& table = static_cast<const catalog::Table&>(*object);
      HELIOS_TRY(RunAsOwner(session, table, search_path, [&, object_oid] {
        return RewriteRows(session.runner(), table,
                           WithoutChecks(*copied->FindTable(object_oid), *copied),
                           [](Chunk*) { return Status::Ok(); });
      }));
    } else if (object->kind() == catalog::ObjectKind::kSequence) {
      HELIOS_TRY(CopySequence(state.storage(), static_cast<const catalog::Sequence&>(*object),
                              *copied->FindSequence(object_oid)));
    }
  }
  HELIOS_TRY(FillComputedIndexes(session, search_path));
  LargeObjects from(state, source.database());
  return LargeObjects(state, oid).CopyFrom(from);
}

}  // namespace helios::compute
