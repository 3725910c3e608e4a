#include "protocol/testing/fake_engine.h"

#include <algorithm>
#include <charconv>

#include "common/base/ascii.h"
#include "common/sys/crypto.h"

namespace helios::protocol {
namespace {

using compute::ExecuteOutcome;
using compute::FieldDescription;
using compute::StatementFacts;
using compute::TransactionStatus;
using sql::ast::StatementKind;

int64_t NumberAfter(std::string_view sql, std::string_view word) {
  int64_t number = 0;
  sql.remove_prefix(word.size());
  std::from_chars(sql.data(), sql.data() + sql.size(), number);
  return number;
}

FieldDescription Field(std::string name, Oid type) {
  return {.name = std::move(name), .type = {type}, .physical = PhysicalTypeOf(type)};
}

StatementFacts Selected(uint64_t row_count) {
  return {.kind = StatementKind::kSelect, .name = "SELECT", .returned_rows = row_count};
}
StatementFacts Copied(uint64_t row_count) {
  return {.kind = StatementKind::kCopy, .name = "COPY", .affected_rows = row_count};
}

}  // namespace

std::optional<std::vector<FieldDescription>> FakeSession::FieldsOf(const std::string& sql,
                                                                   std::span<const Oid> types) {
  if (sql.starts_with("series ") || sql == "fail") return {{Field("n", type_oid::kInt4)}};
  if (sql.starts_with("text ")) return {{Field("t", type_oid::kText)}};
  if (sql.starts_with("echo")) {
    std::vector<FieldDescription> fields;
    for (const Oid type : types) fields.push_back(Field("p", type));
    return fields;
  }
  return std::nullopt;
}

Status FakeSession::ExecuteSimple(std::string_view text, compute::ResultSink& sink) {
  do {
    const size_t end = std::min(text.find(';'), text.size());
    Portal portal;
    portal.session = this;
    portal.sql = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    more_follow_ = !text.empty();
    portal.fields = FieldsOf(portal.sql, {});
    if (portal.sql == "rollback") status_ = TransactionStatus::kIdle;
    if (status_ == TransactionStatus::kFailed) {
      return Error(ErrorCode::kInFailedSqlTransaction)
          .Message(
              "current transaction is aborted, commands ignored until end of transaction block");
    }
    const auto outcome = Run(portal, 0, true, sink);
    more_follow_ = false;
    if (!outcome.ok()) {
      AbortStatement();
      return outcome.status();
    }
  } while (!text.empty());
  return Status::Ok();
}

Status FakeSession::SendSeries(Portal& portal, int64_t until, compute::ResultSink& sink) {
  while (portal.sent_rows < until) {
    const SqlType types[] = {{type_oid::kInt4}};
    Chunk chunk(types);
    const auto count = static_cast<size_t>(
        std::min<int64_t>(until - portal.sent_rows, static_cast<int64_t>(kVectorRowsMax)));
    for (size_t i = 0; i < count; ++i) {
      chunk.column(0).Set<int32_t>(i, static_cast<int32_t>(++portal.sent_rows));
    }
    chunk.SetRowCount(count);
    HELIOS_TRY(sink.OnRows(chunk));
  }
  return Status::Ok();
}

Result<ExecuteOutcome> FakeSession::Run(Portal& portal, int64_t max_rows, bool describe,
                                        compute::ResultSink& sink) {
  const std::string& sql = portal.sql;
  if (sql.empty()) {
    HELIOS_TRY(sink.OnEmptyQuery());
    return ExecuteOutcome::kComplete;
  }
  if (describe && portal.fields.has_value()) HELIOS_TRY(sink.OnFields(*portal.fields));
  StatementFacts facts = Selected(1);
  if (sql.starts_with("series ") || sql == "fail") {
    const int64_t total = sql == "fail" ? 1 : NumberAfter(sql, "series ");
    const int64_t limit = max_rows == 0 ? total : std::min(total, portal.sent_rows + max_rows);
    HELIOS_TRY(SendSeries(portal, limit, sink));
    if (sql == "fail") return Error(ErrorCode::kDivisionByZero).Message("division by zero");
    if (portal.sent_rows < total) return ExecuteOutcome::kSuspended;
    facts = Selected(static_cast<uint64_t>(total));
  } else if (sql.starts_with("text ")) {
    const SqlType types[] = {{type_oid::kText}};
    Chunk chunk(types);
    chunk.column(0).SetString(0, std::string(static_cast<size_t>(NumberAfter(sql, "text ")), 'x'));
    chunk.SetRowCount(1);
    HELIOS_TRY(sink.OnRows(chunk));
  } else if (sql.starts_with("echo")) {
    Chunk chunk;
    for (const Value& value : portal.parameters) chunk.AddColumn(value.ToConstant());
    chunk.SetRowCount(1);
    HELIOS_TRY(sink.OnRows(chunk));
  } else if (sql.starts_with("copy")) {
    HELIOS_TRY(RunCopy(sql != "copyout", sink));
    return ExecuteOutcome::kComplete;
  } else {
    facts = {.kind = StatementKind::kSet, .name = "OK"};
    HELIOS_TRY(RunPlain(sql, sink, &facts));
  }
  facts.more_follow = more_follow_;
  HELIOS_TRY(sink.OnComplete(facts));
  return ExecuteOutcome::kComplete;
}

Status FakeSession::RunPlain(const std::string& sql, compute::ResultSink& sink,
                             StatementFacts* facts) {
  if (sql == "begin") status_ = TransactionStatus::kInTransaction;
  if (EqualsIgnoringCase(sql, "commit")) status_ = TransactionStatus::kIdle;
  if (sql == "notice") {
    compute::Notice notice;
    notice.info.message = "look out";
    HELIOS_TRY(sink.OnNotice(notice));
  }
  if (sql.starts_with("insert ")) {
    const auto count = static_cast<uint64_t>(NumberAfter(sql, "insert "));
    *facts = {.kind = StatementKind::kInsert,
              .name = "INSERT",
              .affected_rows = count,
              .generated_id = 7};
  }
  if (sql.starts_with("update ")) {
    const auto count = static_cast<uint64_t>(NumberAfter(sql, "update "));
    *facts = {.kind = StatementKind::kUpdate,
              .name = "UPDATE",
              .affected_rows = count,
              .unchanged_rows = 1};
  }
  if (sql.starts_with("set ")) changes_.emplace_back("TimeZone", sql.substr(4));
  if (sql.starts_with("let ")) {
    const size_t end = sql.find(' ', 4);
    settings_[sql.substr(4, end - 4)] = sql.substr(end + 1);
  }
  if (sql.starts_with("USE `")) {
    const std::string name = sql.substr(5, sql.size() - 6);
    if (name == "missing") {
      return Error(ErrorCode::kInvalidCatalogName).Message("Unknown database '{}'", name);
    }
    settings_["search_path"] = name;
  }
  if (sql == "wait") return WaitForCancel();
  if (sql == "wait at sync") waits_at_sync_ = true;
  return Status::Ok();
}

Status FakeSession::WaitForCancel() {
  std::unique_lock lock(mutex_);
  is_waiting_ = true;
  canceled_.notify_all();
  canceled_.wait(lock, [this] { return is_canceled_; });
  is_canceled_ = false;
  is_waiting_ = false;
  return Error(ErrorCode::kQueryCanceled).Message("canceling statement due to user request");
}

Status FakeSession::RunCopy(bool in, compute::ResultSink& sink) {
  if (in) {
    HELIOS_TRY(sink.OnCopyIn({.binary = false, .column_count = 2}));
    std::string data;
    while (true) {
      HELIOS_TRY(const bool goes_on, sink.ReadCopyData(&data));
      if (!goes_on) break;
      if (data.find("bad") != std::string::npos) {
        return Error(ErrorCode::kBadCopyFileFormat).Message("bad line");
      }
    }
    return sink.OnComplete(Copied(data.size()));
  }
  HELIOS_TRY(sink.OnCopyOut({.binary = true, .column_count = 1}));
  HELIOS_TRY(sink.OnCopyData("row 1\n"));
  HELIOS_TRY(sink.OnCopyData("row 2\n"));
  HELIOS_TRY(sink.OnCopyOutDone());
  return sink.OnComplete(Copied(2));
}

Result<compute::PreparedPtr> FakeSession::Prepare(std::string_view sql,
                                                  std::span<const Oid> parameter_types) {
  if (sql == "syntax") return Error(ErrorCode::kSyntaxError).Message("syntax error").Position(1);
  auto prepared = std::make_shared<compute::PreparedHandle>();
  prepared->text = sql;
  std::vector<Oid>& types = prepared->description.parameter_types;
  types.assign(parameter_types.begin(), parameter_types.end());
  const auto count = static_cast<size_t>(std::ranges::count(sql, '?'));
  types.resize(std::max(types.size(), count), type_oid::kInt4);
  prepared->description.fields = FieldsOf(prepared->text, types);
  return prepared;
}

Status FakeSession::Bind(const compute::PreparedPtr& prepared, std::vector<Value> parameters,
                         compute::PortalPtr* portal) {
  auto bound = std::make_unique<Portal>();
  bound->session = this;
  bound->sql = prepared->text;
  bound->parameters = std::move(parameters);
  bound->fields = prepared->description.fields;
  bound->set_is_open(true);
  open_.push_back(bound.get());
  *portal = std::move(bound);
  return Status::Ok();
}

const std::vector<FieldDescription>* FakeSession::DescribePortal(
    const compute::PortalHandle& portal) {
  const auto& fields = static_cast<const Portal&>(portal).fields;
  return fields.has_value() ? &*fields : nullptr;
}

Result<ExecuteOutcome> FakeSession::Execute(compute::PortalHandle& portal, int64_t max_rows,
                                            compute::ResultSink& sink) {
  return Run(static_cast<Portal&>(portal), max_rows, false, sink);
}

Status FakeSession::EndMessage(compute::ResultSink&) {
  if (status_ == TransactionStatus::kIdle) {
    portals_.clear();
    for (Portal* const portal : open_) portal->set_is_open(false);
  }
  return std::exchange(waits_at_sync_, false) ? WaitForCancel() : Status::Ok();
}

Status FakeSession::NameStatement(std::string_view name, compute::PreparedPtr prepared) {
  if (statements_.emplace(name, std::move(prepared)).second) return Status::Ok();
  return Error(ErrorCode::kDuplicatePreparedStatement)
      .Message("prepared statement \"{}\" already exists", name);
}

compute::PreparedPtr FakeSession::FindStatement(std::string_view name) {
  const auto found = statements_.find(name);
  return found == statements_.end() ? nullptr : found->second;
}

void FakeSession::ForgetStatement(std::string_view name) { statements_.erase(std::string(name)); }

Status FakeSession::NamePortal(std::string_view name, compute::PortalPtr portal) {
  if (portals_.emplace(name, std::move(portal)).second) return Status::Ok();
  return Error(ErrorCode::kDuplicateCursor).Message("cursor \"{}\" already exists", name);
}

compute::PortalHandle* FakeSession::FindPortal(std::string_view name) {
  const auto found = portals_.find(name);
  return found == portals_.end() ? nullptr : found->second.get();
}

void FakeSession::ClosePortal(std::string_view name) { portals_.erase(std::string(name)); }

void FakeSession::AbortStatement() {
  if (status_ == TransactionStatus::kInTransaction) status_ = TransactionStatus::kFailed;
}

std::vector<std::pair<std::string, std::string>> FakeSession::TakeParameterChanges() {
  return std::exchange(changes_, {});
}

std::vector<compute::Notification> FakeSession::TakeNotifications() {
  const std::lock_guard lock(mutex_);
  return std::exchange(notifications_, {});
}

std::optional<compute::Session::IdleLimit> FakeSession::idle_limit() const {
  const std::lock_guard lock(mutex_);
  if (idle_limit_us_ == 0) return std::nullopt;
  return IdleLimit{idle_limit_us_,
                   Error(ErrorCode::kIdleSessionTimeout)
                       .Message("terminating connection due to idle-session timeout")};
}

void FakeSession::Cancel() {
  const std::lock_guard lock(mutex_);
  is_canceled_ = true;
  canceled_.notify_all();
}

void FakeSession::Notify(std::string channel) {
  {
    const std::lock_guard lock(mutex_);
    notifications_.push_back({7, std::move(channel), "payload"});
  }
  observer_.OnNotification();
}

void FakeSession::Terminate(Status reason) {
  Cancel();
  observer_.OnTerminate(std::move(reason));
}

void FakeSession::AwaitWaiting() {
  std::unique_lock lock(mutex_);
  canceled_.wait(lock, [this] { return is_waiting_; });
}

void FakeSession::SetIdleLimit(int64_t us) {
  const std::lock_guard lock(mutex_);
  idle_limit_us_ = us;
}

void FakeEngine::AddUser(std::string name, std::string_view password, std::string native_key) {
  // RFC 5802, section 3.
  constexpr std::string_view kSalt = "0123456789abcdef";
  constexpr uint32_t kIterations = 4096;
  const std::string salted = sys::Pbkdf2Sha256(password, kSalt, kIterations);
  verifiers_[std::move(name)] = {
      .iterations = kIterations,
      .salt = std::string(kSalt),
      .stored_key = sys::Sha256(sys::HmacSha256(salted, "Client Key")),
      .server_key = sys::HmacSha256(salted, "Server Key"),
      .native_key = std::move(native_key),
  };
}

std::optional<compute::ScramVerifier> FakeEngine::FindScramVerifier(std::string_view user) {
  const auto found = verifiers_.find(user);
  if (found == verifiers_.end()) return std::nullopt;
  return found->second;
}

Result<std::unique_ptr<compute::Session>> FakeEngine::OpenSession(
    const compute::SessionOptions& options, compute::SessionObserver& observer) {
  options_ = options;
  if (options.database == "missing") {
    return Error(ErrorCode::kInvalidCatalogName).Message("database \"missing\" does not exist");
  }
  const int32_t process_id = options.process_id != 0 ? options.process_id : next_process_id_++;
  auto session = std::make_unique<FakeSession>(process_id, observer);
  newest_ = session.get();
  return session;
}

std::vector<std::pair<std::string, std::string>> FakeEngine::ReportedSettings(
    const compute::Session&) {
  return {{"server_version", "15.8"}, {"client_encoding", "UTF8"}};
}

void FakeEngine::CancelSession(int32_t process_id, uint32_t secret_key) {
  if (newest_ != nullptr && newest_->process_id() == process_id && secret_key == 0x01020304) {
    newest_->Cancel();
  }
}

}  // namespace helios::protocol
