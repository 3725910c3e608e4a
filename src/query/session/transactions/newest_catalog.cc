#include "query/session/transactions/newest_catalog.h"

#include <algorithm>

#include "common/base/canceled.h"
#include "query/session/transactions/savepoints.h"
#include "query/sql/ast/alter.h"

namespace helios::compute {

namespace {

namespace ast = sql::ast;
using ast::StatementKind;

// Each further run holds the locks of those before it, so that a third one is rare.
constexpr int kRunsMax = 10;

// Statements that commit on their way are not among them: nobody could take that back.
bool MayBeginAnew(const ast::Statement& statement) {
  switch (statement.kind) {
    case StatementKind::kAlterTable:
      return std::ranges::none_of(
          ast::As<ast::AlterTableStatement>(statement).commands,
          [](const ast::AlterCommand& command) { return command.concurrently; });
    case StatementKind::kDrop:
      return !ast::As<ast::DropStatement>(statement).concurrently;
    case StatementKind::kAlterDomain:
    case StatementKind::kAlterEnum:
    case StatementKind::kAlterFunction:
    case StatementKind::kAlterObjectSchema:
    case StatementKind::kAlterOwner:
    case StatementKind::kAlterSequence:
    case StatementKind::kComment:
    case StatementKind::kCreatePolicy:
    case StatementKind::kCreateTable:
    case StatementKind::kCreateTrigger:
    case StatementKind::kCreateView:

    case StatementKind::kDropOwned:
    case StatementKind::kGrant:
    case StatementKind::kReassignOwned:
    case StatementKind::kRename:
      return true;
    default:
      return false;
  }
}

bool Drops(const ast::Statement& statement) {
  return statement.kind == StatementKind::kDrop || statement.kind == StatementKind::kDropOwned;
}

uint64_t CommittedVersion(SessionState& state) {
  const std::shared_ptr<const catalog::Snapshot> committed =
      state.core().catalog.Current(state.database_oid());
  return committed == nullptr ? 0 : committed->version();
}

// What an outdated look at the catalog ends in.
bool MayComeOfOthers(const Status& status) {
  return status.Is(ErrorCode::kSerializationFailure) || status.Is(ErrorCode::kUndefinedTable);
}

}  // namespace

Status RunOnNewestCatalog(SessionCatalog& catalog, Portals& portals,
                          const ast::Statement& statement, const std::function<Status()>& run) {
  if (!MayBeginAnew(statement)) return run();
  SessionState& state = catalog.state();
  SubTransaction attempt(state, portals);
  SessionState::NoticeScope notices(state);
  for (int count = 1;; ++count) {
    const uint64_t version = CommittedVersion(state);
    Status status = run();
    if (status.ok()) status = catalog.Rebase();
    const bool met_others = CommittedVersion(state) != version && count < kRunsMax;
    // An object that came meanwhile may need one that goes, and must go with it or keep it.
    const bool is_outdated = status.ok() ? Drops(statement) : MayComeOfOthers(status);
    if (!met_others || !is_outdated) {
      if (status.ok()) attempt.Release();
      return status;
    }
    attempt.Undo(/*keeps_locks=*/true);
    notices.Forget();
    if (state.canceled().load()) return Canceled();
    HELIOS_TRY(catalog.Rebase());
  }
}

}  // namespace helios::compute
