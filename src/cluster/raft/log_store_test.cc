#include "cluster/raft/log_store.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "storage/kv/open.h"

namespace helios::raft {
namespace {

class LogStoreTest : public testing::Test {
 protected:
  LogStoreTest() : store_(kv::OpenInMemory()), log_(*store_) { EXPECT_TRUE(log_.Load().ok()); }

  void Append(uint64_t first, uint64_t last, uint64_t term) {
    std::vector<std::string> bytes;
    std::vector<StoredEntry> entries;
    bytes.reserve(last - first + 1);
    for (uint64_t index = first; index <= last; ++index) {
      bytes.push_back(std::to_string(term) + "/" + std::to_string(index));
      entries.push_back({{index, term}, bytes.back()});
    }
    ASSERT_TRUE(log_.Append(entries, {.term = term}, true).ok());
  }
  void Apply(Position position) {
    const auto batch = store_->NewBatch();
    log_.AddApplied(position, batch.get());
    ASSERT_TRUE(store_->Write(batch.get(), false).ok());
  }
  static std::vector<std::string> Read(const LogStore& log, uint64_t low, uint64_t high,
                                       uint64_t byte_count_max = UINT64_MAX) {
    std::vector<std::string> entries;
    EXPECT_TRUE(log.Read(low, high, byte_count_max,
                         [&](std::string_view entry) { entries.emplace_back(entry); })
                    .ok());
    return entries;
  }
  // What a process finds that starts now.
  LogStore Reopened() const {
    LogStore log(*store_);
    EXPECT_TRUE(log.Load().ok());
    return log;
  }

  std::unique_ptr<kv::KvStore> store_;
  LogStore log_;
};

TEST_F(LogStoreTest, AnEmptyLogBeginsAtNothing) {
  EXPECT_EQ(log_.first_index(), 1u);
  EXPECT_EQ(log_.last_index(), 0u);
  EXPECT_EQ(log_.TermOf(0), 0u);
}

TEST_F(LogStoreTest, EntriesAndTermsOutliveTheProcess) {
  Append(1, 5, 1);
  Append(6, 9, 3);
  Append(10, 10, 4);
  for (const LogStore& log : {log_, Reopened()}) {
    EXPECT_EQ(log.last(), (Position{10, 4}));
    EXPECT_EQ(log.TermOf(5), 1u);
    EXPECT_EQ(log.TermOf(6), 3u);
    EXPECT_EQ(log.TermOf(10), 4u);
    EXPECT_EQ(log.TermOf(11), 0u);
    EXPECT_EQ(Read(log, 5, 8), (std::vector<std::string>{"1/5", "3/6", "3/7"}));
    EXPECT_EQ(log.hard_state().term, 4u);
  }
}

TEST_F(LogStoreTest, ALaterTermReplacesTheEnd) {
  Append(1, 8, 1);
  Append(4, 5, 2);
  for (const LogStore& log : {log_, Reopened()}) {
    EXPECT_EQ(log.last(), (Position{5, 2}));
    EXPECT_EQ(log.TermOf(3), 1u);
    EXPECT_EQ(Read(log, 3, 6), (std::vector<std::string>{"1/3", "2/4", "2/5"}));
  }
}

TEST_F(LogStoreTest, OneEntryAtLeastIsRead) {
  Append(1, 4, 1);
  EXPECT_EQ(Read(log_, 1, 5, 1).size(), 1u);
  EXPECT_EQ(Read(log_, 1, 5, 7).size(), 2u);
  EXPECT_EQ(Read(Reopened(), 1, 5, 7).size(), 2u);
}

TEST_F(LogStoreTest, WhatIsCutLeavesItsPosition) {
  Append(1, 6, 1);
  Append(7, 9, 2);
  Apply({8, 2});
  ASSERT_TRUE(log_.Truncate(7).ok());
  for (const LogStore& log : {log_, Reopened()}) {
    EXPECT_EQ(log.begin(), (Position{7, 2}));
    EXPECT_EQ(log.TermOf(7), 2u);
    EXPECT_EQ(log.TermOf(6), 0u);
    EXPECT_EQ(Read(log, 8, 10), (std::vector<std::string>{"2/8", "2/9"}));
  }
}

TEST_F(LogStoreTest, ACopyGoesOnBehindWhatIsApplied) {
  Append(1, 6, 2);
  Apply({4, 2});
  ASSERT_TRUE(log_.Adopt({.term = 5, .vote = 3}).ok());
  for (const LogStore& log : {log_, Reopened()}) {
    EXPECT_EQ(log.begin(), (Position{4, 2}));
    EXPECT_EQ(log.last(), (Position{4, 2}));
    EXPECT_EQ(log.hard_state().term, 5u);
    EXPECT_EQ(log.hard_state().vote, 3u);
  }
}

// Its own votes are older than the copy's term: in that one it has voted for nobody.
TEST_F(LogStoreTest, ACopyOfALaterTermBindsNobody) {
  Append(1, 3, 7);
  Apply({3, 7});
  ASSERT_TRUE(log_.Adopt({.term = 5, .vote = 3}).ok());
  EXPECT_EQ(log_.hard_state().term, 7u);
  EXPECT_EQ(log_.hard_state().vote, 0u);
}

}  // namespace
}  // namespace helios::raft
