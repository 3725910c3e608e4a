#include "storage/node/internal/highest_by_prefix.h"

#include <gtest/gtest.h>

#include <atomic>
#include <initializer_list>
#include <memory>
#include <string>

#include "common/base/codec.h"
#include "common/sys/thread.h"
#include "storage/kv/open.h"
#include "storage/node/internal/key_format.h"
#include "storage/node/internal/test_support.h"

namespace helios::storage {
namespace {

std::string KeyOf(std::initializer_list<uint32_t> parts) {
  std::string key;
  for (const uint32_t part : parts) AppendBigEndian<uint32_t>(&key, part);
  return key;
}

class HighestByPrefixTest : public testing::Test {
 protected:
  void Store(hidb::SpaceId space, std::string_view key) {
    std::string stored = SpacePrefix(space);
    stored.append(key);
    AppendVersion(&stored, 7);
    const auto batch = store_->NewBatch();
    batch->Put(kv::Family::kRows, stored, std::string(1, VersionMark(false, Origin::kCommit)));
    ASSERT_TRUE(store_->Write(batch.get(), false).ok());
  }
  void StoreAndNote(hidb::SpaceId space, std::string_view key) {
    Store(space, key);
    highest_.NoteStored(space, key);
  }
  bool IsNew(hidb::SpaceId space, std::string_view key) {
    return highest_.IsNew(space, key).value();
  }

  std::unique_ptr<kv::KvStore> store_ = kv::OpenInMemory();
  HighestByPrefix highest_{*store_};
};

TEST_F(HighestByPrefixTest, KnowsNewKeysOfEachGroup) {
  for (uint32_t tenant = 1; tenant <= 3; ++tenant) Store(kTableSpace, KeyOf({tenant, 10}));
  int known_count = 0;
  for (uint32_t event = 11; event <= 60; ++event) {
    for (uint32_t tenant = 1; tenant <= 3; ++tenant) {
      known_count += IsNew(kTableSpace, KeyOf({tenant, event})) ? 1 : 0;
      StoreAndNote(kTableSpace, KeyOf({tenant, event}));
    }
  }
  EXPECT_FALSE(IsNew(kTableSpace, KeyOf({1, 60})));
  EXPECT_FALSE(IsNew(kTableSpace, KeyOf({2, 10})));
  // All but the first question of each group.
  EXPECT_EQ(known_count, 3 * 50 - 3);
  EXPECT_TRUE(highest_.WantsEach(kTableSpace));
  EXPECT_FALSE(highest_.WantsEach(kTableSpace + 1));
}

TEST_F(HighestByPrefixTest, LearnsHowSmallGroupsMustBe) {
  int known_count = 0;
  for (uint32_t order = 1; order <= 100; ++order) {
    for (uint32_t district = 1; district <= 10; ++district) {
      const std::string key = KeyOf({1, district, order});
      if (IsNew(kTableSpace, key) && order > 50) ++known_count;
      StoreAndNote(kTableSpace, key);
    }
  }
  EXPECT_EQ(known_count, 500);
}

TEST_F(HighestByPrefixTest, GivesUpWhereKeysComeInNoOrder) {
  for (uint32_t i = 1; i <= 2000; ++i) {
    const std::string key = KeyOf({1, 1'000'000 - i});
    EXPECT_FALSE(IsNew(kTableSpace, key));
    StoreAndNote(kTableSpace, key);
  }
  EXPECT_FALSE(highest_.WantsEach(kTableSpace));
}

TEST_F(HighestByPrefixTest, ForgetsGroupsWithinARange) {
  for (int round = 0; round < 2; ++round) {
    for (uint32_t tenant = 1; tenant <= 3; ++tenant) IsNew(kTableSpace, KeyOf({tenant, 1}));
  }
  EXPECT_TRUE(IsNew(kTableSpace, KeyOf({2, 5})));
  Store(kTableSpace, KeyOf({2, 5}));
  highest_.NoteStored(kTableSpace, KeyOf({1, 9}), KeyOf({3, 1}));
  for (int round = 0; round < 3; ++round) EXPECT_FALSE(IsNew(kTableSpace, KeyOf({2, 5})));
  EXPECT_TRUE(IsNew(kTableSpace, KeyOf({2, 6})));
  // Within one group its highest key rises.
  Store(kTableSpace, KeyOf({2, 7}));
  Store(kTableSpace, KeyOf({2, 8}));
  highest_.NoteStored(kTableSpace, KeyOf({2, 7}), KeyOf({2, 8}));
  EXPECT_FALSE(IsNew(kTableSpace, KeyOf({2, 7})));
  EXPECT_TRUE(IsNew(kTableSpace, KeyOf({2, 9})));
  highest_.Forget(kTableSpace);
  EXPECT_FALSE(highest_.WantsEach(kTableSpace));
}

// A writer stores and notes while the question looks at the store: one of both is seen.
TEST_F(HighestByPrefixTest, MissesNothingThatIsStoredWhileItLooks) {
  for (hidb::SpaceId space = kTableSpace; space < kTableSpace + 500; ++space) {
    EXPECT_FALSE(IsNew(space, KeyOf({1, 0})));
    std::atomic<uint32_t> stored{0};
    sys::Thread writer("writer", [&] {
      for (uint32_t key = 1; key <= 5; ++key) {
        StoreAndNote(space, KeyOf({1, key}));
        stored.store(key);
      }
    });
    uint32_t known = 0;
    while (known < 5) {
      known = stored.load();
      if (known > 0) {
        ASSERT_FALSE(IsNew(space, KeyOf({1, known})));
      }
    }
    writer.Join();
  }
}

}  // namespace
}  // namespace helios::storage
