#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <span>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/sys/clock.h"
#include "common/sys/mutex.h"
#include "storage/txn/timestamp_source.h"

namespace helios::txn {

// Gives out commit timestamps. Says up to which timestamp every commit is stored, and up to which
// one every commit is durable too and so visible to all (ADR 23).
//
// A timestamp is hybrid: milliseconds since 1970 in the high 46 bits, a counter in the low 18.
// Timestamps only rise, also across restarts: an upper bound is stored before any timestamp below
// it is used, and a restarted oracle begins at the bound.
//
// With a TimestampSource, somebody else counts. Commits that come together share a draw from it,
// and one draw follows the other. So timestamps rise here too, and whoever waits for the draw under
// way knows of every timestamp that was given before.
//
// Thread safety: all calls, from any thread.
class TimestampOracle {
 public:
  // Stores a new bound. It must reach the log before any write under a timestamp below it. It need
  // not be synced, because a crash that loses the bound loses those writes too.
  using StoreBound = std::function<Status(Timestamp bound)>;

  // `bound`: the one last stored, or 0. With a source: one that was just drawn from it, and is
  // above all that were ever used here. Then no bound is stored.
  TimestampOracle(const sys::Clock& clock, Timestamp bound, StoreBound store_bound,
                  TimestampSource* source = nullptr);

  // The first of `count` timestamps that follow each other, above all before. Each is in flight
  // until Publish: nothing at or above it becomes visible.
  Result<Timestamp> Begin(uint64_t count = 1);
  // Its writes are stored, but not durable yet.
  void MarkStored(Timestamp timestamp);
  // Ends the flight of a timestamp: its writes are stored and durable, or there are none.
  void Publish(Timestamp timestamp);
  // Publishes several timestamps at once.
  void PublishAll(std::span<const Timestamp> timestamps);
  // Call it when a failed sync leaves open which commits in flight are durable. None of them
  // becomes visible any more.
  void Stop();
  // Waits until everything up to `timestamp` is stored. Requires: it was marked or published.
  void AwaitStored(Timestamp timestamp);
  // Waits until everything up to `timestamp` is visible; false: Stop came before. Requires: what is
  // in flight up to there will be published, or Stop called.
  bool AwaitVisible(Timestamp timestamp);
  // Waits until all commits before `timestamp`, which is in flight, are visible, or until Stop.
  void AwaitTurn(Timestamp timestamp);
  // For a follower, whose oracle gives out no timestamps: makes everything up to `timestamp`
  // visible.
  void ShowUpTo(Timestamp timestamp);
  // Waits until everything that is stored now is visible. False after a Stop: whoever has read at
  // stored() may have seen commits that are lost.
  bool AwaitAllStored();

  // --- for a clock that several groups share
  struct Given {
    Timestamp first;
    Timestamp bound;  // Must be durable before the timestamps are used elsewhere.
  };
  // Gives timestamps to another node. They are not in flight here. Requires: no source.
  Result<Given> Give(uint64_t count);
  // The highest that was given away. Whatever others have acknowledged lies below or at it.
  Timestamp given() const { return given_.load(std::memory_order_acquire); }
  // Waits until all commits of this node up to `timestamp` are visible, and makes that the least
  // horizon. False after a Stop. Requires: the shared clock has given `timestamp` to somebody.
  bool AwaitComplete(Timestamp timestamp);
  // From now on, timestamps that begin lie above `timestamp`. Requires: as AwaitComplete.
  void PassOver(Timestamp timestamp);
  // Waits until everything that has begun is stored.
  void AwaitBegun();

  // Every commit up to here is stored; none below will ever be added. Never below visible().
  Timestamp stored() const { return stored_.load(std::memory_order_acquire); }
  // As stored(), and all of it is durable.
  Timestamp visible() const { return visible_.load(std::memory_order_acquire); }

  static constexpr int kCounterBits = 18;
  static Timestamp FromUnixMicros(int64_t us) {
    return static_cast<Timestamp>(us / 1000) << kCounterBits;
  }

 private:
  enum class State : uint8_t { kBegun, kStored, kPublished };
  // A caller of Begin that waits for a draw.
  struct DrawCall {
    uint64_t count;
    bool is_done = false;
    Status status = Status::Ok();
    Timestamp first = 0;
  };

  Result<Timestamp> Take(uint64_t count) HELIOS_REQUIRES(mutex_);
  void AddFlights(Timestamp first, uint64_t count) HELIOS_REQUIRES(mutex_);
  Result<Timestamp> BeginDrawn(uint64_t count) HELIOS_EXCLUDES(mutex_);
  void FinishDraw(const Result<Timestamp>& first, std::span<DrawCall* const> calls)
      HELIOS_REQUIRES(mutex_);
  void Advance(std::span<const Timestamp> timestamps, State state) HELIOS_EXCLUDES(mutex_);

  const sys::Clock& clock_;
  const StoreBound store_bound_;
  TimestampSource* const source_;  // Null: the oracle counts.
  sys::Mutex mutex_;
  sys::CondVar advanced_;
  // In flight or published out of order, ascending; the front is in flight.
  struct Flight {
    Timestamp timestamp;
    State state;
  };
  std::deque<Flight> flights_ HELIOS_GUARDED_BY(mutex_);
  bool stopped_ HELIOS_GUARDED_BY(mutex_) = false;
  Timestamp last_ HELIOS_GUARDED_BY(mutex_);   // The highest given out.
  Timestamp bound_ HELIOS_GUARDED_BY(mutex_);  // Timestamps below may be given out.
  // Written under the mutex.
  std::atomic<Timestamp> stored_;
  std::atomic<Timestamp> visible_;
  std::atomic<Timestamp> given_{0};

  // One draw at a time. What it brings lies above last_, though readers may raise that meanwhile:
  // they wait for the draw that they meet, and the next one begins after their timestamp was given.
  sys::CondVar drawn_;
  bool is_drawing_ HELIOS_GUARDED_BY(mutex_) = false;
  uint64_t draw_count_ HELIOS_GUARDED_BY(mutex_) = 0;            // That have ended.
  std::vector<DrawCall*> draw_calls_ HELIOS_GUARDED_BY(mutex_);  // For the next draw.
};

}  // namespace helios::txn
