#include "server/storage_watch.h"

#include <chrono>

#include "common/sys/files.h"
#include "common/sys/log.h"

namespace helios::server {
namespace {

constexpr std::chrono::seconds kPause(1);

std::string_view Describe(kv::Health health) {
  switch (health) {
    case kv::Health::kServing:
      return "";
    case kv::Health::kDiskFull:
      return "the disk is full";
    case kv::Health::kStopped:
      return "a disk error ended writing until a restart";
  }
  return "";
}

}  // namespace

std::string_view WriteState::Obstacle() const {
  return Describe(health_.load(std::memory_order_relaxed));
}

StorageWatch::StorageWatch(storage::Node& node, std::string directory, WriteState* state)
    : node_(node),
      directory_(std::move(directory)),
      state_(state),
      thread_("storage watch", [this] { Run(); }) {}

StorageWatch::~StorageWatch() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  wake_.notify_all();
  thread_.Join();
  state_->set_longest_wait_s(0);
}

void StorageWatch::Run() {
  std::unique_lock lock(mutex_);
  while (!stopping_) {
    Look();
    LookAtWaits();
    wake_.wait_for(lock, kPause, [this] { return stopping_; });
  }
}

void StorageWatch::LookAtWaits() {
  std::map<uint64_t, int64_t> waited_s;
  int64_t longest_s = 0;
  for (const hidb::LockState& wait : node_.Locks(hidb::LockScope::kWaits)) {
    const uint64_t txn = wait.who.txn.value();
    waited_s[txn] = waited_s_[txn] + kPause.count();
    longest_s = std::max(longest_s, waited_s[txn]);
  }
  waited_s_ = std::move(waited_s);
  state_->set_longest_wait_s(longest_s);
}

void StorageWatch::Look() {
  const kv::Health health = node_.health();
  if (health == last_) return;
  last_ = health;
  state_->Set(health);
  const auto free = sys::FreeDiskBytes(directory_);
  const uint64_t free_bytes = free.ok() ? *free : 0;
  if (health == kv::Health::kServing) {
    sys::Log(sys::LogLevel::kInfo, "writes are taken again", {{"free_bytes", free_bytes}});
    return;
  }
  sys::Log(sys::LogLevel::kError, "writes are refused",
           {{"reason", Describe(health)}, {"free_bytes", free_bytes}, {"directory", directory_}});
}

}  // namespace helios::server
