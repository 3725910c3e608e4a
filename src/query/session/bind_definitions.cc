#include "query/session/bind_definitions.h"

#include <set>

#include "common/catalog/objects.h"
#include "common/sys/log.h"
#include "query/session/catalog_store.h"
#include "query/sql/definition/follow_changes.h"
#include "query/sql/stored/dialect_marks.h"

namespace helios::compute {

namespace {

using SnapshotPtr = std::shared_ptr<const catalog::Snapshot>;

void LogUnbound(const catalog::Snapshot& snapshot, const catalog::Object& object,
                const catalog::DefinitionPlace& place, const Status& why) {
  const catalog::Database* const database = snapshot.FindDatabase(snapshot.database());
  const catalog::Schema* const schema = snapshot.FindSchema(object.schema);
  sys::Log(sys::LogLevel::kWarning, "a definition does not bind, and is kept as text",
           {{"database", database == nullptr ? "" : database->name},
            {"schema", schema == nullptr ? "" : schema->name},
            {"object", object.name},
            {"part", place.name},
            {"reason", why.info().message}});
}

sql::ChangedObjects NewObjects(const SnapshotPtr& known, const catalog::Snapshot& snapshot) {
  if (known != nullptr) return DiffSnapshots(*known, snapshot).put;
  sql::ChangedObjects all;
  for (const auto& [oid, object] : snapshot.objects()) all.push_back(object);
  return all;
}

}  // namespace

std::vector<hidb::CatalogRecord> BindDefinitions(const Catalogs* known, Catalogs* catalogs) {
  std::vector<hidb::CatalogRecord> records;
  for (auto& entry : catalogs->databases) {
    const SnapshotPtr read = entry.second;
    const SnapshotPtr old = known == nullptr ? nullptr : known->Find(entry.first);
    if (old == read) continue;
    const auto report = [&read](const auto& object, const auto& place, const Status& why) {
      LogUnbound(*read, object, place, why);
    };
    catalog::Editor editor(read);
    std::set<Oid> changed;
    const auto put = [&](std::shared_ptr<const catalog::Object> object) {
      changed.insert(object->oid);
      editor.Put(std::move(object));
    };
    const sql::ChangedObjects objects = NewObjects(old, *read);
    for (const auto& object : objects) {
      for (auto& part : sql::WithMarksAsFields(editor.current(), object->oid)) put(std::move(part));
    }
    // A view is bound by the rules of its dialect, which is one of those fields.
    const SnapshotPtr converted = changed.empty() ? read : editor.Finish(read->version());
    for (const auto& object : objects) {
      if (auto bound = sql::WithTextsBound(*converted->Find(object->oid), converted, report)) {
        put(std::move(bound));
      }
    }
    if (changed.empty()) continue;
    entry.second = editor.Finish(read->version());
    for (const Oid oid : changed)
      records.push_back(RecordOf(entry.first, *entry.second->Find(oid)));
  }
  return records;
}

// All trees are saved in one commit, so a crash leaves either none or all of them.
Result<std::shared_ptr<const Catalogs>> CatalogStore::ReadAndUpgrade() {
  hidb::CommitRequest request;
  HELIOS_TRY(const std::shared_ptr<const Catalogs> read, Read(&request.catalog));
  if (request.catalog.empty() || storage_.is_follower()) return read;
  request.txn = storage_.BeginTransaction(0);
  request.base_catalog_version = read->version;
  Status saved = LockAgainstOthers(request.txn);
  if (saved.ok()) saved = storage_.Commit(request).status();
  if (!saved.ok()) {
    // The disk may be full, or another server faster. The trees in memory serve until then.
    storage_.Abort(request.txn);
    sys::Log(sys::LogLevel::kWarning, "the bound definitions are not saved yet",
             {{"reason", saved.info().message}});
    return read;
  }
  sys::Log(sys::LogLevel::kInfo, "bound the definitions of an earlier release",
           {{"objects", request.catalog.size()}});
  return Read(&request.catalog);
}

}  // namespace helios::compute
