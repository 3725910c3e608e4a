#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "cluster/router/gather_merge.h"
#include "common/base/memory.h"
#include "common/base/status.h"
#include "common/sys/clock.h"
#include "storage_api/groups.h"
#include "storage_api/partial_work.h"
#include "storage_api/scan.h"

namespace helios::router {

// What came of one scan so far.
struct FetchReport {
  hidb::GroupReport calls;
  std::vector<hidb::GroupReport> exchanges;  // What the group got from others.
  hidb::SegmentReport segments;
  std::optional<hidb::NearestReport> nearest;
  std::vector<uint64_t> dropped_counts;  // By row filter.
};

// Fetches the rows of several scans side by side, and ahead of their reader. No thread is held for
// a scan whose rows wait. At most two chunks of each wait, and no second one that cannot be
// counted.
//
// Thread safety: none. Lifetime: what the scans look at outlives it.
class RowFetcher {
 public:
  struct Scan {
    hidb::GroupId group = 0;
    // Called once, from any thread. `canceled`, which outlives the stream, ends its calls. Null as
    // of StorageService::Scan.
    std::function<Result<std::unique_ptr<hidb::ScanStream>>(const std::atomic<bool>* canceled)>
        open;
    std::vector<const hidb::RowFilter*>
        row_filters;  // Of the scan alone. Null: none of its number.
  };
  struct Options {
    // Runs a task beside its caller. False: it cannot, and the reader makes the call himself.
    std::function<bool(std::function<void()> task)> run_beside;
    const std::atomic<bool>* canceled = nullptr;  // Of the reader; null: nobody cancels him.
    MemoryTracker* memory = nullptr;              // Counts what waits; null: nobody does.
    const sys::Clock* clock = nullptr;
  };

  // Begins at once.
  RowFetcher(std::vector<Scan> scans, Options options);
  ~RowFetcher();
  RowFetcher(const RowFetcher&) = delete;

  // Waits until all scans are open, or one has failed. False: storage cannot do what one of them
  // asks for, and it has no rows.
  Result<bool> AwaitOpen();
  // The next rows of a scan; none: its end. 57014 once the reader is canceled.
  Status Next(size_t scan, HeldRows* out);
  // Rows of whichever scan has some; none: all have ended.
  Status NextOfAny(HeldRows* out);
  // Whether Next has an answer at once, and no error.
  bool IsReady(size_t scan) const;

  // Tells all calls to end, and does not wait for that. No more rows are wanted.
  void Cancel();
  // Does so, waits, and releases all that the scans hold.
  void Close();

  std::vector<FetchReport> Reports() const;

 private:
  struct State;

  Status CheckCanceled() const;
  void Start(size_t scan);
  void FetchHere(size_t scan);
  Status Receive(std::optional<size_t> wanted, HeldRows* out);

  // Shared with tasks that may begin when this object is gone. They do nothing then.
  const std::shared_ptr<State> state_;
};

}  // namespace helios::router
