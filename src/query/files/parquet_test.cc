// Parquet files that other programs write, and none of the tests' libraries does.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "common/base/codec.h"
#include "common/sys/files.h"
#include "common/sys/testing/temporary_directory.h"
#include "common/types/io.h"
#include "query/files/internal/page_codecs.h"
#include "query/files/internal/thrift_writer.h"
#include "query/files/testing/read_rows.h"

namespace helios::files {
namespace {

using Strings = std::vector<std::string>;

enum : int32_t { kInt32 = 1, kInt96 = 3, kByteArray = 6, kFixedArray = 7 };
enum : int32_t { kNoMeaning = -1, kEnum = 4, kDecimal = 5, kUnsigned32 = 13 };

// A column without NULLs; without a physical type, a group that has no members.
struct Leaf {
  std::string name;
  int32_t physical = -1;
  std::string values;  // One behind the other, as Parquet's plain encoding has them.
  int32_t converted = kNoMeaning;
  std::string old_least, old_greatest;
  int32_t length = 0;  // Of a fixed array.
};

template <typename T>
std::string Plain(std::initializer_list<T> numbers) {
  std::string bytes;
  for (const T number : numbers) AppendLittleEndian(&bytes, number);
  return bytes;
}

std::string PageOf(const Leaf& leaf, int32_t row_count, uint32_t checksum) {
  std::string page;
  ThriftWriter out(&page);
  const auto size = static_cast<int32_t>(leaf.values.size());
  out.Int32(1, 0);
  out.Int32(2, size);
  out.Int32(3, size);
  out.Int32(4, static_cast<int32_t>(checksum));
  out.BeginStruct(5);
  out.Int32(1, row_count);
  out.Int32(2, 0);
  out.Int32(3, 3);
  out.Int32(4, 3);
  out.EndStruct();
  out.EndStruct();
  return page + leaf.values;
}

void AppendElement(const Leaf& leaf, ThriftWriter* out) {
  out->BeginElement();
  if (leaf.physical >= 0) out->Int32(1, leaf.physical);
  if (leaf.length > 0) out->Int32(2, leaf.length);
  out->Int32(3, 0);
  out->Binary(4, leaf.name);
  if (leaf.physical < 0) out->Int32(5, 0);
  if (leaf.converted != kNoMeaning) out->Int32(6, leaf.converted);
  if (leaf.converted == kDecimal) {
    out->Int32(7, 2);
    out->Int32(8, 4);
  }
  out->EndStruct();
}

void AppendChunk(const Leaf& leaf, int32_t row_count, size_t begin, size_t size,
                 ThriftWriter* out) {
  out->BeginElement();
  out->Int64(2, 0);
  out->BeginStruct(3);
  out->Int32(1, leaf.physical);
  out->Int32s(2, {0});
  out->Binaries(3, {leaf.name});
  out->Int32(4, 0);
  out->Int64(5, row_count);
  out->Int64(6, static_cast<int64_t>(size));
  out->Int64(7, static_cast<int64_t>(size));
  out->Int64(9, static_cast<int64_t>(begin));
  if (!leaf.old_least.empty()) {
    out->BeginStruct(12);
    out->Binary(1, leaf.old_greatest);
    out->Binary(2, leaf.old_least);
    out->EndStruct();
  }
  out->EndStruct();
  out->EndStruct();
}

// A file of one row group.
std::string MakeFile(const std::vector<Leaf>& leaves, int32_t row_count, uint32_t flaw = 0,
                     std::string_view writer = "a test") {
  std::string file = "PAR1";
  std::vector<std::pair<size_t, size_t>> places;
  size_t column_count = 0;
  for (const Leaf& leaf : leaves) {
    const size_t begin = file.size();
    const uint32_t checksum =
        flaw ^
        ChecksumOfPage(reinterpret_cast<const uint8_t*>(leaf.values.data()), leaf.values.size());
    const bool has_page = leaf.physical >= 0 && row_count > 0;
    if (has_page) file += PageOf(leaf, row_count, checksum);
    // Without a page, its place is 0.
    places.emplace_back(has_page ? begin : 0, file.size() - begin);
    constexpr size_t kForgottenBytes = 12;
    if (writer.starts_with("parquet-mr")) places.back().second -= kForgottenBytes;
    column_count += leaf.physical >= 0;
  }
  std::string footer;
  ThriftWriter out(&footer);
  out.Int32(1, 1);
  out.BeginStructs(2, leaves.size() + 1);
  out.BeginElement();
  out.Binary(4, "schema");
  out.Int32(5, static_cast<int32_t>(leaves.size()));
  out.EndStruct();
  for (const Leaf& leaf : leaves) AppendElement(leaf, &out);
  out.Int64(3, row_count);
  out.BeginStructs(4, 1);
  out.BeginElement();
  out.BeginStructs(1, column_count);
  for (size_t i = 0; i < leaves.size(); ++i) {
    if (leaves[i].physical < 0) continue;
    AppendChunk(leaves[i], row_count, places[i].first, places[i].second, &out);
  }
  out.Int64(2, 0);
  out.Int64(3, row_count);
  out.EndStruct();
  out.Binary(6, writer);
  out.EndStruct();
  AppendLittleEndian(&footer, static_cast<uint32_t>(footer.size()));
  return file + footer + "PAR1";
}

class ParquetTest : public testing::Test {
 protected:
  Result<TextTable> Read(const std::string& content, std::vector<Range> ranges = {}) {
    Request request;
    request.format = Format::kParquet;
    request.paths = {{directory_.path() + "/a.parquet"}};
    const auto file = sys::File::Create(request.paths[0].text);
    EXPECT_TRUE(file.ok() && (*file)->Append(content).ok());
    return ReadRows(request, std::move(ranges));
  }

  const sys::TemporaryDirectory directory_;
};

TEST_F(ParquetTest, AGroupWithoutMembersShiftsNoColumn) {
  const std::string file = MakeFile({{"a", kInt32, Plain<int32_t>({1, 2})},
                                     {"nothing"},
                                     {"b", kInt32, Plain<int32_t>({10, 20})},
                                     {"c", kInt32, Plain<int32_t>({100, 200})}},
                                    2);
  const Result<TextTable> table = Read(file);
  ASSERT_TRUE(table.ok()) << table.status().info().message;
  EXPECT_EQ(table->columns, Strings({"a integer", "b integer", "c integer"}));
  EXPECT_EQ(table->rows, Strings({"1|10|100", "2|20|200"}));
  EXPECT_TRUE(Read(MakeFile({{"nothing"}}, 0)).status().Is(ErrorCode::kFeatureNotSupported));
}

TEST_F(ParquetTest, OldTimestampsReachAllYears) {
  // Nanoseconds of the day, and the Julian day.
  const auto moment = [](int64_t nanos, int32_t day) {
    return Plain<int64_t>({nanos}) + Plain<int32_t>({day});
  };
  const Result<TextTable> table = Read(
      MakeFile({{"n", kInt32, Plain<int32_t>({1, 2})},
                {"at", kInt96, moment(0, 5373484) + moment(int64_t{3'600'000'000'000}, 2299161)}},
               2));
  ASSERT_TRUE(table.ok()) << table.status().info().message;
  EXPECT_EQ(table->rows, Strings({"1|9999-12-31 00:00:00", "2|1582-10-15 01:00:00"}));
}

TEST_F(ParquetTest, EnumerationsAreTexts) {
  const Result<TextTable> table =
      Read(MakeFile({{"state", kByteArray, Plain<uint32_t>({3}) + "new", kEnum}}, 1));
  ASSERT_TRUE(table.ok()) << table.status().info().message;
  EXPECT_EQ(table->columns, Strings({"state text"}));
  EXPECT_EQ(table->rows, Strings({"new"}));
}

TEST_F(ParquetTest, BoundsOfAnotherOrderLeaveNothingOut) {
  // Old writers compared unsigned numbers as signed ones, and decimals byte by byte.
  const std::string numbers = Plain<uint32_t>({1, 4'000'000'000});
  const std::string old_least = Plain<uint32_t>({4'000'000'000});
  const std::string file =
      MakeFile({{"v", kInt32, numbers, kUnsigned32, old_least, Plain<uint32_t>({1})}}, 2);
  const Range range{.column = 0, .lower = Value::Int8(4'000'000'000)};
  EXPECT_EQ(Read(file, {range})->rows.size(), 2);
  // 1.00 and 2.00 in two bytes.
  const std::string decimals("\0\x64\0\xc8", 4);
  const std::string wrong("\0\xc8", 2);
  const Leaf price{"v", kFixedArray, decimals, kDecimal, wrong, wrong, 2};
  const Result<Value> one = ParseTextValue({type_oid::kNumeric}, "1", TextFormat());
  EXPECT_EQ(Read(MakeFile({price}, 2), {{.column = 0, .lower = *one, .upper = *one}})->rows,
            Strings({"1.00", "2.00"}));
  // Of signed numbers, they are right.
  const std::string plain = MakeFile(
      {{"v", kInt32, Plain<int32_t>({1, 2}), kNoMeaning, Plain<int32_t>({1}), Plain<int32_t>({2})}},
      2);
  EXPECT_EQ(Read(plain, {{.column = 0, .lower = Value::Int4(3)}})->rows.size(), 0);
}

TEST_F(ParquetTest, ColumnsOfOneNameHaveTheirOwnBounds) {
  const auto column = [](int32_t value) {
    const std::string bytes = Plain<int32_t>({value});
    return Leaf{"id", kInt32, bytes, kNoMeaning, bytes, bytes};
  };
  const std::string file = MakeFile({column(5), column(1'000'000)}, 1);
  const Result<TextTable> table = Read(file, {{.column = 1, .lower = Value::Int4(500'000)}});
  ASSERT_TRUE(table.ok());
  EXPECT_EQ(table->columns, Strings({"id integer", "id_1 integer"}));
  EXPECT_EQ(table->rows, Strings({"5|1000000"}));
}

TEST_F(ParquetTest, SqlCanSayAllNames) {
  const Result<TextTable> table = Read(MakeFile(
      {{std::string(70, 'x'), kInt32, Plain<int32_t>({1})}, {"", kInt32, Plain<int32_t>({2})}}, 1));
  ASSERT_TRUE(table.ok());
  EXPECT_EQ(table->columns, Strings({std::string(63, 'x') + " integer", "column1 integer"}));
}

TEST_F(ParquetTest, AnEmptyRowGroupHasNoPages) {
  const Result<TextTable> table = Read(MakeFile({{"a", kInt32}, {"b", kByteArray}}, 0));
  ASSERT_TRUE(table.ok()) << table.status().info().message;
  EXPECT_TRUE(table->rows.empty());
}

TEST_F(ParquetTest, AWrongChecksumIsAnError) {
  const Leaf leaf{"a", kInt32, Plain<int32_t>({1})};
  EXPECT_TRUE(Read(MakeFile({leaf}, 1)).ok());
  EXPECT_TRUE(Read(MakeFile({leaf}, 1, /*flaw=*/1)).status().Is(ErrorCode::kDataCorrupted));
}

TEST_F(ParquetTest, OldWritersForgotAHeader) {
  const std::vector<Leaf> leaves = {{"a", kInt32, Plain<int32_t>({1, 2})},
                                    {"b", kInt32, Plain<int32_t>({3, 4})}};
  const Result<TextTable> table =
      Read(MakeFile(leaves, 2, 0, "parquet-mr version 1.2.8 (build 1)"));
  ASSERT_TRUE(table.ok()) << table.status().info().message;
  EXPECT_EQ(table->rows, Strings({"1|3", "2|4"}));
  EXPECT_FALSE(Read(MakeFile(leaves, 2, 0, "parquet-mr version 1.12.0")).ok());
}

}  // namespace
}  // namespace helios::files
