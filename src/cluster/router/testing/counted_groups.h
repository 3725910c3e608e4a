#pragma once

#include <fmt/core.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include "common/base/memory.h"
#include "common/sys/mutex.h"
#include "storage_api/call_listener.h"
#include "storage_api/groups.h"
#include "storage_api/local_transport.h"
#include "storage_api/remote_storage.h"
#include "storage_api/storage_host.h"
#include "storage_api/transport.h"

namespace helios::router {

// Puts messages between a router and its data groups, and counts the calls of one thread: how many
// there are, and how many of them follow each other, because one waits for the answer of another.
//
// Thread safety: Find, from any thread. The others are for the thread that made this object.
class CountedGroups final : public hidb::Groups, private hidb::CallListener {
 public:
  explicit CountedGroups(hidb::Groups& groups) : groups_(groups) {}

  // Group 0 is in the same process, as it is for the server that runs SQL.
  Result<hidb::StorageService*> Find(hidb::GroupId group) override {
    HELIOS_TRY(hidb::StorageService* const service, groups_.Find(group));
    if (group == 0) return service;
    const sys::MutexLock lock(mutex_);
    std::unique_ptr<hidb::RemoteStorage>& remote = remotes_[group];
    if (remote == nullptr) {
      const hidb::GroupName name{.cluster = "test", .group = group};
      hidb::StorageHost host(*service, {.name = name, .term = 1, .memory = &memory_});
      HELIOS_TRY(remote, hidb::RemoteStorage::Open(
                             std::make_unique<Transport>(*this, host.Admit()),
                             {.name = name,
                              .listener = this,
                              .run_beside = [this](const std::function<void()>& task) {
                                return RunBeside(task);
                              }}));
    }
    return remote.get();
  }

  // For RouterOptions::run_beside. The task runs at once, and what follows does not wait for its
  // calls. So where tasks run beside each other, the count is right if the last one is the longest.
  bool RunBeside(const std::function<void()>& task) {
    const size_t before = series_length_;
    task();
    if (IsCounted()) series_length_ = before;
    return true;
  }

  // The calls since the last time: how many follow each other, and the names of all, in the order
  // of their ends. "2: lock_rows get"
  std::string Take() {
    const size_t length = std::exchange(series_length_, 0);
    return fmt::format("{}: {}", length, fmt::join(std::exchange(names_, {}), " "));
  }

 private:
  // A request with its place in the series, which grows when its answer is read.
  class Exchange final : public hidb::Exchange {
   public:
    Exchange(CountedGroups& counted, std::unique_ptr<hidb::Exchange> exchange)
        : counted_(counted),
          exchange_(std::move(exchange)),
          place_(counted.IsCounted() ? counted.series_length_ + 1 : 0) {}
    Result<std::string> Next() override {
      if (counted_.IsCounted()) counted_.series_length_ = std::max(counted_.series_length_, place_);
      return exchange_->Next();
    }

   private:
    CountedGroups& counted_;
    const std::unique_ptr<hidb::Exchange> exchange_;
    const size_t place_;
  };

  class Transport final : public hidb::Transport {
   public:
    Transport(CountedGroups& counted, std::unique_ptr<hidb::StoragePeer> peer)
        : counted_(counted), transport_(std::move(peer)) {}
    Result<std::unique_ptr<hidb::Exchange>> Send(std::string request) override {
      HELIOS_TRY(std::unique_ptr<hidb::Exchange> exchange, transport_.Send(std::move(request)));
      return std::make_unique<Exchange>(counted_, std::move(exchange));
    }

   private:
    CountedGroups& counted_;
    hidb::LocalTransport transport_;
  };

  void OnCall(std::string_view name, int64_t /*waited_us*/) override {
    if (IsCounted()) names_.push_back(name);
  }
  bool IsCounted() const { return std::this_thread::get_id() == thread_; }

  hidb::Groups& groups_;
  const decltype(std::this_thread::get_id()) thread_ = std::this_thread::get_id();
  size_t series_length_ = 0;
  std::vector<std::string_view> names_;
  MemoryTracker memory_{"messages", 0};
  sys::Mutex mutex_;
  std::map<hidb::GroupId, std::unique_ptr<hidb::RemoteStorage>> remotes_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::router
