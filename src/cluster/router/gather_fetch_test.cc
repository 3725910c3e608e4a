#include "cluster/router/gather_fetch.h"

#include <gtest/gtest.h>

#include <initializer_list>
#include <set>
#include <string>
#include <thread>

#include "common/base/canceled.h"
#include "common/sys/mutex.h"
#include "common/sys/thread.h"

namespace helios::router {
namespace {

// Streams of one group each, which notes what is asked of them. A row has the number of its group.
class FakeGroups {
 public:
  struct Group {
    int chunk_count = 0;      // That it has.
    bool is_stuck = false;    // Instead of an end there is a call that only a cancellation ends.
    bool refuses = false;     // To open a stream.
    Status error = Status();  // Instead of an end.
  };
  FakeGroups(std::initializer_list<Group> groups) : groups_(groups) {}

  std::vector<RowFetcher::Scan> Scans() {
    std::vector<RowFetcher::Scan> scans;
    for (hidb::GroupId group = 0; group < groups_.size(); ++group) {
      scans.push_back({.group = group,
                       .open = [this, group](const std::atomic<bool>* canceled)
                           -> Result<std::unique_ptr<hidb::ScanStream>> {
                         if (groups_[group].refuses) return std::unique_ptr<hidb::ScanStream>();
                         return std::make_unique<Stream>(*this, group, canceled);
                       },
                       .row_filters = {}});
    }
    return scans;
  }
  // Until so many streams are open. With threads only: each of them has a call then.
  void AwaitOpen(size_t count) {
    sys::MutexLock lock(mutex_);
    while (opened_count_ < count) changed_.Wait(lock);
  }
  // Until a call is stuck.
  void AwaitStuck() {
    sys::MutexLock lock(mutex_);
    while (!is_stuck_) changed_.Wait(lock);
  }
  size_t open_count() const {
    const sys::MutexLock lock(mutex_);
    return open_count_;
  }
  int fetched_count() const {
    const sys::MutexLock lock(mutex_);
    return fetched_count_;
  }

 private:
  class Stream final : public hidb::ScanStream {
   public:
    Stream(FakeGroups& groups, hidb::GroupId group, const std::atomic<bool>* canceled)
        : groups_(groups), group_(group), canceled_(canceled) {
      const sys::MutexLock lock(groups_.mutex_);
      ++groups_.open_count_;
      ++groups_.opened_count_;
      groups_.changed_.notify_all();
    }
    ~Stream() override {
      const sys::MutexLock lock(groups_.mutex_);
      --groups_.open_count_;
    }
    Status Next(Chunk* out) override {
      const Group& group = groups_.groups_[group_];
      if (next_ == group.chunk_count) {
        if (group.is_stuck) return AwaitCancel();
        return group.error;
      }
      ++next_;
      out->AddColumn(Vector({type_oid::kInt8}));
      out->column(0).Set<int64_t>(0, group_);
      out->SetRowCount(1);
      const sys::MutexLock lock(groups_.mutex_);
      ++groups_.fetched_count_;
      return Status::Ok();
    }

   private:
    Status AwaitCancel() {
      {
        const sys::MutexLock lock(groups_.mutex_);
        groups_.is_stuck_ = true;
        groups_.changed_.notify_all();
      }
      while (!canceled_->load()) std::this_thread::yield();
      return Canceled();
    }

    FakeGroups& groups_;
    const hidb::GroupId group_;
    const std::atomic<bool>* const canceled_;
    int next_ = 0;
  };

  const std::vector<Group> groups_;
  mutable sys::Mutex mutex_;
  sys::CondVar changed_;
  size_t open_count_ HELIOS_GUARDED_BY(mutex_) = 0;
  size_t opened_count_ HELIOS_GUARDED_BY(mutex_) = 0;  // Also those that are closed.
  int fetched_count_ HELIOS_GUARDED_BY(mutex_) = 0;
  bool is_stuck_ HELIOS_GUARDED_BY(mutex_) = false;
};

class RowFetcherTest : public testing::TestWithParam<bool> {
 protected:
  bool has_threads() const { return GetParam(); }
  RowFetcher::Options Options() {
    RowFetcher::Options options;
    options.run_beside = [this](std::function<void()> task) {
      return has_threads() && pool_.Submit(std::move(task), /*urgent=*/true);
    };
    options.canceled = &canceled_;
    options.memory = &memory_;
    options.clock = &sys::SystemClock();
    return options;
  }
  // The groups of all rows that come, or the error in the end.
  static Status ReadAll(RowFetcher& fetcher, std::multiset<int64_t>* groups) {
    while (true) {
      HeldRows held;
      HELIOS_TRY(fetcher.NextOfAny(&held));
      if (held.rows.row_count() == 0) return Status::Ok();
      groups->insert(held.rows.column(0).At<int64_t>(0));
    }
  }

  std::atomic<bool> canceled_{false};
  MemoryTracker memory_{"test", 0};
  sys::ElasticPool pool_{{.name = "test"}};
};

TEST_P(RowFetcherTest, GivesTheRowsOfAllGroups) {
  FakeGroups groups{{.chunk_count = 5}, {}, {.chunk_count = 1}};
  RowFetcher fetcher(groups.Scans(), Options());
  std::multiset<int64_t> rows;
  ASSERT_TRUE(ReadAll(fetcher, &rows).ok());
  EXPECT_EQ(rows, (std::multiset<int64_t>{0, 0, 0, 0, 0, 2}));
  // What has ended is released before the reader is gone.
  EXPECT_EQ(groups.open_count(), 0u);
  const std::vector<FetchReport> reports = fetcher.Reports();
  EXPECT_EQ(reports[0].calls.row_count, 5u);
  EXPECT_EQ(reports[0].calls.byte_count, 5 * sizeof(int64_t));
  EXPECT_EQ(reports[1].calls.row_count, 0u);
  EXPECT_EQ(reports[2].calls.group, 2u);
}

TEST_P(RowFetcherTest, GivesTheRowsOfTheGroupThatIsWanted) {
  FakeGroups groups{{.chunk_count = 2}, {.chunk_count = 3}};
  RowFetcher fetcher(groups.Scans(), Options());
  for (const size_t group : {1, 0, 1, 0, 1}) {
    HeldRows held;
    ASSERT_TRUE(fetcher.Next(group, &held).ok());
    ASSERT_EQ(held.rows.row_count(), 1u);
    EXPECT_EQ(held.rows.column(0).At<int64_t>(0), static_cast<int64_t>(group));
  }
  for (const size_t group : {0, 1}) {
    HeldRows held;
    ASSERT_TRUE(fetcher.Next(group, &held).ok());
    EXPECT_EQ(held.rows.row_count(), 0u);
    EXPECT_TRUE(fetcher.IsReady(group));
  }
}

TEST_P(RowFetcherTest, AnErrorComesBehindTheRowsOfItsGroup) {
  const Status error = Error(ErrorCode::kConnectionFailure).Message("gone");
  FakeGroups groups{{.chunk_count = 2, .error = error}};
  RowFetcher fetcher(groups.Scans(), Options());
  HeldRows held;
  for (int i = 0; i < 2; ++i) {
    ASSERT_TRUE(fetcher.Next(0, &held).ok());
    ASSERT_EQ(held.rows.row_count(), 1u);
  }
  EXPECT_TRUE(fetcher.Next(0, &held).Is(ErrorCode::kConnectionFailure));
  EXPECT_FALSE(fetcher.IsReady(0));
  EXPECT_EQ(groups.open_count(), 0u);
}

TEST_P(RowFetcherTest, TellsWhetherAllGroupsCanDoWhatTheyAreAskedFor) {
  HeldRows held;
  FakeGroups able{{.chunk_count = 1}, {}};
  RowFetcher fetcher(able.Scans(), Options());
  EXPECT_TRUE(fetcher.AwaitOpen().value());
  ASSERT_TRUE(fetcher.NextOfAny(&held).ok());
  EXPECT_EQ(held.rows.row_count(), 1u);
  FakeGroups unable{{.chunk_count = 1}, {.refuses = true}};
  EXPECT_FALSE(RowFetcher(unable.Scans(), Options()).AwaitOpen().value());
  EXPECT_EQ(unable.open_count(), 0u);
}

TEST_P(RowFetcherTest, ReleasesWhatNobodyHasRead) {
  FakeGroups groups{{.chunk_count = 1000}, {.chunk_count = 1000}};
  {
    RowFetcher fetcher(groups.Scans(), Options());
    HeldRows held;
    ASSERT_TRUE(fetcher.NextOfAny(&held).ok());
  }
  EXPECT_EQ(groups.open_count(), 0u);
  EXPECT_EQ(memory_.used_bytes(), 0u);
  // The reader had one, and two wait for each group.
  EXPECT_LE(groups.fetched_count(), 5);
}

TEST_P(RowFetcherTest, FetchesNoSecondChunkThatCannotBeCounted) {
  MemoryTracker small("small", /*limit_bytes=*/1);
  FakeGroups groups{{.chunk_count = 3}};
  RowFetcher::Options options = Options();
  options.memory = &small;
  RowFetcher fetcher(groups.Scans(), std::move(options));
  for (int i = 1; i <= 3; ++i) {
    // One is fetched for the reader, whatever it takes.
    EXPECT_LE(groups.fetched_count(), i);
    HeldRows held;
    ASSERT_TRUE(fetcher.Next(0, &held).ok());
    ASSERT_EQ(held.rows.row_count(), 1u);
  }
}

INSTANTIATE_TEST_SUITE_P(All, RowFetcherTest, testing::Bool(), [](const auto& info) {
  return std::string(info.param ? "WithThreads" : "InOrder");
});

// --- what needs threads

class RowFetcherThreadsTest : public RowFetcherTest {};
INSTANTIATE_TEST_SUITE_P(All, RowFetcherThreadsTest, testing::Values(true));

TEST_P(RowFetcherThreadsTest, AsksAllGroupsBeforeAnyHasAnswered) {
  FakeGroups groups{{.is_stuck = true}, {.is_stuck = true}, {.is_stuck = true}};
  RowFetcher fetcher(groups.Scans(), Options());
  groups.AwaitOpen(3);
}

TEST_P(RowFetcherThreadsTest, AGroupThatDoesNotAnswerHoldsNobodyUp) {
  FakeGroups groups{{.is_stuck = true}, {.chunk_count = 1, .is_stuck = true}};
  RowFetcher fetcher(groups.Scans(), Options());
  HeldRows held;
  ASSERT_TRUE(fetcher.NextOfAny(&held).ok());
  EXPECT_EQ(held.rows.column(0).At<int64_t>(0), 1);
}

// The groups of a run wait for each other, also for one of an older release.
TEST_P(RowFetcherThreadsTest, AGroupThatWaitsToOpenHidesNoRefusal) {
  FakeGroups groups{{}, {.refuses = true}};
  std::vector<RowFetcher::Scan> scans = groups.Scans();
  scans[0].open =
      [](const std::atomic<bool>* canceled) -> Result<std::unique_ptr<hidb::ScanStream>> {
    while (!canceled->load()) std::this_thread::yield();
    return Canceled();
  };
  EXPECT_FALSE(RowFetcher(std::move(scans), Options()).AwaitOpen().value());
}

TEST_P(RowFetcherThreadsTest, ACanceledReaderStopsWaitingAndEndsAllCalls) {
  FakeGroups groups{{.is_stuck = true}, {.is_stuck = true}};
  {
    RowFetcher fetcher(groups.Scans(), Options());
    sys::Thread canceler("canceler", [&] {
      groups.AwaitStuck();
      canceled_ = true;
    });
    HeldRows held;
    EXPECT_TRUE(fetcher.NextOfAny(&held).Is(ErrorCode::kQueryCanceled));
  }
  EXPECT_EQ(groups.open_count(), 0u);
}

TEST_P(RowFetcherThreadsTest, AnErrorOfOneGroupEndsTheCallsOfOthers) {
  const Status error = Error(ErrorCode::kConnectionFailure).Message("gone");
  FakeGroups groups{{.is_stuck = true}, {.error = error}};
  {
    RowFetcher fetcher(groups.Scans(), Options());
    std::multiset<int64_t> rows;
    EXPECT_TRUE(ReadAll(fetcher, &rows).Is(ErrorCode::kConnectionFailure));
  }
  EXPECT_EQ(groups.open_count(), 0u);
}

}  // namespace
}  // namespace helios::router
