#include "query/session/inbox.h"

namespace helios::compute {

namespace {

// Of one session. A client that stopped reading would else take the memory of all.
constexpr size_t kBytesMax = size_t{128} << 20;

}  // namespace

Result<bool> Inbox::Add(const std::vector<Notification>& notifications) {
  const sys::MutexLock lock(mutex_);
  bool has_added = false;
  for (const Notification& notification : notifications) {
    if (!channels_.contains(notification.channel)) continue;
    const size_t added =
        sizeof(notification) + notification.channel.size() + notification.payload.size();
    byte_count_ += added;
    if (byte_count_ > kBytesMax || !reservation_.Add(added).ok()) {
      channels_.clear();
      Clear();
      return Error(ErrorCode::kOutOfMemory)
          .Message("terminating connection because it does not take its notifications")
          .Hint("A session that listens must read what it is sent, and end its transactions.");
    }
    notifications_.push_back(notification);
    has_added = true;
  }
  return has_added;
}

std::vector<Notification> Inbox::Take() {
  const sys::MutexLock lock(mutex_);
  std::vector<Notification> taken = std::move(notifications_);
  Clear();
  return taken;
}

void Inbox::Clear() {
  notifications_ = {};
  byte_count_ = 0;
  reservation_.Clear();
}

void Inbox::Apply(const std::vector<std::pair<std::string, bool>>& listens) {
  const sys::MutexLock lock(mutex_);
  for (const auto& [channel, listen] : listens) {
    if (channel.empty()) {
      channels_.clear();
    } else if (listen) {
      channels_.insert(channel);
    } else {
      channels_.erase(channel);
    }
  }
}

std::set<std::string> Inbox::channels() const {
  const sys::MutexLock lock(mutex_);
  return channels_;
}

}  // namespace helios::compute
