// How fast warm pages of QUERY_LOW are read: whole vectors, and single rows.

#include <benchmark/benchmark.h>

#include <functional>
#include <string>

#include "common/base/hash.h"
#include "common/types/numeric/numeric.h"
#include "storage/column/column_reader.h"
#include "storage/column/segment.h"
#include "storage/column/segment_writer.h"

namespace helios::column {
namespace {

class Blocks final : public BlockSource {
 public:
  explicit Blocks(std::vector<std::string> blocks)
      : blocks_(std::make_shared<const std::vector<std::string>>(std::move(blocks))) {}
  Result<BlockBytes> Read(uint32_t block) override {
    return BlockBytes{(*blocks_)[block], blocks_};
  }

 private:
  const std::shared_ptr<const std::vector<std::string>> blocks_;
};

// A column of one unit.
struct Data {
  Data(SqlType type, const std::function<Value(uint64_t hash, uint32_t row)>& make) {
    SegmentWriter writer({{1, type, PhysicalTypeOf(type.oid)}}, {});
    for (uint32_t first = 0; first < kUnitRowsDefault; first += kVectorRowsMax) {
      Vector vector(type);
      for (uint32_t row = 0; row < kVectorRowsMax; ++row) {
        make(HashInt(first + row + 1), first + row).Store(&vector, row);
      }
      Chunk chunk;
      chunk.AddColumn(vector);
      chunk.SetRowCount(kVectorRowsMax);
      writer.Append(chunk);
    }
    EncodedSegment encoded = writer.Finish();
    segment = std::make_unique<Segment>(Segment::Open(encoded.descriptor).value());
    blocks = std::make_unique<Blocks>(std::move(encoded.blocks));
  }
  std::unique_ptr<Segment> segment;
  std::unique_ptr<Blocks> blocks;
};

Data MakeData(const std::string& kind) {
  const SqlType numeric{type_oid::kNumeric};
  if (kind == "int8") {
    return {{type_oid::kInt8}, [](uint64_t hash, uint32_t) {
              return Value::Int8(static_cast<int64_t>(hash % 200000));
            }};
  }
  if (kind == "int4") {
    return {{type_oid::kInt4},
            [](uint64_t hash, uint32_t) { return Value::Int4(static_cast<int32_t>(hash % 2500)); }};
  }
  if (kind == "differences") {
    return {{type_oid::kInt8}, [](uint64_t hash, uint32_t row) {
              return Value::Int8(int64_t{row} * 100 + static_cast<int64_t>(hash % 100));
            }};
  }
  if (kind == "numeric") {
    return {numeric, [numeric](uint64_t hash, uint32_t) {
              const auto coefficient = static_cast<int64_t>(hash % 10000000);
              return Value::Bytes(numeric, Numeric::FromParts(coefficient, 2).Encode());
            }};
  }
  if (kind == "decimal") {
    return {{type_oid::kFloat8}, [](uint64_t hash, uint32_t) {
              return Value::Float8(static_cast<double>(hash % 100000) / 100);
            }};
  }
  if (kind == "dictionary") {
    return {{type_oid::kText}, [](uint64_t hash, uint32_t) {
              return Value::Text("DELIVER IN PERSON " + std::to_string(hash % 7));
            }};
  }
  return {{type_oid::kText}, [](uint64_t hash, uint32_t) {
            static constexpr const char* kWords[] = {"carefully ", "final ", "deposits ", "sleep "};
            std::string text;
            for (int word = 0; word < 4; ++word) text += kWords[hash >> (2 * word) & 3];
            return Value::Text(text + std::to_string(hash % 10000));
          }};
}

void ReadVectors(benchmark::State& state, const std::string& kind) {
  const Data data = MakeData(kind);
  ColumnReader reader(*data.segment, 0, *data.blocks);
  Vector vector;
  uint32_t row = 0;
  for (auto _ : state) {
    if (!reader.Read(row, kVectorRowsMax, &vector).ok()) state.SkipWithError("damaged");
    benchmark::DoNotOptimize(vector.RawData());
    row = (row + kVectorRowsMax) % kUnitRowsDefault;
  }
  state.SetItemsProcessed(state.iterations() * static_cast<int64_t>(kVectorRowsMax));
}

void ReadRows(benchmark::State& state, const std::string& kind) {
  const Data data = MakeData(kind);
  ColumnReader reader(*data.segment, 0, *data.blocks);
  Vector vector(data.segment->column(0).spec.type);
  uint32_t row = 0;
  for (auto _ : state) {
    if (!reader.ReadRow(row, 0, &vector).ok()) state.SkipWithError("damaged");
    row = (row + 4099) % kUnitRowsDefault;
  }
  state.SetItemsProcessed(state.iterations());
}

BENCHMARK_CAPTURE(ReadVectors, int8, "int8");
BENCHMARK_CAPTURE(ReadVectors, int4, "int4");
BENCHMARK_CAPTURE(ReadVectors, differences, "differences");
BENCHMARK_CAPTURE(ReadVectors, numeric, "numeric");
BENCHMARK_CAPTURE(ReadVectors, decimal, "decimal");
BENCHMARK_CAPTURE(ReadVectors, dictionary, "dictionary");
BENCHMARK_CAPTURE(ReadVectors, text, "text");
BENCHMARK_CAPTURE(ReadRows, int8, "int8");
BENCHMARK_CAPTURE(ReadRows, dictionary, "dictionary");
BENCHMARK_CAPTURE(ReadRows, text, "text");

}  // namespace
}  // namespace helios::column
