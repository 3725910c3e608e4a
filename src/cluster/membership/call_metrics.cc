#include "cluster/membership/call_metrics.h"

namespace helios::cluster {

void CallMetrics::OnCall(std::string_view name, int64_t waited_us) {
  sys::Histogram* times = nullptr;
  {
    const sys::MutexLock lock(mutex_);
    sys::Histogram*& known = times_[name];
    if (known == nullptr) {
      known = &sys::Metrics().AddHistogram("heliosdb_remote_call_seconds",
                                           "How long calls at the storage of other groups took",
                                           {{"group", group_}, {"call", std::string(name)}});
    }
    times = known;
  }
  times->ObserveMicros(waited_us);
}

}  // namespace helios::cluster
