#include "query/session/compute_nodes/link_keeper.h"

#include "common/sys/log.h"
#include "common/sys/metrics.h"
#include "common/sys/pause.h"
#include "query/session/compute_nodes/storage_lease.h"
#include "query/session/engine_core.h"
#include "query/session/session_state.h"

namespace helios::compute {

namespace {

constexpr int64_t kLookIntervalUs = 20'000;
constexpr int64_t kSessionEndUsMax = sys::kMicrosPerSecond;

Status CannotGoOn(std::string_view reason) {
  return Error(ErrorCode::kConfigFileError).Message("{}", reason);
}

}  // namespace

LinkKeeper::~LinkKeeper() {
  is_stopping_ = true;
  thread_.Join();
}

Result<LinkKeeper::LinkPtr> LinkKeeper::Join() {
  const auto answer = [this](std::string_view asked) {
    { const sys::MutexLock lock(start_mutex_); }
    return question::AnswerBytes(core_, asked);
  };
  const CoordinatorOptions& options = core_.options.coordinator;
  HELIOS_TRY(LinkPtr link,
             sessions::Link::Join({.addresses = options.addresses,
                                   .tls = options.tls,
                                   .answer = answer,
                                   .on_lost = [this](const Status&) { changed_.notify_all(); },
                                   .earlier = name_}));
  name_ = link->name();
  return link;
}

Status LinkKeeper::Start() {
  const sys::MutexLock lock(start_mutex_);
  HELIOS_TRY(link_, Join());
  server_ = link_->server();
  core_.sessions.SetServer(server_);
  thread_ = sys::Thread("link keeper", [this] { Run(); });
  return Status::Ok();
}

LinkKeeper::LinkPtr LinkKeeper::Current() {
  sys::MutexLock lock(mutex_);
  while (link_->has_successor() && !is_lost_) changed_.Wait(lock);
  return link_;
}

void LinkKeeper::NoteBusy(int32_t process_id) {
  sys::MutexLock lock(mutex_);
  const auto must_wait = [&]() HELIOS_REQUIRES(mutex_) {
    return !has_given_up_ && !holdings_.busy.contains(process_id) &&
           (is_lost_ || !link_->CheckLease().ok());
  };
  while (must_wait()) changed_.Wait(lock);
  holdings_.busy.insert(process_id);
}

LinkKeeper::LinkPtr LinkKeeper::Change(const std::function<void(Holdings&)>& change) {
  const sys::MutexLock lock(mutex_);
  change(holdings_);
  return link_;
}

void LinkKeeper::Run() {
  sys::Counter& lost_count = sys::Metrics().AddCounter(
      "heliosdb_leases_lost_total",
      "How often this compute node has lost its lease at the metadata group");
  StorageLease& storage = *core_.options.coordinator.storage_lease;
  while (!is_stopping_) {
    Status status = storage.status();
    if (status.ok()) status = link_->CheckLease();
    if (status.ok()) {
      sys::MutexLock lock(mutex_);
      changed_.notify_all();
      (void)changed_.WaitUntil(lock, sessions::NowUs() + kLookIntervalUs);
      continue;
    }
    const int64_t deadline_us = sessions::NowUs() + sessions::kRejoinUs;
    if (link_->has_successor())
      status = Persist(deadline_us, [this] { return Rejoin(/*is_switchover=*/true); });
    if (status.ok()) continue;
    lost_count.Add();
    status = Recover(status, deadline_us);
    if (status.ok()) continue;
    storage.GiveUp(status);
    core_.sessions.TerminateIf([](SessionState&) { return true; }, sessions::Lost());
    const sys::MutexLock lock(mutex_);
    is_lost_ = has_given_up_ = true;
    changed_.notify_all();
    return;
  }
}

Status LinkKeeper::Persist(int64_t deadline_us, const std::function<Status()>& attempt) {
  for (;; sys::Pause(kLookIntervalUs)) {
    Status status = attempt();
    if (status.ok() || status.Is(ErrorCode::kConfigFileError) || is_stopping_ ||
        sessions::NowUs() >= deadline_us)
      return status;
  }
}

Status LinkKeeper::Rejoin(bool is_switchover) {
  if (is_switchover && !core_.options.coordinator.storage_lease->status().ok())
    return CannotGoOn("the next leader has not taken the lease over");
  HELIOS_TRY(LinkPtr link, Join());
  if (link->server() != server_) return CannotGoOn("another compute node has this one's number");
  const sys::MutexLock lock(mutex_);
  coordinator_call::Reclaim call{
      .databases = {holdings_.databases.begin(), holdings_.databases.end()}};
  if (is_switchover) {
    if (holdings_.claim_count > 0 || !holdings_.preparing.empty())
      return CannotGoOn("a statement holds what cannot be reclaimed");
    for (const auto& [process_id, request] : core_.advisory_locks.ListAsRequests())
      call.locks.push_back({process_id, request.key, request.shared, request.of_transaction});
  }
  HELIOS_TRY(const bool is_unbroken, CallCoordinator(*link, std::move(call), &is_stopping_));
  if (is_switchover && !is_unbroken)
    return CannotGoOn("the next leader has not expected this server");
  link_.swap(link);
  changed_.notify_all();
  return Status::Ok();
}

Status LinkKeeper::Recover(const Status& cause, int64_t deadline_us) {
  sys::Log(sys::LogLevel::kWarning,
           "the lease at the metadata group has ended: sessions that relied on it end",
           {{"reason", cause.info().message}});
  StorageLease& storage = *core_.options.coordinator.storage_lease;
  {
    const sys::MutexLock lock(mutex_);
    is_lost_ = true;
    changed_.notify_all();
  }
  storage.End(cause);
  HELIOS_TRY(Persist(sessions::NowUs() + kSessionEndUsMax, [this] { return EndHolders(); }));
  link_->Leave();
  HELIOS_TRY(Persist(deadline_us, [this] { return Rejoin(/*is_switchover=*/false); }));
  HELIOS_TRY(Persist(deadline_us, [&storage] { return storage.Renew(); }));
  // Nobody has counted these sessions meanwhile.
  HELIOS_TRY(core_.catalog.CatchUp());
  const std::shared_ptr<const catalog::Snapshot> shared = core_.catalog.Shared();
  core_.sessions.TerminateIf(
      [&shared](SessionState& session) {
        return shared->FindDatabase(session.database_oid()) == nullptr;
      },
      sessions::Lost());
  sys::Log(sys::LogLevel::kInfo, "this server has a new lease at the metadata group");
  const sys::MutexLock lock(mutex_);
  is_lost_ = false;
  changed_.notify_all();
  return Status::Ok();
}

// Fails until no session can use the storage any more that believes to hold something.
Status LinkKeeper::EndHolders() {
  std::set<int32_t> busy;
  Change([&busy](Holdings& holdings) { busy = holdings.busy; });
  std::set<int32_t> lockers;
  for (const AdvisoryLocks::State& lock : core_.advisory_locks.List())
    lockers.insert(lock.process_id);
  bool must_wait = !lockers.empty();
  core_.sessions.TerminateIf(
      [&](SessionState& session) {
        const bool uses_storage =
            busy.contains(session.process_id()) || session.options().is_replication;
        must_wait |= uses_storage;
        return uses_storage || lockers.contains(session.process_id()) ||
               !session.inbox().channels().empty();
      },
      sessions::Lost());
  if (!must_wait) return Status::Ok();
  return Error(ErrorCode::kObjectInUse).Message("a session that has lost its locks does not end");
}

}  // namespace helios::compute
