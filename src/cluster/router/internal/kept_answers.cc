#include "cluster/router/internal/kept_answers.h"

#include <algorithm>

namespace helios::router {
namespace {

constexpr uint64_t kRowIdBlock = 1024;

}  // namespace

Result<uint64_t> RowIds::Take(hidb::SpaceId space, uint64_t count, const Allocate& allocate) {
  {
    const sys::MutexLock lock(mutex_);
    Block& block = blocks_[space];
    if (block.end - block.next >= count) {
      const uint64_t first = block.next;
      block.next += count;
      return first;
    }
  }
  // Without the mutex, because the group may be far away. If two callers come at once, some ids of
  // the earlier block are never used.
  const uint64_t taken_count = std::max(count, kRowIdBlock);
  HELIOS_TRY(const uint64_t first, allocate(taken_count));
  const sys::MutexLock lock(mutex_);
  blocks_[space] = {first + count, first + taken_count};
  return first;
}

hidb::SpaceStatistics SpaceStatisticsCache::Find(hidb::SpaceId space, const Ask& ask) {
  const int64_t now_us = clock_.MonotonicMicros();
  {
    const sys::MutexLock lock(mutex_);
    const auto [answer, is_new] = answers_.try_emplace(space);
    if (!is_new && now_us - answer->second.asked_us < sys::kMicrosPerSecond) {
      return answer->second.statistics;
    }
    // Others go on with the last answer meanwhile.
    answer->second.asked_us = now_us;
  }
  const std::optional<hidb::SpaceStatistics> statistics = ask();
  const sys::MutexLock lock(mutex_);
  Answer& answer = answers_[space];
  if (statistics.has_value()) answer.statistics = *statistics;
  return answer.statistics;
}

}  // namespace helios::router
