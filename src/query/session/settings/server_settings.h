#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/status.h"
#include "common/sys/mutex.h"

namespace helios::compute {

// What the server's configuration says about the parameters of sessions (SHOW, pg_settings). It
// stands below what databases, roles and sessions say. Sessions that are there take a change over
// between two transactions.
//
// Thread safety: all calls, from any thread.
class ServerSettings {
 public:
  using Values = std::map<std::string, std::string, std::less<>>;  // By name in lower case.
  using Texts = std::vector<std::pair<std::string, std::string>>;

  // Whether a configuration may give the parameter this value. 42704 unknown, 22023 bad value,
  // 55P02 when it is not for the configuration to say.
  static Status Check(std::string_view name, std::string_view value);

  // Replaces all values. `facts` are what the server knows of itself (port, data_directory);
  // `configured` goes through Check. Nothing changes on error.
  Status Replace(const Texts& facts, const Texts& configured);

  // What ALTER SYSTEM has said, which stands above the configuration.
  void Override(const std::map<std::string, std::string>& texts);

  std::shared_ptr<const Values> Current() const;
  // Grows with every change.
  uint64_t version() const { return version_.load(std::memory_order_acquire); }
  // When the values were last replaced: Unix microseconds.
  int64_t load_time_us() const { return load_time_us_.load(std::memory_order_relaxed); }

 private:
  void Publish();  // Requires: mutex_.

  mutable sys::Mutex mutex_;
  Values configured_;                                                        // Guarded by mutex_.
  Values overrides_;                                                         // Guarded by mutex_.
  std::shared_ptr<const Values> values_ = std::make_shared<const Values>();  // Guarded by mutex_.
  std::atomic<uint64_t> version_{1};
  std::atomic<int64_t> load_time_us_{0};
};

}  // namespace helios::compute
