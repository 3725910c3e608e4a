#include "query/session/notification_order.h"

#include <algorithm>

namespace helios::compute {

NotificationOrder::Commit::Commit(NotificationOrder& order)
    : order_(order), timestamp_([&order] {
        const sys::MutexLock lock(order.mutex_);
        return order.commits_.insert(order.commits_.end(), order.newest_);
      }()) {}

NotificationOrder::Commit::~Commit() {
  const sys::MutexLock lock(order_.mutex_);
  order_.commits_.erase(timestamp_);
  order_.changed_.notify_all();
}

void NotificationOrder::Commit::Deliver(Timestamp timestamp, const std::function<void()>& deliver) {
  sys::MutexLock lock(order_.mutex_);
  *timestamp_ = std::max(*timestamp_, timestamp);
  order_.newest_ = std::max(order_.newest_, *timestamp_);
  // Others may have waited for it because it was under way.
  order_.changed_.notify_all();
  while (order_.HasEarlier(*timestamp_)) order_.changed_.Wait(lock);
  // Under the lock: the next one must not overtake it.
  deliver();
}

bool NotificationOrder::HasEarlier(Timestamp timestamp) const {
  return std::ranges::any_of(commits_, [timestamp](Timestamp other) { return other < timestamp; });
}

}  // namespace helios::compute
