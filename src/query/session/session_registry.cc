#include "common/sys/crypto.h"
#include "common/sys/randomness.h"
#include "query/session/compute_nodes/session_coordinator.h"
#include "query/session/engine_core.h"
#include "query/session/session_state.h"

namespace helios::compute {

namespace {

Status TerminatedByCommand() {
  return Error(ErrorCode::kAdminShutdown)
      .Message("terminating connection due to administrator command");
}

}  // namespace

void SessionRegistry::SetServer(uint32_t server) {
  std::lock_guard lock(mutex_);
  server_ = server;
}

int32_t SessionRegistry::NextProcessId() {
  constexpr uint32_t kFirst = 1000;
  constexpr uint32_t kCount = (uint32_t{1} << kProcessIdBits) - kFirst;
  while (true) {
    const auto process_id =
        static_cast<int32_t>((server_ << kProcessIdBits) + kFirst + process_count_);
    process_count_ = (process_count_ + 1) % kCount;
    if (!sessions_.contains(process_id)) return process_id;
  }
}

int32_t SessionRegistry::Reserve() {
  std::lock_guard lock(mutex_);
  return NextProcessId();
}

Status SessionRegistry::Add(SessionState* session, size_t session_count_max, int32_t wanted) {
  std::lock_guard lock(mutex_);
  if (sessions_.size() >= session_count_max) {
    return Error(ErrorCode::kTooManyConnections).Message("sorry, too many clients already");
  }
  // An earlier engine of this server may have reserved it, under another number.
  const bool is_free =
      wanted > 0 && ServerOfProcess(wanted) == server_ && !sessions_.contains(wanted);
  const int32_t process_id = is_free ? wanted : NextProcessId();
  session->set_identity(process_id, sys::SecureRandom32());
  sessions_[process_id] = session;
  return Status::Ok();
}

void SessionRegistry::Remove(SessionState* session) {
  std::lock_guard lock(mutex_);
  const auto found = sessions_.find(session->process_id());
  if (found != sessions_.end() && found->second == session) sessions_.erase(found);
}

void SessionRegistry::Cancel(int32_t process_id, uint32_t secret_key) {
  std::lock_guard lock(mutex_);
  const auto found = sessions_.find(process_id);
  if (found == sessions_.end()) return;
  const uint32_t expected = found->second->secret_key();
  const auto bytes = [](const uint32_t& key) {
    return std::string_view(reinterpret_cast<const char*>(&key), sizeof(key));
  };
  if (sys::ConstantTimeEqual(bytes(expected), bytes(secret_key)))
    found->second->cancellation().Cancel();
}

bool SessionRegistry::CancelByPid(int32_t process_id) {
  std::lock_guard lock(mutex_);
  const auto found = sessions_.find(process_id);
  if (found == sessions_.end()) return false;
  found->second->cancellation().Cancel();
  return true;
}

bool SessionRegistry::TerminateByPid(int32_t process_id) {
  std::lock_guard lock(mutex_);
  const auto found = sessions_.find(process_id);
  if (found == sessions_.end()) return false;
  found->second->Terminate(TerminatedByCommand());
  return true;
}

void SessionRegistry::TerminateIn(Oid database, int32_t except) {
  const auto is_there = [&](SessionState& session) {
    return session.process_id() != except && session.database_oid() == database;
  };
  TerminateIf(is_there, TerminatedByCommand());
}

void SessionRegistry::TerminateIf(const std::function<bool(SessionState&)>& is_meant,
                                  const Status& reason) {
  std::lock_guard lock(mutex_);
  for (const auto& [process_id, session] : sessions_) {
    if (is_meant(*session)) session->Terminate(reason);
  }
}

Oid SessionRegistry::RoleOf(int32_t process_id) {
  std::lock_guard lock(mutex_);
  const auto found = sessions_.find(process_id);
  return found == sessions_.end() ? kInvalidOid : found->second->GetActivity().role;
}

std::vector<Activity> SessionRegistry::Activities() {
  std::lock_guard lock(mutex_);
  std::vector<Activity> activities;
  for (const auto& [process_id, session] : sessions_) activities.push_back(session->GetActivity());
  return activities;
}

void SessionRegistry::Deliver(Oid database, const std::vector<Notification>& notifications) {
  std::lock_guard lock(mutex_);
  for (const auto& [process_id, session] : sessions_) {
    if (session->database_oid() == database) session->Notify(notifications);
  }
}

}  // namespace helios::compute
