#include "query/session/settings/connection_timeouts.h"

namespace helios::compute {

std::optional<Session::IdleLimit> IdleLimitOf(const Settings& settings, bool is_in_transaction) {
  const RunSettings& run = settings.run();
  if (is_in_transaction) {
    if (run.idle_in_transaction_timeout_ms <= 0) return std::nullopt;
    return Session::IdleLimit{
        run.idle_in_transaction_timeout_ms * 1000,
        Error(ErrorCode::kIdleInTransactionTimeout)
            .Message("terminating connection due to idle-in-transaction timeout")};
  }
  if (run.idle_timeout_ms <= 0) return std::nullopt;
  return Session::IdleLimit{run.idle_timeout_ms * 1000,
                            Error(ErrorCode::kIdleSessionTimeout)
                                .Message("terminating connection due to idle-session timeout")};
}

}  // namespace helios::compute
