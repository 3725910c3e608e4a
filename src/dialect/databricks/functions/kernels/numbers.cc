// Arithmetic as Spark has it.
#include <algorithm>
#include <cmath>
#include <span>

#include "dialect/common/functions/kernels/families.h"
#include "dialect/databricks/functions/kernels/families.h"

namespace helios::expr {
namespace {

Result<Numeric> DivideToScale(const Numeric& dividend, const Numeric& divisor, int32_t scale) {
  constexpr int32_t kScaleMax = 38;
  // Cut behind one more digit, so that it is rounded once.
  const Numeric unit = Numeric::FromParts(1, std::clamp(scale, 0, kScaleMax) + 1);
  HELIOS_TRY(const Numeric step, Numeric::Multiply(divisor, unit));
  HELIOS_TRY(const Numeric count, Numeric::DivideTruncated(dividend, step));
  HELIOS_TRY(const Numeric quotient, Numeric::Multiply(count, unit));
  return quotient.Round(unit.scale() - 1);
}

Result<double> RemainderOf(double dividend, double divisor) {
  if (divisor == 0) return Error(ErrorCode::kDivisionByZero).Message("division by zero");
  return std::fmod(dividend, divisor);
}

// These give infinity or NaN where PostgreSQL's fail.
double PowerOf(double base, double exponent) { return std::pow(base, exponent); }
double ExponentialOf(double exponent) { return std::exp(exponent); }

}  // namespace

std::span<const KernelEntry> DatabricksNumberKernels() {
  static constexpr KernelEntry kKernels[] = {
      {"spark_divide", Map<DivideToScale>},
      {"spark_remainder", Map<RemainderOf>},
      {"spark_power", Map<PowerOf>},
      {"spark_exp", Map<ExponentialOf>},
  };
  return kKernels;
}

}  // namespace helios::expr
