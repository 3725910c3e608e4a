#include "storage_api/internal/chunk_joiner.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <numeric>
#include <utility>
#include <vector>

namespace helios::hidb {
namespace {

// Gives the numbers from 0 on, in chunks of these sizes.
class NumberedChunks final : public ScanStream {
 public:
  explicit NumberedChunks(std::vector<size_t> sizes, Status end = Status::Ok())
      : sizes_(std::move(sizes)), end_(std::move(end)) {}

  Status Next(Chunk* out) override {
    *out = Chunk();
    if (given_count_ == sizes_.size()) return end_;
    const size_t size = sizes_[given_count_++];
    Vector numbers(SqlType{type_oid::kInt8}, PhysicalType::kInt64);
    std::iota(numbers.Data<int64_t>(), numbers.Data<int64_t>() + size, next_number_);
    next_number_ += static_cast<int64_t>(size);
    out->AddColumn(std::move(numbers));
    out->SetRowCount(size);
    return Status::Ok();
  }
  size_t given_count() const { return given_count_; }

 private:
  const std::vector<size_t> sizes_;
  const Status end_;
  size_t given_count_ = 0;
  int64_t next_number_ = 0;
};

std::vector<size_t> ReadJoinedSizes(ChunkJoiner& joiner) {
  std::vector<size_t> sizes;
  int64_t wanted = 0;
  Chunk chunk;
  while (joiner.Next(&chunk).ok() && chunk.row_count() > 0) {
    sizes.push_back(chunk.row_count());
    for (size_t row = 0; row < chunk.row_count(); ++row) {
      EXPECT_EQ(chunk.column(0).At<int64_t>(row), wanted++);
    }
  }
  return sizes;
}

TEST(ChunkJoiner, JoinsSmallChunksInOrderAndPassesLargeOnes) {
  NumberedChunks stream({1, 2, 3, 1000, 1000, 4, 5});
  ChunkJoiner joiner(stream, /*is_read_whole=*/true);
  EXPECT_EQ(ReadJoinedSizes(joiner), (std::vector<size_t>{6, 1000, 1000, 9}));
}

TEST(ChunkJoiner, NoChunkOutgrowsAVector) {
  NumberedChunks stream(std::vector<size_t>(9, kVectorRowsMax / 8));
  ChunkJoiner joiner(stream, /*is_read_whole=*/true);
  EXPECT_EQ(ReadJoinedSizes(joiner), (std::vector<size_t>{kVectorRowsMax, kVectorRowsMax / 8}));
}

TEST(ChunkJoiner, TheFirstRowsWaitForNoOthers) {
  NumberedChunks stream(std::vector<size_t>(12, 1));
  ChunkJoiner joiner(stream, /*is_read_whole=*/false);
  Chunk chunk;
  for (const size_t given_count : {1, 2, 3, 4, 6, 9}) {
    ASSERT_TRUE(joiner.Next(&chunk).ok());
    EXPECT_EQ(stream.given_count(), given_count);
  }
}

TEST(ChunkJoiner, AnErrorComesBehindTheRowsBeforeIt) {
  NumberedChunks stream({1, 1}, Error(ErrorCode::kDivisionByZero).Message("division by zero"));
  ChunkJoiner joiner(stream, /*is_read_whole=*/true);
  Chunk chunk;
  ASSERT_TRUE(joiner.Next(&chunk).ok());
  EXPECT_EQ(chunk.row_count(), 2U);
  EXPECT_TRUE(joiner.Next(&chunk).Is(ErrorCode::kDivisionByZero));
}

}  // namespace
}  // namespace helios::hidb
