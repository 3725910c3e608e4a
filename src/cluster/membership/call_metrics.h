#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "common/sys/metrics.h"
#include "common/sys/mutex.h"
#include "storage_api/call_listener.h"

namespace helios::cluster {

// Counts the calls at another group, and how long they took, in the metrics of this server.
//
// Thread safety: all calls, from any thread.
class CallMetrics final : public hidb::CallListener {
 public:
  // `group` is its name, as in "g2".
  explicit CallMetrics(std::string group) : group_(std::move(group)) {}

  void OnCall(std::string_view name, int64_t waited_us) override;

 private:
  const std::string group_;
  sys::Mutex mutex_;
  // By the names of the calls that were made so far, which are constants.
  std::map<std::string_view, sys::Histogram*> times_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::cluster
