// Bytes that nobody wrote are an error, never a wrong step: with checksums, and behind them.

#include <gtest/gtest.h>

#include "common/base/codec.h"
#include "common/base/hash.h"
#include "common/sys/randomness.h"
#include "common/types/numeric/numeric.h"
#include "storage/column/column_reader.h"
#include "storage/column/internal/page_reader.h"
#include "storage/column/internal/test_segment.h"

namespace helios::column {
namespace {

constexpr uint64_t kSeed = 4;
constexpr uint32_t kRows = 3000;

const std::vector<ColumnSpec>& Columns() {
  static const std::vector<ColumnSpec> columns = {
      {1, {type_oid::kInt8}, PhysicalType::kInt64},
      {2, {type_oid::kInt4}, PhysicalType::kInt32},
      {3, {type_oid::kFloat8}, PhysicalType::kFloat64},
      {4, {type_oid::kNumeric}, PhysicalType::kVarlen},
      {5, {type_oid::kText}, PhysicalType::kVarlen},
      {6, {type_oid::kText}, PhysicalType::kVarlen},
      {7, {type_oid::kBpchar, 14}, PhysicalType::kVarlen},
      {8, {type_oid::kUuid}, PhysicalType::kFixed16},
  };
  return columns;
}

Value MakeValue(uint32_t column, sys::Random& random) {
  const auto small = static_cast<int64_t>(random.Below(300));
  switch (column) {
    case 1:
      return Value::Int8(small * 1000003);
    case 2:
      return Value::Int4(static_cast<int32_t>(small / 100));
    case 3:
      return Value::Float8(small == 0 ? -0.0 : static_cast<double>(small) / 100);
    case 4:
      return Value::Bytes({type_oid::kNumeric}, Numeric::FromParts(small, 2).Encode());
    case 5:
      return Value::Text("one of some strings " + std::to_string(small));
    case 6:
      return Value::Text("all different strings " + std::to_string(random.Next()));
    case 7:
      return Value::Bytes({type_oid::kBpchar, 14}, small % 2 == 0 ? "even      " : "odd       ");
    default:
      return Value::Fixed({type_oid::kUuid}, std::array<uint64_t, 2>{random.Next(), random.Next()});
  }
}

EncodedSegment WriteSegment(CompressionMode mode) {
  sys::Random random(kSeed);
  SegmentWriter writer(Columns(), {.mode = mode});
  for (uint32_t first = 0; first < kRows; first += 1000) {
    Chunk chunk;
    for (const ColumnSpec& spec : Columns()) {
      Vector vector(spec.type, spec.physical);
      for (size_t row = 0; row < 1000; ++row) {
        if (random.Below(20) == 0) {
          vector.SetNull(row);
        } else {
          MakeValue(spec.id, random).Store(&vector, row);
        }
      }
      chunk.AddColumn(vector);
    }
    chunk.SetRowCount(1000);
    writer.Append(chunk);
  }
  return writer.Finish();
}

constexpr CompressionMode kModes[] = {CompressionMode::kQueryLow, CompressionMode::kQueryHigh,
                                      CompressionMode::kWarehouseOptimized};

TEST(Damage, AnyChangedByteOfADescriptorIsFound) {
  const EncodedSegment encoded = WriteSegment(CompressionMode::kQueryLow);
  for (size_t at = 0; at < encoded.descriptor.size(); ++at) {
    std::string damaged = encoded.descriptor;
    damaged[at] = static_cast<char>(damaged[at] ^ 0x10);
    ASSERT_EQ(Segment::Open(damaged).status().code(), ErrorCode::kDataCorrupted) << at;
    ASSERT_FALSE(Segment::Open(encoded.descriptor.substr(0, at)).ok()) << at;
  }
}

TEST(Damage, ADescriptorBehindARightChecksumDoesNoHarm) {
  sys::Random random(kSeed);
  const EncodedSegment encoded = WriteSegment(CompressionMode::kQueryLow);
  const size_t body_bytes = encoded.descriptor.size() - sizeof(uint64_t);
  for (int repeat = 0; repeat < 3000; ++repeat) {
    std::string damaged = encoded.descriptor.substr(0, body_bytes);
    damaged[random.Below(body_bytes)] = static_cast<char>(random.Next());
    AppendLittleEndian(&damaged, HashBytes(damaged));
    const Result<Segment> segment = Segment::Open(damaged);
    if (!segment.ok()) {
      const ErrorCode code = segment.status().code();
      ASSERT_TRUE(code == ErrorCode::kDataCorrupted || code == ErrorCode::kFeatureNotSupported);
      continue;
    }
    // Pages that lie elsewhere now are found out by their own checksums.
    MemoryBlocks blocks(encoded.blocks);
    ColumnReader reader(*segment, random.Below(segment->column_count()), blocks);
    Vector vector;
    const Status status = reader.Read(0, 1, &vector);
    ASSERT_TRUE(status.ok() || status.Is(ErrorCode::kDataCorrupted)) << status.ToString();
  }
}

TEST(Damage, AChangedBlockIsFoundAndNamed) {
  EncodedSegment encoded = WriteSegment(CompressionMode::kQueryLow);
  const Segment segment = Segment::Open(encoded.descriptor).value();
  MemoryBlocks blocks(std::move(encoded.blocks));
  for (std::string& block : blocks.blocks()) block.back() = static_cast<char>(block.back() ^ 1);
  for (size_t column = 0; column < segment.column_count(); ++column) {
    ColumnReader reader(segment, column, blocks);
    Vector vector;
    const Status status = reader.Read(0, 10, &vector);
    ASSERT_TRUE(status.Is(ErrorCode::kDataCorrupted));
    const std::string name = "column " + std::to_string(column + 1) + " of a segment";
    EXPECT_NE(status.info().message.find(name), std::string::npos) << status.ToString();
    EXPECT_NE(status.info().message.find("unit 0"), std::string::npos);
  }
  for (std::string& block : blocks.blocks()) block.resize(block.size() / 2);
  ColumnReader reader(segment, 0, blocks);
  Vector vector;
  EXPECT_TRUE(reader.Read(0, 10, &vector).Is(ErrorCode::kDataCorrupted));
}

// Whatever the bytes say, reading ends, and touches nothing that is not there: the sanitizers tell.
void ReadEverything(const ColumnSpec& spec, std::string_view page) {
  const auto owner = std::make_shared<std::string>(page);
  SectionReader sections;
  auto reader = PageReader::Open(spec, kRows, *owner, owner, &sections);
  if (!reader.ok()) {
    ASSERT_EQ(reader.status().code(), ErrorCode::kDataCorrupted);
    return;
  }
  Vector vector;
  const Selection selection = {0, 7, 900};
  Status status = (*reader)->Read({0, kVectorRowsMax, nullptr}, &vector);
  if (status.ok()) status = (*reader)->Read({kVectorRowsMax, 3, &selection}, &vector);
  Vector single(spec.type, spec.physical);
  if (status.ok()) status = (*reader)->ReadRow(kRows - 1, 0, &single);
  ASSERT_TRUE(status.ok() || status.Is(ErrorCode::kDataCorrupted));
}

TEST(Damage, BehindARightChecksumDoesNoHarm) {
  sys::Random random(kSeed);
  for (const CompressionMode mode : kModes) {
    const EncodedSegment encoded = WriteSegment(mode);
    const Segment segment = Segment::Open(encoded.descriptor).value();
    for (size_t column = 0; column < segment.column_count(); ++column) {
      const std::string& block = encoded.blocks[segment.block_of(column, 0)];
      const std::string_view page = segment.FindPage(column, 0, block).value();
      for (int repeat = 0; repeat < 400; ++repeat) {
        std::string damaged(page);
        // The first bytes say most about the others.
        const size_t reach = repeat % 2 == 0 ? std::min<size_t>(64, page.size()) : page.size();
        for (int change = 0; change < 1 + repeat % 3; ++change) {
          damaged[random.Below(reach)] = static_cast<char>(random.Next());
        }
        if (repeat % 7 == 0) damaged.resize(random.Below(damaged.size()));
        ASSERT_NO_FATAL_FAILURE(ReadEverything(segment.column(column).spec, damaged));
      }
    }
  }
}

}  // namespace
}  // namespace helios::column
