// By the inner product long vectors are near to all others, and no choice of links leads to the
// short ones: every vector must be reached all the same.

#include <gtest/gtest.h>

#include <cmath>
#include <cstdlib>
#include <cstring>

#include "storage/ann/hnsw.h"
#include "storage/ann/internal/test_vectors.h"

namespace helios::ann {
namespace {

struct Case {
  uint32_t dimension_count;
  uint32_t m;
  CodeKind codes;
};

class HnswTiesTest : public testing::TestWithParam<Case> {
 protected:
  static constexpr uint32_t kCount = 1200;

  // All elements are positive.
  void SetVector(uint32_t ordinal, uint64_t seed) {
    std::vector<float> floats = vectors_.Point(seed, 0, 1);
    for (float& value : floats) value = std::abs(value) + 0.01f;
    vectors_.Set(ordinal, floats);
  }
  void SetUp() override {
    for (uint32_t at = 0; at < kCount; ++at) SetVector(at, at);
    index_ = HnswIndex::Create({.shape = vectors_.shape(),
                                .metric = Metric::kInnerProduct,
                                .m = GetParam().m,
                                .ef_construction = 2 * GetParam().m + 8,
                                .codes = GetParam().codes},
                               vectors_)
                 .value();
  }
  // By a walk that keeps all it meets, from any vector.
  void ExpectAllAreReached(const HnswIndex& index) const {
    for (uint32_t query = 0; query < kCount; query += 97) {
      const auto result =
          index.Search(vectors_.Get(query), {.k = kCount, .strategy = Strategy::kWalk}).value();
      EXPECT_EQ(result.neighbors.size(), index.size());
      EXPECT_FALSE(result.report.fell_back);
    }
  }

  internal::TestVectors vectors_{{ElementType::kFloat32, GetParam().dimension_count}, kCount};
  std::unique_ptr<HnswIndex> index_;
};

INSTANTIATE_TEST_SUITE_P(Cases, HnswTiesTest,
                         testing::Values(Case{1, 2, CodeKind::kFull}, Case{1, 4, CodeKind::kFull},
                                         Case{8, 4, CodeKind::kFull},
                                         Case{8, 4, CodeKind::kScalar8},
                                         Case{8, 16, CodeKind::kScalar8},
                                         Case{32, 16, CodeKind::kScalar8}));

TEST_P(HnswTiesTest, InsertsLeaveNoneBehind) {
  ASSERT_TRUE(internal::InsertAll(index_.get(), kCount).ok());
  ExpectAllAreReached(*index_);
}

TEST_P(HnswTiesTest, BuildsByThreadsLeaveNoneBehind) {
  ASSERT_TRUE(index_->Build(kCount, {.thread_count = 4}).ok());
  ExpectAllAreReached(*index_);
}

// The longest go first: to them most others were tied.
TEST_P(HnswTiesTest, RepairLeavesNoneBehind) {
  ASSERT_TRUE(internal::InsertAll(index_.get(), kCount).ok());
  std::vector<std::pair<double, uint32_t>> by_length;
  for (uint32_t at = 0; at < kCount; ++at) {
    const VectorRef vector = vectors_.Get(at);
    by_length.push_back({ExactDistance(vector, vector, Metric::kInnerProduct), at});
  }
  std::sort(by_length.begin(), by_length.end());
  uint64_t seed = kCount;
  for (uint32_t round = 0; round < 3; ++round) {
    for (uint32_t at = round * 200; at < (round + 1) * 200; ++at) {
      ASSERT_TRUE(index_->Delete(by_length[at].second).ok());
    }
    // New ones come while the old ones go.
    for (bool is_left = true; is_left;) {
      is_left = index_->Repair(100);
      if (round == 0 || index_->size() == kCount) continue;
      const uint32_t ordinal = index_->Allocate().value();
      if (ordinal >= kCount) break;
      SetVector(ordinal, ++seed);
      ASSERT_TRUE(index_->Insert(ordinal).ok());
    }
    while (index_->Repair(100)) continue;
    ExpectAllAreReached(*index_);
  }
}

TEST_P(HnswTiesTest, ASnapshotKeepsThem) {
  ASSERT_TRUE(internal::InsertAll(index_.get(), kCount).ok());
  std::vector<std::byte> stream;
  const auto saved = index_->Save(0, [&](std::span<const std::byte> block) {
    stream.insert(stream.end(), block.begin(), block.end());
    return Status::Ok();
  });
  ASSERT_TRUE(saved.ok());
  constexpr size_t kPageBytes = 4096;
  void* const memory = std::aligned_alloc(kPageBytes, stream.size());
  std::memcpy(memory, stream.data(), stream.size());
  const SnapshotPart part{{static_cast<std::byte*>(memory), stream.size()},
                          std::shared_ptr<void>(memory, &std::free)};
  const auto loaded = HnswIndex::Load(std::span(&part, 1), vectors_).value();
  ExpectAllAreReached(*loaded);
  // Ties count as what they were: what goes after the load takes none with it.
  for (uint32_t at = 0; at < kCount; at += 2) ASSERT_TRUE(loaded->Delete(at).ok());
  while (loaded->Repair(100)) continue;
  ExpectAllAreReached(*loaded);
}

}  // namespace
}  // namespace helios::ann
