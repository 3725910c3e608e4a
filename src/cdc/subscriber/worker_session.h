#pragma once

#include <memory>
#include <optional>
#include <string_view>

#include "cdc/pgclient/connection.h"
#include "cdc/subscriber/job.h"
#include "cdc/subscriber/stop_signal.h"
#include "common/base/status.h"
#include "query/engine/session_impl.h"
#include "query/session/acting_as.h"
#include "query/session/subscriptions/board.h"

namespace helios::subscriber {

// The local session of one attempt of a worker. It runs as the subscription's owner, as a replica,
// and with an empty search path. Its end rolls back what is open.
//
// Thread safety: none. Lifetime: what the constructor gets outlives it.
class WorkerSession : private compute::SessionObserver {
 public:
  WorkerSession(const Job& job, StopSignal& stop) : job_(job), stop_(stop) {}
  ~WorkerSession() override;

  // Also shows the worker on the board. `table`: the one that it copies, if any. 53400 beyond
  // max_logical_replication_workers.
  Status Open(Oid table);

  // The others require that Open has succeeded.
  compute::SessionImpl& session() { return *session_; }
  Status Run(std::string_view sql);
  // Begins a transaction in which all deferrable constraints wait. One statement of the publisher
  // arrives as many, between which a key may be there twice.
  Status BeginWriting();
  // The role that the table is written as, so that its owner's functions get no more rights than
  // the owner has. kInvalidOid: the subscription's owner.
  Oid WriterOf(const catalog::Table& table);
  // Goes on as that role. If it is another, runs the checks that wait first.
  // Requires: BeginWriting, and kInvalidOid again before the commit.
  Status ActAs(Oid role);
  // Waits for statements that change the subscription, and returns it as it is then. Superseded if
  // it is gone or disabled. Requires: a transaction.
  Result<const catalog::Subscription*> LockSubscription();
  // A connection whose waits end when the session is canceled or terminated.
  Result<std::unique_ptr<pgclient::Connection>> Connect();

  // What the board shows after the next Show.
  compute::SubscriptionWorker& shown() { return shown_; }
  void Show() { job_.core->subscriptions->Show(job_.subscription->oid, shown_); }

  // Whether the error only says that the worker was told to end.
  bool IsOrderedEnd(const Status& error);

 private:
  void OnNotification() override {}
  void OnTerminate(Status) override {}

  const Job& job_;
  StopSignal& stop_;
  std::unique_ptr<compute::SessionImpl> session_;
  std::optional<compute::ActingAs> acting_;
  compute::SubscriptionWorker shown_;
};

// For disable_on_error. A failure is logged.
void DisableSubscription(const Job& job, StopSignal& stop);

}  // namespace helios::subscriber
