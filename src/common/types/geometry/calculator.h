#pragma once

#include <atomic>
#include <cmath>

#include "common/base/status.h"

namespace helios::geometry {

// Coordinates that differ by no more than this count as the same.
inline constexpr double kTolerance = 1e-6;

inline bool IsZero(double value) { return std::fabs(value) <= kTolerance; }
inline bool AreNear(double a, double b) { return a == b || std::fabs(a - b) <= kTolerance; }
inline bool IsBelow(double a, double b) { return a + kTolerance < b; }
inline bool IsAtMost(double a, double b) { return a <= b + kTolerance; }

// The exact order of float8: NaN equals itself and is above every number.
inline bool IsSame(double a, double b) { return a == b || (std::isnan(a) && std::isnan(b)); }
inline bool IsLess(double a, double b) { return !std::isnan(a) && (std::isnan(b) || a < b); }
inline double Lesser(double a, double b) { return IsLess(a, b) ? a : b; }
inline double Greater(double a, double b) { return IsLess(b, a) ? a : b; }

// Arithmetic on float8 with PostgreSQL's errors. The first error is kept, so that formulas read as
// formulas. What is computed after it means nothing: ask for status() at the end.
//
// Thread safety: none. Lifetime: `canceled` outlives it.
class Calculator {
 public:
  explicit Calculator(const std::atomic<bool>* canceled = nullptr) : canceled_(canceled) {}

  double Add(double a, double b) { return Bounded(a + b, std::isinf(a) || std::isinf(b)); }
  double Subtract(double a, double b) { return Bounded(a - b, std::isinf(a) || std::isinf(b)); }
  double Multiply(double a, double b) {
    const double result = Bounded(a * b, std::isinf(a) || std::isinf(b));
    if (result == 0 && a != 0 && b != 0) Fail(Failure::kUnderflow);
    return result;
  }
  double Divide(double a, double b) {
    if (b == 0 && !std::isnan(a)) Fail(Failure::kDivisionByZero);
    const double result = Bounded(a / b, std::isinf(a));
    if (result == 0 && a != 0 && !std::isinf(b)) Fail(Failure::kUnderflow);
    return result;
  }
  // The length of (x, y). Squares the quotient of both, so that it overflows only with the result.
  double Length(double x, double y);

  // Whether a long loop may end early: after an error, or because the statement was cancelled.
  bool ShouldStop() {
    if (canceled_ != nullptr && canceled_->load(std::memory_order_relaxed)) {
      Fail(Failure::kCanceled);
    }
    return failure_ != Failure::kNone;
  }
  // 22003, 22012, 57014.
  Status status() const { return failure_ == Failure::kNone ? Status::Ok() : Describe(); }

 private:
  enum class Failure : uint8_t { kNone, kOverflow, kUnderflow, kDivisionByZero, kCanceled };

  double Bounded(double result, bool may_be_infinite) {
    if (std::isinf(result) && !may_be_infinite) Fail(Failure::kOverflow);
    return result;
  }
  void Fail(Failure failure) {
    if (failure_ == Failure::kNone) failure_ = failure;
  }
  Status Describe() const;

  const std::atomic<bool>* const canceled_;
  Failure failure_ = Failure::kNone;
};

}  // namespace helios::geometry
