#pragma once

#include <array>
#include <bit>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "common/types/type.h"

// The geometric types. The bytes of a value are those of PostgreSQL's binary protocol, in memory,
// at rest and on the wire: docs/formats/rows.md.
namespace helios::geometry {

struct Point {
  double x = 0;
  double y = 0;
};
// lseg.
struct Segment {
  Point from;
  Point to;
};
// All points where a * x + b * y + c = 0. `a` and `b` are not both zero.
struct Line {
  double a = 0;
  double b = 0;
  double c = 0;
};
// `high` is the upper right corner. Assignment to a corner may leave it elsewhere.
struct Box {
  Point high;
  Point low;
};
// The box with these opposite corners. `high` is the first where both are the same.
Box MakeBox(Point high, Point low);
struct Circle {
  Point center;
  double radius = 0;
};
// Has one point at least.
struct Path {
  bool is_closed = false;
  std::vector<Point> points;
};
// Has one point at least. `bounds` is the smallest box around it.
struct Polygon {
  Polygon() = default;
  explicit Polygon(std::vector<Point> points_in);
  std::vector<Point> points;
  Box bounds;
};

// Whether it is point, lseg, line, box, circle, path or polygon.
bool IsShape(Oid type);
// What a subscript reads of a value, counting from 0: a coordinate of a point, a number of a line,
// an end of a lseg, a corner of a box. kInvalidOid for all other types.
Oid PartTypeOf(Oid type);
// How many such parts a value has.
int32_t PartCountOf(Oid type);

void AppendNumber(double value, std::string* out);
// The number `index` of these bytes; 0 beyond their end.
double NumberAt(std::string_view bytes, size_t index);

// Shapes of a fixed size are their numbers, in the order of their members.
template <typename Shape>
concept FixedShape = std::is_trivially_copyable_v<Shape> && sizeof(Shape) % sizeof(double) == 0 &&
                     !std::is_arithmetic_v<Shape>;

template <FixedShape Shape>
std::string Encode(const Shape& shape) {
  std::string bytes;
  for (const double number :
       std::bit_cast<std::array<double, sizeof(Shape) / sizeof(double)>>(shape)) {
    AppendNumber(number, &bytes);
  }
  return bytes;
}
std::string Encode(const Path& path);
std::string Encode(const Polygon& polygon);

template <typename Shape>
Shape Decode(std::string_view bytes) {
  std::array<double, sizeof(Shape) / sizeof(double)> numbers;
  for (size_t i = 0; i < numbers.size(); ++i) numbers[i] = NumberAt(bytes, i);
  return std::bit_cast<Shape>(numbers);
}
template <>
Path Decode<Path>(std::string_view bytes);
template <>
Polygon Decode<Polygon>(std::string_view bytes);

}  // namespace helios::geometry
