#pragma once

#include <span>

#include "common/expr/kernel/families.h"
#include "common/types/geometry/relations.h"

namespace helios::expr {

// Kernels of point, line, lseg and box, and of what these have to do with each other; then those of
// path, polygon and circle. See families.h.
std::span<const KernelEntry> GeometryKernels();
std::span<const KernelEntry> GeometryCurveKernels();

template <typename Shape>
struct ShapeTraits {
  static Shape Load(const Vector& vector, size_t row) {
    return geometry::Decode<Shape>(vector.View(row));
  }
  static void Store(const Shape& value, Vector* out, size_t row) {
    out->SetString(row, geometry::Encode(value));
  }
};
template <>
struct ValueTraits<geometry::Point> : ShapeTraits<geometry::Point> {};
template <>
struct ValueTraits<geometry::Line> : ShapeTraits<geometry::Line> {};
template <>
struct ValueTraits<geometry::Segment> : ShapeTraits<geometry::Segment> {};
template <>
struct ValueTraits<geometry::Box> : ShapeTraits<geometry::Box> {};
template <>
struct ValueTraits<geometry::Circle> : ShapeTraits<geometry::Circle> {};
template <>
struct ValueTraits<geometry::Path> : ShapeTraits<geometry::Path> {};
template <>
struct ValueTraits<geometry::Polygon> : ShapeTraits<geometry::Polygon> {};

namespace internal {

template <auto F>
struct Computation;
template <typename R, typename... A, R (*F)(geometry::Calculator&, A...)>
struct Computation<F> {
  static Result<R> Call(FunctionCall& call, A... arguments) {
    geometry::Calculator math(call.context.canceled);
    R result = F(math, arguments...);
    HELIOS_TRY(math.status());
    return result;
  }
};

template <auto F>
struct Exchange;
template <typename R, typename A, typename B, R (*F)(geometry::Calculator&, A, B)>
struct Exchange<F> {
  static R Call(geometry::Calculator& math, B b, A a) { return F(math, a, b); }
};

}  // namespace internal

// The kernel of a function that takes a calculator first. It fails as the calculator does.
template <auto F>
inline constexpr ScalarKernel kCompute = Map<internal::Computation<F>::Call>;
// The same with the arguments in the opposite order.
template <auto F>
inline constexpr ScalarKernel kComputeExchanged = kCompute<internal::Exchange<F>::Call>;

// --- comparisons ---

inline bool IsAbove(double a, double b) { return geometry::IsBelow(b, a); }
inline bool IsAtLeast(double a, double b) { return geometry::IsAtMost(b, a); }
// Not the opposite of AreNear: false with NaN.
inline bool AreApart(double a, double b) {
  return a != b && std::fabs(a - b) > geometry::kTolerance;
}
template <typename Op>
bool TestExactly(double a, double b) {
  return Op()(a, b);
}

// How two shapes compare by a number that describes each of them, such as its area.
template <typename Shape, double (*kMeasure)(geometry::Calculator&, const Shape&),
          bool (*kTest)(double, double)>
bool CompareBy(geometry::Calculator& math, const Shape& a, const Shape& b) {
  const double left = kMeasure(math, a);
  return kTest(left, kMeasure(math, b));
}

enum class Side : uint8_t { kLeft, kRight, kBottom, kTop };

inline double EdgeOf(geometry::Calculator&, const geometry::Box& box, Side side) {
  switch (side) {
    case Side::kLeft:
      return box.low.x;
    case Side::kRight:
      return box.high.x;
    case Side::kBottom:
      return box.low.y;
    case Side::kTop:
      break;
  }
  return box.high.y;
}
inline double EdgeOf(geometry::Calculator& math, const geometry::Polygon& polygon, Side side) {
  return EdgeOf(math, polygon.bounds, side);
}
inline double EdgeOf(geometry::Calculator& math, const geometry::Circle& circle, Side side) {
  const bool is_across = side == Side::kLeft || side == Side::kRight;
  const double center = is_across ? circle.center.x : circle.center.y;
  return side == Side::kLeft || side == Side::kBottom ? math.Subtract(center, circle.radius)
                                                      : math.Add(center, circle.radius);
}

template <typename Shape, Side kOfFirst, bool (*kTest)(double, double), Side kOfSecond>
bool CompareEdges(geometry::Calculator& math, const Shape& a, const Shape& b) {
  const double edge = EdgeOf(math, a, kOfFirst);
  return kTest(edge, EdgeOf(math, b, kOfSecond));
}

// The kernels of << >> &< &> <<| |>> &<| |&> by their names.
#define HELIOS_POSITIONS(name, Shape, below, at_most, above, at_least)                        \
  {name "_left", kCompute<CompareEdges<Shape, Side::kRight, below, Side::kLeft>>},            \
      {name "_right", kCompute<CompareEdges<Shape, Side::kLeft, above, Side::kRight>>},       \
      {name "_overleft", kCompute<CompareEdges<Shape, Side::kRight, at_most, Side::kRight>>}, \
      {name "_overright", kCompute<CompareEdges<Shape, Side::kLeft, at_least, Side::kLeft>>}, \
      {name "_below", kCompute<CompareEdges<Shape, Side::kTop, below, Side::kBottom>>},       \
      {name "_above", kCompute<CompareEdges<Shape, Side::kBottom, above, Side::kTop>>},       \
      {name "_overbelow", kCompute<CompareEdges<Shape, Side::kTop, at_most, Side::kTop>>}, {  \
    name "_overabove", kCompute<CompareEdges<Shape, Side::kBottom, at_least, Side::kBottom>>  \
  }

}  // namespace helios::expr
