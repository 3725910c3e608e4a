#include "protocol/common/session_connection.h"

namespace helios::protocol {

void SessionConnection::AskToEnd(const Status& reason) {
  {
    const std::lock_guard lock(end_mutex_);
    if (is_ending_) return;
    end_reason_ = reason;
    is_ending_ = true;
  }
  // Somebody who is still logging in is not worth the wait for his next word.
  if (!is_started_) Abort();
  Wake();
}

void SessionConnection::CancelStatement() {
  is_canceled_ = true;
  {
    const std::lock_guard lock(end_mutex_);
    if (cancelable_ != nullptr) cancelable_->Cancel();
  }
  Wake();
}

void SessionConnection::OnTerminate(Status reason) {
  // The session cancels what it runs; a sink that waits for its client has to be told by us.
  is_canceled_ = true;
  AskToEnd(reason);
}

Status SessionConnection::OpenSession(compute::Engine& engine,
                                      const compute::SessionOptions& options) {
  HELIOS_CHECK(session_ == nullptr);
  // Whoever has canceled all statements meant those of other sessions.
  is_canceled_ = false;
  HELIOS_TRY(session_, engine.OpenSession(options, *this));
  const std::lock_guard lock(end_mutex_);
  cancelable_ = session_.get();
  is_started_ = true;
  return Status::Ok();
}

void SessionConnection::CloseSession() {
  {
    const std::lock_guard lock(end_mutex_);
    cancelable_ = nullptr;
  }
  session_.reset();
}

Status SessionConnection::SwapSession(compute::Engine& engine,
                                      const compute::SessionOptions& options) {
  compute::SessionOptions again = options;
  again.role = session_->login_role();
  again.replaced_process_id = session_->process_id();
  HELIOS_TRY(auto opened, engine.OpenSession(again, *this));
  {
    const std::lock_guard lock(end_mutex_);
    cancelable_ = opened.get();
  }
  session_ = std::move(opened);
  return Status::Ok();
}

void SessionConnection::InterruptSession() {
  const std::lock_guard lock(end_mutex_);
  if (cancelable_ != nullptr) cancelable_->Cancel();
}

Status SessionConnection::EndReason() {
  const std::lock_guard lock(end_mutex_);
  return end_reason_;
}

Status SessionConnection::ToldOutcome(Status status) {
  const bool is_stopped =
      status.Is(ErrorCode::kQueryCanceled) || status.Is(ErrorCode::kAdminShutdown);
  return is_ending_ && is_stopped ? EndReason() : std::move(status);
}

// Functions of users may raise these errors too: then the session goes on.
bool SessionConnection::IsLast(const Status& status) const {
  return is_ending_ &&
         (status.Is(ErrorCode::kAdminShutdown) || status.Is(ErrorCode::kTransactionTimeout));
}

}  // namespace helios::protocol
