#include "query/session/queries/long_work.h"

#include "common/sys/priority.h"
#include "common/sys/semaphore.h"

namespace helios::compute {

// As a session has: a query that is not too deep for the session must not be too deep here.
constexpr size_t kStackBytes = size_t{16} << 20;

LongWork::LongWork() : threads_({.name = "query", .stack_bytes = kStackBytes}) {}

Status LongWork::Run(const std::function<Status()>& work) {
  if (sys::GivesWay()) return work();
  Status status;
  sys::Semaphore ended;
  const auto run = [&] {
    sys::GiveWay();
    status = work();
    ended.Release();
  };
  // Urgent: when all threads are busy, it gets a new one.
  if (!threads_.Submit(run, /*urgent=*/true)) return work();
  ended.Acquire();
  return status;
}

}  // namespace helios::compute
