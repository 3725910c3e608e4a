#pragma once

#include <optional>
#include <span>

#include "common/types/geometry/calculator.h"
#include "common/types/geometry/shapes.h"

// Where shapes lie to each other, as PostgreSQL's geo_ops.c has it: with its tolerance, its choices
// where an answer is open, and its order of steps, since answers are compared to the last digit.
// Whoever calls asks the calculator for errors.
namespace helios::geometry {

// Whether the coordinates are near, or exactly the same, as those of NaN are.
bool AreSame(const Point& a, const Point& b);
double Distance(Calculator& math, const Point& a, const Point& b);
Point Middle(Calculator& math, const Point& a, const Point& b);

// + - * / of points. The last two take points as complex numbers: they turn and stretch.
Point MovePoint(Calculator& math, const Point& point, const Point& by);
Point MovePointBack(Calculator& math, const Point& point, const Point& by);
Point TurnPoint(Calculator& math, const Point& point, const Point& by);
Point TurnPointBack(Calculator& math, const Point& point, const Point& by);

// Infinity of a vertical line, also where both points are the same.
double Slope(Calculator& math, const Segment& segment);
double Slope(Calculator& math, const Line& line);
// The slope of a perpendicular.
double InverseSlope(Calculator& math, const Segment& segment);
double InverseSlope(Calculator& math, const Line& line);

Line LineThrough(Calculator& math, const Point& point, double slope);
Line LineThrough(Calculator& math, const Segment& segment);

// Nothing where there is no intersection, or where the lines are the same.
std::optional<Point> Intersect(Calculator& math, const Line& a, const Line& b);
std::optional<Point> Intersect(Calculator& math, const Segment& segment, const Line& line);
std::optional<Point> Intersect(Calculator& math, const Segment& a, const Segment& b);

bool IsOn(Calculator& math, const Point& point, const Line& line);
bool IsOn(Calculator& math, const Point& point, const Segment& segment);
// Without tolerance.
bool IsIn(const Point& point, const Box& box);
// Whether the point is inside of the closed path, or on it.
bool IsIn(Calculator& math, const Point& point, std::span<const Point> path);

// The point of the first shape that is nearest to the second one, and how far it is away: NaN where
// that cannot be said.
struct Nearest {
  Point point;
  double distance = 0;
};
Nearest FindNearest(Calculator& math, const Line& line, const Point& to);
Nearest FindNearest(Calculator& math, const Segment& segment, const Point& to);
Nearest FindNearest(Calculator& math, const Segment& segment, const Line& to);
Nearest FindNearest(Calculator& math, const Segment& segment, const Segment& to);
Nearest FindNearest(Calculator& math, const Box& box, const Point& to);
Nearest FindNearest(Calculator& math, const Box& box, const Segment& to);

Point CenterOf(Calculator& math, const Box& box);
std::array<Segment, 4> EdgesOf(const Box& box);
bool Overlap(const Box& a, const Box& b);
bool Contains(const Box& outer, const Box& inner);
// A segment that is wholly inside counts too.
bool Intersects(Calculator& math, const Box& box, const Segment& segment);

// The edges of a path. Of a closed one the first edge joins the last point with the first.
class Edges {
 public:
  explicit Edges(const Path& path) : Edges(path.points, path.is_closed) {}
  explicit Edges(const Polygon& polygon) : Edges(polygon.points, true) {}
  size_t size() const { return points_.size() - skipped_count_; }
  Segment operator[](size_t index) const {
    const size_t end = index + skipped_count_;
    return {points_[end == 0 ? points_.size() - 1 : end - 1], points_[end]};
  }

 private:
  Edges(std::span<const Point> points, bool is_closed)
      : points_(points), skipped_count_(is_closed ? 0 : 1) {}
  const std::span<const Point> points_;
  const size_t skipped_count_;
};
bool Intersects(Calculator& math, const Edges& a, const Edges& b);

bool Overlap(Calculator& math, const Polygon& a, const Polygon& b);
bool Contains(Calculator& math, const Polygon& outer, const Polygon& inner);
// Whether both have the same points in the same or the opposite direction, wherever they begin.
bool AreSame(const Polygon& a, const Polygon& b);

}  // namespace helios::geometry
