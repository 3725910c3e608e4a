#include "common/types/geometry/calculator.h"

#include <limits>

#include "common/base/canceled.h"

namespace helios::geometry {

double Calculator::Length(double x, double y) {
  if (std::isinf(x) || std::isinf(y)) return std::numeric_limits<double>::infinity();
  if (std::isnan(x) || std::isnan(y)) return std::numeric_limits<double>::quiet_NaN();
  const double longer = std::fmax(std::fabs(x), std::fabs(y));
  const double shorter = std::fmin(std::fabs(x), std::fabs(y));
  if (shorter == 0) return longer;
  const double quotient = shorter / longer;
  const double result = longer * std::sqrt(1.0 + quotient * quotient);
  return Bounded(result, false);
}

Status Calculator::Describe() const {
  switch (failure_) {
    case Failure::kDivisionByZero:
      return Error(ErrorCode::kDivisionByZero).Message("division by zero");
    case Failure::kUnderflow:
      return Error(ErrorCode::kNumericOutOfRange).Message("value out of range: underflow");
    case Failure::kCanceled:
      return Canceled();
    default:
      return Error(ErrorCode::kNumericOutOfRange).Message("value out of range: overflow");
  }
}

}  // namespace helios::geometry
