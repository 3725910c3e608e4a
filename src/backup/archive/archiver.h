#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "backup/archive/location.h"
#include "common/base/status.h"
#include "common/sys/clock.h"
#include "common/sys/master_keys.h"
#include "storage/node/archiving/archive_queue.h"

namespace helios::archive {

struct ArchiverOptions {
  Location location;                                // Complete.
  int64_t interval_us = 2 * sys::kMicrosPerSecond;  // A record waits so long for others.
  int64_t base_interval_us = int64_t{24} * 3600 * sys::kMicrosPerSecond;
  int64_t keep_us = 7 * base_interval_us;  // So far back a restore stays possible.
  uint64_t queue_bytes_max = uint64_t{4} << 30;
  int64_t start_patience_us = 0;          // How long Start waits for the store; 0: it does not ask.
  int64_t stop_patience_us = 0;           // The same for the destructor.
  const sys::MasterKeys* keys = nullptr;  // Seal all objects, and outlive the archiver; or null.
};

// Times are microseconds since 1970; 0: never.
struct ArchiverStatus {
  // "starting", "copying" (no base copy yet), "archiving", "failing" or "broken".
  std::string_view state;
  // Commits are made that no restore will bring back, until a base copy ends the gap.
  bool is_broken = false;
  int64_t restorable_from_us = 0;  // Since then the archive has had no gap.
  int64_t archived_until_us = 0;
  int64_t lag_us = 0;  // The age of the oldest write that the archive lacks.
  uint64_t queue_bytes = 0;
  uint64_t queue_bytes_max = 0;
  uint64_t base_count = 0;
  int64_t last_base_us = 0;
  uint64_t gap_count = 0;
  uint64_t object_count = 0;  // Of the log.
  std::string last_object;
  int64_t last_object_us = 0;
  uint64_t failure_count = 0;
  std::string failed_object;
  int64_t failed_us = 0;
  std::string problem;  // Empty: the last attempts have succeeded.
};

// Keeps the archive of a node that takes writes, on two threads: one ships the queue, the other
// takes base copies and removes what has expired. Both try again after any error.
//
// Thread safety: all calls, from any thread. Lifetime: shorter than the queue. The destructor ships
// what is queued, as far as its patience goes.
class Archiver {
 public:
  // F0000: the archive is another server's. Also fails if a store that is new to the data refuses
  // them. A store that does not answer is no reason.
  static Result<std::unique_ptr<Archiver>> Start(ArchiverOptions options,
                                                 storage::ArchiveQueue& queue);
  virtual ~Archiver() = default;

  virtual ArchiverStatus status() const = 0;
  // Returns once everything up to the call can be restored, with a moment that can. `with_base`:
  // from a base copy that begins after the call. Fails with the next attempt that does.
  virtual Result<int64_t> Await(bool with_base, const std::function<bool()>& is_canceled) = 0;
};

}  // namespace helios::archive
