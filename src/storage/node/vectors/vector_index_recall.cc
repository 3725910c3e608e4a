// How an index in memory finds the effort for a target recall.
#include <algorithm>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "common/base/hash.h"
#include "common/distance/distance.h"
#include "storage/node/vectors/vector_index.h"

namespace helios::storage {
namespace {

using ann::RecallCurve;

constexpr uint32_t kMeasuredSizeMin = 1000;
constexpr uint32_t kChangedDivisor = 4;
constexpr uint32_t kEffortMax = 2000;

// Distances of the neighbours of a stored vector, ascending.
Result<std::vector<float>> DistancesAround(const AnnIndex& index, const VectorRows& rows,
                                           uint32_t ordinal, std::optional<uint32_t> effort) {
  HELIOS_TRY(const ann::SearchResult result, index.FindAround(ordinal, rows.Get(ordinal), effort));
  std::vector<float> distances;
  for (const ann::Neighbor& neighbor : result.neighbors) {
    if (neighbor.ordinal != ordinal && distances.size() < RecallCurve::kNeighborCount)
      distances.push_back(neighbor.distance);
  }
  return distances;
}

Result<RecallCurve> MeasureCurve(const AnnIndex& index, const VectorRows& rows, ann::Metric metric,
                                 std::span<const uint32_t> sample, uint32_t least_effort) {
  // Queries that have not found all their neighbours yet, with the distance of the last one.
  std::vector<std::pair<uint32_t, float>> open;
  for (const uint32_t ordinal : sample) {
    HELIOS_TRY(const std::vector<float> exact, DistancesAround(index, rows, ordinal, std::nullopt));
    // A graph has one node for equal vectors, so they cannot be searched without each other.
    const float own = ann::DistanceTo(metric, rows.Get(ordinal))(rows.Get(ordinal));
    if (exact.size() == RecallCurve::kNeighborCount && std::ranges::count(exact, own) == 0)
      open.emplace_back(ordinal, exact.back());
  }
  const auto wanted_count = static_cast<float>(open.size() * RecallCurve::kNeighborCount);
  RecallCurve curve;
  for (uint32_t effort = least_effort; effort <= kEffortMax && !open.empty();
       effort += effort / 3 + 1) {
    size_t missed_count = 0;
    for (const auto& query : std::exchange(open, {})) {
      HELIOS_TRY(const std::vector<float> found, DistancesAround(index, rows, query.first, effort));
      const auto hit_count =
          static_cast<size_t>(std::ranges::upper_bound(found, query.second) - found.begin());
      missed_count += RecallCurve::kNeighborCount - hit_count;
      if (hit_count < RecallCurve::kNeighborCount) open.push_back(query);
    }
    curve.points.push_back({effort, 1 - static_cast<float>(missed_count) / wanted_count});
    if (curve.points.back().recall >= RecallCurve::kRecallMax) break;
  }
  return curve;
}

}  // namespace

Status VectorIndex::MeasureRecall() {
  std::vector<uint32_t> sample;
  {
    const sys::WriterLock lock(mutex_);
    if (versions_.size() < kMeasuredSizeMin + waiting_.size() ||
        unmeasured_count_ < versions_.size() / kChangedDivisor)
      return Status::Ok();
    unmeasured_count_ = 0;
    for (uint32_t draw = 0; draw < versions_.end() && sample.size() < RecallCurve::kQueryCount;
         ++draw) {
      const auto ordinal =
          static_cast<uint32_t>(HashCombine(versions_.end(), draw) % versions_.end());
      if (!versions_.at(ordinal).key.empty() && !waiting_.contains(ordinal))
        sample.push_back(ordinal);
    }
  }
  const hidb::NearestOptions usual;
  const bool is_graph = options_.method == hidb::VectorIndexOptions::Method::kHnsw;
  HELIOS_TRY(RecallCurve curve, MeasureCurve(*graph_, *rows_, options_.metric, sample,
                                             is_graph ? usual.ef_search : usual.probes));
  const sys::WriterLock lock(mutex_);
  recall_ = std::move(curve);
  return Status::Ok();
}

RecallCurve::Point VectorIndex::EffortFor(float target) const {
  const sys::ReaderLock lock(mutex_);
  return recall_.For(target);
}

hidb::NearestOptions VectorIndex::Tune(hidb::NearestOptions options) const {
  if (options.target_recall <= 0) return options;
  uint32_t& effort = options_.method == hidb::VectorIndexOptions::Method::kHnsw ? options.ef_search
                                                                                : options.probes;
  effort = std::max(effort, EffortFor(options.target_recall).effort);
  return options;
}

}  // namespace helios::storage
