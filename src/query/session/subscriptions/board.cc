#include "query/session/subscriptions/board.h"

#include <algorithm>

namespace helios::compute {

void SubscriptionBoard::Edit(Oid subscription,
                             const std::function<void(SubscriptionActivity&)>& edit) {
  const sys::MutexLock lock(mutex_);
  SubscriptionActivity& activity = activities_[subscription];
  activity.subscription = subscription;
  edit(activity);
}

bool SubscriptionBoard::Admit(Oid subscription, const SubscriptionWorker& worker,
                              int64_t worker_count_max) {
  const sys::MutexLock lock(mutex_);
  int64_t worker_count = 0;
  for (const auto& [oid, activity] : activities_) worker_count += std::ssize(activity.workers);
  if (worker_count >= worker_count_max) return false;
  SubscriptionActivity& activity = activities_[subscription];
  activity.subscription = subscription;
  activity.workers.push_back(worker);
  return true;
}

void SubscriptionBoard::Show(Oid subscription, const SubscriptionWorker& worker) {
  Edit(subscription, [&worker](SubscriptionActivity& activity) {
    const auto shown =
        std::ranges::find(activity.workers, worker.process_id, &SubscriptionWorker::process_id);
    (shown == activity.workers.end() ? activity.workers.emplace_back() : *shown) = worker;
  });
}

void SubscriptionBoard::Hide(Oid subscription, int32_t process_id) {
  Edit(subscription, [process_id](SubscriptionActivity& activity) {
    std::erase_if(activity.workers, [process_id](const SubscriptionWorker& worker) {
      return worker.process_id == process_id;
    });
  });
}

void SubscriptionBoard::Forget(Oid subscription) {
  const sys::MutexLock lock(mutex_);
  activities_.erase(subscription);
}

void SubscriptionBoard::ResetCounts(Oid subscription, int64_t now_us) {
  const sys::MutexLock lock(mutex_);
  for (auto& [oid, activity] : activities_) {
    if (subscription != kInvalidOid && oid != subscription) continue;
    activity.apply_error_count = 0;
    activity.sync_error_count = 0;
    activity.reset_us = now_us;
  }
}

std::vector<SubscriptionActivity> SubscriptionBoard::List() const {
  const sys::MutexLock lock(mutex_);
  std::vector<SubscriptionActivity> list;
  list.reserve(activities_.size());
  for (const auto& [oid, activity] : activities_) list.push_back(activity);
  return list;
}

}  // namespace helios::compute
