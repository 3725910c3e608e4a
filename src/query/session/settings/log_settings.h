#pragma once

#include <cstdint>
#include <string>

namespace helios::compute {

// How much a message matters to the server's log, in PostgreSQL's order.
enum class LogRank : uint8_t {
  kDebug5,
  kDebug4,
  kDebug3,
  kDebug2,
  kDebug1,
  kInfo,
  kNotice,
  kWarning,
  kError,
  kLog,
  kFatal,
  kPanic,
};

// What a session writes to the server's log: the values of its log_* settings.
struct LogSettings {
  enum class Statements : uint8_t { kNone, kDdl, kMod, kAll };
  Statements statements = Statements::kNone;
  int64_t duration_us_min = -1;  // Statements that take so long are written; below 0: none.
  bool durations = false;        // The time of each statement, without its text.
  LogRank messages = LogRank::kWarning;
  LogRank error_statements = LogRank::kError;  // Errors from here on come with their statement.
  bool lock_waits = false;
  int64_t lock_wait_us_min = 1'000'000;
  bool connections = false;
  bool disconnections = false;
  std::string line_prefix;

  bool times_statements() const { return durations || duration_us_min >= 0; }
};

}  // namespace helios::compute
