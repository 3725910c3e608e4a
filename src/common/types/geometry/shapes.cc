#include "common/types/geometry/shapes.h"

#include <algorithm>
#include <utility>

#include "common/base/codec.h"
#include "common/types/geometry/calculator.h"

namespace helios::geometry {

static_assert(sizeof(Point) == 16, "at rest: docs/formats/rows.md");
static_assert(sizeof(Segment) == 32, "at rest: docs/formats/rows.md");
static_assert(sizeof(Line) == 24, "at rest: docs/formats/rows.md");
static_assert(sizeof(Box) == 32, "at rest: docs/formats/rows.md");
static_assert(sizeof(Circle) == 24, "at rest: docs/formats/rows.md");

namespace {

void AppendPoints(const std::vector<Point>& points, std::string* out) {
  AppendBigEndian(out, static_cast<int32_t>(points.size()));
  for (const Point& point : points) {
    AppendNumber(point.x, out);
    AppendNumber(point.y, out);
  }
}

// What follows the number of points.
std::vector<Point> PointsOf(std::string_view bytes) {
  std::vector<Point> points(bytes.size() / sizeof(Point));
  for (size_t i = 0; i < points.size(); ++i) {
    points[i] = {NumberAt(bytes, 2 * i), NumberAt(bytes, 2 * i + 1)};
  }
  // Whoever computes with a path or polygon relies on its first point.
  if (points.empty()) points.emplace_back();
  return points;
}

std::string_view Behind(std::string_view bytes, size_t header_bytes) {
  return bytes.substr(std::min(bytes.size(), header_bytes));
}

}  // namespace

Polygon::Polygon(std::vector<Point> points_in) : points(std::move(points_in)) {
  bounds = {points[0], points[0]};
  for (const Point& point : points) {
    bounds.high = {Greater(point.x, bounds.high.x), Greater(point.y, bounds.high.y)};
    bounds.low = {Lesser(point.x, bounds.low.x), Lesser(point.y, bounds.low.y)};
  }
}

Box MakeBox(Point high, Point low) {
  if (IsLess(high.x, low.x)) std::swap(high.x, low.x);
  if (IsLess(high.y, low.y)) std::swap(high.y, low.y);
  return {high, low};
}

bool IsShape(Oid type) {
  return PartTypeOf(type) != kInvalidOid || type == type_oid::kPath || type == type_oid::kPolygon ||
         type == type_oid::kCircle;
}

Oid PartTypeOf(Oid type) {
  switch (type) {
    case type_oid::kPoint:
    case type_oid::kLine:
      return type_oid::kFloat8;
    case type_oid::kLseg:
    case type_oid::kBox:
      return type_oid::kPoint;
    default:
      return kInvalidOid;
  }
}

int32_t PartCountOf(Oid type) { return type == type_oid::kLine ? 3 : 2; }

void AppendNumber(double value, std::string* out) {
  AppendBigEndian(out, std::bit_cast<uint64_t>(value));
}

double NumberAt(std::string_view bytes, size_t index) {
  if (bytes.size() / sizeof(double) <= index) return 0;
  return std::bit_cast<double>(LoadBigEndian<uint64_t>(bytes.data() + index * sizeof(double)));
}

std::string Encode(const Path& path) {
  std::string bytes(1, path.is_closed ? '\1' : '\0');
  AppendPoints(path.points, &bytes);
  return bytes;
}

std::string Encode(const Polygon& polygon) {
  std::string bytes;
  AppendPoints(polygon.points, &bytes);
  return bytes;
}

template <>
Path Decode<Path>(std::string_view bytes) {
  return {!bytes.empty() && bytes[0] != '\0', PointsOf(Behind(bytes, 5))};
}

template <>
Polygon Decode<Polygon>(std::string_view bytes) {
  return Polygon(PointsOf(Behind(bytes, 4)));
}

}  // namespace helios::geometry
