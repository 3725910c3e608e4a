// What a client is told of its session and of errors.

#include <algorithm>
#include <charconv>

#include "common/base/ascii.h"
#include "common/sys/log.h"
#include "dialect/mysql/modes.h"
#include "dialect/mysql/system_views/variables.h"
#include "protocol/mysql/internal/mysql_connection.h"

namespace helios::protocol::mysql {
namespace {

// A client that does not take its last words is not waited for longer than this.
constexpr int64_t kGoodbyeUs = 2 * sys::kMicrosPerSecond;

constexpr int64_t kWaitTimeoutMax = 31'536'000;  // Seconds: a year, as in MySQL.

int64_t NowUs() { return sys::SystemClock().MonotonicMicros(); }

// What MySQL calls on and off, in all its spellings.
bool IsOff(std::string_view value) {
  return value == "0" || EqualsIgnoringCase(value, "off") || EqualsIgnoringCase(value, "false");
}

// What USE has left in search_path: one name, perhaps in quotes.
std::string DatabaseIn(std::string_view search_path) {
  if (search_path.size() < 2 || search_path.front() != '"') {
    const bool is_list = search_path.find(',') != std::string_view::npos;
    return std::string(is_list ? "" : search_path);
  }
  std::string name;
  for (size_t i = 1; i + 1 < search_path.size(); ++i) {
    if (search_path[i] == '"' && search_path[++i] != '"') return {};  // Another one follows.
    name.push_back(search_path[i]);
  }
  return name;
}

}  // namespace

void MySqlConnection::SendOk() {
  std::string payload;
  AppendOk({.status = StatusFlags(), .changes = changes_}, capabilities_, &payload);
  changes_.clear();
  channel_.Append(payload);
}

void MySqlConnection::SendError(const Status& status, std::string_view text, MySqlSink* sink) {
  const WireError error = sql::mysql::DescribeError(
      status.info(), {.statement = text, .database = database_, .account = Account()});
  if (sink != nullptr) {
    sink->NoteError(error);
  } else {
    conditions_ = {{"Error", error.number, error.message}};
  }
  SendWireError(error);
  if (status.Is(ErrorCode::kInternal) || status.Is(ErrorCode::kDataCorrupted)) {
    sys::Log(sys::LogLevel::kError, "statement failed with an internal error",
             {{"pid", process_id_}, {"error", status.ToString()}});
  }
}

void MySqlConnection::SendWireError(const WireError& error) {
  server_.metrics().errors.Add();
  const bool knows_states = (capabilities_ & kProtocol41) != 0;
  std::string payload;
  AppendErrorPacket(
      {.number = error.number,
       .sqlstate = knows_states ? error.sqlstate : std::string_view(),
       .message = charset_.encoding == nullptr ? error.message
                                               : charset_.encoding->EncodeLossy(error.message)},
      &payload);
  channel_.Append(payload);
}

void MySqlConnection::SendLast(const Status& status) {
  channel_.AnswerNextCommand();
  SendError(status);
  (void)channel_.Flush(NowUs() + kGoodbyeUs).ok();
}

void MySqlConnection::Refuse(const Status& reason) {
  // Nobody is there to hear it.
  if (reason.Is(ErrorCode::kConnectionFailure)) return;
  if (is_denied_) server_.metrics().authentication_failures.Add();
  sys::Log(sys::LogLevel::kWarning, is_denied_ ? "authentication failed" : "connection refused",
           {{"user", login_.user},
            {"client", peer_.ToString()},
            {"protocol", "mysql"},
            {"reason", reason.info().message}});
  if (is_denied_) {
    SendWireError(sql::mysql::AccessDenied(Account(), has_password_));
  } else {
    SendError(reason);
  }
  (void)channel_.Flush(NowUs() + kGoodbyeUs).ok();
}

// --- what the session has become

uint16_t MySqlConnection::StatusFlags() const {
  constexpr auto kNoBackslashes = static_cast<uint64_t>(sql::mysql::Mode::kNoBackslashEscapes);
  uint16_t flags = is_autocommit_ ? kStatusAutocommit : 0;
  if ((mode_bits_ & kNoBackslashes) != 0) flags |= kStatusNoBackslashEscapes;
  if (session() == nullptr || IsIdle()) return flags;
  flags |= kStatusInTransaction;
  if (session()->GetSetting("transaction_read_only") == "on") flags |= kStatusReadOnlyTransaction;
  return flags;
}

compute::SessionPolicy MySqlConnection::MakePolicy() const {
  using Policy = compute::SessionPolicy;
  return {.implicit_end =
              is_autocommit_ ? Policy::ImplicitEnd::kStatement : Policy::ImplicitEnd::kCommit,
          .error_scope = Policy::ErrorScope::kStatement,
          .counts_unchanged_rows = true,
          .takes_several_statements = takes_several_statements_,
          .writes_see_newest = true,
          .schemas_own_tables = true,
          .results_may_change = true,
          .dialect_modes = mode_bits_};
}

std::string MySqlConnection::TakeChanges(const compute::StatementFacts& facts) {
  using sql::ast::StatementKind;
  switch (facts.kind) {
    case StatementKind::kSelect:
    case StatementKind::kInsert:
    case StatementKind::kUpdate:
    case StatementKind::kDelete:
      break;
    default:
      FollowSettings();
      break;
  }
  return std::exchange(changes_, {});
}

void MySqlConnection::FollowWaitTimeout() {
  const std::string set = session()->GetSetting("mysql.wait_timeout");
  const std::string_view text =
      set.empty() ? sql::mysql::FindSystemVariable("wait_timeout")->value : std::string_view(set);
  int64_t seconds = 0;
  std::from_chars(text.data(), text.data() + text.size(), seconds);
  wait_timeout_us_ = std::clamp<int64_t>(seconds, 1, kWaitTimeoutMax) * sys::kMicrosPerSecond;
}

void MySqlConnection::FollowSettings() {
  FollowWaitTimeout();
  if (const sys::KeepaliveOptions& wanted = session()->keepalive(); wanted != keepalive_) {
    keepalive_ = wanted;
    socket().SetKeepalive(keepalive_);
  }
  const auto tell = [this](std::string_view variable, std::string_view value) {
    AppendSessionChange(SessionChange::kVariable, variable, value, &changes_);
  };
  for (const auto& [name, value] : session()->TakeParameterChanges()) {
    if (name == "TimeZone") tell("time_zone", value);
    if (name != "client_encoding") continue;
    const Charset* const encoding = Charset::Find(value);
    charset_.encoding = encoding == nullptr || encoding->is_utf8() ? nullptr : encoding;
    charset_.wire = CharsetOfEncoding(value);
    for (const std::string_view variable :
         {"character_set_client", "character_set_connection", "character_set_results"}) {
      tell(variable, session()->GetSetting(fmt::format("mysql.{}", variable)));
    }
  }
  if (std::string database = DatabaseIn(session()->GetSetting("search_path"));
      database != database_) {
    database_ = std::move(database);
    AppendSessionChange(SessionChange::kSchema, "", database_, &changes_);
  }
  const std::string limit = session()->GetSetting("mysql.sql_select_limit");
  select_limit_ = limit.empty() ? UINT64_MAX : std::strtoull(limit.c_str(), nullptr, 10);
  // The dialect has told the session already; this is for the flags in our answers.
  const bool is_autocommit = !IsOff(session()->GetSetting("mysql.autocommit"));
  if (is_autocommit != is_autocommit_) {
    tell("autocommit", is_autocommit ? "ON" : "OFF");
    must_commit_ = is_autocommit && !IsIdle();
    is_autocommit_ = is_autocommit;
  }
  // Empty until it is set, and a blank if it was set to nothing.
  const std::string sql_mode = session()->GetSetting("mysql.sql_mode");
  if (sql_mode.empty()) return;
  const auto modes = sql::mysql::ReadModes(sql_mode == " " ? "" : sql_mode);
  if (modes.ok()) mode_bits_ = modes->bits;
}

}  // namespace helios::protocol::mysql
