#include "cdc/subscriber/apply_worker.h"

#include <utility>
#include <vector>

#include "cdc/subscriber/applier.h"
#include "cdc/subscriber/progress.h"
#include "cdc/subscriber/stream.h"
#include "query/session/subscriptions/positions.h"

namespace helios::subscriber {
namespace {

// Reads the positions, and has the tables copied that lack one.
Result<Progress> LoadProgress(const Job& job, WorkerSession& local, CopyPool& copies) {
  HELIOS_TRY(local.Open(kInvalidOid));
  copies.ForgetFinished();
  HELIOS_TRY(local.Run("BEGIN"));
  // As a writer, it sees the commit of a worker that has only just ended.
  local.session().state().txn().BeginLocking();
  HELIOS_TRY(auto positions,
             compute::ReadPositions(local.session().state(), job.subscription->oid));
  const auto snapshot = local.session().catalog().Current();
  HELIOS_TRY(local.Run("COMMIT"));
  Progress progress(std::move(positions));
  std::vector<catalog::SubscribedTable> wanted;
  for (const catalog::SubscribedTable& entry : job.subscription->tables) {
    if (progress.NeedsCopy(entry) && snapshot->FindTable(entry.table) != nullptr) {
      wanted.push_back(entry);
    }
  }
  copies.Add(wanted);
  return progress;
}

}  // namespace

ApplyWorker::ApplyWorker(Job job, CopyPool& copies)
    : job_(std::move(job)),
      copies_(copies),
      thread_(sys::Thread::Options{.name = "subscription", .stack_bytes = kWorkerStackBytes},
              [this] { Run(); }) {}

Failure ApplyWorker::Follow(WorkerSession& local) {
  Result<Progress> progress = LoadProgress(job_, local, copies_);
  if (!progress.ok()) return {.error = std::move(progress).status()};
  Applier applier(job_, local, std::move(progress).value(), single_until_lsn_);
  Stream stream(job_, local, copies_, applier);
  Failure failure = {.error = stream.Run(failed_lsn_)};
  if (stream.has_recovered()) {
    failure_count_ = 0;
    failed_lsn_ = 0;
  }
  if (failure.error.ok()) return failure;
  if (stream.is_error_remote()) {
    failure.is_of_connection = IsConnectionError(failure.error);
    return failure;
  }
  single_until_lsn_ = applier.failed_lsn();
  // The batch comes again one transaction at a time, so that all before the culprit commit.
  if (applier.has_lost_others()) return {};
  failed_lsn_ = failure.commit_lsn = applier.failed_lsn();
  return failure;
}

void ApplyWorker::Run() {
  while (!stop_.is_stopped() && job_.IsCurrent()) {
    Failure failure;
    bool is_ordered_end = false;
    {
      WorkerSession local(job_, stop_);
      failure = Follow(local);
      if (failure.error.ok()) continue;
      is_ordered_end = local.IsOrderedEnd(failure.error) || !job_.IsCurrent();
    }
    // The publisher may need a moment to notice that the last stream has left the slot.
    constexpr int kQuietAttemptCount = 3;
    const bool is_slot_busy = failure.is_of_connection && failure.error.Is(ErrorCode::kObjectInUse);
    const bool is_quiet = is_ordered_end || (is_slot_busy && failure_count_ < kQuietAttemptCount);
    if (!is_quiet && ReportFailure(job_, failure)) DisableSubscription(job_, stop_);
    stop_.Sleep(RetryDelayUs(*job_.core, failure_count_++));
  }
}

}  // namespace helios::subscriber
