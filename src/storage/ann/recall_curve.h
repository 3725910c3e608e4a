#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

namespace helios::ann {

// How many of the true neighbours searches of sample vectors have found, by their effort: the
// length of a graph's list, or the number of lists probed.
struct RecallCurve {
  static constexpr uint32_t kQueryCount = 128;
  static constexpr uint32_t kNeighborCount = 10;
  // What the highest target needs.
  static constexpr float kRecallMax = 0.995f;

  struct Point {
    uint32_t effort = 0;
    float recall = 0;
  };
  std::vector<Point> points;  // By ascending effort. Empty: not measured.

  // The least effort that misses half of what the target allows: a sample is small, and queries
  // differ from stored vectors. Where none does, the least that comes near to the best.
  Point For(float target) const {
    if (points.empty()) return {};
    const float best = std::ranges::max(points, {}, &Point::recall).recall;
    const float wanted = (1 + target) / 2;
    const float aim = wanted <= best ? wanted : best - (1 - kRecallMax);
    const auto found =
        std::ranges::find_if(points, [aim](Point point) { return point.recall >= aim; });
    return found == points.end() ? points.back() : *found;
  }
};

}  // namespace helios::ann
