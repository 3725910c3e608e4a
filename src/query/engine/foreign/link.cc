#include "query/engine/foreign/link.h"

#include <algorithm>

#include "common/base/canceled.h"
#include "query/ddl/foreign_data/foreign_options.h"

namespace helios::compute {

namespace {

// How long a rollback may take before the connection is closed instead.
constexpr int64_t kRemoteCleanupUs = 3'000'000;

// Names mean what the statements say, and values have texts that lose nothing.
constexpr char kRemoteSettings[] =
    "SET search_path = pg_catalog; SET timezone = 'UTC'; SET datestyle = 'ISO, MDY'; "
    "SET intervalstyle = postgres; SET extra_float_digits = 3; SET standard_conforming_strings = "
    "on";

Status PasswordIsRequired(std::string_view detail) {
  return ForeignError("2F003").Message("password is required").Detail("{}", detail);
}

}  // namespace

pgclient::Interrupt Link::Interruption() const {
  return [&state = state_]() -> Status {
    return state.canceled().load(std::memory_order_relaxed) ? Canceled() : Status::Ok();
  };
}

Status Link::Connect() {
  Result<std::unique_ptr<pgclient::Connection>> opened =
      pgclient::Connection::Open(options_, Interruption());
  if (!opened.ok()) {
    if (state_.canceled().load()) return Canceled();
    return Error(opened.status().code())
        .Message("could not connect to server \"{}\"", server_name_)
        .Detail("{}", opened.status().info().message);
  }
  connection_ = std::move(*opened);
  return Status::Ok();
}

// Else the role could log in as the user of the operating system that runs this server.
Status Link::CheckPassword(bool needs_password) const {
  if (!needs_password) return Status::Ok();
  if (pgclient::FindOption(options_, "password").empty()) {
    return PasswordIsRequired("Non-superusers must provide a password in the user mapping.");
  }
  if (connection_ == nullptr || connection_->used_password()) return Status::Ok();
  return PasswordIsRequired(
      "Non-superuser cannot connect if the server does not request a password.");
}

Status Link::Begin(bool needs_password) {
  HELIOS_TRY(CheckPassword(needs_password));
  if (has_transaction_) return Status::Ok();
  // Several scans of one query must see the same rows.
  const std::string begin = state_.txn().isolation == Isolation::kSerializable
                                ? "START TRANSACTION ISOLATION LEVEL SERIALIZABLE"
                                : "START TRANSACTION ISOLATION LEVEL REPEATABLE READ";
  // One that was kept may have broken meanwhile.
  if (connection_ != nullptr && !Run(begin).ok()) connection_ = nullptr;
  if (connection_ == nullptr) {
    HELIOS_TRY(Connect());
    Status status = CheckPassword(needs_password);
    if (status.ok()) status = Run(kRemoteSettings).status();
    if (status.ok()) status = Run(begin).status();
    if (!status.ok()) connection_ = nullptr;
    HELIOS_TRY(std::move(status));
  }
  has_transaction_ = true;
  return Status::Ok();
}

Status Link::Lost() const {
  return Error(ErrorCode::kConnectionFailure)
      .Message("connection to server \"{}\" was lost", server_name_);
}

Result<pgclient::Rows> Link::Run(const std::string& sql,
                                 std::span<const pgclient::Parameter> parameters) {
  if (connection_ == nullptr) return Lost();
  Result<pgclient::Rows> rows =
      parameters.empty() ? connection_->Query(sql) : connection_->Query(sql, parameters);
  if (rows.ok()) return rows;
  Status status = std::move(rows).status();
  if (connection_->is_broken()) {
    connection_ = nullptr;
    if (state_.canceled().load()) return Canceled();
    // The reason's own SQLSTATE would tell the client that this server is going away.
    const std::string reason = status.info().message;
    status = Lost();
    status.mutable_info().detail = reason;
  }
  constexpr size_t kShownBytesMax = 1000;
  ErrorInfo& info = status.mutable_info();
  info.position = 0;
  if (sql.size() > kShownBytesMax) return status;
  info.context += (info.context.empty() ? "remote SQL command: " : "\nremote SQL command: ") + sql;
  return status;
}

void Link::RunOrClose(const std::string& sql) {
  if (connection_ == nullptr) return;
  const sys::Clock& clock = state_.core().clock;
  const int64_t deadline_us = clock.MonotonicMicros() + kRemoteCleanupUs;
  connection_->set_interrupt([this, &clock, deadline_us]() -> Status {
    const bool gives_up =
        state_.cancellation().ends_session() || clock.MonotonicMicros() > deadline_us;
    return gives_up ? Canceled() : Status::Ok();
  });
  if (connection_->Query(sql).ok()) {
    connection_->set_interrupt(Interruption());
  } else {
    connection_ = nullptr;
  }
}

Status Link::CatchUp() {
  if (!has_transaction_) return Lost();
  std::string sql;
  for (const auto& [number, cursor] : cursors_) {
    if (cursor.is_closed) sql += fmt::format("CLOSE c{}; ", number);
  }
  std::erase_if(cursors_, [](const auto& entry) { return entry.second.is_closed; });
  while (depth_ < state_.txn().savepoints.size()) sql += fmt::format("SAVEPOINT s{}; ", ++depth_);
  if (sql.empty()) return Status::Ok();
  Status status = Run(sql).status();
  if (!status.ok()) connection_ = nullptr;  // Nobody knows which savepoints it has.
  return status;
}

Result<pgclient::Rows> Link::Query(const std::string& sql,
                                   std::span<const pgclient::Parameter> parameters) {
  HELIOS_TRY(CatchUp());
  return Run(sql, parameters);
}

Result<uint64_t> Link::OpenCursor(const std::string& sql,
                                  std::span<const pgclient::Parameter> parameters) {
  const uint64_t number = ++cursor_count_;
  HELIOS_TRY(
      Query(fmt::format("DECLARE c{} NO SCROLL CURSOR FOR {}", number, sql), parameters).status());
  cursors_[number].depth = depth_;
  return number;
}

Result<pgclient::Rows> Link::Fetch(uint64_t cursor, uint32_t row_count) {
  if (!cursors_.contains(cursor)) {
    return Error(ErrorCode::kObjectNotInPrerequisiteState)
        .Message("the scan of a foreign table cannot go on")
        .Detail("It began after a savepoint that has been rolled back to.");
  }
  return Query(fmt::format("FETCH {} FROM c{}", row_count, cursor));
}

void Link::CloseCursor(uint64_t cursor) {
  const auto found = cursors_.find(cursor);
  if (found != cursors_.end()) found->second.is_closed = true;
}

void Link::EndTransaction() {
  has_transaction_ = false;
  depth_ = 0;
  cursors_.clear();
}

Status Link::CheckCommittable() const {
  // COMMIT of a failed transaction would roll back, and say nothing.
  const bool is_open = connection_ != nullptr && connection_->transaction_state() ==
                                                     pgclient::Connection::TransactionState::kOpen;
  return !has_transaction_ || is_open ? Status::Ok() : Lost();
}

Status Link::Commit() {
  if (!has_transaction_) return Status::Ok();
  HELIOS_TRY(Run("COMMIT").status());
  EndTransaction();
  return Status::Ok();
}

void Link::Rollback() {
  if (!has_transaction_) return;
  RunOrClose("ROLLBACK");
  EndTransaction();
}

void Link::RollbackToSavepoint(size_t index) {
  if (depth_ <= index) return;
  depth_ = index + 1;
  std::erase_if(cursors_, [index](const auto& entry) { return entry.second.depth > index; });
  RunOrClose(fmt::format("ROLLBACK TO SAVEPOINT s{}", depth_));
}

void Link::ReleaseSavepoint(size_t index) {
  if (depth_ <= index) return;
  depth_ = index;
  for (auto& [number, cursor] : cursors_) cursor.depth = std::min(cursor.depth, index);
  RunOrClose(fmt::format("RELEASE SAVEPOINT s{}", index + 1));
}

}  // namespace helios::compute
