#pragma once

#include <map>

#include "storage_api/internal/peer_holdings.h"

namespace helios::hidb {

// Lets the requests pass that change what a server holds, unless a switchover is under way.
//
// Thread safety: all calls, from any thread.
class RequestGate {
 public:
  // False: it is closed. `may_wait`: the request is for locks, and can be made again.
  bool Enter(const CancelFlag& request, bool may_wait) {
    const sys::MutexLock lock(mutex_);
    if (!is_closed_) inside_[request] = {.may_wait = may_wait};
    return !is_closed_;
  }
  // Whether Close has canceled it.
  bool Leave(const CancelFlag& request) {
    const sys::MutexLock lock(mutex_);
    return inside_.extract(request).mapped().is_interrupted;
  }
  // Cancels the requests that may wait. Returns whether all have left.
  bool Close() {
    const sys::MutexLock lock(mutex_);
    is_closed_ = true;
    for (auto& [canceled, state] : inside_) {
      if (state.may_wait && !canceled->exchange(true)) state.is_interrupted = true;
    }
    return inside_.empty();
  }
  void Open() {
    const sys::MutexLock lock(mutex_);
    is_closed_ = false;
  }

 private:
  struct State {
    bool may_wait = false;
    bool is_interrupted = false;
  };

  sys::Mutex mutex_;
  bool is_closed_ HELIOS_GUARDED_BY(mutex_) = false;
  std::map<CancelFlag, State> inside_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::hidb
