#include "storage_api/read_set.h"

#include <gtest/gtest.h>

namespace helios::hidb {
namespace {

TEST(ReadSetTest, CoversKeysAndRanges) {
  ReadSet reads;
  EXPECT_TRUE(reads.empty());
  reads.AddKey(1, "k");
  reads.AddRange(2, {"b", "d"});
  reads.AddRange(2, {"x", ""});
  EXPECT_FALSE(reads.empty());
  EXPECT_TRUE(reads.Covers(1, "k"));
  EXPECT_FALSE(reads.Covers(1, "kk"));
  EXPECT_FALSE(reads.Covers(1, "b"));
  EXPECT_TRUE(reads.Covers(2, "b"));
  EXPECT_TRUE(reads.Covers(2, "cccc"));
  EXPECT_FALSE(reads.Covers(2, "d"));
  EXPECT_TRUE(reads.Covers(2, "zzz"));
  EXPECT_FALSE(reads.Covers(3, "b"));
}

TEST(ReadSetTest, TooManyEntriesAreTheWholeSpace) {
  ReadSet reads;
  for (int key = 0; key < 4096; ++key) reads.AddKey(1, "k" + std::to_string(key));
  EXPECT_FALSE(reads.Covers(1, "other"));
  reads.AddKey(1, "one more");
  EXPECT_TRUE(reads.Covers(1, "other"));
  EXPECT_FALSE(reads.Covers(2, "other"));
  reads.AddRange(2, {});
  EXPECT_TRUE(reads.Covers(2, "other"));
}

TEST(ReadSetTest, IsTheSameAfterItWasWritten) {
  ReadSet reads;
  reads.AddKey(1, "k");
  reads.AddRange(1, {"x", ""});
  reads.AddRange(2, {});
  std::string bytes;
  reads.Encode(&bytes);
  ReadSet copy;
  copy.AddKey(3, "goes");
  ByteReader from(bytes);
  ASSERT_TRUE(copy.Decode(&from).ok());
  EXPECT_TRUE(from.empty());
  EXPECT_TRUE(copy.Covers(1, "k"));
  EXPECT_TRUE(copy.Covers(1, "xy"));
  EXPECT_FALSE(copy.Covers(1, "l"));
  EXPECT_TRUE(copy.Covers(2, "any"));
  EXPECT_FALSE(copy.Covers(3, "goes"));
  // However much of it is missing, that is an error.
  for (size_t size = 0; size < bytes.size(); ++size) {
    ByteReader part(std::string_view(bytes).substr(0, size));
    EXPECT_TRUE(copy.Decode(&part).Is(ErrorCode::kDataCorrupted)) << size;
  }
  EXPECT_TRUE(copy.Covers(1, "k"));
}

}  // namespace
}  // namespace helios::hidb
