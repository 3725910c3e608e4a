// One index over versions of rows, without a store: what commits, rollbacks and files do to it.
#include "storage/node/vectors/vector_index.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <limits>

#include "common/sys/testing/temporary_directory.h"

namespace helios::storage {
namespace {

constexpr uint32_t kDimensionCount = 2;

std::string VectorAt(float x) {
  const std::vector<float> elements = {x, 0};
  return *MakeEmbedding(type_oid::kVector, elements);
}

IndexedChange Put(std::string key, Timestamp version, float x) {
  return {std::move(key), version, VectorAt(x)};
}

hidb::VectorIndexOptions Options(hidb::VectorIndexOptions::Method method) {
  hidb::VectorIndexOptions options;
  options.method = method;
  options.type = type_oid::kVector;
  options.dimension_count = kDimensionCount;
  options.lists = 4;
  return options;
}

class VectorIndexTest : public testing::TestWithParam<hidb::VectorIndexOptions::Method> {
 protected:
  void SetUp() override { index_ = Open(""); }

  std::unique_ptr<VectorIndex> Open(const std::string& directory) {
    Result<std::unique_ptr<VectorIndex>> index =
        VectorIndex::Open(Options(GetParam()), IndexFiles(directory));
    EXPECT_TRUE(index.ok()) << index.status().ToString();
    return std::move(*index);
  }

  // Keys of the rows that a snapshot of this time sees, from near to far.
  std::vector<std::string> Nearest(const VectorIndex& index, float x, Timestamp timestamp) {
    const std::string value = VectorAt(x);
    const IndexedVector query(type_oid::kVector, value);
    std::vector<uint32_t> waiting;
    std::vector<VectorIndex::Found> found = index.CompareWaiting(query.ref(), &waiting);
    hidb::NearestOptions options;
    options.probes = 4;
    Result<std::unique_ptr<AnnCursor>> cursor = index.graph().Search(query.ref(), options, {});
    EXPECT_TRUE(cursor.ok());
    while (true) {
      const Result<ann::SearchResult> batch = (*cursor)->Next(100);
      EXPECT_TRUE(batch.ok());
      if (batch->neighbors.empty()) break;
      for (const ann::Neighbor& neighbor : batch->neighbors) {
        if (std::ranges::count(waiting, neighbor.ordinal) != 0) continue;
        for (VectorIndex::Found& version : index.Describe({&neighbor, 1})) {
          found.push_back(std::move(version));
        }
      }
    }
    std::ranges::sort(found, {}, &VectorIndex::Found::distance);
    std::vector<std::string> keys;
    for (const VectorIndex::Found& version : found) {
      const bool is_visible =
          version.created <= timestamp && (version.ended == 0 || version.ended > timestamp);
      if (is_visible) keys.push_back(version.key);
    }
    return keys;
  }

  using Strings = std::vector<std::string>;
  std::unique_ptr<VectorIndex> index_;
};

// Goal: each snapshot finds its versions, whether they are linked yet or not.
TEST_P(VectorIndexTest, SnapshotsFindTheirVersions) {
  const IndexedChange changes[] = {Put("a", 1, 1), Put("b", 1, 2), Put("a", 5, 3)};
  ASSERT_TRUE(index_->Apply(changes).ok());
  for (const bool is_linked : {false, true}) {
    if (is_linked) {
      while (index_->Link(1)) {
      }
      EXPECT_EQ(index_->waiting_count(), 0u);
    }
    EXPECT_EQ(Nearest(*index_, 0, 4), (Strings{"a", "b"}));
    EXPECT_EQ(Nearest(*index_, 0, 5), (Strings{"b", "a"}));
  }
}

// Goal: what is undone has never been, for rows that it replaced and rows that it deleted.
TEST_P(VectorIndexTest, UndoneChangesHaveNeverBeen) {
  const IndexedChange first[] = {Put("a", 1, 1), Put("b", 1, 2)};
  const IndexedChange second[] = {Put("a", 5, 3), {"b", 5, std::nullopt}, Put("c", 5, 0)};
  ASSERT_TRUE(index_->Apply(first).ok());
  ASSERT_TRUE(index_->Apply(second).ok());
  EXPECT_EQ(Nearest(*index_, 0, 9), (Strings{"c", "a"}));
  const Timestamp undone[] = {5};
  index_->Undo(undone);
  EXPECT_EQ(Nearest(*index_, 0, 9), (Strings{"a", "b"}));
}

// Goal: versions that a transaction has replaced or deleted itself leave the graph once.
TEST_P(VectorIndexTest, WhatATransactionReplacedItselfIsUndoneOnce) {
  const IndexedChange changes[] = {
      Put("a", 1, 1), Put("b", 5, 2), Put("c", 5, 3), Put("b", 6, 4), {"c", 6, std::nullopt}};
  ASSERT_TRUE(index_->Apply(changes).ok());
  while (index_->Link(1)) {
  }
  const Timestamp undone[] = {5, 6};
  index_->Undo(undone);
  while (index_->Clean(9)) {
  }
  EXPECT_EQ(index_->size(), 1u);
  EXPECT_EQ(Nearest(*index_, 0, 9), Strings{"a"});
}

// Goal: the row may have changed again before its deletion is known to be undone, and is there
// once.
TEST_P(VectorIndexTest, AnUndoneDeletionLeavesTheRowAsItIsNow) {
  const IndexedChange changes[] = {Put("a", 1, 1), {"a", 5, std::nullopt}, Put("a", 7, 3)};
  ASSERT_TRUE(index_->Apply(changes).ok());
  const Timestamp undone[] = {5};
  index_->Undo(undone);
  EXPECT_EQ(Nearest(*index_, 0, 6), Strings{"a"});
  EXPECT_EQ(Nearest(*index_, 0, 9), Strings{"a"});
}

// Goal: versions that no snapshot needs leave, and their places are used again.
TEST_P(VectorIndexTest, OldVersionsMakeRoom) {
  constexpr uint32_t kRowCount = 50;
  for (Timestamp version = 1; version <= 40; ++version) {
    std::vector<IndexedChange> changes;
    for (uint32_t row = 0; row < kRowCount; ++row) {
      changes.push_back(Put(std::to_string(row), version, static_cast<float>(row + version)));
    }
    ASSERT_TRUE(index_->Apply(changes).ok());
    while (index_->Link(kRowCount)) {
    }
    while (index_->Clean(version)) {
    }
  }
  EXPECT_EQ(index_->size(), kRowCount);
  EXPECT_LT(index_->graph().ordinal_count(), 10 * kRowCount);
  EXPECT_EQ(Nearest(*index_, 0, 40).size(), kRowCount);
}

// Goal: a save brings the graph back, and entries that came or went since are made up for.
TEST_P(VectorIndexTest, ComesBackFromItsFiles) {
  const sys::TemporaryDirectory directory;
  const std::string path = directory.path() + "/index";
  std::vector<IndexedChange> changes;
  for (uint32_t row = 0; row < 100; ++row) {
    changes.push_back(Put("r" + std::to_string(row), 1, static_cast<float>(row)));
  }
  {
    const std::unique_ptr<VectorIndex> index = Open(path);
    ASSERT_TRUE(index->Apply(changes).ok());
    while (index->Link(100)) {
    }
    ASSERT_TRUE(index->Save().ok());
  }
  changes.erase(changes.begin());        // Gone since.
  changes.push_back(Put("new", 2, -1));  // Came since.
  const std::unique_ptr<VectorIndex> index = Open(path);
  index->HoldBackChanges();
  for (const IndexedChange& change : changes) ASSERT_TRUE(index->Load(change).ok());
  ASSERT_TRUE(index->Build({.thread_count = 2}).ok());
  Strings keys = Nearest(*index, -5, std::numeric_limits<Timestamp>::max());
  ASSERT_EQ(keys.size(), changes.size());
  keys.resize(3);
  EXPECT_EQ(keys, (Strings{"new", "r1", "r2"}));
}

INSTANTIATE_TEST_SUITE_P(Methods, VectorIndexTest,
                         testing::Values(hidb::VectorIndexOptions::Method::kHnsw,
                                         hidb::VectorIndexOptions::Method::kIvfflat),
                         [](const auto& method) {
                           return method.param == hidb::VectorIndexOptions::Method::kHnsw
                                      ? "hnsw"
                                      : "ivfflat";
                         });

}  // namespace
}  // namespace helios::storage
