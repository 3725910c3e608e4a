#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "common/sys/mutex.h"
#include "common/sys/thread.h"

namespace helios::compute {

struct EngineCore;

// Looks now and then whether statements wait for locks, and tells once a wait has become long. Its
// thread begins with the first statement that asks.
//
// Thread safety: all calls, from any thread.
class LockWaitWatch {
 public:
  // `holders` are process ids by comma; empty: the wait that was told of has ended.
  using Tell = std::function<void(const std::string& holders, int64_t waited_us)>;

  explicit LockWaitWatch(EngineCore& core) : core_(core) {}
  ~LockWaitWatch();

  // Watches one statement while the object lives. `tell` is called on the watch's thread.
  class Statement {
   public:
    Statement(LockWaitWatch& watch, int32_t process_id, int64_t wait_us_min, Tell tell);
    ~Statement();
    Statement(const Statement&) = delete;
    Statement& operator=(const Statement&) = delete;

   private:
    LockWaitWatch& watch_;
    const int32_t process_id_;
  };

 private:
  struct Wait {
    int64_t wait_us_min = 0;
    Tell tell;
    int64_t since_us = 0;  // 0: it did not wait when it was last looked at.
    bool is_told = false;
  };
  void Run();
  void Look();

  EngineCore& core_;
  sys::Mutex mutex_;  // Before the lock tables' own.
  sys::CondVar changed_;
  std::map<int32_t, Wait> statements_;  // Guarded by mutex_, as all below.
  bool stopping_ = false;
  std::unique_ptr<sys::Thread> thread_;
};

}  // namespace helios::compute
