#include "query/session/session_catalog.h"

#include <algorithm>

#include "common/base/bounded_work.h"
#include "common/base/error_reasons.h"
#include "common/base/hash.h"
#include "common/catalog/partition_tree.h"
#include "common/catalog/record_format.h"
#include "query/session/access/built_ins.h"
#include "query/session/access/privileges.h"
#include "query/session/access/schema_usage.h"
#include "query/session/access/server_files.h"
#include "query/session/compute_nodes/all_servers.h"
#include "query/session/compute_nodes/session_coordinator.h"
#include "query/session/settings/postgresql_version.h"
#include "query/session/snapshot_catalog.h"
#include "query/sql/plan/write_nodes.h"

namespace helios::compute {

namespace {

std::vector<std::string> SplitNameList(std::string_view text) {
  std::vector<std::string> names;
  std::string name;
  bool quoted = false;
  const auto finish = [&] {
    if (!name.empty()) names.push_back(std::move(name));
    name.clear();
  };
  for (size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '"') {
      if (quoted && at + 1 < text.size() && text[at + 1] == '"') {
        name += '"';
        ++at;
      } else {
        quoted = !quoted;
      }
    } else if (c == ',' && !quoted) {
      finish();
    } else if (quoted || c != ' ') {
      name += !quoted && c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    }
  }
  finish();
  return names;
}

// Whether the role has the privilege on the columns that are read or written; a column 0 stands for
// any of them.
bool HasColumnPrivileges(const catalog::Snapshot& snapshot, Oid role, const catalog::Table& table,
                         const sql::plan::PrivilegeNeed& need) {
  const auto has = [&](int16_t column) {
    return HasColumnPrivilege(snapshot, role, table, column, need.privilege);
  };
  if (need.columns.empty()) return false;
  if (need.columns.front() != 0) return std::ranges::all_of(need.columns, has);
  return std::ranges::any_of(table.columns, [&](const catalog::Column& column) {
    return !column.dropped && has(column.number);
  });
}

}  // namespace

const std::shared_ptr<const catalog::Snapshot>& SessionCatalog::Refreshed() {
  if (state_.has_txn() && state_.txn().catalog != nullptr) return state_.txn().catalog;
  if (const auto* kept = CatalogOfSnapshot(state_); kept != nullptr) {
    // The statement may end the transaction, which lets go of it.
    if (seen_.empty() || seen_.back() != *kept) seen_.push_back(*kept);
    return *kept;
  }
  if (!state_.core().catalog.Refresh(state_.database_oid(), &shared_) &&
      state_.storage().is_follower()) {
    // The leader's sessions have left a database before it goes; those here must follow.
    state_.Terminate(Error(ErrorCode::kAdminShutdown)
                         .Message("terminating connection due to conflict with recovery")
                         .Detail("User was connected to a database that must be dropped."));
  }
  const std::shared_ptr<const catalog::Snapshot>& shared = shared_.snapshot;
  if (!temporary_objects_.empty() && overlay_base_ != shared) {
    overlay_ = Overlay(shared);
    overlay_base_ = shared;
  }
  const auto& current = temporary_objects_.empty() ? shared : overlay_;
  // Another session's DDL may replace the shared catalog at any moment, and plain pointers to what
  // is in this one are around.
  if (seen_.empty() || seen_.back() != current) seen_.push_back(current);
  return current;
}

std::string SessionCatalog::DatabaseName() {
  const std::shared_ptr<const catalog::Snapshot> snapshot = Current();
  const catalog::Database* database = snapshot->FindDatabase(state_.database_oid());
  return database != nullptr ? database->name : state_.options().database;
}

std::shared_ptr<const catalog::Snapshot> SessionCatalog::Overlay(
    std::shared_ptr<const catalog::Snapshot> snapshot) const {
  const uint64_t version = snapshot->version();
  catalog::Editor editor(std::move(snapshot));
  for (const auto& object : temporary_objects_) editor.Put(object);
  return editor.Finish(version);
}

const catalog::CatalogTypeLookup& SessionCatalog::Lookup() {
  const catalog::Snapshot* const newest = &Glance();
  Settings& settings = state_.settings();
  if (lookup_ == nullptr || &lookup_->snapshot() != newest ||
      lookup_generation_ != settings.generation() || lookup_role_ != role()) {
    // A statement that runs, and cursors, point to the one that was there when they began.
    if (lookup_ != nullptr) earlier_lookups_.push_back({lookup_role_, std::move(lookup_)});
    const std::shared_ptr<const catalog::Snapshot> snapshot = Current();
    const std::vector<Oid> path = SearchPath();
    const auto same = std::ranges::find_if(earlier_lookups_, [&](const EarlierLookup& earlier) {
      return earlier.role == role() && &earlier.lookup->snapshot() == snapshot.get() &&
             earlier.lookup->search_path() == path;
    });
    if (same != earlier_lookups_.end()) {
      lookup_ = std::move(same->lookup);
      earlier_lookups_.erase(same);
    } else {
      lookup_ = std::make_shared<SessionLookup>(snapshot, path, role(), state_);
    }
    lookup_generation_ = settings.generation();
    lookup_role_ = role();
    settings.mutable_text_format().lookup = lookup_.get();
  }
  return *lookup_;
}

void SessionCatalog::ForgetLookup() {
  lookup_.reset();
  state_.settings().mutable_text_format().lookup = nullptr;
}

std::vector<Oid> SessionCatalog::SearchPath() {
  const std::shared_ptr<const catalog::Snapshot> snapshot = Current();
  std::vector<Oid> path;
  const std::vector<std::string> names = SplitNameList(state_.settings().Raw("search_path"));
  // The temporary schema comes first unless it has a place of its own.
  if (temporary_schema_ != kInvalidOid &&
      std::find(names.begin(), names.end(), "pg_temp") == names.end()) {
    path.push_back(temporary_schema_);
  }
  for (std::string name : names) {
    if (name == "$user") {
      const catalog::Role* found = snapshot->FindRole(role());
      name = found == nullptr ? "" : found->name;
    }
    if (name == "pg_temp") {
      if (temporary_schema_ != kInvalidOid) path.push_back(temporary_schema_);
      continue;
    }
    const catalog::Schema* schema = snapshot->FindSchema(name);
    if (schema == nullptr || !MayUse(*snapshot, role(), *schema)) continue;
    if (std::find(path.begin(), path.end(), schema->oid) == path.end()) path.push_back(schema->oid);
  }
  return path;
}

sql::PlannerContext SessionCatalog::MakePlannerContext() {
  sql::PlannerContext context;
  context.lookup = &Lookup();
  context.snapshot = Current();
  if (state_.has_txn()) {
    const Transaction& txn = state_.txn();
    if (const std::optional<Timestamp> kept = txn.kept_timestamp()) {
      context.snapshot = state_.core().catalog.WithoutLaterIndexes(context.snapshot, *kept);
      if (txn.catalog != nullptr) {
        context.snapshot = WithoutNewIndexes(*txn.base_catalog, context.snapshot);
      }
    }
  }
  const Settings& settings = state_.settings();
  context.role = role();
  context.is_in_routine = state_.frames().routine() != nullptr;
  context.is_of_server = state_.runs_server_sql() && !context.is_in_routine;
  context.format = &settings.text_format();
  context.setting = [&settings](std::string_view name) { return settings.Raw(name); };
  context.user_variable_type = [&variables = state_.user_variables()](std::string_view name) {
    return variables.TypeOf(name);
  };
  context.row_count = [&storage = state_.storage()](hidb::SpaceId space) {
    const UnboundedScope scope;
    return storage.EstimateRows(space);
  };
  context.settings.postgresql_version = IsVersion18(settings) ? 18 : 15;
  context.settings.is_replica = settings.Raw("session_replication_role") == "replica";
  context.settings.enable_hashjoin = settings.Bool("enable_hashjoin");
  context.settings.enable_nestloop_index = settings.Bool("enable_nestloop");
  context.settings.enable_seqscan = settings.Bool("enable_seqscan");
  context.settings.enable_bitmapscan = settings.Bool("enable_bitmapscan");
  context.settings.enable_skipscan = settings.Bool("enable_skipscan");
  context.settings.enable_first_rows = settings.Bool("enable_first_rows");
  context.settings.enable_incremental_sort = settings.Bool("enable_incremental_sort");

  context.settings.enable_indexscan = settings.Bool("enable_indexscan");
  context.settings.enable_broadcast = settings.Bool("enable_broadcast");
  context.settings.enable_repartition = settings.Bool("enable_repartition");
  context.settings.enable_gathered_join = settings.Bool("enable_gathered_join");
  context.settings.enable_foreign_pushdown = settings.Bool("enable_foreign_pushdown");
  context.settings.enable_optimizer = settings.Bool("enable_optimizer");
  context.settings.join_collapse_limit = static_cast<int>(settings.Integer("join_collapse_limit"));
  return context;
}

bool SessionCatalog::WritesOnlyTemporary(const sql::plan::Plan& plan) {
  return !plan.write_targets.empty() &&
         std::ranges::all_of(plan.write_targets, [this](const auto& target) {
           const catalog::Table* const table = Glance().FindTable(target->table);
           return table != nullptr && table->temporary;
         });
}

bool SessionCatalog::SkipsForeignKeys(Oid oid) {
  if (state_.checks_foreign_keys()) return false;
  const catalog::Snapshot& snapshot = Glance();
  const catalog::Table* const table = snapshot.FindTable(oid);
  return table != nullptr && IsOwner(snapshot, role(), *table);
}

Status SessionCatalog::CheckPrivileges(const std::vector<sql::plan::PrivilegeNeed>& needs) {
  const catalog::Snapshot& snapshot = Glance();
  const catalog::Object* object = nullptr;
  for (const sql::plan::PrivilegeNeed& need : needs) {
    const Oid asking = need.role == kInvalidOid ? role() : need.role;
    // Needs of one object often follow each other: to read a table and to write it.
    if (object == nullptr || object->oid != need.object) object = snapshot.Find(need.object);
    if (object == nullptr) {
      HELIOS_TRY(CheckBuiltIn(*this, asking, need));
      continue;
    }
    const auto mask = static_cast<catalog::PrivilegeMask>(need.privilege);
    if (HasPrivilege(snapshot, asking, *object, mask)) continue;
    // Functions and triggers may be anybody's, so the chain does not reach into them.
    if (chain_owner_ != kInvalidOid && object->owner == chain_owner_ && need.role == kInvalidOid &&
        state_.frames().routine() == nullptr)
      continue;
    if (object->kind() != catalog::ObjectKind::kTable ||
        !HasColumnPrivileges(snapshot, asking, static_cast<const catalog::Table&>(*object), need)) {
      return PermissionDenied(*object);
    }
  }
  return Status::Ok();
}

Status SessionCatalog::CatchUp() {
  const CatalogStore& store = state_.core().catalog;
  if (!store.is_remote()) return Status::Ok();
  owes_catch_up_ = false;
  HELIOS_TRY(store.CatchUp());
  return Rebase();
}

void SessionCatalog::NoteParameters(std::span<const Oid> types) {
  if (!state_.core().catalog.is_remote()) return;
  namespace oid = type_oid;
  constexpr Oid kPlain[] = {kInvalidOid,   oid::kBool,      oid::kBytea,  oid::kInt2,
                            oid::kInt4,    oid::kInt8,      oid::kFloat4, oid::kFloat8,
                            oid::kNumeric, oid::kText,      oid::kBpchar, oid::kVarchar,
                            oid::kDate,    oid::kTimestamp, oid::kUuid,   oid::kTimestamptz,
                            oid::kJson,    oid::kJsonb,     oid::kUnknown};
  for (const Oid type : types) has_names_in_parameters_ |= std::ranges::count(kPlain, type) == 0;
}

Result<Oid> SessionCatalog::NewOid() {
  HELIOS_TRY(const uint32_t oid, state_.storage().AllocateOids(1));
  return Oid{oid};
}

void SessionCatalog::Set(std::shared_ptr<const catalog::Snapshot> base,
                         std::shared_ptr<const catalog::Snapshot> next) {
  // Statements around the one that changes it hold plain pointers into the former catalog.
  if (state_.frames().routine() != nullptr && state_.txn().catalog != nullptr) {
    seen_.push_back(state_.txn().catalog);
  }
  Transaction& txn = state_.txn();
  if (hidb::DataGroups* const groups = state_.core().options.data_groups) {
    txn.new_places.Add(txn.catalog != nullptr ? *txn.catalog : *base, next, *groups);
  }
  txn.base_catalog = std::move(base);
  txn.catalog = std::move(next);
}

Status SessionCatalog::Rebase() {
  if (!state_.has_txn() || state_.txn().catalog == nullptr) return Status::Ok();
  Transaction& txn = state_.txn();
  CatalogStore& store = state_.core().catalog;
  std::shared_ptr<const catalog::Snapshot> onto = store.Current(txn.base_catalog->database());
  // Nobody else knows a database before it is committed.
  if (onto == nullptr || onto->version() == txn.base_catalog->version()) return Status::Ok();
  if (!temporary_objects_.empty()) onto = Overlay(std::move(onto));
  const CatalogChanges changes = DiffSnapshots(*txn.base_catalog, *txn.catalog);
  seen_.push_back(txn.catalog);
  HELIOS_TRY(txn.catalog,
             CatalogStore::Rebase(changes, *txn.base_catalog, onto, store.NextPrivateVersion()));
  txn.base_catalog = std::move(onto);
  return Status::Ok();
}

Result<Oid> SessionCatalog::MakeTemporarySchema() {
  if (temporary_schema_ != kInvalidOid) return temporary_schema_;
  const std::shared_ptr<const catalog::Snapshot> snapshot = Current();
  const catalog::Database* database = snapshot->FindDatabase(state_.database_oid());
  if (database != nullptr &&
      !HasPrivilege(*snapshot, role(), *database,
                    static_cast<catalog::PrivilegeMask>(catalog::Privilege::kTemporary))) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("permission denied to create temporary tables in database \"{}\"", database->name);
  }
  HELIOS_TRY(const Oid oid, NewOid());
  auto schema = std::make_shared<catalog::Schema>();
  schema->oid = oid;
  schema->name = fmt::format("pg_temp_{}", state_.process_id());
  schema->owner = catalog::kBootstrapRole;  // Who began to use it may be dropped before it.
  temporary_schema_ = oid;
  temporary_objects_.push_back(schema);
  overlay_base_.reset();
  // The schema belongs to the session and outlives the transaction, so it stands in both the
  // private catalog and the one it is compared with.
  if (state_.has_txn() && state_.txn().catalog != nullptr) {
    Transaction& txn = state_.txn();
    catalog::Editor base(txn.base_catalog);
    base.Put(schema);
    txn.base_catalog = base.Finish(txn.base_catalog->version());
    catalog::Editor editor(txn.catalog);
    editor.Put(schema);
    txn.catalog = editor.Finish(state_.core().catalog.NextPrivateVersion());
  }
  return oid;
}

// --- locks

Status SessionCatalog::LockTable(hidb::SpaceId object, hidb::TableLockMode mode,
                                 const std::string& name) {
  Transaction& txn = state_.txn();
  if (txn.HoldsTable(object, mode)) return Status::Ok();
  hidb::LockOptions options;
  options.timeout_us = state_.settings().run().lock_timeout_us;
  options.canceled = &state_.canceled();
  options.relation = name;
  HELIOS_TRY(state_.storage().LockTable(txn.id(), object, mode, options));
  const hidb::StatementRequest::Lock lock{.object = object, .mode = mode};
  return NoteLocked({&lock, 1});
}

Status SessionCatalog::LockWithSnapshot(const sql::plan::Plan& plan) {
  hidb::StatementRequest request;
  if (plan.writes) request.horizon = hidb::SnapshotHorizon::kStored;
  for (const sql::plan::TableLockNeed& need : plan.locks) {
    if (state_.txn().HoldsTable(need.object, need.mode)) continue;
    request.locks.push_back({need.object,
                             need.mode,
                             {.timeout_us = state_.settings().run().lock_timeout_us,
                              .canceled = &state_.canceled(),
                              .relation = need.name}});
  }
  HELIOS_TRY(state_.txn().LockWithSnapshot(&request));
  return NoteLocked(request.locks);
}

Status SessionCatalog::NoteLocked(std::span<const hidb::StatementRequest::Lock> locks) {
  CatalogStore& store = state_.core().catalog;
  store.AwaitCommits();
  if (store.is_remote()) {
    HELIOS_TRY(store.TakeNews());
    owes_catch_up_ = false;
  }
  // A statement that finds no row gives back all locks since it began to look, also those of
  // functions that it has called.
  const bool is_inside =
      state_.frames().statement() != nullptr || state_.frames().routine() != nullptr;
  if (is_inside) return Status::Ok();
  for (const hidb::StatementRequest::Lock& lock : locks)
    state_.txn().NoteTable(lock.object, lock.mode);
  return Status::Ok();
}

namespace {

// Statements lock the tables that they name, also where they read or write partitions of those. So
// whoever changes such a table locks what is above and below it too, from the top down.
std::vector<std::pair<Oid, std::string>> TablesToLock(const catalog::Snapshot& snapshot, Oid oid) {
  std::vector<std::pair<Oid, std::string>> tables;
  const catalog::Table* table = snapshot.FindTable(oid);
  if (table == nullptr) return tables;
  const std::vector<const catalog::Table*> above = catalog::PartitionAncestors(snapshot, *table);
  for (auto one = above.rbegin(); one != above.rend(); ++one) {
    tables.emplace_back((*one)->oid, (*one)->name);
  }
  for (const catalog::Table* one : catalog::PartitionTree(snapshot, *table)) {
    tables.emplace_back(one->oid, one->name);
  }
  return tables;
}

}  // namespace

Status SessionCatalog::LockRelation(Oid oid, hidb::TableLockMode mode, const std::string& name) {
  constexpr int kRoundsMax = 10;
  std::vector<std::pair<Oid, std::string>> tables = TablesToLock(*Current(), oid);
  if (tables.empty()) tables.emplace_back(oid, name);
  for (int round = 0; round < kRoundsMax; ++round) {
    for (const auto& [table, table_name] : tables) {
      HELIOS_TRY(RequireUnused(table, table_name));
      HELIOS_TRY(LockTable(table, mode, table_name));
    }
    HELIOS_TRY(Rebase());
    if (Current()->Find(oid) == nullptr) break;
    // Partitions may have come while this waited.
    std::vector<std::pair<Oid, std::string>> now = TablesToLock(*Current(), oid);
    if (now == tables || now.empty()) return Status::Ok();
    tables = std::move(now);
  }
  return Error(ErrorCode::kUndefinedTable, ErrorReason::kUnknownRelation)
      .Message("relation \"{}\" does not exist", name);
}

Status SessionCatalog::RequireUnused(Oid table, const std::string& name) {
  if (!state_.frames().IsInUse(table)) return Status::Ok();
  return Error(ErrorCode::kObjectInUse)
      .Message("cannot change \"{}\" because it is being used by active queries in this session",
               name);
}

Status SessionCatalog::RequireNothingWaits(const catalog::Table& table, std::string_view command) {
  if (!state_.has_txn() || !state_.txn().deferred.WaitsFor(table.oid)) return Status::Ok();
  return Error(ErrorCode::kObjectInUse)
      .Message("cannot {} \"{}\" because it has pending trigger events", command, table.name);
}

Status SessionCatalog::LockName(Oid schema, std::string_view name) {
  // Far above every object's number. Names that share one wait for each other without need.
  constexpr hidb::SpaceId kFirstName = 0x80000000u;
  const auto number = static_cast<hidb::SpaceId>(HashCombine(HashBytes(name), uint64_t{schema}));
  HELIOS_TRY(LockTable(kFirstName | number, hidb::TableLockMode::kExclusive, std::string(name)));
  return Rebase();
}

// --- ends

void SessionCatalog::BeginStatement() {
  seen_.clear();
  if (state_.has_txn()) return;
  earlier_lookups_.clear();
  // A session that waits for its client should not keep an old catalog.
  shared_ = {};
}

bool SessionCatalog::IsTemporary(const catalog::Object& object) const {
  return temporary_schema_ != kInvalidOid &&
         (object.schema == temporary_schema_ || object.oid == temporary_schema_);
}

Result<Timestamp> SessionCatalog::Commit(hidb::CommitRequest&& request) {
  const Transaction& txn = state_.txn();
  if (txn.catalog == nullptr) return state_.storage().Commit(request);
  // Temporary objects are this session's own and are not stored.
  CatalogChanges changes = DiffSnapshots(*txn.base_catalog, *txn.catalog);
  CatalogChanges shared;
  std::vector<std::shared_ptr<const catalog::Object>> temporary = temporary_objects_;
  const auto forget = [&temporary](Oid oid) {
    std::erase_if(temporary, [oid](const auto& object) { return object->oid == oid; });
  };
  for (const auto& object : changes.put) {
    if (!IsTemporary(*object)) {
      shared.put.push_back(object);
      continue;
    }
    forget(object->oid);
    temporary.push_back(object);
    if (const hidb::SpaceId space = SpaceOf(*object); space != 0) {
      request.temporary_spaces.push_back(space);
    }
  }
  for (const auto& object : changes.removed) {
    if (IsTemporary(*object)) {
      forget(object->oid);
    } else {
      shared.removed.push_back(object);
    }
  }
  HELIOS_TRY(state_.core().schemas.CheckLasting(*this, *txn.catalog, shared.put));
  for (const auto& object : shared.put) {
    if (!catalog::NeedsFormat5(*object)) continue;
    HELIOS_TRY(const bool is_read, AllReadFormat5(state_.core()));
    if (is_read) break;
    return catalog::RefuseFormat5(*object, "a compute node");
  }
  Timestamp timestamp = 0;
  if (shared.empty() && !state_.core().catalog.DropsElsewhere(request)) {
    HELIOS_TRY(timestamp, state_.storage().Commit(request));
  } else {
    HELIOS_TRY(timestamp,
               state_.core().catalog.Commit(shared, *txn.base_catalog, std::move(request)));
  }
  temporary_objects_ = std::move(temporary);
  overlay_base_.reset();
  return timestamp;
}

bool SessionCatalog::HasTemporaryRows() const {
  return std::ranges::any_of(temporary_objects_,
                             [](const auto& object) { return SpaceOf(*object) != 0; });
}

void SessionCatalog::FreeTemporaryTables() {
  state_.core().coordinator->NoteIdle(state_.process_id());
  if (temporary_objects_.empty()) return;
  hidb::StorageService& storage = state_.storage();
  hidb::CommitRequest request;
  request.txn = storage.BeginTransaction(state_.lock_owner());
  request.durable = false;
  for (const auto& object : temporary_objects_) {
    if (const hidb::SpaceId space = SpaceOf(*object); space != 0) {
      request.dropped_spaces.push_back(space);
    }
  }
  request.base_catalog_version = storage.CatalogVersion();
  if (!storage.Commit(request).ok()) storage.Abort(request.txn);
}

}  // namespace helios::compute
