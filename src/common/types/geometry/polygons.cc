// Points, segments and polygons inside of polygons.
//
// A point is inside if a ray from it to the right crosses the border upwards more often than
// downwards, or the other way round. An edge that ends on the ray counts half.
//
// A polygon is inside another one if each of its edges is. An edge that meets the border falls into
// parts, which are tested from the next edge of the border on. In the end the middle of each part
// that crosses nothing decides. The parts lie on a stack of their own: there may be two for each
// edge of the border.

#include <climits>
#include <vector>

#include "common/types/geometry/relations.h"

namespace helios::geometry {

namespace {

constexpr int kOnBorder = INT_MAX;

// How the edge from `previous` to `point` crosses the ray from the origin to the right: 2 upwards,
// -2 downwards, half of it for an edge that ends there.
int Crossing(Calculator& math, const Point& previous, const Point& point) {
  if (IsZero(point.y)) {
    if (IsZero(point.x)) return kOnBorder;
    const bool is_right = IsBelow(0, point.x);
    if (IsZero(previous.y)) {
      return (is_right ? IsBelow(0, previous.x) : IsBelow(previous.x, 0)) ? 0 : kOnBorder;
    }
    if (!is_right) return 0;
    return IsBelow(previous.y, 0) ? 1 : -1;
  }
  const int direction = IsBelow(0, point.y) ? 1 : -1;
  const auto is_ahead = [direction](double value) {
    return direction > 0 ? IsBelow(0, value) : IsBelow(value, 0);
  };
  if (IsZero(previous.y)) return IsBelow(previous.x, 0) ? 0 : direction;
  if (is_ahead(previous.y)) return 0;
  if (IsAtMost(0, point.x) && IsBelow(0, previous.x)) return 2 * direction;
  if (IsBelow(point.x, 0) && IsAtMost(previous.x, 0)) return 0;
  const double side = math.Subtract(math.Multiply(math.Subtract(point.x, previous.x), point.y),
                                    math.Multiply(math.Subtract(point.y, previous.y), point.x));
  if (IsZero(side)) return kOnBorder;
  return is_ahead(side) ? 0 : 2 * direction;
}

// A part of an edge that is to be compared with the border's edges from `start` on.
struct Part {
  Segment segment;
  size_t start;
};

// `point`, one end of a part, is on `edge`, and `other`, its other end, is not. If both lie on one
// line, what reaches beyond the edge is left to test.
std::optional<Segment> BeyondEdge(Calculator& math, const Point& point, const Point& other,
                                  const Segment& edge) {
  const Segment part{point, other};
  if (AreSame(point, edge.from)) {
    if (IsOn(math, edge.to, part)) return Segment{other, edge.to};
  } else if (AreSame(point, edge.to)) {
    if (IsOn(math, edge.from, part)) return Segment{other, edge.from};
  } else if (IsOn(math, edge.from, part)) {
    return Segment{other, edge.from};
  } else if (IsOn(math, edge.to, part)) {
    return Segment{other, edge.to};
  }
  return std::nullopt;
}

// Whether nothing speaks against `part` but what it leaves on the stack.
bool TestPart(Calculator& math, const Part& part, const Polygon& outer, std::vector<Part>* rest) {
  const auto& [from, to] = part.segment;
  const Edges border(outer);
  bool is_divided = false;
  for (size_t i = part.start; i < border.size(); ++i) {
    const Segment edge = border[i];
    const bool from_is_on = IsOn(math, from, edge);
    const bool to_is_on = IsOn(math, to, edge);
    if (from_is_on && to_is_on) return true;
    if (from_is_on || to_is_on) {
      const std::optional<Segment> beyond =
          from_is_on ? BeyondEdge(math, from, to, edge) : BeyondEdge(math, to, from, edge);
      if (beyond.has_value()) rest->push_back({*beyond, i + 1});
    } else if (const std::optional<Point> found = Intersect(math, part.segment, edge)) {
      is_divided = true;
      rest->push_back({{from, *found}, i + 1});
      rest->push_back({{to, *found}, i + 1});
    }
  }
  return is_divided || IsIn(math, Middle(math, from, to), outer.points);
}

}  // namespace

bool IsIn(Calculator& math, const Point& point, std::span<const Point> path) {
  const auto seen_from_point = [&](const Point& other) {
    return Point{math.Subtract(other.x, point.x), math.Subtract(other.y, point.y)};
  };
  const Point first = seen_from_point(path[0]);
  Point previous = first;
  int sum = 0;
  for (size_t i = 1; i <= path.size(); ++i) {
    const Point next = i == path.size() ? first : seen_from_point(path[i]);
    const int crossing = Crossing(math, previous, next);
    if (crossing == kOnBorder) return true;
    sum += crossing;
    previous = next;
  }
  return sum != 0;
}

bool Overlap(Calculator& math, const Polygon& a, const Polygon& b) {
  if (!Overlap(a.bounds, b.bounds)) return false;
  return Intersects(math, Edges(a), Edges(b)) || IsIn(math, a.points[0], b.points) ||
         IsIn(math, b.points[0], a.points);
}

bool Contains(Calculator& math, const Polygon& outer, const Polygon& inner) {
  if (!Contains(outer.bounds, inner.bounds)) return false;
  const Edges edges(inner);
  std::vector<Part> rest;
  for (size_t i = 0; i < edges.size(); ++i) {
    rest.push_back({edges[i], 0});
    while (!rest.empty()) {
      if (math.ShouldStop()) return false;
      const Part part = rest.back();
      rest.pop_back();
      if (!TestPart(math, part, outer, &rest)) return false;
    }
  }
  return true;
}

bool AreSame(const Polygon& a, const Polygon& b) {
  const size_t count = a.points.size();
  if (count != b.points.size()) return false;
  for (size_t start = 0; start < count; ++start) {
    if (!AreSame(b.points[start], a.points[0])) continue;
    size_t ahead = 1;
    while (ahead < count && AreSame(b.points[(start + ahead) % count], a.points[ahead])) ++ahead;
    if (ahead == count) return true;
    size_t back = 1;
    while (back < count && AreSame(b.points[(start + count - back) % count], a.points[back])) {
      ++back;
    }
    if (back == count) return true;
  }
  return false;
}

}  // namespace helios::geometry
