// Merges the rows of four groups: `run` rows of one group follow each other.
#include <benchmark/benchmark.h>

#include <string>

#include "cluster/router/gather_merge.h"
#include "common/base/codec.h"

namespace helios::router {
namespace {

constexpr size_t kSourceCount = 4;

// The chunk of one source: its rows are those of every fourth run. (int8, int8, text, key)
HeldRows Rows(size_t source, size_t run) {
  Chunk rows;
  rows.AddColumn(Vector({type_oid::kInt8}));
  rows.AddColumn(Vector({type_oid::kInt8}));
  rows.AddColumn(Vector({type_oid::kText}));
  rows.AddColumn(Vector({type_oid::kBytea}));
  for (size_t row = 0; row < kVectorRowsMax; ++row) {
    const size_t number = (row / run * kSourceCount + source) * run + row % run;
    rows.column(0).Set(row, static_cast<int64_t>(number));
    rows.column(1).Set(row, static_cast<int64_t>(row));
    rows.column(2).SetString(row, "a text that does not fit inline");
    std::string key = "\1";
    AppendBigEndian<uint64_t>(&key, number);
    rows.column(3).SetString(row, key);
  }
  rows.SetRowCount(kVectorRowsMax);
  return {std::move(rows), std::nullopt};
}

void MergeRows(benchmark::State& state) {
  std::vector<HeldRows> sources;
  sources.reserve(kSourceCount);
  for (size_t source = 0; source < kSourceCount; ++source) {
    sources.push_back(Rows(source, static_cast<size_t>(state.range(0))));
  }
  for (auto _ : state) {
    RowMerger merger({.source_count = kSourceCount, .key_column = 3, .reverse = false});
    for (const HeldRows& source : sources) {
      merger.Add(*merger.missing(), {source.rows, std::nullopt});
    }
    while (true) {
      while (merger.missing().has_value()) merger.Add(*merger.missing(), {});
      merger.Merge(kVectorRowsMax);
      const Chunk merged = merger.Take(3);
      if (merged.row_count() == 0) break;
      benchmark::DoNotOptimize(merged.column(0).RawData());
    }
  }
  state.SetItemsProcessed(state.iterations() * static_cast<int64_t>(kSourceCount * kVectorRowsMax));
}
BENCHMARK(MergeRows)->Arg(1)->Arg(8)->Arg(512);

}  // namespace
}  // namespace helios::router
