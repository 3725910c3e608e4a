#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <string_view>

#include "common/sys/thread.h"
#include "storage/node/node.h"

namespace helios::server {

// Whether storage takes writes, for those who ask from outside. Thread safety: all calls, from any
// thread.
class WriteState {
 public:
  // Why it does not; empty: it does.
  std::string_view Obstacle() const;
  void Set(kv::Health health) { health_.store(health, std::memory_order_relaxed); }
  // Of the transactions that wait for a lock now.
  int64_t longest_wait_s() const { return longest_wait_s_.load(std::memory_order_relaxed); }
  void set_longest_wait_s(int64_t seconds) {
    longest_wait_s_.store(seconds, std::memory_order_relaxed);
  }

 private:
  std::atomic<kv::Health> health_{kv::Health::kServing};
  std::atomic<int64_t> longest_wait_s_{0};
};

// Says in the log when storage stops taking writes and when it goes on, and keeps a WriteState.
//
// Lifetime: node and state outlive it.
class StorageWatch {
 public:
  StorageWatch(storage::Node& node, std::string directory, WriteState* state);
  ~StorageWatch();

 private:
  void Run();
  void Look();
  void LookAtWaits();

  storage::Node& node_;
  const std::string directory_;
  WriteState* const state_;
  kv::Health last_ = kv::Health::kServing;
  std::map<uint64_t, int64_t> waited_s_;  // By transaction.
  std::mutex mutex_;
  std::condition_variable wake_;
  bool stopping_ = false;  // Guarded by mutex_.
  sys::Thread thread_;
};

}  // namespace helios::server
