#include "dialect/oracle/procedural/internal/transaction.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "dialect/common/parser/server_query.h"
#include "dialect/oracle/procedural/internal/rows.h"
#include "query/session/program_support.h"
#include "query/sql/ast/util.h"
#include "query/sql/deparse/deparse.h"

namespace helios::oracle {

namespace ast = sql::ast;

constexpr char kRolledBack[] = "\nORA-02091: transaction rolled back";

bool Transaction::IsIdle() const {
  return session_.transaction_status() == compute::TransactionStatus::kIdle;
}

bool Transaction::is_open() const { return is_pinned_ || compute::HasWritten(session_); }

void Transaction::HoldCursors() {
  while (!reading_.empty()) (*reading_.begin())->Hold();
}

Status Transaction::Finish(bool commits) {
  const bool was_open = !IsIdle();
  HoldCursors();
  Status status;
  if (!IsIdle()) {
    OutputSink sink(output_);
    status = session_.ExecuteSimple(commits ? "COMMIT" : "ROLLBACK", sink);
  } else if (was_open && commits) {
    status = Error(ErrorCode::kSerializationFailure)
                 .Message("a cursor has failed, and the transaction has been rolled back");
  }
  if (!status.ok()) return NoteError(std::move(status));
  is_pinned_ = false;
  savepoints_.clear();
  if (commits) changes_.clear();
  return RepeatChanges();
}

Status Transaction::Commit() { return is_open() ? Finish(/*commits=*/true) : Status::Ok(); }

Status Transaction::Rollback() { return is_open() ? Finish(/*commits=*/false) : Status::Ok(); }

Status Transaction::Settle() {
  if (IsIdle() || is_open()) return Status::Ok();
  // There a query begins a transaction too, whose snapshot the next one reads.
  is_pinned_ = session_.GetSetting("default_transaction_isolation") != "read committed";
  return is_pinned_ || !reading_.empty() ? Status::Ok() : Finish(/*commits=*/true);
}

Status Transaction::NoteError(Status error) {
  OutputSink sink(output_);
  if (session_.transaction_status() == compute::TransactionStatus::kFailed) {
    const Status ended = session_.ExecuteSimple("ROLLBACK", sink);
    if (!ended.ok()) session_.LogError(ended, "ROLLBACK");
  }
  if (!IsIdle()) return error;
  savepoints_.clear();
  const bool is_in_doubt = error.Is(ErrorCode::kStatementCompletionUnknown);
  if (std::exchange(is_pinned_, false) && !is_in_doubt) {
    error.mutable_info().context += kRolledBack;
  }
  // They have worked before. If they fail now, the session is ending.
  if (const Status status = RepeatChanges(); !status.ok()) session_.LogError(status, "");
  return error;
}

Status Transaction::Run(ast::StatementPtr statement, std::string_view text) {
  const auto run = [&]() -> Status {
    HELIOS_TRY(const compute::PreparedPtr prepared,
               session_.Prepare(std::move(statement), std::string(text), {}));
    compute::PortalPtr portal;
    HELIOS_TRY(session_.Bind(prepared, {}, &portal));
    OutputSink sink(output_);
    return session_.Execute(*portal, 0, sink).status();
  };
  Status status = run();
  return status.ok() ? status : NoteError(std::move(status));
}

Status Transaction::RunOnSavepoint(ast::TransactionKind kind, const std::string& name) {
  auto statement = std::make_unique<ast::TransactionStatement>();
  statement->transaction = kind;
  statement->name = name;
  const std::string text = sql::Deparse(*statement);
  HELIOS_TRY(Run(std::move(statement), text));
  if (kind == ast::TransactionKind::kSavepoint) savepoints_.push_back({name, ++savepoint_count_});
  return Status::Ok();
}

Status Transaction::RollbackTo(const std::string& name) {
  HoldCursors();
  HELIOS_TRY(RunOnSavepoint(ast::TransactionKind::kRollbackTo, name));
  while (!savepoints_.empty() && savepoints_.back().name != name) savepoints_.pop_back();
  return RepeatChanges();
}

Status Transaction::Control(const ast::Statement& statement, std::string_view text) {
  using enum ast::TransactionKind;
  const auto* const control = ast::TryAs<ast::TransactionStatement>(&statement);
  const ast::TransactionKind kind = control == nullptr ? kBegin : control->transaction;
  if (kind == kCommit) return Commit();
  if (kind == kRollback) return Rollback();
  if (kind == kRollbackTo) return RollbackTo(control->name);
  if (kind == kSavepoint) {
    HELIOS_TRY(RunOnSavepoint(kind, control->name));
  } else {
    // SET TRANSACTION must be the first statement, and queries do not count.
    if (!is_open() && !IsIdle()) HELIOS_TRY(Finish(/*commits=*/true));
    // The session would end a transaction at once that has only a SET.
    if (IsIdle()) HELIOS_TRY(Run(std::make_unique<ast::TransactionStatement>(), "BEGIN"));
    HELIOS_TRY(Run(ast::Clone(statement), text));
  }
  is_pinned_ = true;
  return Status::Ok();
}

Status Transaction::ChangeSession(const ast::Statement& statement, std::string_view text) {
  constexpr size_t kChangeCountMax = 1000;
  const bool was_idle = IsIdle();
  if (changes_.size() == kChangeCountMax) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("a transaction has changed its session in {} different ways", kChangeCountMax);
  }
  HELIOS_TRY(Run(ast::Clone(statement), text));
  if (IsIdle()) return Status::Ok();
  if (was_idle) {
    OutputSink sink(output_);
    return session_.ExecuteSimple("COMMIT", sink);
  }
  std::erase_if(changes_, [text](const Change& change) { return change.text == text; });
  changes_.push_back({std::string(text), ast::Clone(statement)});
  return Status::Ok();
}

Status Transaction::Set(std::string_view name, std::string_view value) {
  sql::dialect::QueryValues values;
  values.Add(std::string(name));
  values.Add(std::string(value));
  HELIOS_TRY(const auto query,
             sql::dialect::ParseServerQuery("SELECT pg_catalog.set_config($1, $2, false)", values));
  return ChangeSession(*query, sql::Deparse(*query));
}

Status Transaction::RepeatChanges() {
  for (const Change& change : std::exchange(changes_, {})) {
    HELIOS_TRY(ChangeSession(*change.statement, change.text));
  }
  return Status::Ok();
}

Status Transaction::Undo(uint64_t number) {
  // The transaction may have ended since, or have returned to an older savepoint.
  while (!savepoints_.empty() && savepoints_.back().number > number) savepoints_.pop_back();
  return savepoints_.empty() ? Rollback() : RollbackTo(std::string(savepoints_.back().name));
}

Status Transaction::Release(uint64_t number) {
  // It stays if there are newer ones, which a release would take along.
  if (savepoints_.empty() || savepoints_.back().number != number) return Status::Ok();
  const Savepoint own = std::move(savepoints_.back());
  savepoints_.pop_back();
  return RunOnSavepoint(ast::TransactionKind::kRelease, own.name);
}

Status Transaction::Atomically(const std::function<Status()>& run) {
  const uint64_t number = savepoint_count_ + 1;
  if (is_open()) {
    HELIOS_TRY(RunOnSavepoint(ast::TransactionKind::kSavepoint, fmt::format("(block {})", number)));
  }
  savepoint_count_ = number;
  Status status = run();
  if (!status.ok() && !Undo(number).ok()) {
    // A cancel may hit the undoing too. Half of a block must not stay.
    HELIOS_TRY(Rollback());
    status.mutable_info().context += kRolledBack;
  }
  const Status released = Release(number);
  // The savepoint that is left then does no harm, unless the transaction has ended with it.
  return status.ok() && !released.ok() && IsIdle() ? released : status;
}

}  // namespace helios::oracle
