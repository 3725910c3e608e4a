#include "dialect/snowflake/statements/session_state.h"

#include "common/sys/crypto.h"
#include "common/sys/randomness.h"
#include "dialect/snowflake/statements/services.h"

namespace helios::protocol::snowflake {

SessionState::SessionState(std::shared_ptr<Services> services, std::string user, Oid role,
                           bool prefers_arrow, SessionParameters parameters)
    : services_(std::move(services)),
      user_(std::move(user)),
      role_(role),
      // JavaScript's numbers hold 53 bits.
      id_(static_cast<int64_t>(sys::SecureRandom64() >> 12) + 1),
      secret_(sys::SecureRandomBytes(sys::kSha256Bytes)),
      prefers_arrow_(prefers_arrow),
      parameters_(std::move(parameters)) {}

SessionState::~SessionState() { services_->stages.DropOfSession({role_, id_}); }

SessionParameters SessionState::parameters() const {
  const std::lock_guard lock(mutex_);
  return parameters_;
}

void SessionState::set_parameters(SessionParameters parameters) {
  const std::lock_guard lock(mutex_);
  parameters_ = std::move(parameters);
}

Context SessionState::context() const {
  const std::lock_guard lock(mutex_);
  return context_;
}

void SessionState::set_context(Context context) {
  const std::lock_guard lock(mutex_);
  context_ = std::move(context);
}

}  // namespace helios::protocol::snowflake
