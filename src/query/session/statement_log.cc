#include "query/session/statement_log.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <vector>

#include "common/base/ascii.h"
#include "common/base/utf8.h"
#include "common/sys/log.h"
#include "query/session/session_state.h"
#include "query/session/statement_names.h"
#include "query/sql/ast/maintenance.h"
#include "query/sql/ast/utility.h"
#include "query/sql/secrets.h"

namespace helios::compute {

namespace {

using sql::ast::StatementKind;
using Statements = LogSettings::Statements;

constexpr size_t kStatementBytesMax = 64 << 10;

// The weakest log_statement that writes such a statement.
Statements ClassOf(const PreparedStatements& prepared, const sql::ast::Statement& statement) {
  switch (statement.kind) {
    case StatementKind::kInsert:
    case StatementKind::kUpdate:
    case StatementKind::kDelete:
    case StatementKind::kMerge:
    case StatementKind::kTruncate:
      return Statements::kMod;
    case StatementKind::kCopy:
      return sql::ast::As<sql::ast::CopyStatement>(statement).from ? Statements::kMod
                                                                   : Statements::kAll;
    case StatementKind::kSelect:
      return IsPlannable(statement) ? Statements::kAll : Statements::kDdl;  // With INTO.
    case StatementKind::kPrepare:
      return ClassOf(prepared, *sql::ast::As<sql::ast::PrepareStatement>(statement).query);
    case StatementKind::kExplain:
      return ClassOf(prepared, *sql::ast::As<sql::ast::ExplainStatement>(statement).query);
    case StatementKind::kDerived:
      return sql::ast::As<sql::ast::DerivedStatement>(statement).only_reads ? Statements::kAll
                                                                            : Statements::kDdl;
    case StatementKind::kSeries:
      return ClassOf(prepared, sql::ast::As<sql::ast::SeriesStatement>(statement).MainPart());
    case StatementKind::kExecute: {
      const auto& name = sql::ast::As<sql::ast::ExecuteStatement>(statement).name;
      const auto found = prepared.find(name);
      const bool is_known = found != prepared.end() && found->second.statement->statement;
      return is_known ? ClassOf(prepared, *found->second.statement->statement) : Statements::kAll;
    }
    case StatementKind::kTransaction:
    case StatementKind::kSet:
    case StatementKind::kPerform:
    case StatementKind::kShow:
    case StatementKind::kDeallocate:
    case StatementKind::kDeclareCursor:
    case StatementKind::kFetch:
    case StatementKind::kCloseCursor:
    case StatementKind::kListen:
    case StatementKind::kNotify:
    case StatementKind::kUnlisten:
    case StatementKind::kVacuum:
    case StatementKind::kReindex:
    case StatementKind::kCheckpoint:
    case StatementKind::kDiscard:
    case StatementKind::kLock:
    case StatementKind::kDo:
    case StatementKind::kCall:
    case StatementKind::kSetConstraints:
    case StatementKind::kLoad:
      return Statements::kAll;
    default:
      return Statements::kDdl;
  }
}

// log_line_prefix: PostgreSQL's escapes, as far as there is something behind them. Time and level
// stand at the beginning of each line anyway.
std::string ExpandPrefix(std::string_view prefix, const Activity& who, std::string_view sqlstate) {
  std::string out;
  for (size_t at = 0; at < prefix.size(); ++at) {
    if (prefix[at] != '%' || at + 1 == prefix.size()) {
      out += prefix[at];
      continue;
    }
    // A width, negative for blanks behind the value.
    size_t end = at + 1;
    while (end < prefix.size() &&
           std::string_view("-0123456789").find(prefix[end]) != prefix.npos) {
      ++end;
    }
    const int width = std::atoi(std::string(prefix.substr(at + 1, end - at - 1)).c_str());
    at = end;
    std::string value;
    switch (end < prefix.size() ? prefix[end] : '\0') {
      case '%':
        value = "%";
        break;
      case 'a':
        value = who.application_name;
        break;
      case 'u':
        value = who.user;
        break;
      case 'd':
        value = who.database;
        break;
      case 'h':
        value = who.client_host.empty() ? "[local]" : who.client_host;
        break;
      case 'r':
        value = who.client_host.empty() ? "[local]"
                                        : fmt::format("{}({})", who.client_host, who.client_port);
        break;
      case 'p':
        value = std::to_string(who.process_id);
        break;
      case 'e':
        value = sqlstate;
        break;
      case 'c':
        value = fmt::format("{:x}.{:x}", who.start_us / 1'000'000, who.process_id);
        break;
      default:
        break;
    }
    const size_t wanted = std::min<size_t>(static_cast<size_t>(std::abs(width)), 100);
    const std::string blanks(wanted > value.size() ? wanted - value.size() : 0, ' ');
    out += width < 0 ? value + blanks : blanks + value;
  }
  return out;
}

// One line: the message, who it is about, then `more`.
void Write(const Activity& who, const std::string& prefix, sys::LogLevel level,
           std::string_view message, std::string_view sqlstate,
           const std::vector<sys::LogField>& more) {
  if (!sys::IsLogged(level)) return;
  std::string text;
  if (!prefix.empty() && !sys::LogsJson()) text = ExpandPrefix(prefix, who, sqlstate);
  text += message;
  std::vector<sys::LogField> fields = {
      {"pid", who.process_id}, {"user", who.user}, {"database", who.database}};
  if (!who.application_name.empty()) fields.emplace_back("application", who.application_name);
  if (!who.client_host.empty()) {
    fields.emplace_back("client", fmt::format("{}:{}", who.client_host, who.client_port));
  }
  fields.insert(fields.end(), more.begin(), more.end());
  sys::Log(level, text, fields);
}

void Write(SessionState& state, sys::LogLevel level, std::string_view message,
           std::string_view sqlstate, const std::vector<sys::LogField>& more) {
  Write(state.GetActivity(), state.settings().log().line_prefix, level, message, sqlstate, more);
}

double Milliseconds(int64_t us) { return static_cast<double>(us) / 1000; }

void AddErrorFields(const ErrorInfo& info, std::vector<sys::LogField>* fields) {
  if (!info.detail.empty()) fields->emplace_back("detail", info.detail);
  if (!info.hint.empty()) fields->emplace_back("hint", info.hint);
  if (!info.context.empty()) fields->emplace_back("context", info.context);
  if (info.position > 0) fields->emplace_back("position", info.position);
}

sql::Quoting QuotingOfClient(const SessionState& state) {
  return state.dialect().QuotingOf(state.modes());
}

}  // namespace

bool ChangesSchema(const sql::ast::Statement& statement) {
  return ClassOf({}, statement) == Statements::kDdl;
}

bool MayHoldSecret(std::string_view text, const sql::Quoting& quoting) {
  const std::string lower = AsciiLower(text);
  return lower.contains("password") || lower.contains("secret") ||
         sql::FindSecret(text, quoting) < text.size();
}

std::string StatementForLog(std::string_view text, const sql::Quoting& quoting) {
  size_t end = sql::FindSecret(text.substr(0, kStatementBytesMax), quoting);
  if (end == text.size()) return std::string(text);
  while (end > 0 && IsUtf8Continuation(text[end])) --end;
  return std::string(text.substr(0, end)) + " ...";
}

StatementLog::StatementLog(SessionState& state, const PreparedStatements& prepared,
                           std::string_view text)
    : state_(state), prepared_(prepared), text_(text) {
  const LogSettings& log = state.settings().log();
  if (!log.lock_waits) return;
  // Called on another thread: it has all it needs.
  auto tell = [who = state.GetActivity(), prefix = log.line_prefix,
               statement = StatementForLog(text, QuotingOfClient(state))](
                  const std::string& holders, int64_t waited_us) {
    std::vector<sys::LogField> fields = {{"waited_ms", Milliseconds(waited_us)}};
    if (!holders.empty()) {
      fields.emplace_back("holders", holders);
      fields.emplace_back("statement", statement);
    }
    Write(who, prefix, sys::LogLevel::kLog,
          holders.empty() ? "end of the wait for a lock" : "still waiting for a lock", "00000",
          fields);
  };
  lock_waits_.emplace(state.core().lock_waits, state.process_id(), log.lock_wait_us_min,
                      std::move(tell));
}

void StatementLog::Begin(const sql::ast::Statement& statement) {
  const Statements wanted = state_.settings().log().statements;
  if (wanted == Statements::kNone || is_written_) return;
  if (ClassOf(prepared_, statement) > wanted) return;
  is_written_ = true;
  Write(state_, sys::LogLevel::kLog, "statement", "00000",
        {{"statement", StatementForLog(text_, QuotingOfClient(state_))}});
}

void StatementLog::End(const Status& status) {
  if (!status.ok()) return LogError(state_, status, text_);
  const LogSettings& log = state_.settings().log();
  if (!log.times_statements()) return;
  const int64_t duration_us =
      std::max<int64_t>(0, state_.core().clock.UnixMicros() - state_.GetActivity().query_us);
  const bool is_slow = log.duration_us_min >= 0 && duration_us >= log.duration_us_min;
  if (!is_slow && !log.durations) return;
  std::vector<sys::LogField> fields = {{"duration_ms", Milliseconds(duration_us)}};
  if (is_slow && !is_written_)
    fields.emplace_back("statement", StatementForLog(text_, QuotingOfClient(state_)));
  Write(state_, sys::LogLevel::kLog, "duration", "00000", fields);
}

void LogError(SessionState& state, const Status& error, std::string_view statement) {
  const LogSettings& log = state.settings().log();
  // A client that has left is no error of anybody's statement.
  if (log.messages > LogRank::kError || error.Is(ErrorCode::kConnectionFailure)) return;
  const std::string_view sqlstate = SqlState(error.code());
  std::vector<sys::LogField> fields = {{"sqlstate", sqlstate}};
  const ErrorInfo info = sql::WithoutSecrets(error.info(), statement, QuotingOfClient(state));
  AddErrorFields(info, &fields);
  if (!statement.empty() && log.error_statements <= LogRank::kError) {
    fields.emplace_back("statement", StatementForLog(statement, QuotingOfClient(state)));
  }
  Write(state, sys::LogLevel::kError, info.message, sqlstate, fields);
}

void LogNotice(SessionState& state, const Notice& notice) {
  constexpr LogRank kRanks[] = {LogRank::kDebug1, LogRank::kLog, LogRank::kInfo, LogRank::kNotice,
                                LogRank::kWarning};
  if (state.settings().log().messages > kRanks[static_cast<size_t>(notice.severity)]) return;
  std::vector<sys::LogField> fields = {{"sqlstate", notice.sqlstate}};
  const ErrorInfo info = sql::WithoutSecrets(notice.info, "", {});
  AddErrorFields(info, &fields);
  const bool is_warning = notice.severity == Notice::Severity::kWarning;
  Write(state, is_warning ? sys::LogLevel::kWarning : sys::LogLevel::kInfo, info.message,
        notice.sqlstate, fields);
}

void LogConnection(SessionState& state) {
  if (state.settings().log().connections) {
    Write(state, sys::LogLevel::kLog, "connection authorized", "00000", {});
  }
}

void LogDisconnection(SessionState& state) {
  // Without an id it has never been a session.
  if (!state.settings().log().disconnections || state.process_id() == 0) return;
  const int64_t us = state.core().clock.UnixMicros() - state.GetActivity().start_us;
  Write(state, sys::LogLevel::kLog, "disconnection", "00000",
        {{"session_ms", Milliseconds(std::max<int64_t>(us, 0))}});
}

}  // namespace helios::compute
