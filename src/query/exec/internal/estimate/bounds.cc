// Cluster sampling without replacement (Cochran, Sampling Techniques, chapters 2, 6 and 9). Of N
// units, n are read. A total is what is read, plus N - n times the mean of the units. Its variance
// is N (N - n) s² / n, where s² is the variance between units. An average is a ratio of two totals,
// and its variance follows from the residuals y - r x.
//
// Student's bounds alone fail where few units have rows, as with a range of dates in a table that
// lies by date: a sample that has too few of them also has too small a variance. So each bound of a
// total is computed as if one more unit had been read, the most extreme so far on that side. For
// units that are all or nothing, that comes close to the exact bounds of Clopper and Pearson.

#include "query/exec/internal/estimate/bounds.h"

#include <algorithm>
#include <cmath>
#include <numbers>

namespace helios::exec {
namespace {

// With more degrees of freedom, quantiles shrink by about a hundredth.
constexpr double kDegreesMax = 120;
// An average has no bounds before its rows lie in so many units.
constexpr double kRatioUnitsMin = 4;
// Squares that are smaller than this share of those they were computed from are rounding errors.
constexpr double kRoundingShare = 1e-12;
constexpr int kBisections = 40;

// How often Student's distribution lies within ± sqrt(degrees) tan(angle). For whole degrees that
// is a finite series (Abramowitz and Stegun, 26.7.3 and 26.7.4).
double StudentShareWithin(double angle, size_t degrees) {
  const bool is_odd = degrees % 2 == 1;
  const double cosine = std::cos(angle);
  double term = is_odd ? cosine : 1;
  double sum = 0;
  for (size_t power = degrees % 2; power + 2 <= degrees; power += 2) {
    sum += term;
    term *= cosine * cosine * static_cast<double>(power + 1) / static_cast<double>(power + 2);
  }
  sum *= std::sin(angle);
  return is_odd ? (angle + sum) * 2 / std::numbers::pi : sum;
}

Bounded WithFiniteBounds(double estimate, double low, double high) {
  if (!std::isfinite(low) || !std::isfinite(high)) return {.estimate = estimate};
  return {estimate, Bounded::Bounds{std::min(low, estimate), std::max(high, estimate)}};
}

}  // namespace

void UnitMoments::Add(double y, double x) {
  Merge({.count = 1, .mean_y = y, .mean_x = x, .least_y = y, .greatest_y = y});
}

// Chan, Golub and LeVeque's update, which subtracts no large squares from each other.
void UnitMoments::Merge(const UnitMoments& other) {
  if (other.count == 0) return;
  const double share = other.count / (count + other.count);
  const double step_y = other.mean_y - mean_y;
  const double step_x = other.mean_x - mean_x;
  yy += other.yy + count * share * step_y * step_y;
  xy += other.xy + count * share * step_x * step_y;
  xx += other.xx + count * share * step_x * step_x;
  mean_y += share * step_y;
  mean_x += share * step_x;
  count += other.count;
  least_y = std::min(least_y, other.least_y);
  greatest_y = std::max(greatest_y, other.greatest_y);
}

void Tally::Merge(const Tally& other) {
  y += other.y;
  x += other.x;
  units.Merge(other.units);
}

double BoundsMaker::Quantile(double degrees) {
  const auto whole = static_cast<size_t>(std::min(degrees, kDegreesMax));
  if (quantiles_.size() <= whole) quantiles_.resize(whole + 1);
  if (quantiles_[whole] > 0) return quantiles_[whole];
  double low = 0;
  double high = std::numbers::pi / 2;
  for (int round = 0; round < kBisections; ++round) {
    const double middle = (low + high) / 2;
    (StudentShareWithin(middle, whole) < confidence_ ? low : high) = middle;
  }
  return quantiles_[whole] = std::sqrt(static_cast<double>(whole)) * std::tan(high);
}

Bounded BoundsMaker::Total(const Tally& tally, const Sample& sample) {
  if (tally.units.count == 0 || !std::isfinite(tally.y)) return {.estimate = tally.y};
  const auto read = static_cast<double>(sample.read_count);
  const auto left = static_cast<double>(sample.unit_count - sample.read_count);
  UnitMoments all = tally.units;
  all.Merge({.count = read - all.count, .least_y = 0, .greatest_y = 0});
  double least = all.least_y;
  double greatest = all.greatest_y;
  // Units that are all alike say nothing of how another one may differ.
  if (least == greatest) (least > 0 ? greatest : least) *= 2;
  if (all.least_y == all.greatest_y || sample.may_have_empty_units) {
    least = std::min(least, 0.0);
    greatest = std::max(greatest, 0.0);
  }
  const auto bound = [&](double extreme, double sign) {
    UnitMoments more = all;
    more.Add(extreme, 0);
    const double variance = more.yy / read * (read + left) * left / more.count;
    return tally.y + left * more.mean_y + sign * Quantile(read - 1) * std::sqrt(variance);
  };
  double low = bound(least, -1);
  double high = bound(greatest, 1);
  // What only grows does not end below where it is.
  if (least >= 0) low = std::max(low, tally.y);
  if (greatest <= 0) high = std::min(high, tally.y);
  return WithFiniteBounds(tally.y + left * all.mean_y, low, high);
}

Bounded BoundsMaker::Ratio(const Tally& tally, const Sample& sample) {
  const UnitMoments& units = tally.units;
  if (units.count == 0 || !std::isfinite(tally.y)) return {.estimate = tally.y / tally.x};
  const auto read = static_cast<double>(sample.read_count);
  const auto left = static_cast<double>(sample.unit_count - sample.read_count);
  const double scale = left / read * units.count;
  const double divisor = tally.x + scale * units.mean_x;
  const double estimate = (tally.y + scale * units.mean_y) / divisor;
  // A unit with few rows tells less than others: Kish's effective size of the sample.
  const double weight = units.count * units.mean_x;
  const double effective = weight * weight / (units.xx + weight * units.mean_x);
  const double ratio = units.mean_y / units.mean_x;
  const double squares = units.yy - 2 * ratio * units.xy + ratio * ratio * units.xx;
  if (effective < kRatioUnitsMin || squares <= kRoundingShare * units.yy) {
    return {.estimate = estimate};
  }
  // Residuals from the sample's own ratio are too small, the more so the fewer units there are.
  const double variance =
      squares * effective / (effective - 2) / read * (read + left) * left / read;
  const double distance = Quantile(effective - 1) * std::sqrt(variance) / divisor;
  return WithFiniteBounds(estimate, estimate - distance, estimate + distance);
}

}  // namespace helios::exec
