#include "protocol/gateway/query.h"

#include <chrono>

#include "common/sys/crypto.h"
#include "common/sys/randomness.h"
#include "common/types/uuid.h"

namespace helios::protocol::gateway {

std::string RandomUuid() {
  Uuid uuid;
  sys::FillSecureRandom(uuid.bytes, sizeof(uuid.bytes));
  uuid.bytes[6] = (uuid.bytes[6] & 0x0f) | 0x40;  // Version 4.
  uuid.bytes[8] = (uuid.bytes[8] & 0x3f) | 0x80;
  std::string text;
  FormatUuid(uuid, &text);
  return text;
}

Query::Query(Oid role, std::any note)
    : id_(RandomUuid()),
      secret_(sys::HexEncode(sys::SecureRandomBytes(16))),
      role_(role),
      note_(std::move(note)) {}

Query::State Query::state() const {
  const std::lock_guard lock(mutex_);
  return state_;
}

bool Query::Wait(int64_t microseconds) const {
  std::unique_lock lock(mutex_);
  return ended_.wait_for(lock, std::chrono::microseconds(microseconds),
                         [this] { return state_ >= State::kSucceeded; });
}

void Query::Cancel() {
  CancelWith(Error(ErrorCode::kQueryCanceled).Message("canceling statement due to user request"));
}

void Query::CancelWith(const Status& reason) {
  const std::lock_guard lock(mutex_);
  if (state_ >= State::kSucceeded) return;
  if (cancellation_.ok()) cancellation_ = reason;
  if (session_ != nullptr) session_->Cancel();
  if (state_ != State::kQueued) return;
  status_ = reason;
  state_ = State::kFailed;
  ended_.notify_all();
}

Status Query::cancellation() const {
  const std::lock_guard lock(mutex_);
  return cancellation_;
}

bool Query::RunIn(compute::Session* session) {
  const std::lock_guard lock(mutex_);
  if (state_ == State::kFailed) return false;
  state_ = State::kRunning;
  session_ = session;
  return true;
}

void Query::Finish(Status status) {
  const std::lock_guard lock(mutex_);
  const bool is_canceled = status.Is(ErrorCode::kQueryCanceled) && !cancellation_.ok();
  status_ = is_canceled ? cancellation_ : std::move(status);
  state_ = status_.ok() ? State::kSucceeded : State::kFailed;
  session_ = nullptr;
  ended_.notify_all();
}

}  // namespace helios::protocol::gateway
