#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>

#include "common/base/ids.h"
#include "common/distance/metric.h"

namespace helios::hidb {

// How the vectors of an index are searched. An entry of such an index has the row key for its key
// and the vector for its value, as the column has it; a row without a vector that the metric can
// compare has no entry. A BM25 index is one of term vectors (common/textsearch/bm25.h).
struct VectorIndexOptions {
  enum class Method : uint8_t { kHnsw, kIvfflat, kBm25 };
  Method method = Method::kHnsw;
  Oid type = kInvalidOid;  // vector, halfvec, sparsevec, bit; text or text[]
  uint32_t dimension_count = 0;
  ann::Metric metric = ann::Metric::kL2;
  uint32_t m = 16;                // hnsw: links of a node.
  uint32_t ef_construction = 64;  // hnsw: length of the list when a node's links are chosen.
  uint32_t lists = 100;           // ivfflat

  bool is_on_disk = false;  // Else only if it does not fit into memory.
  float k1 = 1.2f;          // bm25
  float b = 0.75f;
  Oid configuration = kInvalidOid;  // bm25. Storage does not look at it.

  bool is_text() const { return method == Method::kBm25; }
  bool operator==(const VectorIndexOptions&) const = default;
};

inline constexpr float kDefaultTargetRecall = 0.95f;

// What a search of such an index may take.
struct NearestOptions {
  // Rows that are wanted for sure: the first batch. More are looked for as long as they are asked
  // for.
  uint64_t first_rows = 10;
  uint32_t ef_search = 40;  // hnsw: longer lists find more and take longer.
  uint32_t probes = 1;      // ivfflat: so do more lists.
  // Rows that are farther need not be found.
  std::optional<double> distance_max;
  float target_recall = 0;  // The index raises the effort to what this needs. 0: it does not.
};

// How a search went about it, over all its batches.
struct NearestReport {
  std::string_view strategy;  // As ann::StrategyName says it.
  double passing_share = 1;   // Of the index's vectors, those that the filter lets pass.
  uint64_t distance_count = 0;
};

// For who waits until an index is built, and who looks on.
struct VectorIndexBuild {
  const std::atomic<bool>* canceled = nullptr;
  std::function<void(uint64_t done_count, uint64_t total_count)> progress;  // May be empty.
};

}  // namespace helios::hidb
