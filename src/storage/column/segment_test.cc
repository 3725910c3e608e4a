// What was written comes back: for each type, kind of data and mode, by whole vectors, by chosen
// rows and by single rows. What a segment tells of its columns holds for all of their values.

#include "storage/column/segment.h"

#include <gtest/gtest.h>

#include <cmath>
#include <functional>
#include <limits>
#include <optional>

#include "common/sys/randomness.h"
#include "common/types/compare.h"
#include "common/types/datetime/datetime.h"
#include "common/types/numeric/numeric.h"
#include "common/types/numeric/scaled.h"
#include "common/types/uuid.h"
#include "storage/column/internal/test_segment.h"

namespace helios::column {
namespace {

constexpr uint64_t kSeed = 20261220;  // Failures repeat with it.

using MakeValue = std::function<Value(sys::Random&, uint32_t row)>;

struct Sample {
  std::string name;
  SqlType type;
  MakeValue make;
};

constexpr int32_t kChar12 = 16;  // The typmod of char(12).

Value Numeric38(sys::Random& random) {
  __int128 coefficient = 9;
  for (int digit = 1; digit < 38; ++digit) {
    coefficient = coefficient * 10 + static_cast<int64_t>(random.Below(10));
  }
  return Value::Bytes({type_oid::kNumeric}, Numeric::FromParts(coefficient, 10).Encode());
}

Value NumericOf(int64_t coefficient, int32_t scale) {
  return Value::Bytes({type_oid::kNumeric}, Numeric::FromParts(coefficient, scale).Encode());
}

std::string Words(sys::Random& random, size_t count) {
  static constexpr const char* kWords[] = {"carefully ", "final ",   "deposits ", "é ",
                                           "sleep ",     "quick ",   "ironic ",   "requests ",
                                           "above ",     "the ",     "slyly ",    "packages ",
                                           "bold ",      "regular ", "express ",  "accounts "};
  std::string text;
  for (size_t word = 0; word < count; ++word) text += kWords[random.Below(std::size(kWords))];
  return text;
}

template <typename T>
MakeValue Pick(SqlType type, std::vector<T> values) {
  return [type, values](sys::Random& random, uint32_t) {
    return Value::Fixed(type, values[random.Below(values.size())]);
  };
}

std::vector<Sample> IntegerSamples() {
  const SqlType int4{type_oid::kInt4};
  const SqlType int8{type_oid::kInt8};
  const SqlType oid{type_oid::kOid};
  return {
      {"booleans",
       {type_oid::kBool},
       [](auto& random, uint32_t) { return Value::Bool(random.Below(5) == 0); }},
      {"smallint limits",
       {type_oid::kInt2},
       Pick<int16_t>({type_oid::kInt2}, {INT16_MIN, -1, 0, INT16_MAX})},
      {"one integer", int4, [](auto&, uint32_t) { return Value::Int4(-7); }},
      {"integer limits", int4, Pick<int32_t>(int4, {INT32_MIN, INT32_MAX, 0})},
      {"dates",
       {type_oid::kDate},
       [](auto& random, uint32_t row) {
         return Value::Fixed({type_oid::kDate}, static_cast<int32_t>(row / 4 + random.Below(90)));
       }},
      {"oids", oid,
       [oid](auto& random, uint32_t) {
         return Value::Fixed(oid, static_cast<uint32_t>(4294967295u - random.Below(70000)));
       }},
      {"ascending", int8, [](auto&, uint32_t row) { return Value::Int8(int64_t{row} * 32 + 5); }},
      {"runs", int8, [](auto&, uint32_t row) { return Value::Int8(row / 100 * 1000003); }},
      {"any bigint", int8,
       [](auto& random, uint32_t) { return Value::Int8(static_cast<int64_t>(random.Next())); }},
      {"bigint limits", int8, Pick<int64_t>(int8, {INT64_MIN, INT64_MAX, -1, 0, 1})},
      {"few far apart", int8,
       [](auto& random, uint32_t) {
         return Value::Int8(static_cast<int64_t>(random.Below(40)) * 123456789012);
       }},
      {"small range", int4,
       [](auto& random, uint32_t) { return Value::Int4(static_cast<int32_t>(random.Below(11))); }},
  };
}

std::vector<Sample> FloatSamples() {
  const SqlType float4{type_oid::kFloat4};
  const SqlType float8{type_oid::kFloat8};
  constexpr double kInfinity = std::numeric_limits<double>::infinity();
  return {
      {"prices", float8,
       [](auto& random, uint32_t) {
         return Value::Float8(static_cast<double>(random.Below(1000000)) / 100);
       }},
      {"real prices", float4,
       [float4](auto& random, uint32_t) {
         return Value::Fixed(float4, static_cast<float>(random.Below(10000)) / 10);
       }},
      {"fractions", float8,
       [](auto& random, uint32_t) { return Value::Float8(random.NextDouble()); }},
      {"prices and special floats", float8,
       [](auto& random, uint32_t row) {
         const double specials[] = {NAN,        -0.0,   kInfinity,
                                    -kInfinity, 5e-324, 1.7976931348623157e308};
         return Value::Float8(row % 50 == 0 ? specials[random.Below(std::size(specials))]
                                            : static_cast<double>(random.Below(5000)) / 4);
       }},
      {"special floats", float8, Pick<double>(float8, {NAN, -0.0, 0.0, kInfinity, -kInfinity})},
      {"special reals", float4, Pick<float>(float4, {NAN, -0.0f, 0.0f, 3.4e38f, 1e-45f})},
  };
}

std::vector<Sample> WideSamples() {
  const SqlType uuid{type_oid::kUuid};
  const SqlType interval{type_oid::kInterval};
  return {
      {"uuids", uuid,
       [uuid](auto& random, uint32_t) {
         const uint64_t halves[2] = {random.Next(), random.Next()};
         Uuid value;
         std::memcpy(value.bytes, halves, sizeof(halves));
         return Value::Fixed(uuid, value);
       }},
      {"intervals", interval,
       [interval](auto& random, uint32_t) {
         return Value::Fixed(interval, Interval{static_cast<int64_t>(random.Below(3)) * 1000000, -5,
                                                static_cast<int32_t>(random.Below(4))});
       }},
      {"timetz",
       {type_oid::kTimetz},
       [](auto& random, uint32_t) {
         return Value::Fixed({type_oid::kTimetz},
                             TimeTz{static_cast<int64_t>(random.Below(86400000000)), -3600, 0});
       }},
  };
}

std::vector<Sample> NumericSamples() {
  const SqlType numeric{type_oid::kNumeric};
  constexpr int64_t k18Digits = 999'999'999'999'999'999;
  return {
      {"money", numeric,
       [](auto& random, uint32_t) {
         return NumericOf(static_cast<int64_t>(random.Below(10000000)) - 500, 2);
       }},
      {"quantities", numeric,
       [](auto& random, uint32_t) {
         return NumericOf(static_cast<int64_t>(random.Below(50) + 1) * 100, 2);
       }},
      {"18 digits", numeric,
       [](auto& random, uint32_t) {
         return NumericOf(k18Digits - static_cast<int64_t>(random.Below(10)), 4);
       }},
      {"19 digits", numeric,
       [](auto& random, uint32_t) {
         return NumericOf(random.Below(2) == 0 ? INT64_MAX : INT64_MIN, 0);
       }},
      {"38 digits", numeric, [](auto& random, uint32_t) { return Numeric38(random); }},
      {"mixed scales", numeric,
       [](auto& random, uint32_t) {
         return NumericOf(static_cast<int64_t>(random.Below(100000)),
                          static_cast<int32_t>(random.Below(4)));
       }},
      {"a scale that changes late", numeric,
       [](auto& random, uint32_t row) {
         return NumericOf(static_cast<int64_t>(random.Below(900)), row < 4000 ? 1 : 2);
       }},
      {"special numerics", numeric,
       [numeric](auto& random, uint32_t) {
         const Numeric values[] = {Numeric::NaN(), Numeric::Infinity(true),
                                   Numeric::Infinity(false), Numeric::FromInt64(3)};
         return Value::Bytes(numeric, values[random.Below(4)].Encode());
       }},
  };
}

std::vector<Sample> StringSamples() {
  const SqlType text{type_oid::kText};
  const SqlType char12{type_oid::kBpchar, kChar12};
  return {
      {"comments", text,
       [](auto& random, uint32_t) { return Value::Text(Words(random, random.Below(7))); }},
      {"few strings", text,
       [](auto& random, uint32_t) {
         return Value::Text("status number " + std::to_string(random.Below(9)));
       }},
      {"some strings", text,
       [](auto& random, uint32_t) {
         return Value::Text("Clerk#00000" + std::to_string(random.Below(1500)));
       }},
      {"one string", text, [](auto&, uint32_t) { return Value::Text("always the same string"); }},
      {"empty strings", text, [](auto&, uint32_t) { return Value::Text(""); }},
      {"any bytes",
       {type_oid::kBytea},
       [](auto& random, uint32_t) {
         std::string bytes(random.Below(30), '\0');
         for (char& byte : bytes) byte = static_cast<char>(random.Next());
         return Value::Bytes({type_oid::kBytea}, bytes);
       }},
      {"char(12)", char12,
       [char12](auto& random, uint32_t) {
         const char* const words[] = {"MAIL        ", "SHIP        ", "é           ",
                                      "REG AIR     "};
         return Value::Bytes(char12, words[random.Below(4)]);
       }},
      {"many char(12)", char12,
       [char12](auto& random, uint32_t) {
         std::string word = std::to_string(random.Next() % 10000000000);
         word.resize(12, ' ');
         return Value::Bytes(char12, word);
       }},
      {"char(12) without its blanks", char12,
       [char12](auto& random, uint32_t) {
         return Value::Bytes(char12, random.Below(2) == 0 ? "short " : "exactly12chr");
       }},
      {"json",
       {type_oid::kJson},
       [](auto& random, uint32_t) {
         return Value::Bytes({type_oid::kJson},
                             "{\"a\": " + std::to_string(random.Below(1000)) + "}");
       }},
      {"long strings with one beginning", text,
       [](auto& random, uint32_t) {
         return Value::Text("https://example.com/a/rather/long/path/" +
                            std::to_string(random.Next()));
       }},
  };
}

std::vector<Sample> AllSamples() {
  std::vector<Sample> all;
  for (const auto& samples :
       {IntegerSamples(), FloatSamples(), WideSamples(), NumericSamples(), StringSamples()}) {
    all.insert(all.end(), samples.begin(), samples.end());
  }
  return all;
}

enum class Nulls { kNone, kSome, kFirst, kAll };

std::vector<Value> MakeValues(const Sample& sample, uint32_t row_count, Nulls nulls) {
  sys::Random random(kSeed);
  std::vector<Value> values;
  for (uint32_t row = 0; row < row_count; ++row) {
    const bool is_null = nulls == Nulls::kAll || (nulls == Nulls::kSome && random.Below(10) == 0) ||
                         (nulls == Nulls::kFirst && row < 2500);
    values.push_back(is_null ? Value::Null(sample.type) : sample.make(random, row));
  }
  return values;
}

// A column of some of the values, in a form that differs from chunk to chunk.
Vector MakeVector(std::span<const Value> values, SqlType type, size_t form) {
  Vector flat(type);
  for (size_t row = 0; row < values.size(); ++row) values[row].Store(&flat, row);
  if (form % 3 == 1 && type.oid == type_oid::kNumeric) ScaleNumbers(values.size(), &flat);
  if (form % 3 != 2) return flat;
  // The same rows through a dictionary in reverse order.
  Vector reversed(type);
  auto selection = std::make_shared<Selection>();
  for (size_t row = 0; row < values.size(); ++row) {
    values[values.size() - 1 - row].Store(&reversed, row);
    selection->push_back(static_cast<SelectionIndex>(values.size() - 1 - row));
  }
  return Vector::Dictionary(reversed, selection);
}

struct Written {
  Written(Segment of_segment, EncodedSegment encoded)
      : segment(std::move(of_segment)), blocks(std::move(encoded.blocks)) {}
  Segment segment;
  MemoryBlocks blocks;
};

std::unique_ptr<Written> Write(std::span<const Value> values, SqlType type, SegmentOptions options,
                               bool has_lookups = false) {
  SegmentWriter writer({{7, type, PhysicalTypeOf(type.oid), has_lookups}}, options);
  const size_t sizes[] = {2048, 1, 700, 1500};
  size_t form = 0;
  for (size_t first = 0; first < values.size(); ++form) {
    const size_t count = std::min(values.size() - first, sizes[form % 4]);
    Chunk chunk;
    chunk.AddColumn(MakeVector(values.subspan(first, count), type, form));
    chunk.SetRowCount(count);
    EXPECT_EQ(writer.Append(chunk), count);
    first += count;
  }
  EXPECT_EQ(writer.row_count(), values.size());
  EncodedSegment encoded = writer.Finish();
  Result<Segment> segment = Segment::Open(encoded.descriptor);
  EXPECT_TRUE(segment.ok()) << segment.status().ToString();
  return std::make_unique<Written>(std::move(segment).value(), std::move(encoded));
}

void ExpectSame(Vector vector, size_t row, const Value& wanted, uint32_t segment_row) {
  EncodeNumbers(kVectorRowsMax, &vector);
  Value value = Value::FromVector(vector, row);
  value.SetType(wanted.type());
  ASSERT_TRUE(value.SameAs(wanted)) << "row " << segment_row;
}

void ExpectReadsBack(Written* written, std::span<const Value> values) {
  ColumnReader reader(written->segment, 0, written->blocks);
  sys::Random random(kSeed);
  for (uint32_t first = 0; first < values.size(); first += kVectorRowsMax) {
    const size_t count = std::min(values.size() - first, kVectorRowsMax);
    Vector vector;
    ASSERT_TRUE(reader.Read(first, count, &vector).ok());
    EncodeNumbers(count, &vector);
    for (size_t row = 0; row < count; ++row) {
      ASSERT_NO_FATAL_FAILURE(ExpectSame(vector, row, values[first + row], first + row));
    }
    // From the middle, and chosen rows: some and many.
    const size_t skipped = random.Below(count);
    ASSERT_TRUE(reader.Read(first + skipped, count - skipped, &vector).ok());
    ASSERT_NO_FATAL_FAILURE(ExpectSame(vector, 0, values[first + skipped], first + skipped));
    for (const uint64_t one_in : {2, 200}) {
      Selection selection;
      for (size_t row = 0; row < count; ++row) {
        if (random.Below(one_in) == 0) selection.push_back(static_cast<SelectionIndex>(row));
      }
      if (selection.empty()) selection.push_back(0);
      ASSERT_TRUE(reader.Read(first, selection, &vector).ok());
      EncodeNumbers(selection.size(), &vector);
      for (size_t index = 0; index < selection.size(); ++index) {
        const uint32_t row = first + selection[index];
        ASSERT_NO_FATAL_FAILURE(ExpectSame(vector, index, values[row], row));
      }
    }
  }
  Vector single(values[0].type());
  for (int repeat = 0; repeat < 50; ++repeat) {
    const auto row = static_cast<uint32_t>(random.Below(values.size()));
    ASSERT_TRUE(reader.ReadRow(row, 3, &single).ok());
    ASSERT_NO_FATAL_FAILURE(ExpectSame(single, 3, values[row], row));
  }
}

// Whether `left` is at or below `right` in the order of the type.
bool IsAtMost(const Value& left, const Value& right) {
  return CompareRows(left.ToConstant(), 0, right.ToConstant(), 0) <= 0;
}

void ExpectTrueZone(const ZoneMap& zone, std::span<const Value> values) {
  EXPECT_EQ(zone.row_count, values.size());
  size_t null_count = 0;
  for (const Value& value : values) {
    if (value.is_null()) {
      ++null_count;
      continue;
    }
    EXPECT_TRUE(zone.min.is_null() || IsAtMost(zone.min, value));
    EXPECT_TRUE(zone.max.is_null() || IsAtMost(value, zone.max));
  }
  EXPECT_EQ(zone.null_count, null_count);
}

void ExpectTrueStatistics(const Segment& segment, std::span<const Value> values) {
  const SegmentColumn& column = segment.column(0);
  ExpectTrueZone(column.zone, values);
  for (size_t unit = 0; unit < segment.unit_count(); ++unit) {
    const size_t first = unit * segment.unit_rows();
    const size_t count = std::min<size_t>(values.size() - first, segment.unit_rows());
    ExpectTrueZone(segment.zone(0, unit), values.subspan(first, count));
  }
  std::set<std::string> distinct;
  for (const Value& value : values) {
    if (value.is_null()) continue;
    uint64_t hash = 0;
    HashVector(value.ToConstant(), 1, &hash, false);
    distinct.insert(std::to_string(hash));
    EXPECT_TRUE(!column.bloom.has_value() || column.bloom->MayContain(value));
    if (column.values.empty()) continue;
    const bool is_listed = std::any_of(column.values.begin(), column.values.end(),
                                       [&](const Value& known) { return known.SameAs(value); });
    EXPECT_TRUE(is_listed);
  }
  const auto count = static_cast<double>(distinct.size());
  EXPECT_NEAR(column.distinct.Estimate(), count, count * 0.12 + 0.5);
}

class SegmentOfMode : public testing::TestWithParam<CompressionMode> {};

TEST_P(SegmentOfMode, GivesBackWhatWasWritten) {
  for (const Sample& sample : AllSamples()) {
    SCOPED_TRACE(sample.name);
    const std::vector<Value> values = MakeValues(sample, 5000, Nulls::kSome);
    const auto written = Write(values, sample.type, {GetParam(), kUnitRowsMin});
    ASSERT_NO_FATAL_FAILURE(ExpectReadsBack(written.get(), values));
  }
}

INSTANTIATE_TEST_SUITE_P(Modes, SegmentOfMode,
                         testing::Values(CompressionMode::kQueryLow, CompressionMode::kQueryHigh,
                                         CompressionMode::kWarehouseOptimized,
                                         CompressionMode::kArchiveLow,
                                         CompressionMode::kArchiveHigh));

TEST(Segment, GivesBackNullsWhereverTheyAre) {
  for (const Sample& sample : AllSamples()) {
    SCOPED_TRACE(sample.name);
    for (const Nulls nulls : {Nulls::kNone, Nulls::kFirst, Nulls::kAll}) {
      const std::vector<Value> values = MakeValues(sample, 5000, nulls);
      const auto written = Write(values, sample.type, {.unit_rows = kUnitRowsMin});
      ASSERT_NO_FATAL_FAILURE(ExpectReadsBack(written.get(), values));
      ExpectTrueStatistics(written->segment, values);
    }
  }
}

TEST(Segment, MayHaveOneRow) {
  for (const Sample& sample : AllSamples()) {
    SCOPED_TRACE(sample.name);
    const std::vector<Value> values = MakeValues(sample, 1, Nulls::kNone);
    const auto written = Write(values, sample.type, {});
    ASSERT_NO_FATAL_FAILURE(ExpectReadsBack(written.get(), values));
    ExpectTrueStatistics(written->segment, values);
  }
}

TEST(Segment, TakesSixteenUnitsAndNoRowMore) {
  SegmentWriter writer({{1, {type_oid::kInt8}, PhysicalType::kInt64}}, {});
  Chunk chunk;
  chunk.AddColumn(Vector({type_oid::kInt8}));
  // 1,500 rows at a time do not fit evenly.
  chunk.SetRowCount(1500);
  int64_t next = 0;
  size_t taken = 1500;
  while (taken == 1500) {
    for (size_t row = 0; row < 1500; ++row)
      chunk.column(0).Set(row, next + static_cast<int64_t>(row));
    taken = writer.Append(chunk);
    next += static_cast<int64_t>(taken);
  }
  EXPECT_TRUE(writer.is_full());
  EXPECT_EQ(writer.row_count(), kUnitCountMax * kUnitRowsDefault);
  EXPECT_EQ(next, writer.row_count());
  EXPECT_EQ(writer.Append(chunk, taken), 0u);
  EncodedSegment encoded = writer.Finish();
  const Segment segment = Segment::Open(encoded.descriptor).value();
  EXPECT_EQ(segment.unit_count(), kUnitCountMax);
  MemoryBlocks blocks(std::move(encoded.blocks));
  ColumnReader reader(segment, 0, blocks);
  Vector vector;
  ASSERT_TRUE(reader.Read(segment.row_count() - kVectorRowsMax, kVectorRowsMax, &vector).ok());
  EXPECT_EQ(vector.At<int64_t>(kVectorRowsMax - 1), next - 1);
}

TEST(Segment, KeepsStringsOfAMegabyte) {
  sys::Random random(kSeed);
  std::vector<Value> values;
  for (const char letter : {'a', 'b', 'c'})
    values.push_back(Value::Text(std::string(1 << 20, letter)));
  values.push_back(Value::Text(Words(random, 100000)));
  for (const CompressionMode mode : {CompressionMode::kQueryLow, CompressionMode::kQueryHigh,
                                     CompressionMode::kWarehouseOptimized}) {
    const auto written = Write(values, {type_oid::kText}, {.mode = mode});
    ASSERT_NO_FATAL_FAILURE(ExpectReadsBack(written.get(), values));
    ExpectTrueStatistics(written->segment, values);
  }
}

TEST(Segment, ShowsNumericsOfOneScaleAsIntegers) {
  std::vector<Value> values(100, NumericOf(1250, 2));
  values[3] = NumericOf(-1, 2);
  const auto written = Write(values, {type_oid::kNumeric}, {});
  ColumnReader reader(written->segment, 0, written->blocks);
  Vector vector;
  ASSERT_TRUE(reader.Read(0, 100, &vector).ok());
  ASSERT_TRUE(IsScaled(vector));
  EXPECT_EQ(ScaleOf(vector), 2);
  EXPECT_EQ(vector.At<int64_t>(3), -1);
}

TEST(Segment, ShowsFewStringsAsOneDictionaryForAUnit) {
  std::vector<Value> values;
  values.reserve(5000);
  for (int row = 0; row < 5000; ++row) values.push_back(Value::Text(row % 3 == 0 ? "yes" : "no"));
  const auto written = Write(values, {type_oid::kText}, {});
  ColumnReader reader(written->segment, 0, written->blocks);
  Vector first;
  Vector second;
  ASSERT_TRUE(reader.Read(0, kVectorRowsMax, &first).ok());
  ASSERT_TRUE(reader.Read(kVectorRowsMax, {1, 2, 3}, &second).ok());
  ASSERT_NE(first.dictionary(), nullptr);
  EXPECT_EQ(first.dictionary(), second.dictionary());
  EXPECT_EQ(first.entry_count(), 2u);
}

TEST(Segment, ShowsEqualValuesAsAConstant) {
  for (const Value& value : {Value::Int4(5), Value::Text("a string that is not short")}) {
    const std::vector<Value> values(3000, value);
    const auto written = Write(values, value.type(), {});
    ColumnReader reader(written->segment, 0, written->blocks);
    Vector vector;
    ASSERT_TRUE(reader.Read(0, 2000, &vector).ok());
    EXPECT_TRUE(vector.is_constant());
  }
}

TEST(Segment, FiltersLookupsWithABloomFilter) {
  std::vector<Value> values;
  values.reserve(20000);
  for (int64_t row = 0; row < 20000; ++row) values.push_back(Value::Int8(row * 1000));
  const auto written = Write(values, {type_oid::kInt8}, {}, true);
  ExpectTrueStatistics(written->segment, values);
  const SegmentColumn& column = written->segment.column(0);
  ASSERT_TRUE(column.bloom.has_value());
  int wrong = 0;
  for (int64_t row = 0; row < 10000; ++row) {
    wrong += column.bloom->MayContain(Value::Int8(row * 1000 + 1)) ? 1 : 0;
  }
  EXPECT_LT(wrong, 300);
}

TEST(Segment, FindsColumnsById) {
  SegmentWriter writer(
      {{3, {type_oid::kInt4}, PhysicalType::kInt32}, {9, {type_oid::kText}, PhysicalType::kVarlen}},
      {});
  Chunk chunk;
  chunk.AddColumn(Value::Int4(1).ToConstant());
  chunk.AddColumn(Value::Text("x").ToConstant());
  chunk.SetRowCount(10);
  writer.Append(chunk);
  const Segment segment = Segment::Open(writer.Finish().descriptor).value();
  EXPECT_EQ(segment.FindColumn(9), 1u);
  EXPECT_EQ(segment.FindColumn(4), std::nullopt);
}

}  // namespace
}  // namespace helios::column
