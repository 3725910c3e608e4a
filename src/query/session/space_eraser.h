#pragma once

#include <cstdint>
#include <vector>

#include "common/base/status.h"
#include "common/base/thread_annotations.h"
#include "common/sys/mutex.h"
#include "common/sys/thread.h"
#include "query/session/engine_core.h"
#include "storage_api/layout.h"

namespace helios::compute {

// Erases what dropped tables have left in data groups, on a thread of its own. The commit that
// drops a table only lists its spaces (Catalogs::dropped_spaces), so that it succeeds while their
// group is away.
//
// Thread safety: none. Lifetime: `core` outlives it, and has data groups and a catalog.
class SpaceEraser {
 public:
  explicit SpaceEraser(EngineCore& core);
  ~SpaceEraser();

 private:
  void Run();
  bool Waits();  // False: it is to stop.
  // Erases what one group has of the spaces. On error, all is still to be erased.
  Status Erase(const std::vector<hidb::SpaceId>& spaces, uint32_t group);

  EngineCore& core_;
  sys::Mutex mutex_;
  sys::CondVar stopped_;
  bool is_stopping_ HELIOS_GUARDED_BY(mutex_) = false;
  sys::Thread thread_;
};

}  // namespace helios::compute
