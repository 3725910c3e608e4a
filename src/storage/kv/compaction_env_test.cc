#include "storage/kv/internal/compaction_env.h"

#include <gtest/gtest.h>
#include <rocksdb/file_system.h>

#include <future>

#include "common/sys/priority.h"
#include "common/sys/testing/temporary_directory.h"
#include "storage/kv/internal/rocksdb_options.h"

namespace helios::kv {
namespace {

bool JobGivesWay(CompactionEnv& env, rocksdb::Env::Priority pool) {
  auto gives_way = std::make_unique<std::promise<bool>>();
  std::future<bool> answer = gives_way->get_future();
  const auto run = [](void* owned) {
    const std::unique_ptr<std::promise<bool>> promise(static_cast<std::promise<bool>*>(owned));
    promise->set_value(sys::GivesWay());
  };
  env.IncBackgroundThreadsIfNeeded(1, pool);  // A pool has none before a store opens.
  env.Schedule(run, gives_way.release(), pool, nullptr, nullptr);
  return answer.get();
}

TEST(CompactionEnvTest, OnlyCompactionsThatHaveTimeGiveWay) {
  CompactionEnv env(rocksdb::NewCompositeEnv(rocksdb::FileSystem::Default()));
  EXPECT_EQ(env.GetFileSystem(), rocksdb::FileSystem::Default());
  EXPECT_FALSE(JobGivesWay(env, rocksdb::Env::LOW));
  bool has_time = true;
  env.SetPace([&has_time] { return has_time; });
  EXPECT_TRUE(JobGivesWay(env, rocksdb::Env::LOW));
  EXPECT_FALSE(JobGivesWay(env, rocksdb::Env::HIGH));
  has_time = false;
  EXPECT_FALSE(JobGivesWay(env, rocksdb::Env::LOW));
}

TEST(CompactionEnvTest, CompactionsHurryBeforeWritersAreSlowedDown) {
  const sys::TemporaryDirectory directory;
  rocksdb::Options options;
  options.create_if_missing = true;
  options.disable_auto_compactions = true;
  rocksdb::DB* opened = nullptr;
  ASSERT_TRUE(rocksdb::DB::Open(options, directory.path(), &opened).ok());
  const std::unique_ptr<rocksdb::DB> db(opened);
  rocksdb::ColumnFamilyHandle* const families[] = {db->DefaultColumnFamily()};
  int file_count = 0;
  for (; CompactionsHaveTime(*db, families); ++file_count) {
    ASSERT_LT(file_count, options.level0_slowdown_writes_trigger / 2);
    ASSERT_TRUE(db->Put({}, "key", "value").ok());
    ASSERT_TRUE(db->Flush({}).ok());
  }
  EXPECT_GT(file_count, options.level0_file_num_compaction_trigger);
  ASSERT_TRUE(db->CompactRange({}, nullptr, nullptr).ok());
  EXPECT_TRUE(CompactionsHaveTime(*db, families));
}

}  // namespace
}  // namespace helios::kv
