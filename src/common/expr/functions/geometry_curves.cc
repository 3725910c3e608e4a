// path, polygon and circle: constructors, casts, operators and functions.

#include <functional>
#include <numbers>

#include "common/expr/internal/geometry_functions.h"

namespace helios::expr {
namespace {

using namespace geometry;  // NOLINT: its shapes are this file's subject.

// A value of more points would be larger than PostgreSQL lets any be.
constexpr size_t kPointsMax = (size_t{1} << 30) / sizeof(Point) - 4;

Status TooManyPoints() {
  return Error(ErrorCode::kProgramLimitExceeded).Message("too many points requested");
}

// --- paths ---

std::optional<double> PathArea(Calculator& math, const Path& path) {
  if (!path.is_closed) return std::nullopt;
  double area = 0;
  for (size_t i = 0; i < path.points.size(); ++i) {
    const Point& point = path.points[i];
    const Point& next = path.points[(i + 1) % path.points.size()];
    area = math.Add(area, math.Multiply(point.x, next.y));
    area = math.Subtract(area, math.Multiply(point.y, next.x));
  }
  return math.Divide(std::fabs(area), 2);
}
double PathLength(Calculator& math, const Path& path) {
  const Edges edges(path);
  double length = 0;
  for (size_t i = 0; i < edges.size(); ++i) {
    length = math.Add(length, Distance(math, edges[i].from, edges[i].to));
  }
  return length;
}
int32_t PathPoints(const Path& path) { return static_cast<int32_t>(path.points.size()); }
bool IsClosed(const Path& path) { return path.is_closed; }
bool IsOpen(const Path& path) { return !path.is_closed; }
template <bool kIsClosed>
Path WithEnds(const Path& path) {
  return {kIsClosed, path.points};
}
template <typename Op>
bool ComparePaths(const Path& a, const Path& b) {
  return Op()(a.points.size(), b.points.size());
}

Result<std::optional<Path>> JoinPaths(const Path& a, const Path& b) {
  if (a.is_closed || b.is_closed) return std::optional<Path>();
  if (a.points.size() + b.points.size() > kPointsMax) return TooManyPoints();
  Path path = a;
  path.points.insert(path.points.end(), b.points.begin(), b.points.end());
  return std::optional<Path>(std::move(path));
}
template <Point (*kOperation)(Calculator&, const Point&, const Point&)>
Path ChangePath(Calculator& math, const Path& path, const Point& by) {
  Path changed = path;
  for (Point& point : changed.points) point = kOperation(math, point, by);
  return changed;
}

bool PathsMeet(Calculator& math, const Path& a, const Path& b) {
  return Overlap(Polygon(a.points).bounds, Polygon(b.points).bounds) &&
         Intersects(math, Edges(a), Edges(b));
}
// The least distance between two edges. Nothing if one shape is a single point without an edge.
std::optional<double> EdgeDistance(Calculator& math, const Edges& a, const Edges& b) {
  std::optional<double> least;
  for (size_t i = 0; i < a.size() && !math.ShouldStop(); ++i) {
    for (size_t j = 0; j < b.size(); ++j) {
      const double distance = FindNearest(math, a[i], b[j]).distance;
      if (!least.has_value() || IsLess(distance, *least)) least = distance;
    }
  }
  return least;
}
std::optional<double> PathDistance(Calculator& math, const Path& a, const Path& b) {
  return EdgeDistance(math, Edges(a), Edges(b));
}
double DistanceToPath(Calculator& math, const Path& path, const Point& point) {
  const Edges edges(path);
  std::optional<double> least;
  for (size_t i = 0; i < edges.size(); ++i) {
    const double distance = FindNearest(math, edges[i], point).distance;
    if (!least.has_value() || IsLess(distance, *least)) least = distance;
  }
  return least.value_or(0);
}
// On an open path, or inside of a closed one.
bool PathContains(Calculator& math, const Path& path, const Point& point) {
  if (path.is_closed) return IsIn(math, point, path.points);
  const Edges edges(path);
  for (size_t i = 0; i < edges.size(); ++i) {
    if (IsOn(math, point, edges[i])) return true;
  }
  return false;
}

// --- polygons ---

int32_t PolygonPoints(const Polygon& polygon) {
  return static_cast<int32_t>(polygon.points.size());
}
Path PathOfPolygon(const Polygon& polygon) { return {true, polygon.points}; }
Result<Polygon> PolygonOfPath(const Path& path) {
  if (path.is_closed) return Polygon(path.points);
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("open path cannot be converted to polygon");
}
Box BoundsOf(const Polygon& polygon) { return polygon.bounds; }
Polygon PolygonOfBox(const Box& box) {
  return Polygon({box.low, {box.low.x, box.high.y}, box.high, {box.high.x, box.low.y}});
}

// Around the mean of the points, with their mean distance from it.
Circle CircleOfPolygon(Calculator& math, const Polygon& polygon) {
  const auto count = static_cast<double>(polygon.points.size());
  Circle circle;
  for (const Point& point : polygon.points) {
    circle.center = {math.Add(circle.center.x, point.x), math.Add(circle.center.y, point.y)};
  }
  circle.center = {math.Divide(circle.center.x, count), math.Divide(circle.center.y, count)};
  for (const Point& point : polygon.points) {
    circle.radius = math.Add(circle.radius, Distance(math, point, circle.center));
  }
  circle.radius = math.Divide(circle.radius, count);
  return circle;
}
Point PolygonCenter(Calculator& math, const Polygon& polygon) {
  return CircleOfPolygon(math, polygon).center;
}

bool SamePolygons(const Polygon& a, const Polygon& b) { return AreSame(a, b); }
bool PolygonsOverlap(Calculator& math, const Polygon& a, const Polygon& b) {
  return Overlap(math, a, b);
}
bool PolygonContains(Calculator& math, const Polygon& outer, const Polygon& inner) {
  return Contains(math, outer, inner);
}
bool PolygonContainsPoint(Calculator& math, const Polygon& polygon, const Point& point) {
  return IsIn(math, point, polygon.points);
}
double DistanceToPolygon(Calculator& math, const Polygon& polygon, const Point& point) {
  if (IsIn(math, point, polygon.points)) return 0;
  const Edges edges(polygon);
  // The direction of the first edge decides about the last digits.
  double least = FindNearest(math, Segment{edges[0].to, edges[0].from}, point).distance;
  for (size_t i = 1; i < edges.size(); ++i) {
    const double distance = FindNearest(math, edges[i], point).distance;
    if (IsLess(distance, least)) least = distance;
  }
  return least;
}
double PolygonDistance(Calculator& math, const Polygon& a, const Polygon& b) {
  if (Overlap(math, a, b)) return 0;
  return EdgeDistance(math, Edges(a), Edges(b)).value_or(0);
}

// --- circles ---

Circle MakeCircle(const Point& center, double radius) { return {center, radius}; }
Point CircleCenter(const Circle& circle) { return circle.center; }
double RadiusOf(const Circle& circle) { return circle.radius; }
double DiameterOf(Calculator& math, const Circle& circle) {
  return math.Multiply(circle.radius, 2);
}
double CircleArea(Calculator& math, const Circle& circle) {
  return math.Multiply(math.Multiply(circle.radius, circle.radius), std::numbers::pi);
}

// The square inside of it.
Box BoxOfCircle(Calculator& math, const Circle& circle) {
  const double half = math.Divide(circle.radius, std::numbers::sqrt2);
  const Point& center = circle.center;
  return {{math.Add(center.x, half), math.Add(center.y, half)},
          {math.Subtract(center.x, half), math.Subtract(center.y, half)}};
}
// The circle around it.
Circle CircleOfBox(Calculator& math, const Box& box) {
  const Point center = CenterOf(math, box);
  return {center, Distance(math, center, box.high)};
}

Result<Polygon> PolygonOfCircle(FunctionCall& call, int32_t point_count, const Circle& circle) {
  if (IsZero(circle.radius)) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("cannot convert circle with radius zero to polygon");
  }
  if (point_count < 2) {
    return Error(ErrorCode::kInvalidParameterValue).Message("must request at least 2 points");
  }
  const auto count = static_cast<size_t>(point_count);
  if (count > kPointsMax) return TooManyPoints();
  Calculator math(call.context.canceled);
  const double step = math.Divide(2 * std::numbers::pi, point_count);
  std::vector<Point> points(count);
  for (size_t i = 0; i < count && !math.ShouldStop(); ++i) {
    const double angle = math.Multiply(step, static_cast<double>(i));
    points[i] = {math.Subtract(circle.center.x, math.Multiply(circle.radius, std::cos(angle))),
                 math.Add(circle.center.y, math.Multiply(circle.radius, std::sin(angle)))};
  }
  HELIOS_TRY(math.status());
  return Polygon(std::move(points));
}
Result<Polygon> DodecagonOfCircle(FunctionCall& call, const Circle& circle) {
  return PolygonOfCircle(call, 12, circle);
}

template <Point (*kOperation)(Calculator&, const Point&, const Point&)>
Circle MoveCircle(Calculator& math, const Circle& circle, const Point& by) {
  return {kOperation(math, circle.center, by), circle.radius};
}
template <Point (*kOperation)(Calculator&, const Point&, const Point&),
          double (Calculator::*kScale)(double, double)>
Circle TurnCircle(Calculator& math, const Circle& circle, const Point& by) {
  const Point center = kOperation(math, circle.center, by);
  return {center, (math.*kScale)(circle.radius, math.Length(by.x, by.y))};
}

bool SameCircles(const Circle& a, const Circle& b) {
  return (AreNear(a.radius, b.radius) || IsSame(a.radius, b.radius)) && AreSame(a.center, b.center);
}
bool CirclesOverlap(Calculator& math, const Circle& a, const Circle& b) {
  const double distance = Distance(math, a.center, b.center);
  return IsAtMost(distance, math.Add(a.radius, b.radius));
}
bool CircleContains(Calculator& math, const Circle& outer, const Circle& inner) {
  const double distance = Distance(math, outer.center, inner.center);
  return IsAtMost(distance, math.Subtract(outer.radius, inner.radius));
}
bool CircleContainsPoint(Calculator& math, const Circle& circle, const Point& point) {
  return Distance(math, circle.center, point) <= circle.radius;
}
double NotNegative(double distance) { return distance < 0 ? 0 : distance; }
double CircleDistance(Calculator& math, const Circle& a, const Circle& b) {
  const double distance = Distance(math, a.center, b.center);
  return NotNegative(math.Subtract(distance, math.Add(a.radius, b.radius)));
}
double DistanceToCircle(Calculator& math, const Circle& circle, const Point& point) {
  return NotNegative(math.Subtract(Distance(math, point, circle.center), circle.radius));
}
double CirclePolygonDistance(Calculator& math, const Circle& circle, const Polygon& polygon) {
  return NotNegative(math.Subtract(DistanceToPolygon(math, polygon, circle.center), circle.radius));
}

template <bool (*kTest)(double, double)>
constexpr ScalarKernel kByArea = kCompute<CompareBy<Circle, CircleArea, kTest>>;

constexpr KernelEntry kKernels[] = {
    {"path_area", kCompute<PathArea>},
    {"path_length", kCompute<PathLength>},
    {"path_npoints", Map<PathPoints>},
    {"path_isclosed", Map<IsClosed>},
    {"path_isopen", Map<IsOpen>},
    {"path_close", Map<WithEnds<true>>},
    {"path_open", Map<WithEnds<false>>},
    {"path_n_lt", Map<ComparePaths<std::less<>>>},
    {"path_n_le", Map<ComparePaths<std::less_equal<>>>},
    {"path_n_eq", Map<ComparePaths<std::equal_to<>>>},
    {"path_n_ge", Map<ComparePaths<std::greater_equal<>>>},
    {"path_n_gt", Map<ComparePaths<std::greater<>>>},
    {"path_add", Map<JoinPaths>},
    {"path_add_pt", kCompute<ChangePath<MovePoint>>},
    {"path_sub_pt", kCompute<ChangePath<MovePointBack>>},
    {"path_mul_pt", kCompute<ChangePath<TurnPoint>>},
    {"path_div_pt", kCompute<ChangePath<TurnPointBack>>},
    {"path_inter", kCompute<PathsMeet>},
    {"path_distance", kCompute<PathDistance>},
    {"dist_pathp", kCompute<DistanceToPath>},
    {"dist_ppath", kComputeExchanged<DistanceToPath>},
    {"sql_1426", kCompute<PathContains>},
    {"on_ppath", kComputeExchanged<PathContains>},

    {"poly_npoints", Map<PolygonPoints>},
    {"poly_path", Map<PathOfPolygon>},
    {"path_poly", Map<PolygonOfPath>},
    {"poly_box", Map<BoundsOf>},
    {"spg_poly_quad_compress", Map<BoundsOf>},
    {"box_poly", Map<PolygonOfBox>},
    {"poly_circle", kCompute<CircleOfPolygon>},
    {"poly_center", kCompute<PolygonCenter>},
    {"poly_same", Map<SamePolygons>},
    {"poly_overlap", kCompute<PolygonsOverlap>},
    {"poly_contain", kCompute<PolygonContains>},
    {"poly_contained", kComputeExchanged<PolygonContains>},
    {"poly_contain_pt", kCompute<PolygonContainsPoint>},
    {"pt_contained_poly", kComputeExchanged<PolygonContainsPoint>},
    {"poly_distance", kCompute<PolygonDistance>},
    {"dist_polyp", kCompute<DistanceToPolygon>},
    {"dist_ppoly", kComputeExchanged<DistanceToPolygon>},
    HELIOS_POSITIONS("poly", Polygon, TestExactly<std::less<>>, TestExactly<std::less_equal<>>,
                     TestExactly<std::greater<>>, TestExactly<std::greater_equal<>>),

    {"cr_circle", Map<MakeCircle>},
    {"circle_center", Map<CircleCenter>},
    {"circle_radius", Map<RadiusOf>},
    {"circle_diameter", kCompute<DiameterOf>},
    {"circle_area", kCompute<CircleArea>},
    {"circle_box", kCompute<BoxOfCircle>},
    {"box_circle", kCompute<CircleOfBox>},
    {"circle_poly", Map<PolygonOfCircle>},
    {"sql_1544", Map<DodecagonOfCircle>},
    {"circle_add_pt", kCompute<MoveCircle<MovePoint>>},
    {"circle_sub_pt", kCompute<MoveCircle<MovePointBack>>},
    {"circle_mul_pt", kCompute<TurnCircle<TurnPoint, &Calculator::Multiply>>},
    {"circle_div_pt", kCompute<TurnCircle<TurnPointBack, &Calculator::Divide>>},
    {"circle_same", Map<SameCircles>},
    {"circle_overlap", kCompute<CirclesOverlap>},
    {"circle_contain", kCompute<CircleContains>},
    {"circle_contained", kComputeExchanged<CircleContains>},
    {"circle_contain_pt", kCompute<CircleContainsPoint>},
    {"pt_contained_circle", kComputeExchanged<CircleContainsPoint>},
    {"circle_lt", kByArea<IsBelow>},
    {"circle_le", kByArea<IsAtMost>},
    {"circle_eq", kByArea<AreNear>},
    {"circle_ne", kByArea<AreApart>},
    {"circle_ge", kByArea<IsAtLeast>},
    {"circle_gt", kByArea<IsAbove>},
    {"circle_distance", kCompute<CircleDistance>},
    {"dist_cpoint", kCompute<DistanceToCircle>},
    {"dist_pc", kComputeExchanged<DistanceToCircle>},
    {"dist_cpoly", kCompute<CirclePolygonDistance>},
    {"dist_polyc", kComputeExchanged<CirclePolygonDistance>},
    HELIOS_POSITIONS("circle", Circle, IsBelow, IsAtMost, IsAbove, IsAtLeast),
};

}  // namespace

std::span<const KernelEntry> GeometryCurveKernels() { return kKernels; }

}  // namespace helios::expr
