#include "common/base/distinct_counter.h"

#include <cmath>

namespace helios {

double EstimateDistinct(std::span<const uint8_t> ranks) {
  const auto count = static_cast<double>(ranks.size());
  double sum = 0;
  double empty = 0;
  for (const uint8_t rank : ranks) {
    sum += std::ldexp(1.0, -rank);
    empty += rank == 0 ? 1 : 0;
  }
  const double raw = 0.7213 / (1 + 1.079 / count) * count * count / sum;
  // While many places are empty, their number tells more than the ranks do.
  return raw <= 2.5 * count && empty > 0 ? count * std::log(count / empty) : raw;
}

}  // namespace helios
