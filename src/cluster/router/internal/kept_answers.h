#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <unordered_map>

#include "common/base/status.h"
#include "common/sys/clock.h"
#include "common/sys/mutex.h"
#include "storage_api/storage_service.h"

namespace helios::router {

// Row ids of tables in other groups, taken from there in blocks.
//
// Thread safety: all calls, from any thread.
class RowIds {
 public:
  using Allocate = std::function<Result<uint64_t>(uint64_t count)>;
  // The first of `count` ids that follow each other. `allocate` gets more from the group.
  Result<uint64_t> Take(hidb::SpaceId space, uint64_t count, const Allocate& allocate);

 private:
  struct Block {
    uint64_t next = 0;
    uint64_t end = 0;
  };
  sys::Mutex mutex_;
  std::unordered_map<hidb::SpaceId, Block> blocks_ HELIOS_GUARDED_BY(mutex_);
};

// What other groups said about the sizes of tables. The optimizer asks with each plan, and can do
// with answers that are a second old.
//
// Thread safety: all calls, from any thread.
class SpaceStatisticsCache {
 public:
  using Ask = std::function<std::optional<hidb::SpaceStatistics>()>;
  explicit SpaceStatisticsCache(const sys::Clock& clock) : clock_(clock) {}
  // The last answer, where there is no new one.
  hidb::SpaceStatistics Find(hidb::SpaceId space, const Ask& ask);

 private:
  struct Answer {
    hidb::SpaceStatistics statistics;
    int64_t asked_us = 0;
  };
  const sys::Clock& clock_;
  sys::Mutex mutex_;
  std::unordered_map<hidb::SpaceId, Answer> answers_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::router
