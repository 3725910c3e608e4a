#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "storage/kv/kv_store.h"
#include "storage/kv/open.h"
#include "test/sim/fibers.h"

namespace helios::sim {

// What a machine's disk holds, outliving the processes that use it: after a power failure, what was
// not synced is gone from some point of the log on.
class Disk {
 public:
  using Key = std::pair<kv::Family, std::string>;
  using Contents = std::map<Key, std::string>;

  explicit Disk(Fibers& fibers) : fibers_(fibers) {}

  // For a process that starts.
  std::unique_ptr<kv::KvStore> Open();
  // After the process is gone. `keeps_unsynced`: kill -9, which leaves the system's memory alone.
  void Crash(bool keeps_unsynced);
  // A copy of all that is written, as of one moment.
  const Contents& contents() const { return contents_; }
  // Puts a copy in the place of what is there, durably. Requires: no process uses the disk.
  void Replace(Contents contents);
  void SetFull(bool is_full) { is_full_ = is_full; }
  // What is synced takes up to a second, and longer than others wait for a leader.
  void SetSlow(bool is_slow) { is_slow_ = is_slow; }
  // Some reads fail. No reader may take that for an absent key.
  void SetDamaged(bool is_damaged) { is_damaged_ = is_damaged; }
  // A fault that the simulation must find: what should be synced is not.
  void SetLying(bool lies) { lies_ = lies; }

 private:
  friend class CrashingStore;
  using Undo = std::vector<std::pair<Key, std::optional<std::string>>>;

  Fibers& fibers_;
  Contents contents_;
  std::deque<Undo> unsynced_;  // What each batch since the last sync has replaced.
  uint64_t synced_count_ = 0;  // Batches before those.
  bool is_full_ = false;
  bool is_slow_ = false;
  bool is_damaged_ = false;
  bool lies_ = false;
};

}  // namespace helios::sim
