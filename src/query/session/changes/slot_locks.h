#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string_view>

#include "common/base/status.h"
#include "query/session/locks/advisory_locks.h"

namespace helios::compute {

struct EngineCore;

// The locks around slots are advisory locks of no database, so they hold for all compute nodes and
// end with their session. They are taken in the order of these three functions.

// Of who reads or writes the slot's record.
AdvisoryLocks::Key LockOfSlot(std::string_view name);
// Of who decides whether a database logs its changes.
AdvisoryLocks::Key LockOfLogging(Oid database);
// Exclusive for who moves the floor or counts the slots. Shared for who needs it to stay.
AdvisoryLocks::Key LockOfFloor();

// One hold of such a lock.
//
// Thread safety: none.
class SlotLock {
 public:
  struct Options {
    bool is_shared = false;
    bool waits = true;
    const std::atomic<bool>* canceled = nullptr;
  };
  // Null: it is taken, and the caller does not wait.
  static Result<std::unique_ptr<SlotLock>> Take(EngineCore& core, int32_t process_id,
                                                const AdvisoryLocks::Key& key, Options options);
  SlotLock(EngineCore& core, int32_t process_id, const AdvisoryLocks::Key& key, bool is_shared)
      : core_(core), process_id_(process_id), key_(key), is_shared_(is_shared) {}
  ~SlotLock();
  SlotLock(const SlotLock&) = delete;

  // The process holds it from now on, until it ends or unlocks it itself.
  void Keep() { is_kept_ = true; }

 private:
  EngineCore& core_;
  const int32_t process_id_;
  const AdvisoryLocks::Key key_;
  const bool is_shared_;
  bool is_kept_ = false;
};

}  // namespace helios::compute
