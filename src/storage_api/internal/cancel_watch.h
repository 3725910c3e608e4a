#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "common/sys/mutex.h"
#include "common/sys/thread.h"

namespace helios::hidb {

// What somebody waits for at storage: the number of a request, or of that which began a scan.
struct Cancelable {
  uint64_t number = 0;
  const std::atomic<bool>* canceled = nullptr;  // Null: nobody cancels it.
};

// Looks at the cancel flags of all who wait for answers, so that they can sleep until one comes.
//
// Thread safety: all calls, from any thread. Lifetime: longer than its waits.
class CancelWatch {
 public:
  // `cancel` gets the number of a request whose flag is set, again and again while somebody waits:
  // the first time, the request may not have arrived.
  explicit CancelWatch(std::function<void(uint64_t number)> cancel);
  ~CancelWatch();

  // Somebody waits while it lives. Afterwards the flag may belong to other work.
  class Wait {
   public:
    Wait(CancelWatch& watch, const Cancelable& work);
    ~Wait();
    Wait(const Wait&) = delete;

   private:
    CancelWatch& watch_;
    const uint64_t id_;
  };

 private:
  uint64_t Add(const Cancelable& work);
  void Remove(uint64_t id);
  void Run();
  // Sleeps for a while: longer if nobody has waited for some time.
  void Sleep(sys::MutexLock& lock) HELIOS_REQUIRES(mutex_);
  std::vector<uint64_t> ListCanceled() const HELIOS_REQUIRES(mutex_);

  const std::function<void(uint64_t number)> cancel_;
  sys::Mutex mutex_;
  sys::CondVar wake_;
  std::map<uint64_t, Cancelable> waiters_ HELIOS_GUARDED_BY(mutex_);
  uint64_t next_id_ HELIOS_GUARDED_BY(mutex_) = 1;
  uint64_t seen_id_ HELIOS_GUARDED_BY(mutex_) = 0;  // The next one, as of the last look.
  bool is_asleep_ HELIOS_GUARDED_BY(mutex_) = false;
  bool is_stopping_ HELIOS_GUARDED_BY(mutex_) = false;
  sys::Thread thread_;
};

}  // namespace helios::hidb
