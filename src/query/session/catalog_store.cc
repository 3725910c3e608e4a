#include "query/session/catalog_store.h"

#include <algorithm>
#include <iterator>

#include "common/base/error_reasons.h"
#include "common/catalog/databases.h"
#include "common/catalog/object_kinds.h"
#include "common/catalog/partition_tree.h"
#include "query/session/bind_definitions.h"
#include "query/session/first_catalog.h"
#include "query/session/large_objects/spaces.h"
#include "query/session/merge_tables.h"
#include "query/session/moved_places.h"
#include "query/session/settings/stored_settings.h"
#include "query/session/space_places.h"
#include "storage_api/groups.h"

namespace helios::compute {

namespace {

const catalog::Object* SameName(const catalog::Snapshot& snapshot, const catalog::Object& object) {
  // The row type of a table has the table's name.
  if (object.kind() == catalog::ObjectKind::kType) {
    return snapshot.FindUserType(object.schema, object.name);
  }
  return snapshot.FindNamesake(object);
}

Status ConcurrentChange(const catalog::Object& object) {
  return Error(ErrorCode::kSerializationFailure)
      .Message("could not serialize access due to concurrent change of \"{}\"", object.name)
      .Hint("Run the transaction again.");
}

// Nothing may belong to a role that is gone, whichever of the two transactions commits first.
Status CheckOwners(const CatalogChanges& changes, const catalog::Snapshot& base,
                   const catalog::Snapshot& onto) {
  for (const auto& object : changes.put) {
    if (base.FindRole(object->owner) == nullptr || onto.FindRole(object->owner) != nullptr)
      continue;
    return Error(ErrorCode::kUndefinedObject)
        .Message("role {} was concurrently dropped", object->owner);
  }
  for (const auto& role : changes.removed) {
    if (role->kind() != catalog::ObjectKind::kRole) continue;
    for (const auto& [oid, object] : onto.objects()) {
      if (object->owner != role->oid || base.Find(oid) == object.get()) continue;
      return Error(ErrorCode::kDependentObjectsStillExist)
          .Message("role \"{}\" cannot be dropped because some objects depend on it", role->name);
    }
  }
  return Status::Ok();
}

ErrorReason ReasonOfTaken(const catalog::KindTraits& traits) {
  if (traits.scope == catalog::NameScope::kRelations) return ErrorReason::kDuplicateRelation;
  if (traits.kind == catalog::ObjectKind::kSchema) return ErrorReason::kDuplicateSchema;
  if (traits.kind == catalog::ObjectKind::kDatabase) return ErrorReason::kDuplicateDatabase;
  return traits.kind == catalog::ObjectKind::kRole ? ErrorReason::kDuplicateRole
                                                   : ErrorReason::kNone;
}

Status NameTaken(const catalog::Object& object) {
  const catalog::KindTraits& kind = catalog::TraitsOf(object.kind());
  switch (object.kind()) {
    case catalog::ObjectKind::kRoutine:
      return Error(kind.taken, ErrorReason::kDuplicateRoutine)
          .Message("function \"{}\" already exists with same argument types", object.name);
    case catalog::ObjectKind::kCast:
    case catalog::ObjectKind::kOperator:
      return Error(kind.taken).Message("{} {} already exists", kind.name, object.name);
    default:
      return Error(kind.taken, ReasonOfTaken(kind))
          .Message("{1} \"{0}\" already exists", object.name,
                   kind.scope == catalog::NameScope::kRelations ? "relation" : kind.name);
  }
}

std::shared_ptr<const catalog::Snapshot> MarkAsBuilding(
    std::shared_ptr<const catalog::Snapshot> snapshot, const std::vector<Oid>& indexes) {
  if (indexes.empty()) return snapshot;
  catalog::Editor editor(snapshot);
  for (const Oid oid : indexes) {
    const catalog::Index* index = snapshot->FindIndex(oid);
    if (index == nullptr) continue;
    auto hidden = std::make_shared<catalog::Index>(*index);
    hidden->state = catalog::Index::State::kBuilding;
    editor.Put(std::move(hidden));
  }
  return editor.Finish(snapshot->version());
}

// Whether the commit of `after` lets readers use an index that they could not use before.
bool BecameReady(const catalog::Snapshot& before, const catalog::Object& after) {
  if (after.kind() != catalog::ObjectKind::kIndex) return false;
  const auto& index = static_cast<const catalog::Index&>(after);
  if (index.state != catalog::Index::State::kReady) return false;
  const catalog::Index* old = before.FindIndex(index.oid);
  return old == nullptr || old->state != catalog::Index::State::kReady ||
         old->storage_id != index.storage_id;
}

// Whether the commit of `after` moves a table's rows to a new space, where older snapshots find
// none. TRUNCATE and a change of types do not count: those leave older snapshots no rows in
// PostgreSQL either.
bool MovesRows(const catalog::Snapshot& before, const catalog::Object& after) {
  const catalog::Table* const old = before.FindTable(after.oid);
  if (old == nullptr) return false;
  const auto& table = static_cast<const catalog::Table&>(after);
  return old->storage_id != table.storage_id &&
         (old->primary_key != table.primary_key || old->group != table.group ||
          old->shard_groups != table.shard_groups || old->options != table.options);
}

// Those of roles and databases.
CatalogChanges SharedPart(const CatalogChanges& changes) {
  CatalogChanges shared;
  const auto take = [](const auto& from, auto* to) {
    std::ranges::copy_if(from, std::back_inserter(*to),
                         [](const auto& object) { return catalog::IsShared(*object); });
  };
  take(changes.put, &shared.put);
  take(changes.removed, &shared.removed);
  return shared;
}

// What a transaction makes of the catalogs. Its own database is that of `base`.
Result<Catalogs> Apply(const CatalogChanges& changes, const catalog::Snapshot& base,
                       const Catalogs& current) {
  Catalogs next = current;
  next.version = current.version + 1;
  const Oid own = base.database();
  std::shared_ptr<const catalog::Snapshot> onto = current.Find(own);
  if (onto == nullptr) onto = current.Begin(own);
  HELIOS_TRY(onto, CatalogStore::Rebase(changes, base, std::move(onto), next.version));
  if (onto->FindDatabase(own) == nullptr) {
    return Error(ErrorCode::kInvalidCatalogName).Message("database {} was dropped", own);
  }
  next.databases[own] = std::move(onto);
  const CatalogChanges shared = SharedPart(changes);
  if (shared.empty()) return next;
  for (auto& [database, snapshot] : next.databases) {
    if (database == own) continue;
    HELIOS_TRY(CheckOwners(shared, base, *snapshot));
    catalog::Editor editor(snapshot);
    for (const auto& object : shared.removed) editor.Remove(object->oid);
    // Twice: a name may have gone from one to another.
    for (int round = 0; round < 2; ++round) {
      for (const auto& object : shared.put) editor.Put(object);
    }
    snapshot = editor.Finish(next.version);
  }
  for (const auto& object : shared.removed) next.databases.erase(object->oid);
  return next;
}

// Before anybody sees `next`.
void PlaceChanged(const Catalogs& before, Catalogs next, hidb::DataGroups& groups) {
  std::vector<hidb::SpaceId> erased;
  for (const auto& [space, left] : before.dropped_spaces) {
    if (!next.dropped_spaces.contains(space)) erased.push_back(space);
  }
  if (!erased.empty()) groups.Remove(erased);
  // Whoever erases them places them, group by group, and may be at it now.
  next.dropped_spaces.clear();
  PlaceSpaces(next, groups);
}

// Frees what is in a database that goes.
void AddRemovals(const catalog::Snapshot& database, hidb::CommitRequest* request) {
  for (const auto& [oid, object] : database.objects()) {
    if (catalog::IsShared(*object)) continue;
    request->catalog.push_back(RemovalOf(database.database(), *object));
    if (const hidb::SpaceId space = SpaceOf(*object); space != 0) {
      request->dropped_spaces.push_back(space);
    }
  }
  const LargeObjectSpaces large_objects = LargeObjectSpaces::Of(database.database());
  request->dropped_spaces.push_back(large_objects.objects);
  request->dropped_spaces.push_back(large_objects.pages);
}

}  // namespace

hidb::SpaceId SpaceOf(const catalog::Object& object) {
  switch (object.kind()) {
    case catalog::ObjectKind::kTable:
      return static_cast<const catalog::Table&>(object).storage_id;
    case catalog::ObjectKind::kIndex:
      return static_cast<const catalog::Index&>(object).storage_id;
    case catalog::ObjectKind::kSequence:
      return static_cast<const catalog::Sequence&>(object).storage_id;
    default:
      return 0;
  }
}

CatalogChanges DiffSnapshots(const catalog::Snapshot& before, const catalog::Snapshot& after) {
  CatalogChanges changes;
  using Objects = catalog::Snapshot::Objects;
  Objects::Compare(before.objects(), after.objects(), [&changes](const auto* old, const auto* now) {
    if (now != nullptr) {
      changes.put.push_back(now->second);
    } else {
      changes.removed.push_back(old->second);
    }
  });
  return changes;
}

std::shared_ptr<const catalog::Snapshot> WithoutNewIndexes(
    const catalog::Snapshot& before, std::shared_ptr<const catalog::Snapshot> after) {
  std::vector<Oid> made;
  for (const auto& object : DiffSnapshots(before, *after).put) {
    if (!BecameReady(before, *object)) continue;
    const Oid table = static_cast<const catalog::Index&>(*object).table;
    const catalog::Table* old = before.FindTable(table);
    if (old != nullptr && old->storage_id == after->FindTable(table)->storage_id) {
      made.push_back(object->oid);
    }
  }
  return MarkAsBuilding(std::move(after), made);
}

std::shared_ptr<const Catalogs> CatalogStore::Newest() const {
  {
    std::lock_guard lock(mutex_);
    if (current_->version >= storage_.CatalogVersion()) return current_;
  }
  // A commit has released its locks and is about to replace the catalogs, or was another server's.
  std::lock_guard commit_lock(commit_mutex_);
  // Whoever must not go on with old catalogs calls TakeNews.
  static_cast<void>(ReloadIfBehind().ok());
  std::lock_guard lock(mutex_);
  return current_;
}

Status CatalogStore::AskForNews() const {
  HELIOS_TRY(storage_.across_groups().AskLeader());
  return TakeNews();
}

Status CatalogStore::TakeNews() const {
  {
    const std::lock_guard lock(mutex_);
    if (current_->version >= storage_.CatalogVersion()) return Status::Ok();
  }
  const std::lock_guard commit_lock(commit_mutex_);
  return ReloadIfBehind();
}

// A lock on a row, because those on tables hold in one database only. Without it, a commit would
// have to begin anew when another server was faster, and its branches may be prepared by then.
Status CatalogStore::LockAgainstOthers(TxnId txn) {
  if (groups_ == nullptr) return Status::Ok();
  constexpr hidb::SpaceId kNoTable = 1;
  const std::string key = "catalog";
  hidb::RowLockRequest request;
  request.txn = txn;
  request.space = kNoTable;
  request.keys = {&key, 1};
  request.snapshot = kTimestampMax;
  return storage_.LockRows(request).status();
}

bool CatalogStore::Refresh(Oid database, Seen* seen) const {
  if (seen->snapshot != nullptr && seen->version >= storage_.CatalogVersion()) return true;
  const std::shared_ptr<const Catalogs> newest = Newest();
  const SnapshotPtr found = newest->Find(database);
  if (found != nullptr) {
    *seen = {found, newest->version};
  } else if (seen->snapshot == nullptr) {
    seen->snapshot = newest->Begin(database);
  }
  return found != nullptr;
}

void CatalogStore::AwaitCommits() {
  if (committing_.load() > 0) std::lock_guard wait(commit_mutex_);
}

uint64_t CatalogStore::NextPrivateVersion() { return private_version_.fetch_add(1); }

Result<std::shared_ptr<const catalog::Snapshot>> CatalogStore::Rebase(
    const CatalogChanges& changes, const catalog::Snapshot& base,
    std::shared_ptr<const catalog::Snapshot> onto, uint64_t version) {
  const auto unchanged = [&](const catalog::Object& object) {
    return base.Find(object.oid) == onto->Find(object.oid);
  };
  for (const auto& object : changes.removed) {
    if (!unchanged(*object)) return ConcurrentChange(*object);
  }
  auto put = changes.put;
  for (auto& object : put) {
    if (unchanged(*object)) continue;
    auto merged = MergeTables(*object, base.Find(object->oid), onto->Find(object->oid));
    if (merged == nullptr) return ConcurrentChange(*object);
    object = std::move(merged);
  }
  HELIOS_TRY(CheckOwners(changes, base, *onto));
  catalog::Editor editor(onto);
  for (const auto& object : changes.removed) editor.Remove(object->oid);
  for (const auto& object : put) {
    const catalog::Object* same = SameName(editor.current(), *object);
    // A renamed object may give its name to another in the same transaction, so compare with what
    // the transaction itself leaves there.
    if (same != nullptr && same->oid != object->oid) {
      bool renamed = false;
      for (const auto& other : put) renamed |= other->oid == same->oid;
      if (!renamed) return NameTaken(*object);
      editor.Remove(same->oid);
    }
    editor.Put(object);
  }
  for (const auto& object : put) editor.Put(object);
  return editor.Finish(version);
}

Result<Timestamp> CatalogStore::Commit(const CatalogChanges& changes, const catalog::Snapshot& base,
                                       hidb::CommitRequest request) {
  HELIOS_TRY(LockAgainstOthers(request.txn));
  committing_.fetch_add(1);
  const auto done = [this](void*) { committing_.fetch_sub(1); };
  const std::unique_ptr<void, decltype(done)> count(this, done);
  std::lock_guard commit_lock(commit_mutex_);
  HELIOS_TRY(ReloadIfBehind());
  std::shared_ptr<const Catalogs> current;
  {
    std::lock_guard lock(mutex_);
    current = current_;
  }
  HELIOS_TRY(Catalogs next, Apply(changes, base, *current));
  const Oid own = base.database();
  for (const auto& object : changes.removed) {
    request.catalog.push_back(RemovalOf(own, *object));
    const SnapshotPtr dropped = current->Find(object->oid);
    if (object->kind() == catalog::ObjectKind::kDatabase && dropped != nullptr) {
      AddRemovals(*dropped, &request);
    }
  }
  for (const auto& object : changes.put) {
    request.catalog.push_back(RecordOf(own, *next.Find(own)->Find(object->oid)));
  }
  ListDropped(&request, &next);
  request.base_catalog_version = current->version;
  HELIOS_TRY(const Timestamp timestamp, storage_.Commit(request));
  const SnapshotPtr before = current->Find(own);
  if (groups_ != nullptr && before != nullptr) PlaceMoved(*before, next.Find(own), *groups_);
  std::lock_guard lock(mutex_);
  for (const auto& object : changes.put) {
    // In a new database nobody has read before.
    if (before != nullptr && BecameReady(*before, *object)) {
      ready_indexes_.emplace(timestamp, ReadyIndex{own, object->oid});
    }
    if (before != nullptr && MovesRows(*before, *object))
      rows_moved_at_[{own, object->oid}] = timestamp;
  }
  current_ = std::make_shared<const Catalogs>(std::move(next));
  return timestamp;
}

bool CatalogStore::DropsElsewhere(const hidb::CommitRequest& request) const {
  return groups_ != nullptr &&
         std::ranges::any_of(request.dropped_spaces, [this](hidb::SpaceId space) {
           return groups_->GroupsOf(space).back() != 0;
         });
}

// Their groups may be away now.
void CatalogStore::ListDropped(hidb::CommitRequest* request, Catalogs* next) const {
  if (groups_ == nullptr) return;
  std::erase_if(request->dropped_spaces, [&](hidb::SpaceId space) {
    std::vector<uint32_t> groups = groups_->GroupsOf(space);
    if (groups.back() == 0) return false;
    // Group 0 has given the row ids of a table that is spread, and keeps their number.
    if (groups.size() > 1 && groups.front() != 0) groups.insert(groups.begin(), 0);
    request->catalog.push_back(RecordOfDropped(space, groups));
    next->dropped_spaces[space] = std::move(groups);
    return true;
  });
}

Status CatalogStore::ForgetDropped(std::span<const hidb::SpaceId> spaces, uint32_t group) {
  const TxnId txn = storage_.BeginTransaction(0);
  Status status = LockAgainstOthers(txn);
  if (status.ok()) status = CommitForgetting(txn, spaces, group);
  if (!status.ok()) storage_.Abort(txn);
  return status;
}

Status CatalogStore::CommitForgetting(TxnId txn, std::span<const hidb::SpaceId> spaces,
                                      uint32_t group) {
  const std::lock_guard commit_lock(commit_mutex_);
  HELIOS_TRY(ReloadIfBehind());
  Catalogs next;
  {
    const std::lock_guard lock(mutex_);
    next = *current_;
  }
  hidb::CommitRequest request;
  std::vector<hidb::SpaceId> erased;  // By all of their groups.
  for (const hidb::SpaceId space : spaces) {
    std::vector<uint32_t>& groups = next.dropped_spaces[space];
    std::erase(groups, group);
    if (!groups.empty()) {
      request.catalog.push_back(RecordOfDropped(space, groups));
      continue;
    }
    request.catalog.push_back(RemovalOfDropped(space));
    next.dropped_spaces.erase(space);
    erased.push_back(space);
  }
  request.txn = txn;
  request.base_catalog_version = next.version++;
  HELIOS_TRY(storage_.Commit(request));
  groups_->Remove(erased);
  const std::lock_guard lock(mutex_);
  current_ = std::make_shared<const Catalogs>(std::move(next));
  return Status::Ok();
}

std::shared_ptr<const catalog::Snapshot> CatalogStore::WithoutLaterIndexes(
    std::shared_ptr<const catalog::Snapshot> snapshot, Timestamp timestamp) const {
  std::vector<Oid> later;
  // Only a snapshot that another server has exported can be so old.
  if (timestamp < loaded_at_) {
    for (const auto& [oid, object] : snapshot->objects()) {
      if (object->kind() == catalog::ObjectKind::kIndex) later.push_back(oid);
    }
  }
  {
    std::lock_guard lock(mutex_);
    for (auto at = ready_indexes_.upper_bound(timestamp); at != ready_indexes_.end(); ++at) {
      if (at->second.database == snapshot->database()) later.push_back(at->second.index);
    }
  }
  return MarkAsBuilding(std::move(snapshot), later);
}

Status CatalogStore::CheckHasRowsAt(const catalog::Snapshot& snapshot, Oid oid,
                                    Timestamp timestamp) const {
  const std::lock_guard lock(mutex_);
  const catalog::Table* const table = rows_moved_at_.empty() ? nullptr : snapshot.FindTable(oid);
  if (table == nullptr) return Status::Ok();
  for (const catalog::Table* part : catalog::PartitionTree(snapshot, *table)) {
    const auto moved = rows_moved_at_.find({snapshot.database(), part->oid});
    if (moved == rows_moved_at_.end() || moved->second <= timestamp) continue;
    return Error(ErrorCode::kSerializationFailure)
        .Message("could not serialize access due to a concurrent rewrite of table \"{}\"",
                 part->name)
        .Hint("The transaction might succeed if retried.");
  }
  return Status::Ok();
}

Result<hidb::CatalogNews> CatalogStore::ReadNews(uint64_t known_version) const {
  const bool is_follower = storage_.is_follower();
  if (groups_ != nullptr && !is_follower)
    return storage_.across_groups().ReadCatalog(known_version);
  // Asked first: what comes in between is read again.
  hidb::CatalogNews news{.version = storage_.CatalogVersion(), .is_whole = true};
  hidb::CatalogCommit& all = news.commits.emplace_back();
  HELIOS_TRY(all.records, storage_.LoadCatalog());
  if (known_version == 0) return news;
  // Afterwards: it shows the entries of all indexes that are ready.
  HELIOS_TRY(const std::unique_ptr<hidb::SnapshotLease> newest, storage_.AcquireSnapshot());
  all.timestamp = newest->timestamp();
  return news;
}

Result<std::shared_ptr<const Catalogs>> CatalogStore::Read(
    std::vector<hidb::CatalogRecord>* bound) {
  HELIOS_TRY(const hidb::CatalogNews news, ReadNews(0));
  HELIOS_CHECK(news.is_whole);
  HELIOS_TRY(Catalogs catalogs, DecodeCatalogs(news.commits.front().records, news.version));
  if (is_remote_) loaded_at_ = news.commits.front().timestamp;
  // Before anybody sees them.
  *bound = BindDefinitions(nullptr, &catalogs);
  if (groups_ != nullptr) PlaceSpaces(catalogs, *groups_);
  return std::make_shared<const Catalogs>(std::move(catalogs));
}

Status CatalogStore::ReloadIfBehind() const {
  // Else nobody but this object commits.
  if (groups_ == nullptr && !storage_.is_follower()) return Status::Ok();
  std::shared_ptr<const Catalogs> before;
  {
    const std::lock_guard lock(mutex_);
    before = current_;
  }
  return before->version < storage_.CatalogVersion() ? Reload(*before) : Status::Ok();
}

Status CatalogStore::Reload(const Catalogs& before) const {
  HELIOS_TRY(hidb::CatalogNews news, ReadNews(before.version));
  Catalogs next = before;
  std::multimap<Timestamp, ReadyIndex> ready;
  const auto step = [&](Catalogs after, Timestamp timestamp) {
    for (const auto& [database, snapshot] : after.databases) {
      const SnapshotPtr old = next.Find(database);
      if (old == nullptr || old == snapshot) continue;
      for (const auto& object : DiffSnapshots(*old, *snapshot).put) {
        if (BecameReady(*old, *object)) ready.emplace(timestamp, ReadyIndex{database, object->oid});
        if (!MovesRows(*old, *object)) continue;
        const std::lock_guard lock(mutex_);
        rows_moved_at_[{database, object->oid}] = timestamp;
      }
    }
    next = std::move(after);
  };
  for (size_t index = 0; !news.is_whole && index < news.commits.size(); ++index) {
    HELIOS_TRY(std::optional<Catalogs> after, ApplyRecords(next, news.commits[index].records));
    if (after.has_value()) {
      BindDefinitions(&next, &*after);
      step(*std::move(after), news.commits[index].timestamp);
    } else {
      HELIOS_TRY(news, ReadNews(0));
    }
  }
  if (news.is_whole) {
    HELIOS_TRY(Catalogs all, DecodeCatalogs(news.commits.front().records, news.version));
    BindDefinitions(nullptr, &all);
    // A standby has no transactions with DDL.
    if (!storage_.is_follower()) all = KeepUnchanged(next, std::move(all));
    step(std::move(all), news.commits.front().timestamp);
  }
  if (groups_ != nullptr) PlaceChanged(before, next, *groups_);
  const std::lock_guard lock(mutex_);
  ready_indexes_.merge(ready);
  current_ = std::make_shared<const Catalogs>(std::move(next));
  return Status::Ok();
}

Status CatalogStore::Load(const std::function<Result<std::string>()>& first_password) {
  std::vector<std::shared_ptr<const catalog::Object>> shared;
  if (storage_.CatalogVersion() == 0) {
    std::string password;
    if (first_password != nullptr) {
      HELIOS_TRY(password, first_password());
    }
    shared = {FirstRole(password), FirstDatabase()};
    for (const auto& database : StandardDatabases()) shared.push_back(database);
    return AddDatabases(shared);
  }
  HELIOS_TRY(const std::shared_ptr<const Catalogs> read, ReadAndUpgrade());
  {
    const std::lock_guard lock(mutex_);
    current_ = read;
  }
  if (read->Find(catalog::kTemplate0Database) != nullptr || storage_.is_follower()) {
    return Status::Ok();
  }
  // The one database of an earlier release also held what is said for all.
  auto first = std::make_shared<catalog::Database>(
      *read->Find(catalog::kHeliosDatabase)->FindDatabase(catalog::kHeliosDatabase));
  for (const auto& database : StandardDatabases()) {
    if (database->oid == catalog::kTemplate0Database) MoveCommonPart(first.get(), database.get());
    shared.push_back(database);
  }
  shared.push_back(std::move(first));
  return AddDatabases(shared);
}

Status CatalogStore::AddDatabases(
    const std::vector<std::shared_ptr<const catalog::Object>>& shared) {
  hidb::CommitRequest request;
  request.txn = storage_.BeginTransaction(0);
  request.base_catalog_version = storage_.CatalogVersion();
  for (const auto& object : shared) {
    request.catalog.push_back(RecordOf(object->oid, *object));
    const bool is_new = object->kind() == catalog::ObjectKind::kDatabase &&
                        (current_ == nullptr || current_->Find(object->oid) == nullptr);
    if (!is_new) continue;
    for (const auto& first : FirstObjects()) {
      request.catalog.push_back(RecordOf(object->oid, *first));
    }
  }
  HELIOS_TRY(storage_.Commit(request));
  HELIOS_TRY(std::shared_ptr<const Catalogs> read, Read(&request.catalog));
  const std::lock_guard lock(mutex_);
  current_ = std::move(read);
  return Status::Ok();
}

}  // namespace helios::compute
