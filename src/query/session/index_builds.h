#pragma once

#include <atomic>
#include <cstdint>
#include <list>
#include <mutex>
#include <string_view>
#include <vector>

#include "common/base/ids.h"
#include "common/sys/mutex.h"

namespace helios::compute {

// The indexes that are being built now, for pg_stat_progress_create_index.
//
// Thread safety: all calls, from any thread.
class IndexBuilds {
 public:
  struct Build {
    int32_t process_id = 0;
    Oid table = kInvalidOid;
    Oid index = kInvalidOid;
    std::string_view command;
    std::string_view phase;  // As PostgreSQL and pgvector name them.
    uint64_t row_count = 0;  // Of the phase, as estimated; 0: not known.
    uint64_t done_count = 0;
  };
  std::vector<Build> List() const;

  // One build, from here until this object goes.
  //
  // Thread safety: SetDone from any thread, the rest from the builder's.
  class Scope {
   public:
    Scope(IndexBuilds& builds, const Build& build);
    ~Scope();
    Scope(const Scope&) = delete;
    Scope& operator=(const Scope&) = delete;

    void Begin(std::string_view phase, uint64_t row_count);
    void SetDone(uint64_t done_count) { done_count_.store(done_count, std::memory_order_relaxed); }

   private:
    friend class IndexBuilds;
    IndexBuilds& builds_;
    Build build_;  // Guarded by builds_.mutex_.
    std::atomic<uint64_t> done_count_{0};
    std::list<Scope*>::iterator place_;
  };

 private:
  mutable sys::Mutex mutex_;
  std::list<Scope*> scopes_;  // Guarded by mutex_.
};

}  // namespace helios::compute
