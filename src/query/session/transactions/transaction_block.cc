#include "query/session/transactions/transaction_block.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "common/base/error_reasons.h"
#include "common/catalog/objects.h"
#include "common/types/text.h"
#include "query/session/changes/change_writer.h"
#include "query/session/compute_nodes/session_coordinator.h"
#include "query/session/foreign_links.h"
#include "query/session/monitoring/statement_run.h"
#include "query/session/queries/portal_rows.h"
#include "query/session/transactions/isolation.h"
#include "query/session/transactions/savepoints.h"
#include "query/sql/parser/parser.h"

namespace helios::compute {

namespace {

Status TooLate(std::string_view message) {
  return Error(ErrorCode::kActiveSqlTransaction).Message("{}", message);
}

std::string OnOrOff(bool value) { return value ? "on" : "off"; }

// Whether cursors WITH HOLD still need the transaction for their rows.
bool MustHoldCursors(const Portals& portals) {
  return std::ranges::any_of(portals.named(), [](const auto& entry) {
    const Portal& portal = entry.second->portal();
    return portal.with_hold && !portal.is_held();
  });
}

void SetIsolation(const SessionPolicy& policy, Isolation wanted, Transaction* txn) {
  txn->keeps_read_snapshot = policy.writes_see_newest && wanted == Isolation::kRepeatableRead;
  txn->isolation = txn->keeps_read_snapshot ? Isolation::kReadCommitted : wanted;
}

// A procedure with its owner's rights may end the client's transaction. What waits for the commit
// runs with the client's rights then, and savepoints keep these.
class AsClient {
 public:
  explicit AsClient(SessionState& state) : state_(state), roles_(state.roles()) {
    const RoutineFrame* routine = state.frames().routine();
    if (routine == nullptr || !routine->acts_as_client) return;
    while (routine->outer != nullptr) routine = routine->outer;
    state.RestoreRoles({roles_.first, routine->caller_role});
    is_inside_ = true;
  }
  ~AsClient() {
    if (is_inside_) state_.RestoreRoles(roles_);
  }
  AsClient(const AsClient&) = delete;

 private:
  SessionState& state_;
  const Transaction::Roles roles_;
  bool is_inside_ = false;
};

}  // namespace

TransactionStatus TransactionBlock::status() const {
  switch (kind_) {
    case Kind::kExplicit:
    case Kind::kOpen:
      return TransactionStatus::kInTransaction;
    case Kind::kFailed:
      return TransactionStatus::kFailed;
    default:
      return TransactionStatus::kIdle;
  }
}

bool TransactionBlock::is_implicit_block() const {
  return has_several_statements_ && is_implicit() &&
         state_.policy().implicit_end == SessionPolicy::ImplicitEnd::kMessage;
}

bool TransactionBlock::UndoesOneStatement() const {
  return state_.policy().error_scope == SessionPolicy::ErrorScope::kStatement;
}

bool TransactionBlock::IsAlone() const {
  switch (kind_) {
    case Kind::kNone:
      return true;
    case Kind::kImplicit:
      // PostgreSQL counts the statements of one text as one.
      return !has_statements_ || !UndoesOneStatement();
    case Kind::kOpen:
      return !has_statements_;
    case Kind::kExplicit:
    case Kind::kFailed:
      return false;
  }
  return false;
}

bool TransactionBlock::EndsWithStatement() const {
  if (kind_ != Kind::kOpen) {
    return is_implicit() && state_.policy().implicit_end == SessionPolicy::ImplicitEnd::kStatement;
  }
  // SET and the like open nothing: the next transaction begins as they say.
  const Transaction& txn = state_.txn();
  return only_sets_ && !txn.has_id() && txn.catalog == nullptr && txn.savepoints.empty();
}

void TransactionBlock::NoteStatement(sql::ast::StatementKind kind) {
  using sql::ast::StatementKind;
  has_statements_ = true;
  // Dialects that have functions behind their SET perform it.
  only_sets_ &= kind == StatementKind::kSet || kind == StatementKind::kPerform;
}

void TransactionBlock::EnsureTransaction() {
  if (state_.has_txn()) return;
  // now() is the time at which the first statement came in.
  Start(state_.statement_start_us() > 0 ? state_.statement_start_us() : state_.NowMicros());
}

void TransactionBlock::Start(int64_t now_us) {
  Settings& settings = state_.settings();
  const RunSettings& run = settings.run();
  state_.core().coordinator->NoteBusy(state_.process_id());
  state_.set_txn(std::make_unique<Transaction>(
      state_.storage(), state_.lock_owner(), &state_.memory(), IsolationOf(run.default_isolation),
      run.default_read_only || state_.storage().is_follower(), now_us));
  SetIsolation(state_.policy(), state_.txn().isolation, &state_.txn());
  settings.in_transaction = true;
  settings.mutable_text_format().now_us = now_us;
  if (kind_ == Kind::kNone) {
    const bool stays = state_.policy().implicit_end == SessionPolicy::ImplicitEnd::kCommit;
    kind_ = stays ? Kind::kOpen : Kind::kImplicit;
  }
  state_.txn().is_block = is_explicit();
  has_statements_ = false;
  only_sets_ = true;
  // A single statement may read the setting too, as does each rollback to a savepoint in it.
  if (is_implicit_block() || run.default_read_only) TakeDefaultModes();
  const int64_t limit_ms = run.transaction_timeout_ms;
  if (limit_ms <= 0) return;
  state_.txn().deadline.emplace(state_.core().deadlines, limit_ms * 1000, [&state = state_] {
    state.Terminate(Error(ErrorCode::kTransactionTimeout)
                        .Message("terminating connection due to transaction timeout"));
  });
}

// --- modes

void TransactionBlock::TakeDefaultModes() {
  Settings& settings = state_.settings();
  if (settings.run().modes_are_default) return;
  for (const char* mode :
       {"transaction_isolation", "transaction_read_only", "transaction_deferrable"}) {
    settings.SetInternal(mode, settings.Raw(std::string("default_") + mode), true);
  }
  state_.txn().deferrable = settings.Bool("transaction_deferrable");
}

Status TransactionBlock::Begin(sql::ast::TransactionModes modes) {
  // What was set for this transaction alone.
  const sql::ast::TransactionModes next = std::exchange(next_modes_, {});
  if (modes.isolation == sql::ast::IsolationLevel::kUnspecified) modes.isolation = next.isolation;
  if (modes.read_only == sql::ast::Choice::kUnspecified) modes.read_only = next.read_only;
  if (kind_ == Kind::kExplicit) {
    state_.SendNotice(Notice::Severity::kWarning, "25001",
                      "there is already a transaction in progress");
    return ApplyModes(modes);
  }
  EnsureTransaction();
  if (!is_implicit_block()) TakeDefaultModes();
  kind_ = Kind::kExplicit;
  state_.txn().is_block = true;
  return ApplyModes(modes);
}

Status TransactionBlock::ApplyModes(const sql::ast::TransactionModes& modes) {
  using sql::ast::Choice;
  if (modes.isolation != sql::ast::IsolationLevel::kUnspecified) {
    HELIOS_TRY(ApplyIsolation(modes.isolation));
  }
  if (modes.read_only != Choice::kUnspecified) {
    HELIOS_TRY(ApplyReadOnly(modes.read_only == Choice::kYes));
  }
  if (modes.deferrable != Choice::kUnspecified) {
    HELIOS_TRY(ApplyDeferrable(modes.deferrable == Choice::kYes));
  }
  return Status::Ok();
}

bool TransactionBlock::IsMode(std::string_view setting) {
  return setting == "transaction_isolation" || setting == "transaction_read_only" ||
         setting == "transaction_deferrable";
}

Status TransactionBlock::SetMode(const std::string& setting, std::string_view value) {
  HELIOS_CHECK(IsMode(setting));
  HELIOS_TRY(const std::string canonical, state_.settings().Canonical(setting, value));
  sql::ast::TransactionModes modes;
  if (setting == "transaction_isolation") {
    modes.isolation = IsolationLevelOf(canonical);
  } else {
    sql::ast::Choice& choice =
        setting == "transaction_read_only" ? modes.read_only : modes.deferrable;
    choice = canonical == "on" ? sql::ast::Choice::kYes : sql::ast::Choice::kNo;
  }
  return ApplyModes(modes);
}

Status TransactionBlock::ApplyIsolation(sql::ast::IsolationLevel level) {
  Transaction& txn = state_.txn();
  const std::string_view name = IsolationName(level);
  const Isolation wanted = IsolationOf(name);
  const Isolation present = txn.keeps_read_snapshot ? Isolation::kRepeatableRead : txn.isolation;
  if (wanted != present && txn.ran_query) {
    return TooLate("SET TRANSACTION ISOLATION LEVEL must be called before any query");
  }
  if (wanted != present && !txn.savepoints.empty()) {
    return TooLate("SET TRANSACTION ISOLATION LEVEL must not be called in a subtransaction");
  }
  // Its snapshots may show what no order of the leader's transactions explains.
  if (wanted == Isolation::kSerializable && state_.storage().is_follower()) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("cannot use serializable mode in a hot standby")
        .Hint("You can use REPEATABLE READ instead.");
  }
  SetIsolation(state_.policy(), wanted, &txn);
  state_.settings().SetInternal("transaction_isolation", std::string(name), true);
  return Status::Ok();
}

Status TransactionBlock::ApplyReadOnly(bool read_only) {
  Transaction& txn = state_.txn();
  if (!read_only && state_.storage().is_follower()) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("cannot set transaction read-write mode during recovery");
  }
  if (!read_only && txn.read_only && !txn.savepoints.empty()) {
    return TooLate("cannot set transaction read-write mode inside a read-only transaction");
  }
  if (!read_only && txn.read_only && txn.ran_query) {
    return TooLate("transaction read-write mode must be set before any query");
  }
  txn.read_only = read_only;
  state_.settings().SetInternal("transaction_read_only", OnOrOff(read_only), true);
  return Status::Ok();
}

Status TransactionBlock::ApplyDeferrable(bool deferrable) {
  Transaction& txn = state_.txn();
  if (!txn.savepoints.empty()) {
    return TooLate("SET TRANSACTION [NOT] DEFERRABLE cannot be called within a subtransaction");
  }
  if (txn.ran_query) {
    return TooLate("SET TRANSACTION [NOT] DEFERRABLE must be called before any query");
  }
  txn.deferrable = deferrable;
  state_.settings().SetInternal("transaction_deferrable", OnOrOff(deferrable), true);
  return Status::Ok();
}

sql::ast::TransactionModes TransactionBlock::Modes() {
  using sql::ast::Choice;
  const Transaction& txn = state_.txn();
  return {.isolation = IsolationLevelOf(state_.settings().Raw("transaction_isolation")),
          .read_only = txn.read_only ? Choice::kYes : Choice::kNo,
          .deferrable = txn.deferrable ? Choice::kYes : Choice::kNo};
}

// --- ends

Status TransactionBlock::End(bool commit, bool chain) {
  if (!is_explicit()) {
    if (chain) {
      return Error(ErrorCode::kNoActiveSqlTransaction)
          .Message("{} AND CHAIN can only be used in transaction blocks",
                   commit ? "COMMIT" : "ROLLBACK");
    }
    state_.SendNotice(Notice::Severity::kWarning, "25P01", "there is no transaction in progress");
    // Between the statements of one simple query it ends what they have done so far.
    if (commit) return Commit();
    if (state_.has_txn()) Rollback();
    return Status::Ok();
  }
  sql::ast::TransactionModes modes;
  if (chain) modes = Modes();
  if (commit) {
    HELIOS_TRY(Commit());
  } else {
    Rollback();
  }
  return chain ? Begin(modes) : Status::Ok();
}

Status TransactionBlock::EndInProcedure(bool commit, bool chain) {
  const sql::ast::TransactionModes modes = chain ? Modes() : sql::ast::TransactionModes();
  if (commit) {
    HELIOS_TRY(Commit());
  } else {
    Rollback();
  }
  Start(state_.NowMicros());
  HELIOS_TRY(ApplyModes(modes));
  return catalog_.Rebase();
}

Status TransactionBlock::Commit() {
  if (!state_.has_txn()) {
    kind_ = Kind::kNone;
    return Status::Ok();
  }
  const TraceSpan span(state_, "commit");
  const AsClient client(state_);
  std::unique_ptr<NotifyingCommit> notifying;
  const Result<Timestamp> committed = CommitWrites(&notifying);
  if (!committed.ok()) {
    // If it has taken place all the same, others use the tables that it has made.
    if (committed.status().Is(ErrorCode::kStatementCompletionUnknown)) {
      state_.txn().new_places.Keep();
      if (notifying != nullptr) notifying->Doubt();
    }
    Status status = state_.cancellation().Explain(committed.status());
    Rollback();
    return status;
  }
  Transaction& txn = state_.txn();
  txn.MarkFinished();
  if (!txn.listens.empty()) state_.inbox().Apply(txn.listens);
  if (txn.role_change.has_value()) state_.RestoreRoles(txn.role_change->lasting);
  portals_.CloseAtCommit();
  state_.settings().Commit();
  Finish();
  state_.counts().commits.fetch_add(1, std::memory_order_relaxed);
  if (notifying != nullptr) notifying->Deliver(*committed);
  return Status::Ok();
}

Result<Timestamp> TransactionBlock::CommitWrites(std::unique_ptr<NotifyingCommit>* notifying) {
  Transaction& txn = state_.txn();
  // Functions in the queries of cursors may write what is to be checked, and make more cursors.
  while (true) {
    if (!txn.deferred.empty()) {
      HELIOS_TRY(exec::ExecutionContext context, runner_.MakeExecutionContext({}));
      HELIOS_TRY(txn.deferred.Run(std::move(context), /*all=*/true));
    }
    if (!MustHoldCursors(portals_)) break;
    HELIOS_TRY(portals_.HoldCursors(
        [this](Portal& cursor) { return KeepRows(runner_, cursor, UINT64_MAX); }));
  }
  HELIOS_TRY(EndTemporaryTables());
  SessionCoordinator& coordinator = *state_.core().coordinator;
  // Others may have the session's advisory locks by now, and its snapshot may be collected.
  HELIOS_TRY(coordinator.CheckLease());
  if (!txn.notifies.empty()) {
    std::vector<Notification> notifications;
    for (const PendingNotify& notify : txn.notifies) {
      notifications.push_back({state_.process_id(), notify.channel, notify.payload});
    }
    HELIOS_TRY(*notifying,
               coordinator.BeginNotifying(state_.database_oid(), std::move(notifications)));
  }
  // First, since a server that refuses can still keep this transaction from committing.
  if (ForeignLinks* const links = state_.foreign_links()) HELIOS_TRY(links->Commit());
  if (!txn.has_id() && txn.catalog == nullptr) return Timestamp{0};
  HELIOS_TRY(runner_.changes().Seal());
  hidb::CommitRequest request;
  request.txn = txn.id();
  request.writes = &txn.writes();
  request.dropped_spaces = txn.dropped_spaces;
  request.dropped_columns = txn.dropped_columns;
  if (txn.has_snapshot()) {
    request.reads = txn.reads();
    request.snapshot = txn.snapshot_timestamp();
  }
  request.durable = state_.settings().run().durable_commit;
  request.base_catalog_version = state_.storage().CatalogVersion();
  return catalog_.Commit(std::move(request));
}

namespace {

// Rows that point to rows which go at the commit must go too.
Status CheckKeysOfEmptied(const catalog::Snapshot& snapshot, const catalog::Table& emptied) {
  for (const Oid oid : emptied.referenced_by) {
    const catalog::Table* const child = snapshot.FindTable(oid);
    if (child == nullptr || child->on_commit == emptied.on_commit) continue;
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("unsupported ON COMMIT and foreign key combination")
        .Detail("Table \"{}\" references \"{}\", but they do not have the same ON COMMIT setting.",
                child->name, emptied.name);
  }
  return Status::Ok();
}

// Deletes the rows of all tables in one statement, at whose end no foreign key misses any.
std::string DeletionOf(const std::string& schema, const std::vector<std::string>& tables) {
  std::string text;
  for (size_t i = 0; i < tables.size(); ++i) {
    const std::string one =
        fmt::format("DELETE FROM {}.{}", QuoteIdentifier(schema), QuoteIdentifier(tables[i]));
    const bool is_last = i + 1 == tables.size();
    text += is_last ? (i == 0 ? "" : " ") + one
                    : fmt::format("{} t{} AS ({})", i == 0 ? "WITH" : ",", i, one);
  }
  return text;
}

}  // namespace

Status TransactionBlock::EndTemporaryTables() {
  const Oid schema = catalog_.temporary_schema();
  if (schema == kInvalidOid) return Status::Ok();
  std::vector<std::string> emptied;
  std::vector<Oid> dropped;
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog_.Current();
  for (const catalog::Object* object : snapshot->ObjectsIn(schema)) {
    if (object->kind() != catalog::ObjectKind::kTable) continue;
    const auto& table = static_cast<const catalog::Table&>(*object);
    if (table.on_commit == catalog::Table::OnCommit::kDrop) dropped.push_back(table.oid);
    if (table.on_commit != catalog::Table::OnCommit::kDelete) continue;
    HELIOS_TRY(CheckKeysOfEmptied(*snapshot, table));
    emptied.push_back(table.name);
  }
  if (!emptied.empty()) {
    HELIOS_TRY(const std::vector<sql::RawStatement> parsed,
               sql::Parse(DeletionOf(snapshot->FindSchema(schema)->name, emptied)));
    HELIOS_TRY(runner_.RunStatement(*parsed[0].statement));
  }
  return dropped.empty() ? Status::Ok() : state_.core().schemas.DropTables(runner_, dropped);
}

void TransactionBlock::Rollback() {
  const AsClient client(state_);
  // Executions hold the transaction's writes and snapshot: they go first.
  portals_.CloseAtRollback();
  if (state_.has_txn() && state_.txn().role_change.has_value()) {
    state_.RestoreRoles(state_.txn().role_change->before);
  }
  state_.settings().Rollback();
  Finish();
  catalog_.ForgetLookup();
  state_.counts().rollbacks.fetch_add(1, std::memory_order_relaxed);
}

void TransactionBlock::Finish() {
  if (ForeignLinks* const links = state_.foreign_links()) links->Rollback();
  state_.set_txn(nullptr);
  state_.core().coordinator->ReleaseTransactionTo(state_.process_id(), 0);
  if (!catalog_.HasTemporaryRows()) state_.core().coordinator->NoteIdle(state_.process_id());
  kind_ = Kind::kNone;
  state_.settings().in_transaction = false;
}

void TransactionBlock::FailStatement(const Status& error) {
  const bool must_begin_again =
      error.Is(ErrorCode::kDeadlockDetected) || error.Is(ErrorCode::kSerializationFailure);
  if (must_begin_again && UndoesOneStatement() && state_.has_txn()) return Rollback();
  FailStatement();
}

void TransactionBlock::FailStatement() {
  if (!state_.has_txn()) {
    kind_ = Kind::kNone;
    return;
  }
  if (UndoesStatements()) return;
  if (UndoesOneStatement() || !is_explicit()) return Rollback();
  kind_ = Kind::kFailed;
  // Nothing goes but a return to the newest savepoint, or to before the block.
  Transaction& txn = state_.txn();
  const bool has_savepoint = !txn.savepoints.empty();
  portals_.FailSince(has_savepoint ? txn.savepoints.back().first_command : 0);
  txn.ReleaseFailed();
  if (ForeignLinks* const links = state_.foreign_links()) {
    has_savepoint ? links->RollbackToSavepoint(txn.savepoints.size() - 1) : links->Rollback();
  }
  state_.core().coordinator->ReleaseTransactionTo(
      state_.process_id(), has_savepoint ? txn.savepoints.back().advisory_lock_mark : 0);
}

// --- savepoints

void TransactionBlock::AddSavepoint(std::string name) {
  const AsClient client(state_);
  compute::AddSavepoint(state_, std::move(name));
}

Result<size_t> TransactionBlock::FindSavepoint(const std::string& name) {
  const std::optional<size_t> index = state_.txn().FindSavepoint(name);
  if (index.has_value()) return *index;
  return Error(ErrorCode::kInvalidSavepoint, ErrorReason::kUnknownSavepoint)
      .Message("savepoint \"{}\" does not exist", name);
}

Status TransactionBlock::ReleaseSavepoint(const std::string& name) {
  HELIOS_TRY(const size_t index, FindSavepoint(name));
  compute::ReleaseSavepoint(state_, index);
  return Status::Ok();
}

Status TransactionBlock::RollbackToSavepoint(const std::string& name) {
  HELIOS_TRY(const size_t index, FindSavepoint(name));
  const AsClient client(state_);
  compute::RollbackToSavepoint(state_, portals_, index, /*keeps_locks=*/false);
  kind_ = Kind::kExplicit;
  return Status::Ok();
}

}  // namespace helios::compute
