// Which version of a row an ordinal stands for, through commits, rollbacks and removals.
#include "storage/node/vectors/indexed_versions.h"

#include <gtest/gtest.h>

namespace helios::storage {
namespace {

constexpr uint32_t kNone = IndexedVersions::kNone;

// Goal: the newest version is found, and an undone one gives way to what it replaced.
TEST(IndexedVersions, UndoBringsBackWhatWasReplaced) {
  IndexedVersions versions;
  versions.Add(0, "a", 10);
  versions.End(0, 20);
  versions.Add(1, "a", 20);
  EXPECT_EQ(versions.Find("a"), 1u);
  EXPECT_EQ(versions.at(1).previous, 0u);
  EXPECT_EQ(versions.Undo(1), 0u);
  EXPECT_EQ(versions.Find("a"), 0u);
  EXPECT_EQ(versions.at(0).ended, 0u);
}

// Goal: many rows that come and go leave the others findable.
TEST(IndexedVersions, RemovedRowsLeaveTheOthers) {
  IndexedVersions versions;
  constexpr uint32_t kRowCount = 5000;
  for (uint32_t row = 0; row < kRowCount; ++row) versions.Add(row, std::to_string(row), 1);
  for (uint32_t row = 0; row < kRowCount; row += 2) versions.Remove(row);
  EXPECT_EQ(versions.size(), kRowCount / 2);
  for (uint32_t row = 0; row < kRowCount; ++row) {
    EXPECT_EQ(versions.Find(std::to_string(row)), row % 2 == 0 ? kNone : row);
  }
  for (uint32_t row = 0; row < kRowCount; row += 2) versions.Add(row, std::to_string(row), 2);
  for (uint32_t row = 0; row < kRowCount; ++row) {
    EXPECT_EQ(versions.Find(std::to_string(row)), row);
  }
}

// Goal: a saved list comes back, and damaged bytes are told from one.
TEST(IndexedVersions, ComesBackFromItsBytes) {
  IndexedVersions versions;
  versions.Add(0, "a", 10);
  versions.Add(1, "bc", 11);
  versions.Add(2, "d", 12);
  versions.Remove(1);
  const std::string bytes = versions.Serialize();
  const Result<IndexedVersions> back = IndexedVersions::Deserialize(bytes);
  ASSERT_TRUE(back.ok());
  EXPECT_EQ(back->size(), 2u);
  EXPECT_EQ(back->Find("a"), 0u);
  EXPECT_EQ(back->Find("bc"), kNone);
  EXPECT_EQ(back->at(2).created, 12u);
  for (size_t size = 0; size < bytes.size(); ++size) {
    EXPECT_FALSE(IndexedVersions::Deserialize(bytes.substr(0, size)).ok()) << size;
  }
}

}  // namespace
}  // namespace helios::storage
