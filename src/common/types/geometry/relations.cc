#include "common/types/geometry/relations.h"

#include <array>
#include <limits>

namespace helios::geometry {

namespace {
constexpr double kInfinity = std::numeric_limits<double>::infinity();
}  // namespace

// --- points and slopes ---

bool AreSame(const Point& a, const Point& b) {
  return (AreNear(a.x, b.x) && AreNear(a.y, b.y)) || (IsSame(a.x, b.x) && IsSame(a.y, b.y));
}

double Distance(Calculator& math, const Point& a, const Point& b) {
  return math.Length(math.Subtract(a.x, b.x), math.Subtract(a.y, b.y));
}

Point Middle(Calculator& math, const Point& a, const Point& b) {
  return {math.Divide(math.Add(a.x, b.x), 2), math.Divide(math.Add(a.y, b.y), 2)};
}

Point MovePoint(Calculator& math, const Point& point, const Point& by) {
  return {math.Add(point.x, by.x), math.Add(point.y, by.y)};
}
Point MovePointBack(Calculator& math, const Point& point, const Point& by) {
  return {math.Subtract(point.x, by.x), math.Subtract(point.y, by.y)};
}
Point TurnPoint(Calculator& math, const Point& point, const Point& by) {
  return {math.Subtract(math.Multiply(point.x, by.x), math.Multiply(point.y, by.y)),
          math.Add(math.Multiply(point.x, by.y), math.Multiply(point.y, by.x))};
}
Point TurnPointBack(Calculator& math, const Point& point, const Point& by) {
  const double square = math.Add(math.Multiply(by.x, by.x), math.Multiply(by.y, by.y));
  return {math.Divide(math.Add(math.Multiply(point.x, by.x), math.Multiply(point.y, by.y)), square),
          math.Divide(math.Subtract(math.Multiply(point.y, by.x), math.Multiply(point.x, by.y)),
                      square)};
}

double Slope(Calculator& math, const Segment& segment) {
  const auto& [from, to] = segment;
  if (AreNear(from.x, to.x)) return kInfinity;
  if (AreNear(from.y, to.y)) return 0;
  return math.Divide(math.Subtract(from.y, to.y), math.Subtract(from.x, to.x));
}
double InverseSlope(Calculator& math, const Segment& segment) {
  const auto& [from, to] = segment;
  if (AreNear(from.x, to.x)) return 0;
  if (AreNear(from.y, to.y)) return kInfinity;
  return math.Divide(math.Subtract(from.x, to.x), math.Subtract(to.y, from.y));
}

double Slope(Calculator& math, const Line& line) {
  if (IsZero(line.a)) return 0;
  if (IsZero(line.b)) return kInfinity;
  return math.Divide(line.a, -line.b);
}
double InverseSlope(Calculator& math, const Line& line) {
  if (IsZero(line.a)) return kInfinity;
  if (IsZero(line.b)) return 0;
  return math.Divide(line.b, line.a);
}

// --- lines and segments ---

Line LineThrough(Calculator& math, const Point& point, double slope) {
  if (std::isinf(slope)) return {-1, 0, point.x};
  if (slope == 0) return {0, -1, point.y};
  const double c = math.Subtract(point.y, math.Multiply(slope, point.x));
  return {slope, -1, c == 0 ? 0 : c};  // Never -0.
}
Line LineThrough(Calculator& math, const Segment& segment) {
  return LineThrough(math, segment.from, Slope(math, segment));
}

std::optional<Point> Intersect(Calculator& math, const Line& a, const Line& b) {
  const bool swaps = IsZero(a.b);
  const Line& first = swaps ? b : a;  // Not vertical, unless both are.
  const Line& second = swaps ? a : b;
  if (IsZero(first.b)) return std::nullopt;
  if (AreNear(second.a, math.Multiply(first.a, math.Divide(second.b, first.b)))) {
    return std::nullopt;
  }
  const double x = math.Divide(
      math.Subtract(math.Multiply(first.b, second.c), math.Multiply(second.b, first.c)),
      math.Subtract(math.Multiply(first.a, second.b), math.Multiply(second.a, first.b)));
  const double y = math.Divide(-math.Add(math.Multiply(first.a, x), first.c), first.b);
  return Point{x == 0 ? 0 : x, y == 0 ? 0 : y};  // Never -0.
}

std::optional<Point> Intersect(Calculator& math, const Segment& segment, const Line& line) {
  const std::optional<Point> found = Intersect(math, LineThrough(math, segment), line);
  if (!found.has_value() || !IsOn(math, *found, segment)) return std::nullopt;
  // Rounding is not to move an end.
  if (AreSame(segment.from, *found)) return segment.from;
  if (AreSame(segment.to, *found)) return segment.to;
  return found;
}

std::optional<Point> Intersect(Calculator& math, const Segment& a, const Segment& b) {
  const std::optional<Point> found = Intersect(math, a, LineThrough(math, b));
  return found.has_value() && IsOn(math, *found, b) ? found : std::nullopt;
}

bool IsOn(Calculator& math, const Point& point, const Line& line) {
  return IsZero(
      math.Add(math.Add(math.Multiply(line.a, point.x), math.Multiply(line.b, point.y)), line.c));
}

// By the triangle inequality, which bears rounded coordinates.
bool IsOn(Calculator& math, const Point& point, const Segment& segment) {
  return AreNear(Distance(math, point, segment.from) + Distance(math, point, segment.to),
                 Distance(math, segment.from, segment.to));
}

// --- the nearest point ---

Nearest FindNearest(Calculator& math, const Line& line, const Point& to) {
  const Line perpendicular = LineThrough(math, to, InverseSlope(math, line));
  const std::optional<Point> found = Intersect(math, perpendicular, line);
  if (!found.has_value()) return {to, std::numeric_limits<double>::quiet_NaN()};
  return {*found, Distance(math, *found, to)};
}

Nearest FindNearest(Calculator& math, const Segment& segment, const Line& to) {
  if (const std::optional<Point> found = Intersect(math, segment, to)) return {*found, 0};
  const double from_distance = FindNearest(math, to, segment.from).distance;
  const double to_distance = FindNearest(math, to, segment.to).distance;
  if (from_distance < to_distance) return {segment.from, from_distance};
  return {segment.to, to_distance};
}

Nearest FindNearest(Calculator& math, const Segment& segment, const Point& to) {
  const Line perpendicular = LineThrough(math, to, InverseSlope(math, segment));
  const Point found = FindNearest(math, segment, perpendicular).point;
  return {found, Distance(math, found, to)};
}

Nearest FindNearest(Calculator& math, const Segment& segment, const Segment& to) {
  if (const std::optional<Point> found = Intersect(math, segment, to)) return {*found, 0};
  Nearest best = FindNearest(math, segment, to.from);
  const auto offer = [&best](const Point& point, double distance) {
    if (IsLess(distance, best.distance)) best = {point, distance};
  };
  const Nearest other = FindNearest(math, segment, to.to);
  offer(other.point, other.distance);
  offer(segment.from, FindNearest(math, to, segment.from).distance);
  offer(segment.to, FindNearest(math, to, segment.to).distance);
  return best;
}

namespace {

template <typename Shape>
Nearest FindNearestEdge(Calculator& math, const Box& box, const Shape& to) {
  const std::array<Segment, 4> edges = EdgesOf(box);
  Nearest best = FindNearest(math, edges[0], to);
  for (size_t i = 1; i < edges.size(); ++i) {
    const Nearest other = FindNearest(math, edges[i], to);
    if (IsLess(other.distance, best.distance)) best = other;
  }
  return best;
}

}  // namespace

Nearest FindNearest(Calculator& math, const Box& box, const Point& to) {
  return IsIn(to, box) ? Nearest{to, 0} : FindNearestEdge(math, box, to);
}

// Of the many points that a box has in common with a segment, the one that is nearest to its
// center.
Nearest FindNearest(Calculator& math, const Box& box, const Segment& to) {
  if (!Intersects(math, box, to)) return FindNearestEdge(math, box, to);
  return {FindNearest(math, to, CenterOf(math, box)).point, 0};
}

// --- boxes ---

Point CenterOf(Calculator& math, const Box& box) { return Middle(math, box.high, box.low); }

std::array<Segment, 4> EdgesOf(const Box& box) {
  const Point upper_left{box.low.x, box.high.y};
  const Point lower_right{box.high.x, box.low.y};
  return {Segment{box.low, upper_left}, Segment{box.high, upper_left},
          Segment{box.low, lower_right}, Segment{box.high, lower_right}};
}

bool IsIn(const Point& point, const Box& box) {
  return box.high.x >= point.x && box.low.x <= point.x && box.high.y >= point.y &&
         box.low.y <= point.y;
}

bool Overlap(const Box& a, const Box& b) {
  return IsAtMost(a.low.x, b.high.x) && IsAtMost(b.low.x, a.high.x) &&
         IsAtMost(a.low.y, b.high.y) && IsAtMost(b.low.y, a.high.y);
}

bool Contains(const Box& outer, const Box& inner) {
  return IsAtMost(inner.high.x, outer.high.x) && IsAtMost(outer.low.x, inner.low.x) &&
         IsAtMost(inner.high.y, outer.high.y) && IsAtMost(outer.low.y, inner.low.y);
}

bool Intersects(Calculator& math, const Box& box, const Segment& segment) {
  const auto& [from, to] = segment;
  const Box around{{Greater(from.x, to.x), Greater(from.y, to.y)},
                   {Lesser(from.x, to.x), Lesser(from.y, to.y)}};
  if (!Overlap(around, box)) return false;
  if (IsIn(from, box) || IsIn(to, box)) return true;
  for (const Segment& edge : EdgesOf(box)) {
    if (Intersect(math, edge, segment).has_value()) return true;
  }
  return false;
}

bool Intersects(Calculator& math, const Edges& a, const Edges& b) {
  for (size_t i = 0; i < a.size() && !math.ShouldStop(); ++i) {
    for (size_t j = 0; j < b.size(); ++j) {
      if (Intersect(math, a[i], b[j]).has_value()) return true;
    }
  }
  return false;
}

}  // namespace helios::geometry
