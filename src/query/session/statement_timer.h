#pragma once

#include <cstdint>

namespace helios::compute {

class SessionState;

// Starts statement_timeout when it is set, and stops it when the object goes.
class StatementTimer {
 public:
  explicit StatementTimer(SessionState& state);
  ~StatementTimer();
  StatementTimer(const StatementTimer&) = delete;
  StatementTimer& operator=(const StatementTimer&) = delete;

 private:
  SessionState& state_;
  uint64_t id_ = 0;  // 0: no time limit.
};

}  // namespace helios::compute
