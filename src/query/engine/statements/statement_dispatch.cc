// From a statement that is not planned to its handler.

#include "common/base/error_reasons.h"
#include "query/ddl/databases/databases.h"
#include "query/ddl/databases/extension_scripts.h"
#include "query/ddl/foreign_data/foreign_data.h"
#include "query/ddl/handlers.h"
#include "query/ddl/objects/replace.h"
#include "query/ddl/privileges/policies.h"
#include "query/ddl/replication/publications.h"
#include "query/ddl/replication/subscriptions.h"
#include "query/ddl/routines/aggregates.h"
#include "query/ddl/routines/operators.h"
#include "query/ddl/tables/cluster.h"
#include "query/ddl/tables/statistics_objects.h"
#include "query/ddl/triggers/event_triggers.h"
#include "query/ddl/triggers/rules.h"
#include "query/ddl/types/casts.h"
#include "query/ddl/types/collations.h"
#include "query/ddl/types/text_search.h"
#include "query/engine/events/statement_events.h"
#include "query/engine/foreign/import_schema.h"
#include "query/engine/session_impl.h"
#include "query/engine/statements/handlers.h"
#include "query/session/access/predefined_roles.h"
#include "query/session/statement_names.h"
#include "query/sql/ast/util.h"

namespace helios::compute {

namespace {

using ast::StatementKind;

// Statements that may run in a read-only transaction.
bool IsAllowedReadOnly(const ast::Statement& statement) {
  switch (statement.kind) {
    case StatementKind::kTransaction:
    case StatementKind::kSet:
    case StatementKind::kPerform:  // What they run is looked at for itself.
    case StatementKind::kSeries:
    case StatementKind::kDerived:
    case StatementKind::kShow:
    case StatementKind::kPrepare:
    case StatementKind::kExecute:
    case StatementKind::kDeallocate:
    case StatementKind::kDeclareCursor:
    case StatementKind::kFetch:
    case StatementKind::kCloseCursor:
    case StatementKind::kListen:
    case StatementKind::kUnlisten:
    case StatementKind::kNotify:
    case StatementKind::kExplain:
    case StatementKind::kDiscard:
    case StatementKind::kLock:
    case StatementKind::kSetConstraints:
    case StatementKind::kCheckpoint:
    case StatementKind::kCall:  // As kPerform.
    case StatementKind::kDo:
      return true;
    case StatementKind::kCopy:
      return !ast::As<ast::CopyStatement>(statement).from;
    default:
      return false;
  }
}

bool MayDefineReadOnly(SessionState& state, const ast::Statement& statement) {
  if (!state.policy().readers_define_temporary_tables || state.storage().is_follower())
    return false;
  const auto is_temporary = [](const ast::RelationName& table) {
    return table.persistence == ast::Persistence::kTemporary || table.schema.starts_with("pg_temp");
  };
  if (const auto* create = ast::TryAs<ast::CreateTableStatement>(&statement)) {
    return is_temporary(create->relation);
  }
  if (const auto* alter = ast::TryAs<ast::AlterTableStatement>(&statement)) {
    return is_temporary(alter->relation);
  }
  const auto* const drop = ast::TryAs<ast::DropStatement>(&statement);
  return drop != nullptr && drop->object_type == ast::ObjectType::kTable &&
         std::ranges::all_of(drop->objects, [](const ast::ObjectName& table) {
           return table.names.size() == 2 && table.names[0].starts_with("pg_temp");
         });
}

// COMMIT PREPARED and ROLLBACK PREPARED.
bool EndsPrepared(const ast::Statement& statement) {
  const auto* const transaction = ast::TryAs<ast::TransactionStatement>(&statement);
  return transaction != nullptr &&
         (transaction->transaction == ast::TransactionKind::kCommitPrepared ||
          transaction->transaction == ast::TransactionKind::kRollbackPrepared);
}

// Statements that a follower refuses, beside those that write. Notifications do not travel between
// members: who listens here would wait for ever. Statistics and prepared transactions are the
// leader's.
bool NeedsLeader(const ast::Statement& statement) {
  switch (statement.kind) {
    case StatementKind::kListen:
    case StatementKind::kNotify:
    case StatementKind::kVacuum:
      return true;
    case StatementKind::kTransaction:
      return EndsPrepared(statement) || ast::As<ast::TransactionStatement>(statement).transaction ==
                                            ast::TransactionKind::kPrepare;
    default:
      return false;
  }
}

// Statements that PostgreSQL refuses inside a transaction block (25001).
bool NeedsNoBlock(const ast::Statement& statement) {
  switch (statement.kind) {
    case StatementKind::kTransaction:
      return EndsPrepared(statement);
    case StatementKind::kCreateDatabase:
    case StatementKind::kDropDatabase:
    case StatementKind::kAlterSystem:
      return true;
    case StatementKind::kVacuum:
      return !ast::As<ast::VacuumStatement>(statement).analyze_only;
    case StatementKind::kCreateIndex:
      return ast::As<ast::CreateIndexStatement>(statement).concurrently;
    case StatementKind::kDiscard:
      return ast::As<ast::DiscardStatement>(statement).target == ast::DiscardTarget::kAll;
    default:
      return false;
  }
}

// Whether the statement would commit what others in the same message have done, or commit without
// them.
bool CommitsOthers(const ast::Statement& statement, const Transaction& txn) {
  if (statement.kind != StatementKind::kCreateDatabase &&
      statement.kind != StatementKind::kDropDatabase && !EndsPrepared(statement)) {
    return false;
  }
  return txn.ran_query || txn.has_id() || txn.catalog != nullptr;
}

Status NotSupported(const ast::Statement& statement) {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("{} is not supported", StatementName(statement));
}

// What a statement would change of the session for good, as PostgreSQL calls it; empty: nothing.
std::string_view ChangeOfSession(const ast::Statement& statement) {
  switch (statement.kind) {
    case StatementKind::kPrepare:
      return "PREPARE";
    case StatementKind::kDeallocate:
      return "DEALLOCATE";
    case StatementKind::kListen:
      return "LISTEN";
    case StatementKind::kUnlisten:
      return "UNLISTEN";
    case StatementKind::kDiscard:
      return "DISCARD";
    case StatementKind::kCloseCursor:
      return "CLOSE";
    default:
      return "";
  }
}

// 42501 for what nobody may do whose functions are met by the way (ActingAs).
Status CheckInBounds(const ast::Statement& statement, const SessionState& state) {
  if (!state.bounds().keeps_session || ChangeOfSession(statement).empty()) return Status::Ok();
  return Error(ErrorCode::kInsufficientPrivilege)
      .Message("cannot execute {} within security-restricted operation",
               ChangeOfSession(statement));
}

// What a routine may not run: its own statement, and the transaction around it, must go on. One
// that is not volatile runs queries alone.
Status CheckInRoutine(const ast::Statement& statement, const RoutineFrame& routine) {
  if (routine.acts_as_client) return Status::Ok();
  const auto* const series = ast::TryAs<ast::SeriesStatement>(&statement);
  if (series != nullptr && series->commits) {
    return Error(ErrorCode::kInvalidTransactionTermination)
        .Message("Explicit or implicit commit is not allowed in stored function or trigger.");
  }
  if (statement.kind == StatementKind::kTransaction) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("{} is not allowed in a function", StatementName(statement));
  }
  if (routine.is_read_only) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("{} is not allowed in a non-volatile function", StatementName(statement));
  }
  return Status::Ok();
}

// As PostgreSQL calls what it refuses.
std::string NameOutsideBlocks(const ast::Statement& statement) {
  const bool is_index = statement.kind == StatementKind::kCreateIndex;
  return std::string(StatementName(statement)) + (is_index ? " CONCURRENTLY" : "");
}

Status RunRename(QueryRunner& runner, const ast::RenameStatement& statement,
                 UtilityResult* result) {
  return statement.replace == ast::RenameStatement::Replace::kNo
             ? compute::RunRename(runner.catalog(), statement, result)
             : ReplaceRelation(runner, statement);
}

// Every commit is durable already; the right is asked all the same.
Status RunCheckpoint(SessionCatalog& catalog) {
  if (HasPredefinedRole(*catalog.Current(), catalog.role(), kPgCheckpoint)) return Status::Ok();
  return Error(ErrorCode::kInsufficientPrivilege)
      .Message("must be superuser or have privileges of pg_checkpoint to do CHECKPOINT");
}

}  // namespace

Result<UtilityResult> SessionImpl::RunUtility(  // NOLINT(readability-function-size): a list.
    const ast::Statement& statement, Portal& portal, ResultSink& sink) {
  if (state_.has_txn() && state_.txn().read_only && !IsAllowedReadOnly(statement) &&
      !MayDefineReadOnly(state_, statement)) {
    return Error(ErrorCode::kReadOnlySqlTransaction)
        .Message("cannot execute {} in a read-only transaction", StatementName(statement));
  }
  if (state_.storage().is_follower() && NeedsLeader(statement)) {
    return Error(ErrorCode::kReadOnlySqlTransaction, ErrorReason::kServerIsReadOnly)
        .Message("cannot execute {} during recovery", StatementName(statement));
  }
  if (const RoutineFrame* const routine = state_.frames().routine()) {
    HELIOS_TRY(CheckInRoutine(statement, *routine));
    HELIOS_TRY(CheckInBounds(statement, state_));
    if (!IsAllowedReadOnly(statement) && statement.kind != StatementKind::kCopy) {
      HELIOS_TRY(RequireNoRewrite(state_));
    }
  }
  if (NeedsNoBlock(statement)) {
    HELIOS_TRY(RequireNoBlock(*this, NameOutsideBlocks(statement)));
    if (state_.has_txn() && CommitsOthers(statement, state_.txn())) {
      return Error(ErrorCode::kActiveSqlTransaction)
          .Message("{} cannot run inside a transaction block", NameOutsideBlocks(statement));
    }
  }
  StatementEvents events(*this, statement);
  HELIOS_TRY(events.Begin());
  UtilityResult result;
  result.facts.kind = statement.kind;
  result.facts.name = StatementName(statement);
  const std::string& text = portal.prepared->text;
  switch (statement.kind) {
#define HELIOS_RUN(part, name, ...)                                                            \
  case StatementKind::k##name:                                                                 \
    HELIOS_TRY(                                                                                \
        Run##name(part, ast::As<ast::name##Statement>(statement) __VA_OPT__(, ) __VA_ARGS__)); \
    break;
    case StatementKind::kSelect:  // Only with INTO; others are planned.
      HELIOS_TRY(RunSelectInto(runner_, ast::As<ast::SelectStatement>(statement), portal, &result));
      break;
      HELIOS_RUN(*this, Transaction, &result)
      HELIOS_RUN(*this, Set, &result)
      HELIOS_RUN(runner_, Perform, portal, &result)
      HELIOS_RUN(*this, Series, portal, sink, &result)
      HELIOS_RUN(*this, Derived, sink)
      HELIOS_RUN(*this, Show, &result)
      HELIOS_RUN(*this, Prepare, text)
      HELIOS_RUN(*this, Execute, sink, &result)
      HELIOS_RUN(*this, Deallocate, &result)
      HELIOS_RUN(*this, DeclareCursor, portal)
      HELIOS_RUN(*this, Fetch, &result)
      HELIOS_RUN(portals_, CloseCursor)
      HELIOS_RUN(catalog_, CreateStatistics)
      HELIOS_RUN(catalog_, AlterStatistics)
      HELIOS_RUN(catalog_, Publication)
      HELIOS_RUN(catalog_, TextSearch)
      HELIOS_RUN(runner_, AlterSystem)
      HELIOS_RUN(catalog_, CreateRule)
      HELIOS_RUN(catalog_, Listen)
      HELIOS_RUN(catalog_, Notify)
      HELIOS_RUN(catalog_, Unlisten)
      HELIOS_RUN(*this, Explain, portal, &result)
      HELIOS_RUN(*this, Discard, &result)
      HELIOS_RUN(*this, Lock)
      HELIOS_RUN(*this, SetConstraints)
      HELIOS_RUN(*this, Vacuum, &result)
      HELIOS_RUN(runner_, Copy, sink, &result)
      HELIOS_RUN(runner_, CreateTable)
      HELIOS_RUN(*this, CreateTableAs, portal, &result)
      HELIOS_RUN(*this, AlterTable, &result)
      HELIOS_RUN(*this, CreateIndex)
      HELIOS_RUN(*this, Reindex)
      HELIOS_RUN(*this, Cluster)
      HELIOS_RUN(catalog_, CreateSequence)
      HELIOS_RUN(catalog_, AlterSequence)
      HELIOS_RUN(catalog_, CreateView)
      HELIOS_RUN(runner_, RefreshView)
      HELIOS_RUN(*this, CreateSchema, sink)
      HELIOS_RUN(catalog_, AlterSchema)
      HELIOS_RUN(catalog_, CreateType)
      HELIOS_RUN(catalog_, AlterEnum)
      HELIOS_RUN(catalog_, CreateDomain)
      HELIOS_RUN(runner_, AlterDomain)
      HELIOS_RUN(*this, Drop, &result)
      HELIOS_RUN(runner_, Rename, &result)
      HELIOS_RUN(catalog_, AlterOwner, &result)
      HELIOS_RUN(catalog_, AlterObjectSchema, &result)
      HELIOS_RUN(catalog_, Comment)
      HELIOS_RUN(runner_, Truncate)
      HELIOS_RUN(catalog_, CreateRole)
      HELIOS_RUN(catalog_, AlterRole)
      HELIOS_RUN(runner_, AlterSetting)
      HELIOS_RUN(catalog_, DropRole)
      HELIOS_RUN(catalog_, Grant, &result)
      HELIOS_RUN(catalog_, AlterDefaultPrivileges)
      HELIOS_RUN(catalog_, GrantRole, &result)
      HELIOS_RUN(catalog_, ReassignOwned)
      HELIOS_RUN(runner_, DropOwned)
      HELIOS_RUN(*this, CreateDatabase)
      HELIOS_RUN(catalog_, AlterDatabase)
      HELIOS_RUN(*this, DropDatabase)
      HELIOS_RUN(*this, CreateExtension, sink)
      HELIOS_RUN(*this, AlterExtension, sink)
      HELIOS_RUN(catalog_, ForeignData)
      HELIOS_RUN(runner_, ImportForeignSchema)
      HELIOS_RUN(*this, CreateFunction)
      HELIOS_RUN(*this, AlterFunction)
      HELIOS_RUN(catalog_, CreateTrigger)
      HELIOS_RUN(catalog_, CreatePolicy)
      HELIOS_RUN(catalog_, CreateCast)
      HELIOS_RUN(catalog_, CreateCollation)
      HELIOS_RUN(catalog_, CreateEventTrigger)
      HELIOS_RUN(*this, Subscription)
      HELIOS_RUN(catalog_, CreateOperator)
      HELIOS_RUN(catalog_, CreateAggregate)
      HELIOS_RUN(*this, Call, portal, sink, &result)
      HELIOS_RUN(*this, Do)
#undef HELIOS_RUN
    case StatementKind::kCheckpoint:
      HELIOS_TRY(RunCheckpoint(catalog_));
      break;
    default:
      return NotSupported(statement);
  }
  HELIOS_TRY(events.End());
  return result;
}

}  // namespace helios::compute
