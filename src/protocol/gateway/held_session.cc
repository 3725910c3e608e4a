#include "protocol/gateway/held_session.h"

#include "common/base/error_reasons.h"
#include "protocol/gateway/query_table.h"

namespace helios::protocol::gateway {
namespace {

constexpr size_t kQueueLengthMax = 256;
constexpr size_t kRememberedRequestsMax = 256;

// Some drivers insist that a session's id is a UUID.
std::string NewSessionKey() {
  std::string key = RandomUuid();
  std::erase(key, '-');
  return key;
}

}  // namespace

HeldSession::HeldSession(const Services& services, Identity identity,
                         compute::SessionOptions options, std::any note)
    : services_(services),
      key_(NewSessionKey()),
      identity_(std::move(identity)),
      options_(std::move(options)),
      note_(std::move(note)) {}

HeldSession::~HeldSession() = default;

Status HeldSession::Open(const compute::SessionOptions& options) {
  compute::SessionOptions admitted = options;
  if (session_ != nullptr) admitted.replaced_process_id = session_->process_id();
  HELIOS_TRY(services_.logins.Admit(identity_, &admitted));
  HELIOS_TRY(std::unique_ptr<compute::Session> opened,
             services_.engine.OpenSession(admitted, *this));
  session_ = std::move(opened);
  database_ = options.database;
  return Status::Ok();
}

Result<QueryPtr> HeldSession::Start(Work work, QueryOptions options) {
  std::unique_lock lock(mutex_);
  if (!end_reason_.ok()) return end_reason_;
  for (const auto& [request_id, earlier] : requests_) {
    if (request_id != options.request_id) continue;
    if (QueryPtr query = earlier.lock()) return query;
    return Error(ErrorCode::kConnectionFailure)
        .Message("the request has run before, and its result is not kept any more");
  }
  if (queue_.size() >= kQueueLengthMax) {
    return Error(ErrorCode::kConfigurationLimitExceeded)
        .Message("too many queries wait in this session");
  }
  auto query = std::make_shared<Query>(identity_.role, std::move(options.note));
  HELIOS_TRY(services_.queries.Add(query, options.text_bytes));
  if (!options.request_id.empty()) {
    if (requests_.size() == kRememberedRequestsMax) requests_.pop_front();
    requests_.emplace_back(std::move(options.request_id), query);
  }
  const int64_t deadline_us = options.timeout_us > 0
                                  ? services_.clock.MonotonicMicros() + options.timeout_us
                                  : sys::kNoDeadline;
  queue_.push_back({query, std::move(work), deadline_us});
  if (std::exchange(facts_.is_busy, true)) return query;
  // Others may wait for the locks of an open transaction, so it gets a thread past the bound.
  if (!services_.threads.Submit([self = shared_from_this()] { self->RunQueue(); },
                                facts_.is_in_transaction)) {
    CloseLocked(Error(ErrorCode::kOutOfMemory).Message("the system gives no more threads"));
    queue_.clear();
    Release(lock);
  }
  return query;
}

void HeldSession::RunQueue() {
  std::unique_lock lock(mutex_);
  while (!queue_.empty()) {
    const QueryPtr query = queue_.front().query;
    {
      const Work work = std::move(queue_.front().work);
      lock.unlock();
      if (query->RunIn(session_.get())) {
        QueryRun run(*this, *query);
        Status status = work(run);
        if (Status terminated = TakeTermination(); !terminated.ok()) Close(terminated);
        services_.queries.NoteEnd(*query, !query->results_.empty());
        query->Finish(std::move(status));
      }
    }
    lock.lock();
    queue_.pop_front();
  }
  Release(lock);
}

void HeldSession::Release(std::unique_lock<std::mutex>& lock) {
  facts_.used_us = services_.clock.MonotonicMicros();
  if (end_reason_.ok()) {
    facts_.is_in_transaction = session_->transaction_status() != compute::TransactionStatus::kIdle;
    idle_limit_ = session_->idle_limit();
  } else {
    lock.unlock();
    cache_.reset();
    session_.reset();
    lock.lock();
    facts_.is_ended = true;
  }
  facts_.is_busy = false;
}

QueryPtr HeldSession::FindRequest(std::string_view request_id) const {
  const std::lock_guard lock(mutex_);
  for (const auto& [id, query] : requests_) {
    if (id == request_id) return query.lock();
  }
  return nullptr;
}

void HeldSession::CloseLocked(const Status& reason) {
  if (end_reason_.ok()) end_reason_ = reason;
  finishes_queue_ = false;
  for (const Waiting& waiting : queue_) waiting.query->CancelWith(end_reason_);
  if (borrowed_ != nullptr) borrowed_->Cancel();
}

void HeldSession::Close(const Status& reason) {
  std::unique_lock lock(mutex_);
  CloseLocked(reason);
  if (!facts_.is_ended && !std::exchange(facts_.is_busy, true)) Release(lock);
}

void HeldSession::CloseWhenIdle(const Status& reason) {
  std::unique_lock lock(mutex_);
  if (!end_reason_.ok()) return;
  end_reason_ = reason;
  finishes_queue_ = true;
  if (!std::exchange(facts_.is_busy, true)) Release(lock);
}

void HeldSession::OnTerminate(Status reason) {
  const std::lock_guard lock(termination_mutex_);
  termination_ = std::move(reason);
}

Status HeldSession::TakeTermination() {
  const std::lock_guard lock(termination_mutex_);
  return std::exchange(termination_, Status::Ok());
}

bool HeldSession::TryTake() {
  const std::lock_guard lock(mutex_);
  const std::lock_guard terminating(termination_mutex_);
  return end_reason_.ok() && termination_.ok() && !std::exchange(facts_.is_busy, true);
}

Status HeldSession::RunBorrowed(const BorrowedWork& work) {
  std::unique_lock lock(mutex_);
  borrowed_ = session_.get();
  lock.unlock();
  Status status = work(*session_, cache_);
  lock.lock();
  borrowed_ = nullptr;
  if (session_->transaction_status() != compute::TransactionStatus::kIdle) {
    CloseLocked(Error(ErrorCode::kConnectionFailure).Message("the session has ended"));
  }
  Release(lock);
  return status;
}

Status HeldSession::Touch() {
  if (Status terminated = TakeTermination(); !terminated.ok()) Close(terminated);
  const std::lock_guard lock(mutex_);
  // Heartbeats must not keep the locks of a forgotten transaction.
  if (!facts_.is_in_transaction) facts_.used_us = services_.clock.MonotonicMicros();
  return end_reason_;
}

void HeldSession::Watch(int64_t idle_us_max, int64_t idle_in_transaction_us_max) {
  if (Status terminated = TakeTermination(); !terminated.ok()) Close(terminated);
  std::unique_lock lock(mutex_);
  if (facts_.is_ended) return;
  const int64_t now_us = services_.clock.MonotonicMicros();
  if (facts_.is_busy) {
    if (!end_reason_.ok() && !finishes_queue_) CloseLocked(end_reason_);
    for (const Waiting& waiting : queue_) {
      if (const Status reason = waiting.query->cancellation(); !reason.ok()) {
        waiting.query->CancelWith(reason);
      } else if (now_us >= waiting.deadline_us) {
        waiting.query->CancelWith(Error(ErrorCode::kQueryCanceled, ErrorReason::kStatementTimeout)
                                      .Message("canceling statement due to statement timeout"));
      }
    }
    return;
  }
  const int64_t idle_us = now_us - facts_.used_us;
  if (idle_limit_.has_value() && idle_us >= idle_limit_->microseconds) {
    end_reason_ = idle_limit_->error;
  } else if (facts_.is_in_transaction && idle_us >= idle_in_transaction_us_max) {
    end_reason_ = Error(ErrorCode::kIdleInTransactionTimeout)
                      .Message("the session was idle in a transaction, which is rolled back");
  } else if (idle_us >= idle_us_max) {
    end_reason_ = Error(ErrorCode::kIdleSessionTimeout).Message("the session was idle too long");
  } else {
    return;
  }
  facts_.is_busy = true;
  Release(lock);
}

HeldSession::Facts HeldSession::facts() const {
  const std::lock_guard lock(mutex_);
  return facts_;
}

}  // namespace helios::protocol::gateway
