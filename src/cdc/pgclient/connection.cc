#include "cdc/pgclient/connection.h"

#include <libpq-fe.h>

#include <algorithm>
#include <atomic>
#include <climits>
#include <cstdlib>
#include <utility>
#include <vector>

#include "common/base/sqlstate.h"
#include "common/sys/clock.h"
#include "common/sys/socket_wait.h"
#include "common/sys/thread.h"

namespace helios::pgclient {
namespace {

constexpr int64_t kInterruptIntervalUs = 50 * sys::kMicrosPerMilli;
constexpr int64_t kCancelWaitUs = sys::kMicrosPerSecond;
constexpr int kConnectSecondsDefault = 30;

int64_t NowUs() { return sys::SystemClock().MonotonicMicros(); }

ErrorCode CodeOfState(std::string_view sqlstate) {
  if (!IsSqlState(sqlstate)) return ErrorCode::kConnectionFailure;
  const Result<ErrorCode> code = ErrorCodeOf(sqlstate);
  return code.ok() ? *code : ErrorCode::kInternal;
}

std::string Chomp(std::string_view text) {
  while (text.ends_with('\n')) text.remove_suffix(1);
  return std::string(text);
}

ErrorInfo ReadReport(const PGresult* result) {
  const auto field = [result](int code) {
    const char* value = PQresultErrorField(result, code);
    return std::string(value == nullptr ? "" : value);
  };
  ErrorInfo info = {.code = CodeOfState(field(PG_DIAG_SQLSTATE)),
                    .message = field(PG_DIAG_MESSAGE_PRIMARY),
                    .detail = field(PG_DIAG_MESSAGE_DETAIL),
                    .hint = field(PG_DIAG_MESSAGE_HINT),
                    .context = field(PG_DIAG_CONTEXT)};
  if (info.message.empty()) info.message = Chomp(PQresultErrorMessage(result));
  return info;
}

Status CannotConnect(std::string_view reason) {
  return Error(CodeOfState("08001")).Message("{}", Chomp(reason));
}

Status AlreadyBroken() {
  return Error(ErrorCode::kConnectionFailure).Message("no connection to the server");
}

std::vector<const char*> ParameterPointers(std::span<const Parameter> parameters) {
  std::vector<const char*> pointers;
  pointers.reserve(parameters.size());
  for (const Parameter& value : parameters) pointers.push_back(value ? value->c_str() : nullptr);
  return pointers;
}

// PQcancel blocks for as long as the other host is silent, so it runs on threads that nobody waits
// for, not even the end of the process. The flag, shared with that thread, says that it is done.
std::shared_ptr<std::atomic<bool>> SendCancelRequest(PGconn* connection) {
  static auto* const pool = new sys::ElasticPool({.name = "pg-cancel", .thread_count_max = 8});
  auto is_done = std::make_shared<std::atomic<bool>>(false);
  const std::shared_ptr<PGcancel> request(PQgetCancel(connection), PQfreeCancel);
  pool->Submit([request, is_done] {
    char reason[256];
    PQcancel(request.get(), reason, sizeof(reason));
    is_done->store(true);
  });
  return is_done;
}

}  // namespace

Connection::Connection(pg_conn* connection, Interrupt interrupt)
    : connection_(connection), interrupt_(std::move(interrupt)) {
  const auto receive = [](void* self, const PGresult* notice) {
    const auto& handler = static_cast<Connection*>(self)->notice_handler_;
    if (handler) handler(ReadReport(notice));
  };
  PQsetNoticeReceiver(connection_, receive, this);
}

Connection::~Connection() {
  PQfreemem(copy_message_);
  Close();
}

namespace {

// The timeout is for each host of a list. None: there is no other.
std::optional<Options> WithoutFirstHost(Options options) {
  bool has_more = false;
  for (auto& [keyword, value] : options) {
    if ((keyword != "host" && keyword != "hostaddr" && keyword != "port") || !value.contains(','))
      continue;
    value.erase(0, value.find(',') + 1);
    has_more = true;
  }
  return has_more ? std::optional(std::move(options)) : std::nullopt;
}

}  // namespace

Result<std::unique_ptr<Connection>> Connection::Open(const Options& options, Interrupt interrupt) {
  std::vector<const char*> keywords;
  std::vector<const char*> values;
  for (const auto& [keyword, value] : options) {
    keywords.push_back(keyword.c_str());
    values.push_back(value.c_str());
  }
  keywords.insert(keywords.end(), {"client_encoding", nullptr});
  values.insert(values.end(), {"UTF8", nullptr});
  PGconn* started = PQconnectStartParams(keywords.data(), values.data(), /*expand_dbname=*/0);
  if (started == nullptr) return Error(ErrorCode::kOutOfMemory).Message("out of memory");
  std::unique_ptr<Connection> connection(new Connection(started, std::move(interrupt)));

  // libpq minds the timeout only where it does the waiting itself.
  const std::string timeout(FindOption(options, "connect_timeout"));
  const int64_t seconds =
      timeout.empty() ? kConnectSecondsDefault
                      : std::min<int64_t>(std::strtoll(timeout.c_str(), nullptr, 10), INT_MAX);
  const int64_t deadline_us =
      seconds > 0 ? NowUs() + seconds * sys::kMicrosPerSecond : sys::kNoDeadline;
  const Status status = connection->Establish(deadline_us);
  if (status.ok()) return connection;
  if (NowUs() < deadline_us) return status;
  const std::optional<Options> rest = WithoutFirstHost(options);
  if (!rest.has_value()) return status;
  return Open(*rest, std::move(connection->interrupt_));
}

Status Connection::Establish(int64_t deadline_us) {
  PostgresPollingStatusType state = PGRES_POLLING_WRITING;
  while (state != PGRES_POLLING_OK) {
    if (state == PGRES_POLLING_FAILED || PQstatus(connection_) == CONNECTION_BAD) {
      return CannotConnect(PQerrorMessage(connection_));
    }
    HELIOS_TRY(CheckInterrupt());
    if (NowUs() >= deadline_us) {
      return CannotConnect(fmt::format("connection to server at \"{}\", port {} timed out",
                                       PQhost(connection_), PQport(connection_)));
    }
    const bool reads = state == PGRES_POLLING_READING;
    if (sys::WaitForSocket(PQsocket(connection_), {.reads = reads, .writes = !reads},
                           NowUs() + kInterruptIntervalUs)) {
      state = PQconnectPoll(connection_);
    }
  }
  return PQsetnonblocking(connection_, 1) == 0 ? Status::Ok() : Break();
}

bool Connection::is_broken() const { return PQstatus(connection_) != CONNECTION_OK; }
bool Connection::used_password() const { return PQconnectionUsedPassword(connection_) != 0; }
int Connection::server_version() const { return PQserverVersion(connection_); }
int Connection::backend_pid() const { return PQbackendPID(connection_); }

Options Connection::EffectiveOptions() const {
  Options options;
  PQconninfoOption* const all = PQconninfo(connection_);
  for (const PQconninfoOption* one = all; one != nullptr && one->keyword != nullptr; ++one) {
    const bool is_password = std::string_view(one->keyword) == "password";
    const char* const value = is_password ? PQpass(connection_) : one->val;
    if (value != nullptr && *value != '\0') options.emplace_back(one->keyword, value);
  }
  PQconninfoFree(all);
  return options;
}

std::string_view Connection::ReportedSetting(const char* name) const {
  const char* value = PQparameterStatus(connection_, name);
  return value == nullptr ? "" : value;
}

Connection::TransactionState Connection::transaction_state() const {
  switch (PQtransactionStatus(connection_)) {
    case PQTRANS_IDLE:
      return TransactionState::kIdle;
    case PQTRANS_INTRANS:
      return TransactionState::kOpen;
    case PQTRANS_INERROR:
      return TransactionState::kFailed;
    default:
      return TransactionState::kUnknown;
  }
}

Status Connection::CheckInterrupt() const { return interrupt_ ? interrupt_() : Status::Ok(); }

void Connection::Close() { PQfinish(std::exchange(connection_, nullptr)); }

Status Connection::Break() {
  if (connection_ == nullptr) return AlreadyBroken();
  Status error =
      Error(ErrorCode::kConnectionFailure).Message("{}", Chomp(PQerrorMessage(connection_)));
  Close();
  return error;
}

Status Connection::Receive(bool wants_to_write, int64_t deadline_us) {
  if (is_broken()) return Break();
  sys::WaitForSocket(PQsocket(connection_), {.writes = wants_to_write},
                     std::min(deadline_us, NowUs() + kInterruptIntervalUs));
  return PQconsumeInput(connection_) != 0 ? Status::Ok() : Break();
}

Status Connection::Flush() {
  while (true) {
    const int pending = PQflush(connection_);
    if (pending == 0) return Status::Ok();
    if (pending < 0) return Break();
    if (Status interrupted = CheckInterrupt(); !interrupted.ok()) {
      Close();  // Half of a message is out.
      return interrupted;
    }
    HELIOS_TRY(Receive(/*wants_to_write=*/true, sys::kNoDeadline));
  }
}

void Connection::CancelStatement() {
  const auto is_delivered = SendCancelRequest(connection_);
  const int64_t deadline_us = NowUs() + kCancelWaitUs;
  while (NowUs() < deadline_us && Receive(false, NowUs() + sys::kMicrosPerMilli).ok()) {
    if (PQisBusy(connection_) != 0) continue;
    const Rows dropped(PQgetResult(connection_));
    // A request that is still under way could hit the next statement.
    if (PQtransactionStatus(connection_) != PQTRANS_ACTIVE && is_delivered->load()) return;
  }
  Close();
}

Result<Rows> Connection::Collect() {
  Rows last;
  Status first_error;
  while (true) {
    while (PQisBusy(connection_) != 0) {
      if (Status interrupted = CheckInterrupt(); !interrupted.ok()) {
        CancelStatement();
        return interrupted;
      }
      if (Status received = Receive(false, sys::kNoDeadline); !received.ok()) {
        return first_error.ok() ? received : first_error;
      }
    }
    PGresult* result = PQgetResult(connection_);
    if (result == nullptr) break;
    last = Rows(result);
    const ExecStatusType kind = PQresultStatus(result);
    if (kind == PGRES_COPY_IN || kind == PGRES_COPY_OUT || kind == PGRES_COPY_BOTH) break;
    const bool has_failed = kind == PGRES_FATAL_ERROR || kind == PGRES_BAD_RESPONSE;
    if (has_failed && first_error.ok()) first_error = Status(ReadReport(result));
    if (is_broken()) return first_error.ok() ? Break() : first_error;
  }
  if (!first_error.ok()) return first_error;
  return last;
}

Result<Rows> Connection::Finish(int sent) {
  if (sent == 0) return Break();
  HELIOS_TRY(Flush());
  return Collect();
}

Result<Rows> Connection::Query(const std::string& sql) {
  return Finish(PQsendQuery(connection_, sql.c_str()));
}

Result<Rows> Connection::Query(const std::string& sql, std::span<const Parameter> parameters) {
  const std::vector<const char*> values = ParameterPointers(parameters);
  return Finish(PQsendQueryParams(connection_, sql.c_str(), static_cast<int>(values.size()),
                                  nullptr, values.data(), nullptr, nullptr, 0));
}

Status Connection::Prepare(const std::string& name, const std::string& sql) {
  return Finish(PQsendPrepare(connection_, name.c_str(), sql.c_str(), 0, nullptr)).status();
}

Result<Rows> Connection::QueryPrepared(const std::string& name,
                                       std::span<const Parameter> parameters) {
  const std::vector<const char*> values = ParameterPointers(parameters);
  return Finish(PQsendQueryPrepared(connection_, name.c_str(), static_cast<int>(values.size()),
                                    values.data(), nullptr, nullptr, 0));
}

Result<Connection::CopyData> Connection::ReadCopy(int64_t wait_us) {
  PQfreemem(std::exchange(copy_message_, nullptr));
  std::optional<int64_t> deadline_us;  // Set once the buffer has run empty.
  while (true) {
    const int size = PQgetCopyData(connection_, &copy_message_, /*async=*/1);
    if (size > 0) {
      return CopyData{CopyData::Kind::kData, {copy_message_, static_cast<size_t>(size)}};
    }
    if (size == -1) {
      HELIOS_TRY(Collect());
      return CopyData{.kind = CopyData::Kind::kEnd};
    }
    if (size < 0) return Break();
    HELIOS_TRY(CheckInterrupt());
    const int64_t now_us = NowUs();
    if (deadline_us && now_us >= *deadline_us) return CopyData{.kind = CopyData::Kind::kTimeout};
    if (!deadline_us) deadline_us = now_us + std::min(wait_us, sys::kNoDeadline - now_us);
    HELIOS_TRY(Receive(false, *deadline_us));
  }
}

Status Connection::WriteCopy(std::string_view bytes) {
  constexpr size_t kMessageBytesMax = size_t{16} << 20;
  while (!bytes.empty()) {
    const size_t size = std::min(bytes.size(), kMessageBytesMax);
    if (PQputCopyData(connection_, bytes.data(), static_cast<int>(size)) != 1) return Break();
    HELIOS_TRY(Flush());
    bytes.remove_prefix(size);
  }
  return Status::Ok();
}

Result<Rows> Connection::EndCopy() {
  if (PQputCopyEnd(connection_, nullptr) != 1) return Break();
  HELIOS_TRY(Flush());
  HELIOS_TRY(Rows answer, Collect());
  // A stream of changes goes on in the other direction until the server has read our end.
  while (PQtransactionStatus(connection_) == PQTRANS_ACTIVE) {
    HELIOS_TRY(const CopyData dropped, ReadCopy());
    if (dropped.kind == CopyData::Kind::kEnd) break;
  }
  return answer;
}

}  // namespace helios::pgclient
