// What all workers of a subscription have in common.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/catalog/subscription.h"
#include "common/sys/metrics.h"
#include "query/session/engine_core.h"

namespace helios::subscriber {

// Workers run statements and triggers, as the threads of sessions do.
inline constexpr size_t kWorkerStackBytes = size_t{16} << 20;

// One version of a subscription. Thread safety: as a value type. Lifetime: `core` outlives it.
struct Job {
  compute::EngineCore* core = nullptr;
  Oid database = kInvalidOid;
  // Shared with the catalog.
  std::shared_ptr<const catalog::Subscription> subscription;

  // Whether nobody has altered or dropped it since.
  bool IsCurrent() const;
};

// Ends a worker whose subscription was altered. It counts as no error.
Status Superseded();

// Of a setting in the server's configuration.
int64_t ServerSetting(const compute::EngineCore& core, std::string_view name);

// The wait after so many failures in a row: doubles up to wal_retrieve_retry_interval.
int64_t RetryDelayUs(const compute::EngineCore& core, int failure_count);

struct Failure {
  Status error;
  Oid table = kInvalidOid;  // Whose copy failed; none: the stream did.
  uint64_t commit_lsn = 0;  // Of the transaction that could not be applied; 0: none.
  // A publisher that is away is waited for, and that is not counted as an error.
  bool is_of_connection = false;
};
// Logs, shows and counts it. Returns whether disable_on_error asks to disable the subscription.
bool ReportFailure(const Job& job, const Failure& failure);
// The work that failed last has succeeded.
void ClearFailure(const Job& job, Oid table);
bool IsConnectionError(const Status& error);

struct Metrics {
  sys::Gauge& workers;
  sys::Counter& transactions;
  sys::Counter& changes;
  sys::Counter& missing_rows;
  sys::Counter& copied_rows;
  sys::Counter& errors;
  sys::Counter& lost_connections;
  sys::Histogram& lag;
};
const Metrics& SubscriberMetrics();

}  // namespace helios::subscriber
