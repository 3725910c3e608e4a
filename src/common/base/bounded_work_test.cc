#include "common/base/bounded_work.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace helios {
namespace {

constexpr size_t kMegabyte = size_t{1} << 20;

#ifdef __SANITIZE_THREAD__
constexpr bool kCountsMemory = false;
#else
constexpr bool kCountsMemory = true;
#endif

Status CountForever() {
  while (true) CountSteps(1000);
}

TEST(BoundedWorkTest, StepsSeeACancellation) {
  std::atomic<bool> canceled = true;
  EXPECT_TRUE(RunBounded({.canceled = &canceled}, CountForever).Is(ErrorCode::kQueryCanceled));
}

TEST(BoundedWorkTest, WorkThatEndsByItselfKeepsItsStatus) {
  std::atomic<bool> canceled = true;
  const auto work = [] { return Error(ErrorCode::kDivisionByZero).Message("zero").ToStatus(); };
  EXPECT_TRUE(RunBounded({.canceled = &canceled}, work).Is(ErrorCode::kDivisionByZero));
}

TEST(BoundedWorkTest, AllocationsSeeACancellation) {
  if (!kCountsMemory) GTEST_SKIP();
  std::atomic<bool> canceled = true;
  const Status status = RunBounded({.canceled = &canceled}, []() -> Status {
    while (true) static_cast<void>(std::string(1000, 'x').size());
  });
  EXPECT_TRUE(status.Is(ErrorCode::kQueryCanceled));
}

TEST(BoundedWorkTest, SmallPiecesCountAgainstTheMemory) {
  if (!kCountsMemory) GTEST_SKIP();
  MemoryTracker memory("test", 32 * kMegabyte);
  std::vector<std::string> kept;
  const Status status = RunBounded({.memory = &memory}, [&]() -> Status {
    while (true) kept.emplace_back(1000, 'x');
  });
  EXPECT_TRUE(status.Is(ErrorCode::kOutOfMemory));
  EXPECT_GT(kept.size(), 20'000u);
  EXPECT_LT(kept.size(), 34'000u);
  EXPECT_EQ(memory.used_bytes(), 0u);
}

TEST(BoundedWorkTest, WhatIsGivenBackMayBeTakenAgain) {
  MemoryTracker memory("test", 32 * kMegabyte);
  const Status status = RunBounded({.memory = &memory}, [] {
    for (size_t i = 0; i < 1000; ++i) static_cast<void>(std::string(8 * kMegabyte, 'x').size());
    return Status::Ok();
  });
  EXPECT_TRUE(status.ok());
}

TEST(BoundedWorkTest, ALargeAllocationIsRefusedBeforeItIsMade) {
  if (!kCountsMemory) GTEST_SKIP();
  MemoryTracker memory("test", 32 * kMegabyte);
  std::string text;
  const Status status = RunBounded({.memory = &memory}, [&] {
    text.resize(33 * kMegabyte);
    return Status::Ok();
  });
  EXPECT_TRUE(status.Is(ErrorCode::kOutOfMemory));
  EXPECT_TRUE(text.empty());
}

TEST(BoundedWorkTest, TheWorkAroundCountsWhatTheInnerOneLeaves) {
  if (!kCountsMemory) GTEST_SKIP();
  MemoryTracker memory("test", 32 * kMegabyte);
  std::vector<std::string> kept;
  const Status status = RunBounded({.memory = &memory}, [&]() -> Status {
    while (true) {
      HELIOS_TRY(RunBounded({}, [&] {
        kept.emplace_back(5 * kMegabyte, 'x');
        return Status::Ok();
      }));
    }
  });
  EXPECT_TRUE(status.Is(ErrorCode::kOutOfMemory));
  EXPECT_LE(kept.size(), 8u);
}

TEST(BoundedWorkTest, DefaultsHoldWhereWorkNamesNoLimits) {
  std::atomic<bool> canceled = true;
  const DefaultLimitsScope scope({.canceled = &canceled});
  EXPECT_TRUE(RunBounded({}, CountForever).Is(ErrorCode::kQueryCanceled));
}

TEST(BoundedWorkTest, NothingEndsWhatMustNotBeLeft) {
  std::atomic<bool> canceled = true;
  size_t done = 0;
  const Status status = RunBounded({.canceled = &canceled}, [&] {
    const UnboundedScope scope;
    for (; done < 100; ++done) CountSteps(kMegabyte);
    return Status::Ok();
  });
  EXPECT_TRUE(status.ok());
  EXPECT_EQ(done, 100u);
}

TEST(BoundedWorkTest, ACaughtExceptionDoesNotHideTheError) {
  std::atomic<bool> canceled = true;
  const Status status = RunBounded({.canceled = &canceled}, [] {
    try {
      return CountForever();
    } catch (const std::exception&) {
      return Status::Ok();
    }
  });
  EXPECT_TRUE(status.Is(ErrorCode::kQueryCanceled));
}

}  // namespace
}  // namespace helios
