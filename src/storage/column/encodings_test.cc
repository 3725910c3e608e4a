// The parts that pages are made of, each by itself.

#include <gtest/gtest.h>

#include <limits>

#include "common/sys/randomness.h"
#include "storage/column/distinct_sketch.h"
#include "storage/column/internal/bit_packing.h"
#include "storage/column/internal/integer_encoder.h"
#include "storage/column/internal/integer_stream.h"
#include "storage/column/internal/symbol_table.h"

namespace helios::column {
namespace {

constexpr uint64_t kSeed = 11;  // Failures repeat with it.

TEST(BitPacking, GivesBackEveryWidthAndCount) {
  sys::Random random(kSeed);
  for (uint32_t width = 0; width <= 64; ++width) {
    for (const size_t count : {size_t{1}, size_t{63}, size_t{65}, size_t{1000}, kVectorRowsMax}) {
      std::vector<uint64_t> values(count);
      for (uint64_t& value : values) value = width == 0 ? 0 : random.Next() >> (64 - width);
      std::string packed;
      Pack(values.data(), count, width, &packed);
      ASSERT_EQ(packed.size(), PackedBytes(width, count));
      std::vector<uint64_t> wide(kVectorRowsMax);
      std::vector<uint16_t> narrow(kVectorRowsMax);
      Unpack(packed.data(), width, count, 7, wide.data());
      Unpack(packed.data(), width, count, 7, narrow.data());
      for (size_t index = 0; index < count; ++index) {
        ASSERT_EQ(wide[index], values[index] + 7) << "width " << width;
        ASSERT_EQ(narrow[index], static_cast<uint16_t>(values[index] + 7));
        ASSERT_EQ(UnpackOne(packed.data(), width, index), values[index]);
      }
    }
  }
}

TEST(BitPacking, TakesTheBytesThatTheFormatSays) {
  EXPECT_EQ(PackedBytes(0, kVectorRowsMax), 0u);
  EXPECT_EQ(PackedBytes(5, kVectorRowsMax), 5 * kVectorRowsMax / 8);
  EXPECT_EQ(PackedBytes(33, kVectorRowsMax), 33 * kVectorRowsMax / 8);
  EXPECT_EQ(PackedBytes(5, 1), 256u);  // One word for each lane.
}

// Lists that each form is made for.
std::vector<std::vector<int64_t>> IntegerLists() {
  sys::Random random(kSeed);
  std::vector<std::vector<int64_t>> lists(7);
  for (int64_t index = 0; index < 5000; ++index) {
    lists[0].push_back(static_cast<int64_t>(random.Next()));
    lists[1].push_back(index * 1000 + static_cast<int64_t>(random.Below(100)));
    lists[2].push_back(index / 50 * -12345);
    lists[3].push_back(static_cast<int64_t>(random.Below(7)));
    lists[4].push_back(index % 2 == 0 ? std::numeric_limits<int64_t>::min()
                                      : std::numeric_limits<int64_t>::max());
    lists[5].push_back(42);
  }
  lists[6] = {5, -3, 0};
  return lists;
}

TEST(Integers, ComeBackInAllModes) {
  for (const CompressionMode mode :
       {CompressionMode::kQueryLow, CompressionMode::kQueryHigh,
        CompressionMode::kWarehouseOptimized, CompressionMode::kArchiveHigh}) {
    for (const std::vector<int64_t>& list : IntegerLists()) {
      SectionWriter writer(mode);
      std::string bytes;
      EncodeIntegers(list, &writer, &bytes);
      ByteReader from(bytes);
      SectionReader sections;
      const auto count = static_cast<uint32_t>(list.size());
      const Result<IntegerStream> stream = IntegerStream::Open(&from, count, &sections, nullptr);
      ASSERT_TRUE(stream.ok()) << stream.status().ToString();
      EXPECT_TRUE(from.empty());
      uint64_t values[kVectorRowsMax];
      for (uint32_t first = 0; first < count; first += kVectorRowsMax) {
        const size_t in_vector = std::min<size_t>(count - first, kVectorRowsMax);
        stream->Read(first, in_vector, values);
        for (size_t index = 0; index < in_vector; ++index) {
          ASSERT_EQ(static_cast<int64_t>(values[index]), list[first + index]);
        }
      }
      EXPECT_EQ(stream->At(count / 2), list[count / 2]);
    }
  }
}

TEST(Symbols, GiveBackTextAndAnyBytes) {
  sys::Random random(kSeed);
  std::vector<std::string> texts(500);
  for (std::string& text : texts) {
    for (uint64_t word = random.Below(6); word > 0; --word) {
      text += random.Below(2) == 0 ? "carefully final " : "deposits";
    }
    if (random.Below(4) == 0) text.push_back(static_cast<char>(random.Next()));
  }
  texts.push_back(std::string(20, '\0'));
  std::vector<StringRef> refs;
  refs.reserve(texts.size());
  for (const std::string& text : texts) refs.emplace_back(text);
  const SymbolEncoder encoder = SymbolEncoder::Train(refs);
  std::string table;
  encoder.AppendTo(&table);
  ByteReader from(table);
  const SymbolDecoder decoder = SymbolDecoder::Read(&from).value();
  size_t plain_bytes = 0;
  size_t coded_bytes = 0;
  for (const std::string& text : texts) {
    std::string codes(2 * text.size(), '\0');
    codes.resize(static_cast<size_t>(encoder.Encode(text, codes.data()) - codes.data()));
    std::string back(text.size() + kSymbolBytesMax, '\0');
    const char* const end = decoder.Decode(codes, back.data(), back.data() + text.size());
    ASSERT_EQ(end, back.data() + text.size());
    ASSERT_EQ(std::string_view(back).substr(0, text.size()), text);
    plain_bytes += text.size();
    coded_bytes += codes.size();
  }
  EXPECT_LT(coded_bytes * 4, plain_bytes);
}

TEST(DistinctSketch, MergesIntoThatOfBoth) {
  sys::Random random(kSeed);
  for (const size_t count : {50, 20000}) {
    DistinctSketch both;
    DistinctSketch left;
    DistinctSketch right;
    for (size_t index = 0; index < count; ++index) {
      const uint64_t hash = random.Next();
      both.Add(hash);
      (index % 3 == 0 ? left : right).Add(hash);
    }
    left.Merge(right);
    EXPECT_EQ(left, both);
    EXPECT_NEAR(both.Estimate(), static_cast<double>(count), static_cast<double>(count) * 0.1);
    std::string bytes;
    both.AppendTo(&bytes);
    ByteReader from(bytes);
    EXPECT_EQ(DistinctSketch::Read(&from).value(), both);
    EXPECT_TRUE(from.empty());
  }
}

}  // namespace
}  // namespace helios::column
