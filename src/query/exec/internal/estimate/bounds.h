// Estimates with bounds, from what some units of a table add to a sum. The units are drawn at
// random, and none twice.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <vector>

namespace helios::exec {

// What units have added to a sum `y` and, for an average, to the count `x` that divides it. Units
// that have added nothing are left out.
//
// Thread safety: as a value type.
struct UnitMoments {
  void Add(double y, double x);
  void Merge(const UnitMoments& other);

  double count = 0;
  double mean_y = 0;
  double mean_x = 0;
  // Sums of products of the distances from the means.
  double yy = 0;
  double xy = 0;
  double xx = 0;
  double least_y = std::numeric_limits<double>::infinity();
  double greatest_y = -std::numeric_limits<double>::infinity();
};

// All that is known of one aggregate of one group.
struct Tally {
  void Merge(const Tally& other);

  // Of all rows that are read, also of those outside the units.
  double y = 0;
  double x = 0;
  UnitMoments units;
};

struct Bounded {
  struct Bounds {
    double low = 0;
    double high = 0;
  };
  double estimate = 0;
  std::optional<Bounds> bounds;  // None: the units so far do not tell.
};

// Makes estimates for one run.
//
// Thread safety: none.
class BoundsMaker {
 public:
  struct Sample {
    uint64_t read_count = 0;  // At least 2.
    uint64_t unit_count = 0;  // More than that.
    // There is reason to think that a unit may add nothing, even if none so far has.
    bool may_have_empty_units = false;
  };

  // Requires: 0 < confidence < 1.
  explicit BoundsMaker(double confidence) : confidence_(confidence) {}

  Bounded Total(const Tally& tally, const Sample& sample);
  // Requires: tally.x > 0.
  Bounded Ratio(const Tally& tally, const Sample& sample);
  // The t for which Student's distribution lies between -t and t as often as the confidence says.
  // Requires: degrees >= 1.
  double Quantile(double degrees);

 private:
  const double confidence_;
  std::vector<double> quantiles_;  // By degrees of freedom; 0: not computed yet.
};

}  // namespace helios::exec
