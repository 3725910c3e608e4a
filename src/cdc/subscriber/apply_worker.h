#pragma once

#include <cstdint>

#include "cdc/subscriber/copy_pool.h"
#include "cdc/subscriber/job.h"
#include "cdc/subscriber/stop_signal.h"
#include "cdc/subscriber/worker_session.h"
#include "common/sys/thread.h"

namespace helios::subscriber {

// The thread that follows one version of a subscription. It begins a new stream whenever one ends.
//
// Thread safety: none. Lifetime: `copies` outlives it. The destructor ends the thread.
class ApplyWorker {
 public:
  ApplyWorker(Job job, CopyPool& copies);
  ~ApplyWorker() { stop_.Stop(); }

  const Job& job() const { return job_; }

 private:
  void Run();
  // An OK status: the next stream may begin at once.
  Failure Follow(WorkerSession& local);

  const Job job_;
  CopyPool& copies_;
  StopSignal stop_;
  int failure_count_ = 0;          // In a row.
  uint64_t failed_lsn_ = 0;        // Of the transaction that was reported last.
  uint64_t single_until_lsn_ = 0;  // The end of the last batch that failed.
  sys::Thread thread_;             // Last, so that it is joined first.
};

}  // namespace helios::subscriber
