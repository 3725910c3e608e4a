#include "cluster/raft/internal/pulse.h"

#include <gtest/gtest.h>

#include <atomic>
#include <string>

#include "common/sys/semaphore.h"

namespace helios::raft {
namespace {

constexpr int64_t kIntervalUs = 1'000;
constexpr uint64_t kBytesPerSecond = 1'000;

TEST(Pulse, RepeatsTheLastWordsOfABusyMember) {
  sys::Semaphore spoken;
  std::atomic<int> old_count = 0;
  Pulse pulse(sys::SystemClock(), kIntervalUs, kBytesPerSecond, [&](const Message& message) {
    if (message.bytes == "old") ++old_count;
    spoken.Release();
  });
  pulse.Set({Message{.bytes = "old"}});
  pulse.Expect(/*byte_count=*/100'000);
  for (int word = 0; word < 3; ++word) spoken.Acquire();
  pulse.Set({Message{.bytes = "new"}});
  const int before = old_count;
  for (int word = 0; word < 3; ++word) spoken.Acquire();
  EXPECT_EQ(old_count, before);
}

TEST(Pulse, IsSilentWhereTheMemberShouldBeDone) {
  std::atomic<int> count = 0;
  {
    Pulse pulse(sys::SystemClock(), kIntervalUs, kBytesPerSecond, [&](const Message&) { ++count; });
    pulse.Set({Message{.bytes = "word"}});
    pulse.Expect(/*byte_count=*/0);
    const int64_t end_us = sys::SystemClock().MonotonicMicros() + 10 * kIntervalUs;
    while (sys::SystemClock().MonotonicMicros() < end_us) {
    }
  }
  EXPECT_EQ(count, 0);
}

}  // namespace
}  // namespace helios::raft
