#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "common/base/status.h"
#include "common/rpc/fabric.h"
#include "common/rpc/internal/bulk_frames.h"
#include "common/sys/metrics.h"
#include "common/sys/mutex.h"
#include "common/sys/thread.h"

namespace helios::rpc::internal {

// What the channels of a process have in common: the library, the count of bulk channels, and the
// peers with which bulk channels have failed. Its thread loads the library and closes idle bulk
// channels.
//
// Thread safety: all calls, from any thread.
class FabricState {
 public:
  explicit FabricState(const Fabric::Options& options);
  // That of the process's Fabric; null without one.
  static std::shared_ptr<FabricState> Current();
  static void SetCurrent(std::shared_ptr<FabricState> state);

  const Fabric::Options& options() const { return options_; }
  const Hello& hello() const { return hello_; }

  Status Load();
  // Ends the thread. No bulk channel is opened afterwards.
  void Stop();

  // Whether a bulk channel to this process may be tried now. The first call begins to load the
  // library.
  bool MayOpenBulkChannel(const std::string& process);
  // Logs the cause, and leaves this process to its sockets for a while.
  void NoteFailure(const std::string& process, const std::string& host, Provider provider,
                   const Status& cause);

  struct ReturnPermit {
    void operator()(FabricState* state) const;
  };
  // The right to hold the buffer of one bulk channel.
  using Permit = std::unique_ptr<FabricState, ReturnPermit>;
  // Null: too many bulk channels are open.
  Permit TakePermit();

  // Calls `close_idle` now and then while any bulk channel is open, until `owner` is removed. It
  // must not wait, or call the two functions here.
  void AddSweeper(const void* owner, std::function<void()> close_idle);
  void RemoveSweeper(const void* owner);

 private:
  void Run();

  const Fabric::Options options_;
  const Hello hello_;
  sys::Gauge& bulk_channel_gauge_;
  sys::Counter& failure_counter_;
  std::atomic<int> bulk_channel_count_ = 0;
  std::atomic<bool> is_loaded_ = false;

  sys::Mutex mutex_;
  sys::CondVar changed_;
  bool is_started_ HELIOS_GUARDED_BY(mutex_) = false;
  bool is_stopping_ HELIOS_GUARDED_BY(mutex_) = false;
  std::map<std::string, int64_t> avoided_until_us_ HELIOS_GUARDED_BY(mutex_);
  sys::Mutex sweep_mutex_;
  std::map<const void*, std::function<void()>> sweepers_ HELIOS_GUARDED_BY(sweep_mutex_);
  sys::Thread thread_;
};

}  // namespace helios::rpc::internal
