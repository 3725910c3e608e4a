#include "cdc/subscriber/worker_session.h"

#include <string>

#include "cdc/pgclient/quote.h"
#include "common/base/canceled.h"
#include "common/sys/log.h"
#include "query/ddl/replication/publisher.h"
#include "query/ddl/replication/subscriptions.h"
#include "query/engine/routines/no_client.h"

namespace helios::subscriber {
namespace {

Result<compute::SessionOptions> WorkerOptions(const Job& job) {
  const auto snapshot = job.core->catalog.Current(job.database);
  const catalog::Subscription* const subscription =
      snapshot == nullptr ? nullptr : catalog::FindSubscription(*snapshot, job.subscription->oid);
  if (subscription == nullptr) return Superseded();
  const catalog::Role* const owner = snapshot->FindRole(subscription->owner);
  if (owner == nullptr || !owner->superuser) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("the owner of subscription \"{}\" is no longer a superuser", subscription->name);
  }
  compute::SessionOptions options;
  options.user = owner->name;
  options.database = snapshot->FindDatabase(job.database)->name;
  // The owner of the database may have set any of these for its sessions.
  options.settings = {{"application_name", subscription->name},
                      {"session_replication_role", "replica"},
                      {"search_path", ""},
                      {"row_security", "off"},
                      {"default_transaction_isolation", "read committed"},
                      {"default_transaction_read_only", "off"},
                      {"statement_timeout", "0"},
                      {"transaction_timeout", "0"},
                      {"client_encoding", "UTF8"},
                      {"DateStyle", "ISO"},
                      {"IntervalStyle", "postgres"},
                      {"extra_float_digits", "3"},
                      // The publisher forgets a transaction as soon as it is confirmed.
                      {"synchronous_commit", "on"}};
  return options;
}

}  // namespace

WorkerSession::~WorkerSession() {
  if (session_ == nullptr) return;
  acting_.reset();
  stop_.Detach(&session_->state());
  session_.reset();
  if (shown_.process_id == 0) return;
  job_.core->subscriptions->Hide(job_.subscription->oid, shown_.process_id);
  SubscriberMetrics().workers.Add(-1);
}

Status WorkerSession::Open(Oid table) {
  HELIOS_TRY(const compute::SessionOptions options, WorkerOptions(job_));
  compute::SessionObserver& observer = *this;
  session_ = std::make_unique<compute::SessionImpl>(*job_.core, observer, options);
  session_->state().set_is_background();
  stop_.Attach(&session_->state());
  HELIOS_TRY(session_->Open());
  HELIOS_TRY(Run("BEGIN"));
  HELIOS_TRY(LockSubscription());
  const compute::SubscriptionWorker worker = {.process_id = session_->process_id(), .table = table};
  const int64_t count_max = ServerSetting(*job_.core, "max_logical_replication_workers");
  if (!job_.core->subscriptions->Admit(job_.subscription->oid, worker, count_max)) {
    return Error(ErrorCode::kConfigurationLimitExceeded)
        .Message("out of logical replication worker slots")
        .Detail("max_logical_replication_workers is {}.", count_max);
  }
  shown_ = worker;
  SubscriberMetrics().workers.Add(1);
  return Run("COMMIT");
}

Status WorkerSession::Run(std::string_view sql) {
  compute::NoClient sink("a subscription");
  return session_->ExecuteSimple(sql, sink);
}

Status WorkerSession::BeginWriting() {
  HELIOS_TRY(Run("BEGIN"));
  session_->state().txn().deferred.SetAll(true);
  return Status::Ok();
}

Oid WorkerSession::WriterOf(const catalog::Table& table) {
  if (job_.subscription->runs_as_owner) return kInvalidOid;
  const catalog::Role* const owner = session_->catalog().Current()->FindRole(table.owner);
  return owner != nullptr && owner->superuser ? kInvalidOid : table.owner;
}

Status WorkerSession::ActAs(Oid role) {
  compute::SessionState& state = session_->state();
  if (role == (acting_.has_value() ? state.role() : kInvalidOid)) return Status::Ok();
  if (!state.txn().deferred.empty()) HELIOS_TRY(Run("SET CONSTRAINTS ALL IMMEDIATE"));
  state.txn().deferred.SetAll(true);
  acting_.reset();
  if (role != kInvalidOid) acting_.emplace(state, role, compute::ActingAs::Kind::kSettling);
  return Status::Ok();
}

Result<const catalog::Subscription*> WorkerSession::LockSubscription() {
  const Oid oid = job_.subscription->oid;
  HELIOS_TRY(compute::LockSubscription(session_->catalog(), oid));
  const auto* const subscription = catalog::FindSubscription(*session_->catalog().Current(), oid);
  if (subscription == nullptr || !subscription->is_enabled) return Superseded();
  return subscription;
}

Result<std::unique_ptr<pgclient::Connection>> WorkerSession::Connect() {
  return compute::ConnectToPublisher(*job_.subscription, [&state = session_->state()] {
    return state.canceled().load() ? Canceled() : Status::Ok();
  });
}

bool WorkerSession::IsOrderedEnd(const Status& error) {
  if (stop_.is_stopped()) return true;
  if (session_ != nullptr && session_->state().cancellation().ends_session()) return true;
  return error.Is(ErrorCode::kQueryCanceled) && !job_.IsCurrent();
}

void DisableSubscription(const Job& job, StopSignal& stop) {
  WorkerSession local(job, stop);
  const Status status = [&]() -> Status {
    HELIOS_TRY(local.Open(kInvalidOid));
    HELIOS_TRY(local.Run("BEGIN"));
    HELIOS_TRY(const catalog::Subscription* now, local.LockSubscription());
    return local.Run(
        fmt::format("ALTER SUBSCRIPTION {} DISABLE; COMMIT", pgclient::QuoteName(now->name)));
  }();
  if (status.ok()) {
    sys::Log(sys::LogLevel::kWarning, "a subscription was disabled because of an error",
             {{"subscription", job.subscription->name}});
  } else if (!local.IsOrderedEnd(status)) {
    sys::Log(sys::LogLevel::kError, "could not disable a subscription",
             {{"subscription", job.subscription->name}, {"error", status.ToString()}});
  }
}

}  // namespace helios::subscriber
