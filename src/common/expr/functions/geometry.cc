// point, line, lseg and box: constructors, operators and functions, and the distances, nearest
// points and intersections of every pair of them that has any.

#include "common/expr/internal/geometry_functions.h"

namespace helios::expr {
namespace {

using namespace geometry;  // NOLINT: its shapes are this file's subject.

// --- points ---

Point MakePoint(double x, double y) { return {x, y}; }

template <double Point::*kAxis, bool (*kTest)(double, double)>
bool ComparePoints(const Point& a, const Point& b) {
  return kTest(a.*kAxis, b.*kAxis);
}
bool SamePoints(const Point& a, const Point& b) { return AreSame(a, b); }
bool OtherPoints(const Point& a, const Point& b) { return !AreSame(a, b); }
double PointDistance(Calculator& math, const Point& a, const Point& b) {
  return Distance(math, a, b);
}
double SlopeOfPoints(Calculator& math, const Point& a, const Point& b) {
  return Slope(math, Segment{a, b});
}

// --- lines ---

Result<Line> LineOfPoints(const Point& a, const Point& b) {
  if (AreSame(a, b)) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("invalid line specification: must be two distinct points");
  }
  Calculator math;
  const Line line = LineThrough(math, Segment{a, b});
  HELIOS_TRY(math.status());
  return line;
}
bool IsVerticalLine(const Line& line) { return IsZero(line.b); }
bool IsHorizontalLine(const Line& line) { return IsZero(line.a); }

std::optional<Point> LinesMeetAt(Calculator& math, const Line& a, const Line& b) {
  return Intersect(math, a, b);
}
bool LinesMeet(Calculator& math, const Line& a, const Line& b) {
  return Intersect(math, a, b).has_value();
}
bool AreParallelLines(Calculator& math, const Line& a, const Line& b) {
  return !Intersect(math, a, b).has_value();
}
bool ArePerpendicularLines(Calculator& math, const Line& a, const Line& b) {
  if (IsZero(a.a)) return IsZero(b.b);
  if (IsZero(b.a)) return IsZero(a.b);
  if (IsZero(a.b)) return IsZero(b.a);
  if (IsZero(b.b)) return IsZero(a.a);
  return AreNear(math.Divide(math.Multiply(a.a, b.a), math.Multiply(a.b, b.b)), -1);
}

bool CanDivide(double number) { return !IsZero(number) && !std::isnan(number); }

// The numbers of one may be a multiple of the other's.
bool SameLines(Calculator& math, const Line& a, const Line& b) {
  double ratio = 1;
  if (CanDivide(b.a)) {
    ratio = math.Divide(a.a, b.a);
  } else if (CanDivide(b.b)) {
    ratio = math.Divide(a.b, b.b);
  } else if (CanDivide(b.c)) {
    ratio = math.Divide(a.c, b.c);
  }
  return (AreNear(a.a, math.Multiply(ratio, b.a)) && AreNear(a.b, math.Multiply(ratio, b.b)) &&
          AreNear(a.c, math.Multiply(ratio, b.c))) ||
         (IsSame(a.a, b.a) && IsSame(a.b, b.b) && IsSame(a.c, b.c));
}

double LineDistance(Calculator& math, const Line& a, const Line& b) {
  if (Intersect(math, a, b).has_value()) return 0;
  double ratio = 1;
  if (CanDivide(a.a) && CanDivide(b.a)) {
    ratio = math.Divide(a.a, b.a);
  } else if (CanDivide(a.b) && CanDivide(b.b)) {
    ratio = math.Divide(a.b, b.b);
  }
  return math.Divide(std::fabs(math.Subtract(a.c, math.Multiply(ratio, b.c))),
                     math.Length(a.a, a.b));
}

// --- line segments ---

Segment MakeSegment(const Point& a, const Point& b) { return {a, b}; }
double SegmentLength(Calculator& math, const Segment& segment) {
  return Distance(math, segment.from, segment.to);
}
Point SegmentCenter(Calculator& math, const Segment& segment) {
  return Middle(math, segment.from, segment.to);
}
bool IsVertical(const Segment& segment) { return AreNear(segment.from.x, segment.to.x); }
bool IsHorizontal(const Segment& segment) { return AreNear(segment.from.y, segment.to.y); }
bool SameSegments(const Segment& a, const Segment& b) {
  return AreSame(a.from, b.from) && AreSame(a.to, b.to);
}
bool OtherSegments(const Segment& a, const Segment& b) { return !SameSegments(a, b); }
bool AreParallel(Calculator& math, const Segment& a, const Segment& b) {
  const double slope = Slope(math, a);
  return AreNear(slope, Slope(math, b));
}
bool ArePerpendicular(Calculator& math, const Segment& a, const Segment& b) {
  const double slope = Slope(math, a);
  return AreNear(slope, InverseSlope(math, b));
}
std::optional<Point> SegmentsMeetAt(Calculator& math, const Segment& a, const Segment& b) {
  return Intersect(math, a, b);
}
template <typename Other>
bool SegmentMeets(Calculator& math, const Segment& segment, const Other& other) {
  return Intersect(math, segment, other).has_value();
}

// --- boxes ---

// Of corners that are the same, the second point's are the upper ones.
Box BoxOfPoints(const Point& a, const Point& b) { return MakeBox(b, a); }
Box BoxOfPoint(const Point& point) { return {point, point}; }
Box AroundBoxes(const Box& a, const Box& b) {
  return {{Greater(a.high.x, b.high.x), Greater(a.high.y, b.high.y)},
          {Lesser(a.low.x, b.low.x), Lesser(a.low.y, b.low.y)}};
}
std::optional<Box> CommonBox(const Box& a, const Box& b) {
  if (!Overlap(a, b)) return std::nullopt;
  return Box{{Lesser(a.high.x, b.high.x), Lesser(a.high.y, b.high.y)},
             {Greater(a.low.x, b.low.x), Greater(a.low.y, b.low.y)}};
}
Segment DiagonalOf(const Box& box) { return {box.high, box.low}; }
Point BoxCenter(Calculator& math, const Box& box) { return CenterOf(math, box); }
double WidthOf(Calculator& math, const Box& box) { return math.Subtract(box.high.x, box.low.x); }
double HeightOf(Calculator& math, const Box& box) { return math.Subtract(box.high.y, box.low.y); }
double BoxArea(Calculator& math, const Box& box) {
  return math.Multiply(WidthOf(math, box), HeightOf(math, box));
}
double CenterDistance(Calculator& math, const Box& a, const Box& b) {
  const Point center = CenterOf(math, a);
  return Distance(math, center, CenterOf(math, b));
}

bool SameBoxes(const Box& a, const Box& b) {
  return AreSame(a.high, b.high) && AreSame(a.low, b.low);
}
bool BoxesOverlap(const Box& a, const Box& b) { return Overlap(a, b); }
bool BoxContains(const Box& outer, const Box& inner) { return Contains(outer, inner); }
bool BoxIsIn(const Box& inner, const Box& outer) { return Contains(outer, inner); }
bool PointIsInBox(const Point& point, const Box& box) { return IsIn(point, box); }
bool BoxContainsPoint(const Box& box, const Point& point) { return IsIn(point, box); }
bool SegmentIsInBox(const Segment& segment, const Box& box) {
  return IsIn(segment.from, box) && IsIn(segment.to, box);
}

// Turning may exchange the corners.
template <Point (*kOperation)(Calculator&, const Point&, const Point&), bool kTurns>
Box ChangeBox(Calculator& math, const Box& box, const Point& point) {
  const Point high = kOperation(math, box.high, point);
  const Point low = kOperation(math, box.low, point);
  return kTurns ? MakeBox(low, high) : Box{high, low};
}

bool SegmentMeetsBox(Calculator& math, const Segment& segment, const Box& box) {
  return Intersects(math, box, segment);
}
bool LineMeetsBox(Calculator& math, const Line& line, const Box& box) {
  for (const Segment& edge : EdgesOf(box)) {
    if (Intersect(math, edge, line).has_value()) return true;
  }
  return false;
}

// --- distances and nearest points ---

template <typename Shape, typename Other>
double DistanceOf(Calculator& math, const Shape& shape, const Other& other) {
  return FindNearest(math, shape, other).distance;
}
// The point of `shape` that is nearest to `other`. NULL if that cannot be said.
template <typename Shape, typename Other>
std::optional<Point> NearestTo(Calculator& math, const Other& other, const Shape& shape) {
  const Nearest nearest = FindNearest(math, shape, other);
  if (std::isnan(nearest.distance)) return std::nullopt;
  return nearest.point;
}
// All points of parallels are equally near.
template <typename Other>
std::optional<Point> NearestOfSegment(Calculator& math, const Other& other,
                                      const Segment& segment) {
  if (Slope(math, segment) == Slope(math, other)) return std::nullopt;
  return NearestTo<Segment, Other>(math, other, segment);
}

bool PointIsOnLine(Calculator& math, const Point& point, const Line& line) {
  return IsOn(math, point, line);
}
bool PointIsOnSegment(Calculator& math, const Point& point, const Segment& segment) {
  return IsOn(math, point, segment);
}
bool SegmentIsOnLine(Calculator& math, const Segment& segment, const Line& line) {
  return IsOn(math, segment.from, line) && IsOn(math, segment.to, line);
}

template <bool (*kTest)(double, double)>
constexpr ScalarKernel kByLength = kCompute<CompareBy<Segment, SegmentLength, kTest>>;
template <bool (*kTest)(double, double)>
constexpr ScalarKernel kByArea = kCompute<CompareBy<Box, BoxArea, kTest>>;

constexpr KernelEntry kKernels[] = {
    {"construct_point", Map<MakePoint>},
    {"point_add", kCompute<MovePoint>},
    {"point_sub", kCompute<MovePointBack>},
    {"point_mul", kCompute<TurnPoint>},
    {"point_div", kCompute<TurnPointBack>},
    {"point_left", Map<ComparePoints<&Point::x, IsBelow>>},
    {"point_right", Map<ComparePoints<&Point::x, IsAbove>>},
    {"point_below", Map<ComparePoints<&Point::y, IsBelow>>},
    {"point_above", Map<ComparePoints<&Point::y, IsAbove>>},
    {"point_vert", Map<ComparePoints<&Point::x, AreNear>>},
    {"point_horiz", Map<ComparePoints<&Point::y, AreNear>>},
    {"point_eq", Map<SamePoints>},
    {"point_ne", Map<OtherPoints>},
    {"point_distance", kCompute<PointDistance>},
    {"point_slope", kCompute<SlopeOfPoints>},

    {"line_construct_pp", Map<LineOfPoints>},
    {"line_vertical", Map<IsVerticalLine>},
    {"line_horizontal", Map<IsHorizontalLine>},
    {"line_interpt", kCompute<LinesMeetAt>},
    {"line_intersect", kCompute<LinesMeet>},
    {"line_parallel", kCompute<AreParallelLines>},
    {"line_perp", kCompute<ArePerpendicularLines>},
    {"line_eq", kCompute<SameLines>},
    {"line_distance", kCompute<LineDistance>},

    {"lseg_construct", Map<MakeSegment>},
    {"lseg_length", kCompute<SegmentLength>},
    {"lseg_center", kCompute<SegmentCenter>},
    {"lseg_vertical", Map<IsVertical>},
    {"lseg_horizontal", Map<IsHorizontal>},
    {"lseg_parallel", kCompute<AreParallel>},
    {"lseg_perp", kCompute<ArePerpendicular>},
    {"lseg_eq", Map<SameSegments>},
    {"lseg_ne", Map<OtherSegments>},
    {"lseg_lt", kByLength<IsBelow>},
    {"lseg_le", kByLength<IsAtMost>},
    {"lseg_gt", kByLength<IsAbove>},
    {"lseg_ge", kByLength<IsAtLeast>},
    {"lseg_interpt", kCompute<SegmentsMeetAt>},
    {"lseg_intersect", kCompute<SegmentMeets<Segment>>},
    {"inter_sl", kCompute<SegmentMeets<Line>>},

    {"points_box", Map<BoxOfPoints>},
    {"point_box", Map<BoxOfPoint>},
    {"boxes_bound_box", Map<AroundBoxes>},
    {"box_intersect", Map<CommonBox>},
    {"box_diagonal", Map<DiagonalOf>},
    {"box_center", kCompute<BoxCenter>},
    {"box_width", kCompute<WidthOf>},
    {"box_height", kCompute<HeightOf>},
    {"box_area", kCompute<BoxArea>},
    {"box_distance", kCompute<CenterDistance>},
    {"box_add", kCompute<ChangeBox<MovePoint, false>>},
    {"box_sub", kCompute<ChangeBox<MovePointBack, false>>},
    {"box_mul", kCompute<ChangeBox<TurnPoint, true>>},
    {"box_div", kCompute<ChangeBox<TurnPointBack, true>>},
    {"box_same", Map<SameBoxes>},
    {"box_overlap", Map<BoxesOverlap>},
    {"box_contain", Map<BoxContains>},
    {"box_contained", Map<BoxIsIn>},
    {"box_contain_pt", Map<BoxContainsPoint>},
    {"on_pb", Map<PointIsInBox>},
    {"on_sb", Map<SegmentIsInBox>},
    {"inter_sb", kCompute<SegmentMeetsBox>},
    {"inter_lb", kCompute<LineMeetsBox>},
    {"box_lt", kByArea<IsBelow>},
    {"box_le", kByArea<IsAtMost>},
    {"box_eq", kByArea<AreNear>},
    {"box_ge", kByArea<IsAtLeast>},
    {"box_gt", kByArea<IsAbove>},
    HELIOS_POSITIONS("box", Box, IsBelow, IsAtMost, IsAbove, IsAtLeast),
    // Of the old operators <^ and >^, for which boxes that touch are above each other too.
    {"box_below_eq", kCompute<CompareEdges<Box, Side::kTop, IsAtMost, Side::kBottom>>},
    {"box_above_eq", kCompute<CompareEdges<Box, Side::kBottom, IsAtLeast, Side::kTop>>},

    {"dist_lp", kCompute<DistanceOf<Line, Point>>},
    {"dist_pl", kComputeExchanged<DistanceOf<Line, Point>>},
    {"dist_sp", kCompute<DistanceOf<Segment, Point>>},
    {"dist_ps", kComputeExchanged<DistanceOf<Segment, Point>>},
    {"dist_bp", kCompute<DistanceOf<Box, Point>>},
    {"dist_pb", kComputeExchanged<DistanceOf<Box, Point>>},
    {"dist_sl", kCompute<DistanceOf<Segment, Line>>},
    {"dist_ls", kComputeExchanged<DistanceOf<Segment, Line>>},
    {"dist_bs", kCompute<DistanceOf<Box, Segment>>},
    {"dist_sb", kComputeExchanged<DistanceOf<Box, Segment>>},
    {"lseg_distance", kCompute<DistanceOf<Segment, Segment>>},
    {"close_pl", kCompute<NearestTo<Line, Point>>},
    {"close_ps", kCompute<NearestTo<Segment, Point>>},
    {"close_pb", kCompute<NearestTo<Box, Point>>},
    {"close_sb", kCompute<NearestTo<Box, Segment>>},
    {"close_ls", kCompute<NearestOfSegment<Line>>},
    {"close_lseg", kCompute<NearestOfSegment<Segment>>},
    {"on_pl", kCompute<PointIsOnLine>},
    {"on_ps", kCompute<PointIsOnSegment>},
    {"on_sl", kCompute<SegmentIsOnLine>},
};

}  // namespace

std::span<const KernelEntry> GeometryKernels() { return kKernels; }

}  // namespace helios::expr
