#include "query/engine/periodic_job.h"

#include "common/sys/priority.h"
#include "query/engine/session_impl.h"

namespace helios::compute {

namespace {

// Nobody listens.
class NoObserver final : public SessionObserver {
 public:
  void OnNotification() override {}
  void OnTerminate(Status) override {}
};

}  // namespace

PeriodicJob::PeriodicJob(EngineCore& core, const char* name, int64_t interval_us,
                         std::function<void()> round)
    : core_(core), thread_(name, [this, interval_us, round = std::move(round)] {
        sys::GiveWay();
        while (Waits(interval_us)) {
          if (!core_.storage.is_follower()) round();
        }
      }) {}

PeriodicJob::~PeriodicJob() {
  {
    const sys::MutexLock lock(mutex_);
    is_stopping_ = true;
  }
  stopped_.notify_all();
  // A cancellation would pass it by: it runs no statement of a client.
  core_.sessions.TerminateByPid(session_pid_.load());
  thread_.Join();
}

bool PeriodicJob::Waits(int64_t interval_us) {
  sys::MutexLock lock(mutex_);
  const int64_t deadline_us = core_.clock.MonotonicMicros() + interval_us;
  while (!is_stopping_) {
    if (!stopped_.WaitUntil(lock, deadline_us)) return !is_stopping_;
  }
  return false;
}

bool PeriodicJob::IsStopping() {
  const sys::MutexLock lock(mutex_);
  return is_stopping_;
}

Status PeriodicJob::InSession(const std::string& database,
                              const std::function<Status(SessionImpl&)>& work) {
  const std::shared_ptr<const catalog::Snapshot> catalog = core_.catalog.Shared();
  const catalog::Object* owner = catalog->Find(catalog::kBootstrapRole);
  return InSessionOf({.user = owner == nullptr ? "" : owner->name, .database = database},
                     [&work](SessionImpl& session) -> Status {
                       session.block().EnsureTransaction();
                       HELIOS_TRY(work(session));
                       return session.block().Commit();
                     });
}

Status PeriodicJob::InSessionOf(const SessionOptions& options,
                                const std::function<Status(SessionImpl&)>& work) {
  NoObserver observer;
  SessionImpl session(core_, observer, options);
  // A dialect's session runs the statements of a user, which the audit log wants.
  if (options.dialect == nullptr) session.state().set_is_background();
  HELIOS_TRY(session.Open());
  session_pid_ = session.process_id();
  // Whoever stops from here on sees the session.
  if (IsStopping()) return Status::Ok();
  Status status = work(session);
  session_pid_ = 0;
  return status;
}

}  // namespace helios::compute
