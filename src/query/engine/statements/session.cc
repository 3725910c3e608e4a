// Transactions, settings, prepared statements, notifications and maintenance.

#include <algorithm>
#include <set>

#include "common/base/error_reasons.h"
#include "common/base/stack.h"
#include "common/catalog/inheritance.h"
#include "common/catalog/object_kinds.h"
#include "common/catalog/partition_tree.h"
#include "common/catalog/view_options.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/triggers/triggers.h"
#include "query/engine/analyze/analyze.h"
#include "query/engine/session_impl.h"
#include "query/engine/statements/adopted_snapshot.h"
#include "query/engine/statements/handlers.h"
#include "query/session/access/maintenance.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/compute_nodes/all_servers.h"
#include "query/session/compute_nodes/session_coordinator.h"
#include "query/session/queries/fields.h"
#include "query/session/settings/postgresql_version.h"
#include "query/session/settings/session_settings.h"
#include "query/session/settings/setting_value.h"
#include "query/session/transactions/isolation.h"
#include "query/session/transactions/prepared_transactions.h"
#include "query/sql/ast/util.h"
#include "query/sql/stored/partitioned_parent.h"

namespace helios::compute {

namespace {

constexpr size_t kChannelBytesMax = 63;
constexpr size_t kPayloadBytesMax = 7999;
// What clients hear of a COMMIT that could only roll back.
constexpr std::string_view kRollback = "ROLLBACK";

Status NoBlock(std::string_view what) {
  return Error(ErrorCode::kNoActiveSqlTransaction)
      .Message("{} can only be used in transaction blocks", what);
}

// Whether the transaction ends with the statement. In a routine, others may follow it.
bool IsAlone(SessionImpl& session) {
  const TransactionBlock& block = session.block();
  return block.IsAlone() && !block.is_implicit_block() &&
         session.state().frames().routine() == nullptr;
}

Status SetOne(SessionImpl& session, const ast::SetStatement& statement) {
  HELIOS_TRY(const std::string value, SettingValue(session.runner(), statement));
  if (TransactionBlock::IsMode(statement.name)) {
    return session.block().SetMode(statement.name, value);
  }
  if (statement.local && IsAlone(session)) {
    session.state().SendNotice(Notice::Severity::kWarning, "25P01",
                               "SET LOCAL can only be used in transaction blocks");
  }
  return SetSetting(session.catalog(), statement.name, value, statement.local);
}

Status ResetOne(SessionImpl& session, const std::string& name, bool local) {
  if (!TransactionBlock::IsMode(name)) return ResetSetting(session.catalog(), name, local);
  const std::string value = FindSetting(name)->default_value;
  if (session.state().settings().Raw(name) == value) return Status::Ok();
  return session.block().SetMode(name, value);
}

Status SetCharacteristics(SessionState& state, const ast::TransactionModes& modes) {
  const auto set = [&state](const char* name, std::string_view value) {
    return state.settings().Set(name, value, false, state.IsSuperuser());
  };
  const auto choose = [&set](const char* name, ast::Choice choice) {
    if (choice == ast::Choice::kUnspecified) return Status::Ok();
    return set(name, choice == ast::Choice::kYes ? "on" : "off");
  };
  if (modes.isolation != ast::IsolationLevel::kUnspecified) {
    HELIOS_TRY(set("default_transaction_isolation", IsolationName(modes.isolation)));
  }
  HELIOS_TRY(choose("default_transaction_read_only", modes.read_only));
  return choose("default_transaction_deferrable", modes.deferrable);
}

}  // namespace

Status RunTransaction(SessionImpl& session, const ast::TransactionStatement& statement,
                      UtilityResult* result) {
  TransactionBlock& block = session.block();
  switch (statement.transaction) {
    case ast::TransactionKind::kBegin:
    case ast::TransactionKind::kStart:
      if (statement.commits_open && block.status() == TransactionStatus::kInTransaction) {
        HELIOS_TRY(block.End(/*commit=*/true, /*chain=*/false));
      }
      if (statement.commits_open) session.state().kept_table_locks().reset();
      HELIOS_TRY(block.Begin(statement.modes));
      if (!statement.takes_snapshot) return Status::Ok();
      return session.state().txn().TakeReadSnapshot().status();
    case ast::TransactionKind::kCommit:
      // COMMIT of a failed transaction rolls back and says so.
      if (!block.has_failed()) return block.End(true, statement.chain);
      result->facts.name = kRollback;
      return block.End(false, statement.chain);
    case ast::TransactionKind::kRollback:
      return block.End(false, statement.chain);
    case ast::TransactionKind::kSavepoint:
      if (!block.is_explicit()) return NoBlock("SAVEPOINT");
      block.AddSavepoint(statement.name);
      return Status::Ok();
    case ast::TransactionKind::kRelease:
      if (!block.is_explicit()) return NoBlock("RELEASE SAVEPOINT");
      return block.ReleaseSavepoint(statement.name);
    case ast::TransactionKind::kRollbackTo:
      if (!block.is_explicit()) return NoBlock("ROLLBACK TO SAVEPOINT");
      return block.RollbackToSavepoint(statement.name);
    case ast::TransactionKind::kPrepare: {
      HELIOS_TRY(const bool is_prepared, block.Prepare(statement.name));
      if (!is_prepared) result->facts.name = kRollback;
      return Status::Ok();
    }
    case ast::TransactionKind::kCommitPrepared:
      return EndPrepared(session.state(), statement.name, PreparedEnd::kCommit);
    case ast::TransactionKind::kRollbackPrepared:
      return EndPrepared(session.state(), statement.name, PreparedEnd::kRollback);
  }
  return Status::Ok();
}

Status ImportSnapshot(SessionImpl& session, const std::string& name) {
  if (!session.block().is_any_block()) {
    session.state().SendNotice(Notice::Severity::kWarning, "25P01",
                               "SET TRANSACTION can only be used in transaction blocks");
    return Status::Ok();
  }
  Transaction& txn = session.state().txn();
  if (txn.ran_query) {
    return Error(ErrorCode::kActiveSqlTransaction)
        .Message("SET TRANSACTION SNAPSHOT must be called before any query");
  }
  if (txn.isolation == Isolation::kReadCommitted) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message(
            "a snapshot-importing transaction must have isolation level SERIALIZABLE or "
            "REPEATABLE READ");
  }
  HELIOS_TRY(std::shared_ptr<hidb::SnapshotLease> lease,
             FindExportedSnapshot(session.state().core(), name, session.state().database_oid()));
  AdoptSnapshot(session.state(), std::move(lease));
  return Status::Ok();
}

Status RunSet(SessionImpl& session, const ast::SetStatement& statement, UtilityResult* result) {
  switch (statement.set) {
    case ast::SetKind::kValue:
      return SetOne(session, statement);
    case ast::SetKind::kFromCurrent:
      return Status::Ok();
    case ast::SetKind::kDefault:
    case ast::SetKind::kReset:
      return ResetOne(session, statement.name, statement.local);
    case ast::SetKind::kResetAll:
      session.state().settings().ResetAll();
      return Status::Ok();
    case ast::SetKind::kTransaction:
      if (!statement.snapshot.empty()) return ImportSnapshot(session, statement.snapshot);
      if (IsAlone(session)) {
        session.state().SendNotice(Notice::Severity::kWarning, "25P01",
                                   "SET TRANSACTION can only be used in transaction blocks");
        return Status::Ok();
      }
      return session.block().ApplyModes(statement.modes);
    case ast::SetKind::kSessionCharacteristics:
      return SetCharacteristics(session.state(), statement.modes);
  }
  static_cast<void>(result);
  return Status::Ok();
}

Status RunShow(SessionImpl& session, const ast::ShowStatement& statement, UtilityResult* result) {
  const TypeLookup* lookup = &session.catalog().Lookup();
  const SqlType text{type_oid::kText};
  if (statement.name == "all") {
    result->fields.emplace();
    for (const char* name : {"name", "setting", "description"}) {
      result->fields->push_back(MakeField(name, text, lookup));
    }
    const SqlType types[] = {text, text, text};
    Chunk chunk(types);
    size_t row = 0;
    for (const SettingDefinition& definition : AllSettings()) {
      if (!MayExamine(session.catalog(), definition.name)) continue;
      HELIOS_TRY(const std::string value, session.state().settings().Show(definition.name));
      chunk.column(0).SetString(row, definition.name);
      chunk.column(1).SetString(row, value);
      chunk.column(2).SetString(row, definition.description);
      ++row;
    }
    chunk.SetRowCount(row);
    std::vector<Chunk> chunks;
    chunks.push_back(std::move(chunk));
    result->rows = std::make_unique<ChunkListSource>(std::move(chunks));
    return Status::Ok();
  }
  const SettingDefinition* definition = FindSetting(statement.name);
  std::string_view source = statement.name;
  // Outside a block they are those of the transaction that would begin.
  if (!session.block().is_any_block() && definition != nullptr) {
    const std::string_view name = definition->name;
    if (name == "transaction_isolation") source = "default_transaction_isolation";
    if (name == "transaction_read_only") source = "default_transaction_read_only";
    if (name == "transaction_deferrable") source = "default_transaction_deferrable";
  }
  HELIOS_TRY(std::string value, ShowSetting(session.catalog(), source));
  if (session.state().storage().is_follower() && definition != nullptr &&
      std::string_view(definition->name) == "transaction_read_only") {
    value = "on";
  }
  result->fields.emplace();
  result->fields->push_back(
      MakeField(definition == nullptr ? statement.name : definition->name, text, lookup));
  const SqlType types[] = {text};
  Chunk chunk(types);
  chunk.column(0).SetString(0, value);
  chunk.SetRowCount(1);
  std::vector<Chunk> chunks;
  chunks.push_back(std::move(chunk));
  result->rows = std::make_unique<ChunkListSource>(std::move(chunks));
  return Status::Ok();
}

Status RunPrepare(SessionImpl& session, const ast::PrepareStatement& statement,
                  const std::string& text) {
  if (session.statements().find(statement.name) != session.statements().end()) {
    return Error(ErrorCode::kDuplicatePreparedStatement)
        .Message("prepared statement \"{}\" already exists", statement.name);
  }
  sql::PlannerContext context = session.catalog().MakePlannerContext();
  std::vector<Oid> types;
  for (const ast::TypeName& type : statement.types) {
    HELIOS_TRY(const SqlType resolved, sql::ResolveTypeName(type, context));
    types.push_back(resolved.oid);
  }
  HELIOS_TRY(std::shared_ptr<PreparedStatement> prepared,
             session.MakePrepared(text, ast::Clone(*statement.query), types));
  return session.AddName(statement.name, std::move(prepared), /*from_sql=*/true);
}

Status RunDeallocate(SessionImpl& session, const ast::DeallocateStatement& statement,
                     UtilityResult*) {
  if (statement.name.empty()) {
    session.statements().clear();
    return Status::Ok();
  }
  if (session.statements().erase(statement.name) == 0) {
    return Error(ErrorCode::kInvalidSqlStatementName)
        .Message("prepared statement \"{}\" does not exist", statement.name);
  }
  return Status::Ok();
}

Status RunDiscard(SessionImpl& session, const ast::DiscardStatement& statement, UtilityResult*) {
  switch (statement.target) {
    case ast::DiscardTarget::kPlans:
      return Status::Ok();
    case ast::DiscardTarget::kSequences:
      session.sequences() = {};
      return Status::Ok();
    case ast::DiscardTarget::kTemporary:
      return DropTemporaryObjects(session.runner());
    case ast::DiscardTarget::kAll:
      break;
  }
  session.portals().CloseCursors();
  HELIOS_TRY(ResetSetting(session.catalog(), "session_authorization"));
  session.state().settings().ResetAll();
  session.statements().clear();
  session.state().core().coordinator->UnlockSession(session.process_id());
  session.state().txn().listens.emplace_back("", false);
  session.sequences() = {};
  return DropTemporaryObjects(session.runner());
}

Status RunListen(SessionCatalog& catalog, const ast::ListenStatement& statement) {
  catalog.state().txn().listens.emplace_back(statement.channel, true);
  return Status::Ok();
}

Status RunUnlisten(SessionCatalog& catalog, const ast::UnlistenStatement& statement) {
  catalog.state().txn().listens.emplace_back(statement.channel, false);
  return Status::Ok();
}

Status QueueNotify(SessionCatalog& catalog, std::string channel, std::string payload) {
  if (channel.empty()) {
    return Error(ErrorCode::kInvalidParameterValue).Message("channel name cannot be empty");
  }
  if (channel.size() > kChannelBytesMax) {
    return Error(ErrorCode::kInvalidParameterValue).Message("channel name too long");
  }
  if (payload.size() > kPayloadBytesMax) {
    return Error(ErrorCode::kInvalidParameterValue).Message("payload string too long");
  }
  PendingNotify notify{std::move(channel), std::move(payload)};
  Transaction& txn = catalog.state().txn();
  // The same notification twice in a transaction is sent once.
  if (txn.notified.insert(notify).second) txn.notifies.push_back(std::move(notify));
  return Status::Ok();
}

Status RunNotify(SessionCatalog& catalog, const ast::NotifyStatement& statement) {
  return QueueNotify(catalog, statement.channel, statement.payload);
}

namespace {

// One of these is enough to lock a table.
std::vector<catalog::Privilege> RightsToLock(hidb::TableLockMode mode, bool is_version_18) {
  using catalog::Privilege;
  const bool only_reads = mode == hidb::TableLockMode::kAccessShare;
  if (only_reads && !is_version_18) return {Privilege::kSelect, Privilege::kMaintain};
  std::vector<Privilege> rights = {Privilege::kUpdate, Privilege::kDelete, Privilege::kTruncate,
                                   Privilege::kMaintain};
  if (only_reads) rights.push_back(Privilege::kSelect);
  if (mode == hidb::TableLockMode::kRowExclusive ||
      (is_version_18 && mode < hidb::TableLockMode::kRowExclusive)) {
    rights.push_back(Privilege::kInsert);
  }
  return rights;
}

// Adds the table with those that LOCK TABLE reaches through it. 42501 without a right to do so.
// What a view reads takes the rights of its owner, or with security_invoker the current role's.
Status AddTablesToLock(SessionCatalog& catalog, const catalog::Table& table, Oid role, bool only,
                       hidb::TableLockMode mode, std::vector<const catalog::Table*>* tables) {
  HELIOS_TRY(CheckStack());
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const bool may_lock = std::ranges::any_of(
      RightsToLock(mode, IsVersion18(catalog.state().settings())), [&](catalog::Privilege right) {
        return HasPrivilege(*snapshot, role, table, catalog::MaskOf(right));
      });
  if (!may_lock) return PermissionDenied(table);
  if (std::ranges::count(*tables, &table) > 0) return Status::Ok();
  std::vector<const catalog::Table*> tree = catalog::PartitionTree(*snapshot, table);
  if (tree.size() == 1 && !only) tree = catalog::InheritanceTree(*snapshot, table);
  tables->insert(tables->end(), tree.begin(), tree.end());
  if (table.table_kind != catalog::TableKind::kView) return Status::Ok();
  const Oid reader = catalog::ReadsAs(table);
  for (const Oid oid : table.depends_on) {
    const catalog::Table* const read = snapshot->FindTable(oid);
    if (read == nullptr || read->table_kind == catalog::TableKind::kMaterializedView ||
        read->table_kind == catalog::TableKind::kForeign) {
      continue;
    }
    HELIOS_TRY(AddTablesToLock(catalog, *read, reader == kInvalidOid ? catalog.role() : reader,
                               false, mode, tables));
  }
  return Status::Ok();
}

// Whoever is waited for may have added tables to the tree, or put another one under the name. So
// this looks again until it finds nothing without a lock.
Status LockNamed(SessionCatalog& catalog, const ast::RelationName& name, hidb::TableLockMode mode,
                 hidb::LockOptions options) {
  constexpr int kRoundsMax = 100;
  SessionState& state = catalog.state();
  std::set<Oid> locked;
  for (int round = 0; round < kRoundsMax; ++round) {
    HELIOS_TRY(const catalog::Table* const named, FindTableOrView(catalog, name));
    std::vector<const catalog::Table*> tables;
    HELIOS_TRY(AddTablesToLock(catalog, *named, catalog.role(), name.only, mode, &tables));
    const size_t count_before = locked.size();
    for (const catalog::Table* table : tables) {
      if (!locked.insert(table->oid).second) continue;
      options.relation = table->name;
      HELIOS_TRY(state.storage().LockTable(state.txn().id(), table->oid, mode, options));
    }
    if (locked.size() == count_before) return Status::Ok();
    state.core().catalog.AwaitCommits();
    HELIOS_TRY(catalog.Rebase());
  }
  return Error(ErrorCode::kLockNotAvailable, ErrorReason::kLockNotFree)
      .Message("could not obtain lock on relation \"{}\"", name.name)
      .Detail("Other sessions have added tables below it all the time.");
}

}  // namespace

Status RunLock(SessionImpl& session, const ast::LockStatement& statement) {
  if (IsAlone(session)) return NoBlock("LOCK TABLE");
  const auto mode = static_cast<hidb::TableLockMode>(static_cast<uint8_t>(statement.mode) - 1);
  hidb::LockOptions options;
  options.wait = statement.nowait ? hidb::LockWait::kNoWait : hidb::LockWait::kWait;
  options.timeout_us = session.state().settings().Integer("lock_timeout") * 1000;
  options.canceled = &session.state().canceled();
  for (const ast::RelationName& name : statement.relations) {
    HELIOS_TRY(LockNamed(session.catalog(), name, mode, options));
  }
  return Status::Ok();
}

namespace {

// What a foreign key is called for each partition of the table that it references.
std::vector<std::string> NamesForPartitions(const catalog::Snapshot& snapshot,
                                            const catalog::Table& table,
                                            const catalog::Constraint& key) {
  std::vector<std::string> names;
  const catalog::Table* const referenced = snapshot.FindTable(key.referenced_table);
  if (referenced == nullptr) return names;
  for (const catalog::Table* part : catalog::PartitionTree(snapshot, *referenced)) {
    if (part == referenced) continue;
    names.push_back(sql::KeyNameForPartition(table, key, *part, snapshot));
  }
  return names;
}

}  // namespace

Status RunSetConstraints(SessionImpl& session, const ast::SetConstraintsStatement& statement) {
  if (IsAlone(session)) {
    session.state().SendNotice(Notice::Severity::kWarning, "25P01",
                               "SET CONSTRAINTS can only be used in transaction blocks");
    return Status::Ok();
  }
  exec::DeferredChecks& deferred = session.state().txn().deferred;
  if (statement.constraints.empty()) {
    deferred.SetAll(statement.deferred);
  }
  const std::shared_ptr<const catalog::Snapshot> snapshot = session.catalog().Current();
  for (const ast::RelationName& name : statement.constraints) {
    bool found = false;
    for (const auto& [oid, object] : snapshot->objects()) {
      if (object->kind() != catalog::ObjectKind::kTable) continue;
      const auto& table = static_cast<const catalog::Table&>(*object);
      const catalog::Constraint* const constraint = table.FindConstraint(name.name);
      const catalog::Trigger* const trigger = FindTrigger(table, name.name);
      const bool is_trigger = trigger != nullptr && trigger->constraint != kInvalidOid;
      if (constraint == nullptr && !is_trigger) continue;
      found = true;
      if (constraint != nullptr) {
        for (const std::string& part : NamesForPartitions(*snapshot, table, *constraint)) {
          deferred.SetOne(part, statement.deferred);
        }
      }
      if (statement.deferred &&
          !(constraint != nullptr ? constraint->deferrable : trigger->deferrable)) {
        return Error(ErrorCode::kWrongObjectType)
            .Message("constraint \"{}\" is not deferrable", name.name);
      }
    }
    if (!found) {
      return Error(ErrorCode::kUndefinedObject, ErrorReason::kUnknownConstraint)
          .Message("constraint \"{}\" does not exist", name.name);
    }
    deferred.SetOne(name.name, statement.deferred);
  }
  if (statement.deferred || deferred.empty()) return Status::Ok();
  HELIOS_TRY(exec::ExecutionContext context, session.runner().MakeExecutionContext({}));
  return deferred.Run(std::move(context), /*all=*/false);
}

namespace {

bool MayMaintain(SessionCatalog& catalog, const catalog::Table& table) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  return RequireMaintain(catalog, table).ok() ||
         IsOwner(*snapshot, catalog.role(),
                 *snapshot->FindDatabase(catalog.state().database_oid()));
}

void WarnOfSkipped(SessionCatalog& catalog, const catalog::Table& table, const char* verb) {
  catalog.state().SendNotice(
      Notice::Severity::kWarning, "01000",
      fmt::format("skipping \"{}\" --- only table or database owner can {} it", table.name, verb));
}

// What VACUUM has to do: old versions of rows go by themselves.
Status MakeSegments(QueryRunner& runner, Oid oid) {
  SessionCatalog& catalog = runner.catalog();
  const catalog::Table* table = catalog.Current()->FindTable(oid);
  if (table == nullptr || table->storage_id == 0) return Status::Ok();
  // Nobody may add a column meanwhile: the segments would lack it.
  HELIOS_TRY(catalog.LockRelation(oid, hidb::TableLockMode::kShareUpdateExclusive, table->name));
  table = catalog.Current()->FindTable(oid);
  if (table == nullptr) return Status::Ok();
  SessionState& state = runner.state();
  const auto layout = sql::BuildTableLayout(*table, catalog.MakePlannerContext());
  return state.core().long_work.Run([&] { return state.storage().MakeSegments(layout); });
}

// Without names, VACUUM and ANALYZE do whatever the role may maintain.
std::vector<Oid> MaintainedTables(QueryRunner& runner) {
  std::vector<Oid> tables;
  for (const auto& [oid, object] : runner.catalog().Current()->objects()) {
    if (object->kind() != catalog::ObjectKind::kTable) continue;
    const auto& table = static_cast<const catalog::Table&>(*object);
    if (table.table_kind == catalog::TableKind::kForeign) continue;  // Only when it is named.
    if (MayMaintain(runner.catalog(), table)) tables.push_back(oid);
  }
  return tables;
}

}  // namespace

Status RunVacuum(SessionImpl& session, const ast::VacuumStatement& statement, UtilityResult*) {
  QueryRunner& runner = session.runner();
  SessionCatalog& catalog = runner.catalog();
  const bool analyzes =
      statement.analyze_only ||
      std::any_of(statement.options.begin(), statement.options.end(), [](const auto& option) {
        return option.name == "analyze" &&
               (option.value_kind == ast::OptionValueKind::kNone || option.boolean);
      });
  for (const ast::VacuumTarget& target : statement.targets) {
    if (!analyzes && !target.columns.empty()) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("ANALYZE option must be specified when a column list is provided");
    }
    // vacuumdb names the system catalog too, which keeps no old versions.
    if (NamesSystemTable(catalog, target.relation)) continue;
    HELIOS_TRY(const catalog::Table* table, FindTableOrView(catalog, target.relation));
    for (const std::string& column : target.columns) {
      if (table->FindColumn(column) == nullptr) {
        return Error(ErrorCode::kUndefinedColumn, ErrorReason::kUnknownColumnOfTable)
            .Message("column \"{}\" of relation \"{}\" does not exist", column, table->name);
      }
    }
    if (!MayMaintain(catalog, *table)) {
      WarnOfSkipped(catalog, *table, statement.analyze_only ? "analyze" : "vacuum");
      continue;
    }
    std::vector<Oid> tables;  // With the partitions.
    for (const catalog::Table* one : catalog::PartitionTree(*catalog.Current(), *table)) {
      tables.push_back(one->oid);
    }
    for (const Oid oid : tables) {
      if (!statement.analyze_only) HELIOS_TRY(MakeSegments(runner, oid));
      if (analyzes) HELIOS_TRY(AnalyzeTable(runner, oid, target.columns));
    }
  }
  if (!statement.targets.empty()) return Status::Ok();
  // Nothing that came before in the same message or routine may be committed on the way.
  const Transaction& txn = session.state().txn();
  const bool is_alone =
      IsAlone(session) && !txn.ran_query && !txn.has_id() && txn.catalog == nullptr;
  for (const Oid table : MaintainedTables(runner)) {
    Status status = statement.analyze_only ? Status::Ok() : MakeSegments(runner, table);
    if (status.ok() && analyzes) status = AnalyzeTable(runner, table, {});
    // Dropped meanwhile: there is nothing to do.
    if (!status.ok() && !status.Is(ErrorCode::kUndefinedTable)) return status;
    // Whoever held the locks on all tables would meet others in deadlocks.
    if (!is_alone) continue;
    HELIOS_TRY(session.block().Commit());
    session.block().EnsureTransaction();
  }
  return Status::Ok();
}

}  // namespace helios::compute
