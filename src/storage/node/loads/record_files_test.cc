// Large records of the shared log reach the store as table files, and only behind their guard.
#include "storage/node/loads/record_files.h"

#include <gtest/gtest.h>

#include "storage/node/data_store.h"
#include "storage/node/internal/key_format.h"
#include "storage/node/internal/local_keys.h"
#include "storage/node/internal/test_support.h"
#include "storage/node/replica.h"

namespace helios::storage {
namespace {

class RecordFilesTest : public testing::Test {
 protected:
  static constexpr Timestamp kStaged = 10;
  static constexpr int kCount = 5'000;  // Of 1 KB each.

  static std::string StoredKey(hidb::SpaceId space, int number) {
    std::string key = SpacePrefix(space) + fmt::format("{:08}", number);
    AppendVersion(&key, kStaged);
    return key;
  }
  static void AddVersions(hidb::SpaceId space, int count, Origin origin, RecordBatch* batch) {
    std::string value;
    EncodeVersionValue(std::string(1'000, 'x'), origin, &value);
    for (int number = 0; number < count; ++number) {
      batch->Put(kv::Family::kRows, StoredKey(space, number), value);
    }
  }
  bool Has(kv::Family family, const std::string& key) const {
    kv::PinnedValue value;
    return data_->store().Get(family, key, &value).value();
  }
  std::set<hidb::SpaceId> Store(const std::vector<std::string>& encoded) const {
    std::vector<Record> records;
    records.reserve(encoded.size());
    for (const std::string& bytes : encoded) records.push_back(Record::Decode(bytes).value());
    return StoreAsFiles(records, data_->store());
  }

  const sys::TemporaryDirectory directory_;
  const std::unique_ptr<DataStore> data_ =
      DataStore::Open({.directory = directory_.path(), .reserved_disk_bytes = 0}).value();
};

TEST_F(RecordFilesTest, TheRecordOfTheTimestampIsStoredWithTheFile) {
  RecordBatch earlier;
  earlier.Put(kv::Family::kLocal, StagedKey(kStaged), "");
  RecordBatch large;
  AddVersions(kTableSpace, kCount, Origin::kStage, &large);
  AddVersions(kIndexSpace, 3, Origin::kStage, &large);
  EXPECT_EQ(Store({earlier.Encode({}), large.Encode({})}), std::set{kTableSpace});
  EXPECT_TRUE(Has(kv::Family::kLocal, StagedKey(kStaged)));
  EXPECT_TRUE(Has(kv::Family::kRows, StoredKey(kTableSpace, kCount - 1)));
  EXPECT_FALSE(Has(kv::Family::kRows, StoredKey(kIndexSpace, 0)));
}

TEST_F(RecordFilesTest, CommittedAndUnsortedVersionsAreLeftToTheCaller) {
  RecordBatch committed;
  AddVersions(kTableSpace, kCount, Origin::kCommit, &committed);
  EXPECT_TRUE(Store({committed.Encode({})}).empty());
  RecordBatch unsorted;
  AddVersions(kTableSpace, kCount, Origin::kStage, &unsorted);
  AddVersions(kTableSpace, 1, Origin::kStage, &unsorted);
  EXPECT_TRUE(Store({unsorted.Encode({})}).empty());
  EXPECT_FALSE(Has(kv::Family::kRows, StoredKey(kTableSpace, 0)));
}

TEST_F(RecordFilesTest, AReplicaDeletesOlderVersionsThatTheLeaderHadCollected) {
  Replica replica(*data_);
  const auto write = [this](kv::WriteBatch* batch) {
    return data_->store().Write(batch, /*sync=*/false);
  };
  for (const Origin origin : {Origin::kCommit, Origin::kStage}) {
    std::string newer(WithoutVersion(StoredKey(kIndexSpace, 0)));
    AppendVersion(&newer, kStaged + 1);
    RecordBatch written;
    AddVersions(kIndexSpace, 1, Origin::kCommit, &written);
    written.Put(kv::Family::kRows, newer, std::string(1, VersionMark(/*present=*/false, origin)));
    RecordBatch cleared;
    cleared.Delete(kv::Family::kRows, newer);
    const std::string first = written.Encode({}), second = cleared.Encode({});
    const std::vector<std::string_view> records = {first, second};
    for (const bool is_at_once : {true, false}) {
      if (!is_at_once) {
        ASSERT_TRUE(replica.Apply(std::span(records).first(1), write).ok());
      }
      ASSERT_TRUE(replica.Apply(std::span(records).last(is_at_once ? 2 : 1), write).ok());
      EXPECT_EQ(Has(kv::Family::kRows, StoredKey(kIndexSpace, 0)), origin == Origin::kStage);
    }
  }
}

// The first time stands for a crash between the file and the batch.
TEST_F(RecordFilesTest, AReplicaAppliesARecordTwiceAndLaterOnesAboveIt) {
  RecordBatch large;
  large.Put(kv::Family::kLocal, StagedKey(kStaged), "");
  AddVersions(kTableSpace, kCount, Origin::kStage, &large);
  AddVersions(kIndexSpace, 3, Origin::kStage, &large);
  RecordBatch sweep;
  sweep.Delete(kv::Family::kRows, StoredKey(kTableSpace, 1));
  const std::string first = large.EncodePacked({});
  const std::string second = sweep.Encode({});
  const std::vector<std::string_view> records = {first, second};
  Replica replica(*data_);
  const auto fail = [](kv::WriteBatch*) -> Status { return Error(ErrorCode::kIoError); };
  ASSERT_FALSE(replica.Apply(records, fail).ok());
  const auto write = [this](kv::WriteBatch* batch) {
    EXPECT_LT(batch->operation_count(), 10u);
    return data_->store().Write(batch, /*sync=*/false);
  };
  ASSERT_TRUE(replica.Apply(records, write).ok());
  EXPECT_TRUE(Has(kv::Family::kRows, StoredKey(kTableSpace, 0)));
  EXPECT_FALSE(Has(kv::Family::kRows, StoredKey(kTableSpace, 1)));
  EXPECT_TRUE(Has(kv::Family::kRows, StoredKey(kIndexSpace, 2)));
}

}  // namespace
}  // namespace helios::storage
