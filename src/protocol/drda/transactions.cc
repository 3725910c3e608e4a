// Units of work: a transaction begins with its first statement, and only the client ends it.
#include <algorithm>
#include <utility>

#include "common/types/text.h"
#include "protocol/drda/internal/drda_connection.h"

namespace helios::protocol::drda {

Status DrdaConnection::RunQuietly(std::string_view text) {
  CountingSink sink;
  return session()->ExecuteSimple(text, sink);
}

// A client with autocommit sends no commit behind a prepare, which must not keep locks then.
Result<compute::PreparedPtr> DrdaConnection::PrepareInSession(std::string_view text,
                                                              std::span<const Oid> types) {
  const bool was_idle = IsIdle();
  auto prepared = session()->Prepare(text, types);
  CountingSink sink;
  HELIOS_TRY(session()->EndMessage(sink));
  if (was_idle && !IsIdle()) HELIOS_TRY(RunQuietly("ROLLBACK"));
  return prepared;
}

Status DrdaConnection::SetRegister(const RegisterChange& change) {
  const auto run = [&]() -> Status {
    if (!change.schema.has_value()) return RunQuietly(change.text);
    HELIOS_TRY(ValidateUtf8(*change.schema));
    CountingSink sink;
    return session()->ExecuteTree(MakeSetSchema(*change.schema), change.text, sink);
  };
  constexpr size_t kChangeCountMax = 1000;
  if (IsIdle()) {
    const Status status = run();
    if (!IsIdle()) HELIOS_TRY(RunQuietly("COMMIT"));
    return status;
  }
  if (register_changes_.size() == kChangeCountMax) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("a transaction has set registers to {} different values", kChangeCountMax);
  }
  HELIOS_TRY(run());
  std::erase(register_changes_, change);
  register_changes_.push_back(change);
  return Status::Ok();
}

void DrdaConnection::RestoreRegisters() {
  for (const RegisterChange& change : std::exchange(register_changes_, {})) {
    // It has worked before. If it fails now, the session is ending.
    if (const Status status = SetRegister(change); !status.ok()) {
      session()->LogError(status, change.text);
    }
  }
}

void DrdaConnection::ResetTimeout() {
  if (!std::exchange(has_timeout_, false)) return;
  const Status status = SetRegister({"SET STATEMENT_TIMEOUT DEFAULT"});
  if (!status.ok()) session()->LogError(status, "");
}

Status DrdaConnection::Commit() {
  const bool was_open = !IsIdle();
  for (auto& [name, section] : sections_) {
    if (!section.holds_cursor) section.cursor.reset();
    if (section.cursor != nullptr) section.cursor->Hold();
  }
  const bool has_failed =
      was_open && session()->transaction_status() != compute::TransactionStatus::kInTransaction;
  Status status;
  if (has_failed) {
    status =
        Error(ErrorCode::kSerializationFailure).Message("the transaction has been rolled back");
  } else if (was_open) {
    status = RunQuietly("COMMIT");
  }
  if (!status.ok()) Rollback();
  has_updated_ = false;
  register_changes_.clear();
  return status;
}

void DrdaConnection::Rollback() {
  for (auto& [name, section] : sections_) section.cursor.reset();
  if (!IsIdle()) {
    if (const Status status = RunQuietly("ROLLBACK"); !status.ok()) is_over_ = true;
  }
  has_updated_ = false;
  RestoreRegisters();
}

void DrdaConnection::EndUnitOfWork(bool commits) {
  constexpr uint8_t kCommitted = 1, kRolledBack = 2;
  Status status;
  if (commits) {
    status = Commit();
  } else {
    Rollback();
  }
  Reply(CodePoint::kEnduowrm, Severity::kWarning,
        EncodeNumber(CodePoint::kUowdsp, commits && status.ok() ? kCommitted : kRolledBack, 1));
  if (status.ok()) return SendSqlca({});
  server_.metrics().errors.Add();
  SendSqlca(SqlcaOf(ToldOutcome(status)));
}

bool DrdaConnection::NoteError(const Status& error) {
  server_.metrics().errors.Add();
  CountingSink sink;
  const bool is_whole = !session()->EndMessage(sink).ok() ||
                        error.Is(ErrorCode::kSerializationFailure) ||
                        error.Is(ErrorCode::kDeadlockDetected) ||
                        session()->transaction_status() == compute::TransactionStatus::kFailed;
  if (is_whole) Rollback();
  return is_whole;
}

void DrdaConnection::SendError(const Status& error, const CodePoint* failure) {
  // First, since a rollback closes the cursor that the error may belong to.
  const Status told = ToldOutcome(error);
  if (NoteError(told)) {
    Reply(CodePoint::kAbnuowrm, Severity::kError, DatabaseParameter());
  } else if (failure != nullptr) {
    Reply(*failure, Severity::kError, DatabaseParameter());
  }
  SendSqlca(SqlcaOf(told));
}

}  // namespace helios::protocol::drda
