#include "storage_api/internal/chunk_codec.h"

#include <gtest/gtest.h>

#include <numeric>
#include <random>

#include "common/types/numeric/numeric.h"
#include "common/types/numeric/scaled.h"

namespace helios::hidb {
namespace {

constexpr SqlType kInt4{type_oid::kInt4};
constexpr SqlType kText{type_oid::kText};
constexpr SqlType kNumeric{type_oid::kNumeric};

// An answer with one column of this type.
class ChunkCodecTest : public testing::Test {
 protected:
  void Ask(SqlType type) {
    auto table = std::make_shared<TableLayout>();
    table->columns.push_back({1, type, PhysicalTypeOf(type.oid), std::nullopt});
    request_.table = std::move(table);
    request_.columns = {0};
    request_.takes_scaled = true;
    encoder_ = ChunkEncoder();
    decoder_ = std::make_unique<ChunkDecoder>(request_);
  }

  // The column as it arrives.
  Vector Send(const Vector& column, size_t row_count) {
    Chunk chunk;
    chunk.AddColumn(column);
    chunk.SetRowCount(row_count);
    message_.Clear();
    encoder_.Encode(chunk, &message_);
    bytes_ = message_.SerializeAsString();
    Chunk arrived;
    const Status status = decoder_->Decode(message_, &arrived);
    EXPECT_TRUE(status.ok()) << status.ToString();
    EXPECT_EQ(arrived.row_count(), row_count);
    return status.ok() ? arrived.column(0) : Vector();
  }

  void ExpectSame(const Vector& column, size_t row_count) {
    const Vector arrived = Send(column, row_count);
    ASSERT_EQ(arrived.type(), column.type());
    ASSERT_EQ(arrived.physical(), column.physical());
    for (size_t row = 0; row < row_count; ++row) {
      EXPECT_TRUE(Value::FromVector(arrived, row).SameAs(Value::FromVector(column, row))) << row;
    }
  }

  ScanRequest request_;
  ChunkEncoder encoder_;
  std::unique_ptr<ChunkDecoder> decoder_;
  messages::FilteredResultSet message_;
  std::string bytes_;
};

Vector Names(size_t count) {
  Vector names(kText, PhysicalType::kVarlen, std::max(count, kVectorRowsMax));
  for (size_t row = 0; row < count; ++row) {
    names.SetString(row, "name " + std::string(row % 40, 'x') + std::to_string(row));
    if (row % 7 == 3) names.SetNull(row);
  }
  return names;
}

TEST_F(ChunkCodecTest, FlatAndConstantColumnsArrive) {
  Ask(kInt4);
  Vector numbers(kInt4);
  for (int32_t row = 0; row < 100; ++row) numbers.Set(static_cast<size_t>(row), row * row);
  ExpectSame(numbers, 100);
  numbers.SetNull(99);
  ExpectSame(numbers, 100);
  EXPECT_TRUE(Send(Value::Int4(5).ToConstant(), 2048).is_constant());
  ExpectSame(Vector::ConstantNull(kInt4), 3);
  Ask(kText);
  ExpectSame(Names(kVectorRowsMax), kVectorRowsMax);
}

TEST_F(ChunkCodecTest, ChosenRowsTravelAlone) {
  Ask(kText);
  const auto rows = std::make_shared<const Selection>(Selection{5, 3, 3, 900});
  ExpectSame(Vector::Dictionary(Names(1000), rows), 4);
  EXPECT_LT(bytes_.size(), 300u);
}

TEST_F(ChunkCodecTest, EntriesTravelOnce) {
  Ask(kText);
  const Vector entries = Names(1000);
  const auto show = [&](const Vector& of, SelectionIndex entry) {
    return Vector::OfEntries(of, 1000, std::make_shared<const Selection>(500, entry));
  };
  const Vector first = Send(show(entries, 1), 500);
  EXPECT_GT(bytes_.size(), 10'000u);
  const Vector second = Send(show(entries, 2), 500);
  EXPECT_LT(bytes_.size(), 2'000u);
  EXPECT_EQ(second.View(7), entries.View(2));
  EXPECT_EQ(first.dictionary(), second.dictionary());
  ExpectSame(show(Names(1000), 999), 500);
  EXPECT_GT(bytes_.size(), 10'000u);
}

TEST_F(ChunkCodecTest, ScaledNumericsStayIntegers) {
  Ask(kNumeric);
  Vector prices(kNumeric);
  for (size_t row = 0; row < 50; ++row) {
    prices.SetString(row, Numeric::FromParts(static_cast<int64_t>(row) * 100 - 7, 2).Encode());
  }
  ExpectSame(prices, 50);
  ASSERT_TRUE(ScaleNumbers(50, &prices));
  const Vector arrived = Send(prices, 50);
  ASSERT_TRUE(IsScaled(arrived));
  EXPECT_EQ(ScaleOf(arrived), 2);
  EXPECT_EQ(arrived.At<int64_t>(3), 293);
}

TEST_F(ChunkCodecTest, DamageDoesNotEndTheProcess) {
  constexpr uint32_t kSeed = 4;
  SCOPED_TRACE(testing::Message() << "seed " << kSeed);
  std::mt19937 random(kSeed);
  Ask(kText);
  const auto numbers = std::make_shared<const Selection>(50, SelectionIndex{9});
  for (const Vector& column : {Names(50), Vector::OfEntries(Names(10), 10, numbers)}) {
    Ask(kText);
    Send(column, 50);
    const std::string bytes = bytes_;
    for (int round = 0; round < 3000; ++round) {
      std::string damaged = bytes;
      damaged[random() % damaged.size()] = static_cast<char>(random());
      messages::FilteredResultSet read;
      if (!read.ParseFromString(damaged)) continue;
      Chunk chunk;
      const Status status = ChunkDecoder(request_).Decode(read, &chunk);
      EXPECT_TRUE(status.ok() || status.Is(ErrorCode::kDataCorrupted)) << status.ToString();
      size_t byte_count = 0;
      for (size_t row = 0; status.ok() && row < chunk.row_count(); ++row) {
        if (!chunk.column(0).IsNull(row)) byte_count += chunk.column(0).View(row).size();
      }
      EXPECT_LE(byte_count, 50 * bytes.size());
    }
  }
}

}  // namespace
}  // namespace helios::hidb
