#include "protocol/gateway/gateway.h"

#include <chrono>

namespace helios::protocol::gateway {
namespace {

constexpr std::chrono::milliseconds kWatchPause(250);
// While the server waits for sessions to end.
constexpr std::chrono::milliseconds kEndPause(5);
// So long a client that comes back is told why its session has ended.
constexpr int64_t kEndedUsMax = 60 * sys::kMicrosPerSecond;

}  // namespace

Gateway::Gateway(compute::Engine& engine, exec::SpillArea& spill, const sys::Clock& clock,
                 Options options)
    : clock_(clock),
      options_(std::move(options)),
      logins_(engine, options_.logins),
      queries_(spill, clock, options_.queries),
      threads_({.name = "http query",
                .thread_count_max = options_.thread_count_max,
                .stack_bytes = size_t{16} << 20}),
      services_{engine, logins_, queries_, threads_, clock} {
  watcher_ = sys::Thread(
      sys::Thread::Options{.name = "http sessions", .stack_bytes = size_t{16} << 20}, [this] {
        std::unique_lock lock(mutex_);
        while (!changed_.wait_for(lock, kWatchPause, [this] { return is_stopping_; })) {
          lock.unlock();
          Watch();
          lock.lock();
        }
      });
}

Gateway::~Gateway() {
  EndSessions(Error(ErrorCode::kAdminShutdown).Message("the server stops"), 0);
  {
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
  }
  changed_.notify_all();
  watcher_.Join();
  threads_.Stop();
}

std::vector<SessionPtr> Gateway::AllSessions() const {
  const std::lock_guard lock(mutex_);
  std::vector<SessionPtr> all;
  all.reserve(sessions_.size() + lent_.size());
  for (const auto& [key, session] : sessions_) all.push_back(session);
  for (const auto& [owner, session] : lent_) all.push_back(session);
  return all;
}

size_t Gateway::session_count() const {
  return std::ranges::count_if(
      AllSessions(), [](const SessionPtr& session) { return !session->facts().is_ended; });
}

Status Gateway::MakeRoom() {
  {
    const std::lock_guard lock(mutex_);
    if (sessions_.size() + lent_.size() < options_.session_count_max) return Status::Ok();
  }
  struct Share {
    size_t count = 0;
    SessionPtr idlest;
    int64_t used_us = INT64_MAX;
  };
  std::map<Oid, Share> shares;
  size_t count = 0;
  for (const SessionPtr& session : AllSessions()) {
    const HeldSession::Facts facts = session->facts();
    if (facts.is_ended) continue;
    Share& share = shares[session->identity().role];
    ++share.count;
    ++count;
    if (facts.is_busy || facts.is_in_transaction || facts.used_us >= share.used_us) continue;
    share.idlest = session;
    share.used_us = facts.used_us;
  }
  if (count < options_.session_count_max) return Status::Ok();
  const auto largest = std::ranges::max_element(
      shares, {}, [](const auto& user_and_share) { return user_and_share.second.count; });
  if (largest == shares.end() || largest->second.idlest == nullptr) {
    return Error(ErrorCode::kTooManyConnections).Message("sorry, too many sessions over HTTP");
  }
  largest->second.idlest->CloseWhenIdle(
      Error(ErrorCode::kIdleSessionTimeout).Message("the idle session made room for a new one"));
  return Status::Ok();
}

Result<SessionPtr> Gateway::Open(Identity identity, compute::SessionOptions options, std::any note,
                                 bool is_lent) {
  HELIOS_TRY(MakeRoom());
  options.user = identity.user;
  auto session =
      std::make_shared<HeldSession>(services_, std::move(identity), options, std::move(note));
  session->is_lent_ = is_lent;
  {
    // Before the engine is asked, so that EndSessions waits for the answer.
    const std::lock_guard lock(mutex_);
    if (is_lent) {
      lent_.emplace(std::pair(session->identity().role, options.database), session);
    } else {
      sessions_.emplace(session->key(), session);
    }
  }
  Status opened = session->Open(options);
  if (opened.ok()) return session;
  std::unique_lock lock(session->mutex_);
  session->CloseLocked(opened);
  session->Release(lock);
  session->facts_.used_us -= kEndedUsMax;  // No client knows it.
  return opened;
}

Result<SessionPtr> Gateway::OpenSession(Identity identity, compute::SessionOptions options,
                                        std::any note) {
  HELIOS_TRY(SessionPtr session,
             Open(std::move(identity), std::move(options), std::move(note), false));
  std::unique_lock lock(session->mutex_);
  session->Release(lock);
  HELIOS_TRY(session->end_reason_);
  return session;
}

Result<SessionPtr> Gateway::FindSession(std::string_view key) {
  SessionPtr session;
  {
    const std::lock_guard lock(mutex_);
    if (const auto found = sessions_.find(key); found != sessions_.end()) session = found->second;
  }
  if (session == nullptr) {
    return Error(ErrorCode::kConnectionFailure)
        .Message("the session does not exist any more")
        .Hint("It was closed or idle for too long, or the server has restarted. Connect again.");
  }
  if (const Status holds = logins_.Recheck(session->identity()); !holds.ok()) session->Close(holds);
  HELIOS_TRY(session->Touch());
  return session;
}

Status Gateway::Borrow(const Identity& identity, const compute::SessionOptions& options,
                       const BorrowedWork& work) {
  // The session may have been opened for a client at another address, or under other rules.
  compute::SessionOptions admitted = options;
  HELIOS_TRY(logins_.Admit(identity, &admitted));
  SessionPtr session;
  {
    const std::lock_guard lock(mutex_);
    const auto range = lent_.equal_range(std::pair(identity.role, options.database));
    for (auto at = range.first; at != range.second && session == nullptr; ++at) {
      if (at->second->TryTake()) session = at->second;
    }
  }
  if (session != nullptr && !session->session_->IsLoginCurrent(options.client_host)) {
    const SessionPtr stale = std::exchange(session, nullptr);
    std::unique_lock lock(stale->mutex_);
    stale->CloseLocked(Error(ErrorCode::kConnectionFailure).Message("the session has ended"));
    stale->Release(lock);
  }
  if (session == nullptr) {
    HELIOS_TRY(session, Open(identity, std::move(admitted), {}, true));
  }
  return session->RunBorrowed(work);
}

void Gateway::EndSessions(const Status& reason, int64_t grace_us) {
  const int64_t deadline_us = clock_.MonotonicMicros() + grace_us;
  std::vector<SessionPtr> left = AllSessions();
  for (const SessionPtr& session : left) session->CloseWhenIdle(reason);
  while (true) {
    std::erase_if(left, [](const SessionPtr& session) { return session->facts().is_ended; });
    if (left.empty()) return;
    if (clock_.MonotonicMicros() >= deadline_us) {
      for (const SessionPtr& session : left) session->Close(reason);
    }
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, kEndPause);
  }
}

void Gateway::Watch() {
  std::vector<SessionPtr> gone;
  for (const SessionPtr& session : AllSessions()) {
    // What runs or holds locks for a revoked token must not wait for the client's next request.
    const HeldSession::Facts facts = session->facts();
    // A lent session works for any token of its user.
    if (!facts.is_ended && !session->is_lent_ && (facts.is_busy || facts.is_in_transaction)) {
      const Status holds = logins_.Recheck(session->identity());
      if (holds.Is(ErrorCode::kInvalidPassword)) session->Close(holds);
    }
    session->Watch(session->is_lent_ ? options_.lent_idle_us_max : options_.idle_us_max,
                   options_.idle_in_transaction_us_max);
  }
  queries_.ForgetUnused();
  const int64_t oldest_us = clock_.MonotonicMicros() - kEndedUsMax;
  const std::lock_guard lock(mutex_);
  const auto is_forgotten = [&](const auto& entry) {
    const HeldSession::Facts facts = entry.second->facts();
    if (!facts.is_ended || (!entry.second->is_lent_ && facts.used_us > oldest_us)) return false;
    gone.push_back(entry.second);  // Its note dies outside the lock.
    return true;
  };
  std::erase_if(sessions_, is_forgotten);
  std::erase_if(lent_, is_forgotten);
}

}  // namespace helios::protocol::gateway
