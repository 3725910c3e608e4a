#include "query/session/statement_timer.h"

#include "query/session/session_state.h"

namespace helios::compute {

StatementTimer::StatementTimer(SessionState& state) : state_(state) {
  const int64_t timeout_ms = state.settings().run().statement_timeout_ms;
  if (timeout_ms <= 0) return;
  Cancellation* const cancellation = &state.cancellation();
  id_ = state.core().deadlines.Start(timeout_ms * 1000,
                                     [cancellation] { cancellation->CancelByTimeout(); });
}

StatementTimer::~StatementTimer() {
  if (id_ != 0) state_.core().deadlines.Stop(id_);
}

}  // namespace helios::compute
