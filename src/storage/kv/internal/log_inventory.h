#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/sys/fault_plan.h"
#include "common/sys/mutex.h"
#include "storage/kv/internal/log_end.h"

namespace helios::kv {

// Lists the logs that a directory must have, and how much of each is durable. Without the list, a
// start that finds less would lose acknowledged commits in silence. It is a file beside the logs
// (docs/formats/kv.md).
//
// The file lags behind the logs, and never claims more than they have. A log is entered once its
// directory entry is durable, and struck out before it is removed.
//
// Thread safety: all calls, from any thread. Note is quick; Store and Forget wait for the disk.
class LogInventory {
 public:
  explicit LogInventory(std::string directory, sys::FaultPlan* faults = nullptr);

  // What the last run has left. Nothing for a new directory, and for one that a release without
  // inventory has written to since.
  Result<std::vector<LogMark>> Load();

  // The log is there, and so much of it is durable.
  void Note(LogMark log);
  // The store goes on with another manifest.
  void NoteManifest();
  // Writes down what was noted.
  Status Store();
  // Strikes a log out; it may be removed once this returns OK.
  Status Forget(uint64_t log_number);

 private:
  Status StoreLocked() HELIOS_REQUIRES(store_mutex_);
  Status Write(const std::map<uint64_t, uint64_t>& logs) HELIOS_REQUIRES(store_mutex_);
  std::string Encode(const std::map<uint64_t, uint64_t>& logs, uint64_t manifest) const
      HELIOS_REQUIRES(store_mutex_);

  const std::string directory_;
  const std::string path_;
  sys::FaultPlan* const faults_;

  sys::Mutex store_mutex_;  // Taken before mutex_.
  bool has_file_ HELIOS_GUARDED_BY(store_mutex_) = false;
  // Of the newest valid part of the file.
  uint64_t write_count_ HELIOS_GUARDED_BY(store_mutex_) = 0;

  sys::Mutex mutex_;
  // Their durable bytes, by number.
  std::map<uint64_t, uint64_t> logs_ HELIOS_GUARDED_BY(mutex_);
  bool is_changed_ HELIOS_GUARDED_BY(mutex_) = false;
  // One was created since the directory was last synced.
  bool is_log_new_ HELIOS_GUARDED_BY(mutex_) = false;
};

// Its name in the directory.
inline constexpr const char* kLogInventoryName = "INVENTORY";

}  // namespace helios::kv
