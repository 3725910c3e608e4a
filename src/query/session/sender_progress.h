// What pg_stat_replication shows of a replication connection.
#pragma once

#include <atomic>
#include <cstdint>

namespace helios::compute {

// Thread safety: the connection's thread writes, any thread reads.
struct SenderProgress {
  enum class State : uint8_t { kStartup, kCatchup, kStreaming };

  std::atomic<State> state{State::kStartup};
  // LSNs: what has been sent, and what the client has reported. 0: none yet.
  std::atomic<uint64_t> sent{0};
  std::atomic<uint64_t> written{0};
  std::atomic<uint64_t> flushed{0};
  std::atomic<uint64_t> applied{0};
  // From a commit until the client has reported it so. Negative: not known, or nothing was due.
  std::atomic<int64_t> write_lag_us{-1};
  std::atomic<int64_t> flush_lag_us{-1};
  std::atomic<int64_t> apply_lag_us{-1};
  // The client's clock in its last report, since 2000-01-01 UTC. 0: none yet.
  std::atomic<int64_t> reply_us{0};
};

}  // namespace helios::compute
