#include "query/session/settings/log_settings.h"

#include "query/session/settings/settings.h"

namespace helios::compute {

namespace {

LogRank ParseRank(std::string_view name) {
  constexpr std::string_view kNames[] = {"debug5", "debug4", "debug3", "debug2",
                                         "debug1", "info",   "notice", "warning",
                                         "error",  "log",    "fatal",  "panic"};
  for (size_t rank = 0; rank < std::size(kNames); ++rank) {
    if (name == kNames[rank]) return static_cast<LogRank>(rank);
  }
  return LogRank::kDebug2;  // "debug"
}

LogSettings::Statements ParseStatements(std::string_view name) {
  if (name == "ddl") return LogSettings::Statements::kDdl;
  if (name == "mod") return LogSettings::Statements::kMod;
  return name == "all" ? LogSettings::Statements::kAll : LogSettings::Statements::kNone;
}

}  // namespace

void Settings::RefreshLog() {
  LogSettings& log = seldom_->log;
  const int64_t duration_ms_min = Integer("log_min_duration_statement");
  log.statements = ParseStatements(Raw("log_statement"));
  log.duration_us_min = duration_ms_min < 0 ? -1 : duration_ms_min * 1000;
  log.durations = Bool("log_duration");
  log.messages = ParseRank(Raw("log_min_messages"));
  log.error_statements = ParseRank(Raw("log_min_error_statement"));
  log.lock_waits = Bool("log_lock_waits");
  log.lock_wait_us_min = Integer("deadlock_timeout") * 1000;
  log.connections = Bool("log_connections");
  log.disconnections = Bool("log_disconnections");
  log.line_prefix = Raw("log_line_prefix");
}

}  // namespace helios::compute
