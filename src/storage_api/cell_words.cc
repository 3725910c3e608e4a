// Ranges, networks and shapes in an inverted index. A value has one word: the class of its size,
// and where it begins. What overlaps an area begins in it, or at most its size before it. So a
// search reads a short stretch of each class (docs/formats/keys.md).
#include <algorithm>
#include <bit>
#include <cmath>

#include "common/base/codec.h"
#include "common/types/codec/key_codec.h"
#include "common/types/cube.h"
#include "common/types/extent.h"
#include "common/types/geometry/shapes.h"
#include "common/types/range.h"
#include "storage_api/internal/words.h"

namespace helios::hidb {

namespace {

constexpr int kLevelBits = 3;  // A level's values are up to 8 times as large as those below.
constexpr int kLevelCount = 23;
constexpr int kEmptyLevel = kLevelCount;

struct Area {
  Extent x;
  Extent y;
};

int LevelOf(const Extent& extent) {
  return (static_cast<int>(std::bit_width(extent.last - extent.first)) + kLevelBits - 1) /
         kLevelBits;
}

uint64_t LowBits(int count) { return count >= 64 ? UINT64_MAX : (uint64_t{1} << count) - 1; }

// Where the values of a level begin that may reach into the extent.
Extent Beginnings(const Extent& extent, int level) {
  return {extent.first - std::min(extent.first, LowBits(level * kLevelBits)), extent.last};
}

std::string LineWord(const EntryPart& part, int level, uint64_t place) {
  std::string word = {static_cast<char>(part.number), static_cast<char>(level)};
  AppendBigEndian(&word, place);
  return word;
}

// Puts a zero bit in front of each of the lower 32.
uint64_t SpreadBits(uint64_t bits) {
  bits &= UINT32_MAX;
  for (int width = 16; width > 0; width /= 2)
    bits = (bits | bits << width) & (UINT64_MAX / ((uint64_t{1} << width) + 1));
  return bits;
}

std::string PlaneWord(const EntryPart& part, int level, uint64_t x, uint64_t y) {
  std::string word = LineWord(part, level, SpreadBits(x >> 32) << 1 | SpreadBits(y >> 32));
  AppendBigEndian(&word, SpreadBits(x) << 1 | SpreadBits(y));
  return word;
}

Extent ExtentBetween(double a, double b, double margin) {
  if (!std::isfinite(a + b + margin)) return {};
  return {PlaceOf(std::min(a, b) - margin), PlaceOf(std::max(a, b) + margin)};
}

// By its first two dimensions. One that it lacks does not count for containment.
Area AreaOfCube(const Cube& cube, double margin) {
  const auto extent_of = [&](size_t i) {
    return i < cube.size() ? ExtentBetween(cube.sides[i].first, cube.sides[i].second, margin)
                           : Extent();
  };
  return {extent_of(0), extent_of(1)};
}

Area AreaOf(Oid type, std::string_view bytes, double margin) {
  if (type == type_oid::kCube) return AreaOfCube(DecodeCube(bytes), margin);
  geometry::Box box;
  if (type == type_oid::kPoint || type == type_oid::kCircle) {
    box.low = box.high = geometry::Decode<geometry::Point>(bytes);
    if (type == type_oid::kCircle) margin += geometry::Decode<geometry::Circle>(bytes).radius;
  } else if (type == type_oid::kBox) {
    box = geometry::Decode<geometry::Box>(bytes);
  } else if (type == type_oid::kPolygon) {
    box = geometry::Decode<geometry::Polygon>(bytes).bounds;
  } else {
    return {};
  }
  return {ExtentBetween(box.low.x, box.high.x, margin),
          ExtentBetween(box.low.y, box.high.y, margin)};
}

// The first 64 bits of the addresses in it.
Extent ExtentOfNetwork(std::string_view bytes) {
  const size_t size = bytes[0] == 4 ? 4 : 16;
  uint64_t first = 0;
  for (size_t i = 0; i < sizeof(first); ++i)
    first = first << 8 | (i < size ? static_cast<uint8_t>(bytes[1 + i]) : 0);
  return {first, first | LowBits(std::max(64 - static_cast<uint8_t>(bytes[1 + size]), 0))};
}

EntryQuery FindRanges(std::vector<KeyRange> ranges) {
  std::ranges::sort(ranges, {}, &KeyRange::begin);
  EntryQuery query;
  query.kind = EntryQuery::Kind::kRanges;
  query.ranges = std::move(ranges);
  return query;
}

EntryQuery FindOnLine(const EntryPart& part, const Extent& extent) {
  if (extent.last - extent.first == UINT64_MAX) return {};
  std::vector<KeyRange> ranges;
  for (int level = 0; level < kLevelCount; ++level) {
    const auto [first, last] = Beginnings(extent, level);
    ranges.push_back({LineWord(part, level, first), KeyPrefixEnd(LineWord(part, level, last))});
  }
  return FindRanges(std::move(ranges));
}

EntryQuery FindOnPlane(const EntryPart& part, const Area& area) {
  if (std::max(LevelOf(area.x), LevelOf(area.y)) == kLevelCount - 1) return {};
  std::vector<KeyRange> ranges;
  for (int level = 0; level < kLevelCount; ++level) {
    // A point has no size, unless it is infinite.
    if (part.part.type.oid == type_oid::kPoint && level > 0 && level < kLevelCount - 1) continue;
    const Extent x = Beginnings(area.x, level), y = Beginnings(area.y, level);
    // Squares so large that three by three cover the area. Each is one stretch of the Z-order.
    const int shift = std::max(
        static_cast<int>(std::bit_width(std::max(x.last - x.first, y.last - y.first))) - 1, 1);
    for (uint64_t i = x.first >> shift; i <= x.last >> shift; ++i) {
      for (uint64_t j = y.first >> shift; j <= y.last >> shift; ++j) {
        ranges.push_back({PlaneWord(part, level, i << shift, j << shift),
                          KeyPrefixEnd(PlaneWord(part, level, i << shift | LowBits(shift),
                                                 j << shift | LowBits(shift)))});
      }
    }
  }
  return FindRanges(std::move(ranges));
}

EntryQuery MakeRangeQuery(const EntryPart& part, EntryOperator op, const Value& argument) {
  using enum EntryOperator;
  std::optional<Extent> extent = HoldsRanges(argument.type().oid) ? ExtentOfRanges(argument.bytes())
                                                                  : ExtentOfElement(argument);
  if (!extent.has_value() && op == kContains) return {};
  std::vector<EntryQuery> parts;
  if (op == kContainedIn || (op == kEqual && !extent.has_value()))
    parts.push_back(FindWord(LineWord(part, kEmptyLevel, 0)));
  if (!extent.has_value()) return FindAny(std::move(parts));
  if (op == kIsLeft) extent = {0, extent->first};
  if (op == kIsRight) extent = {extent->last, UINT64_MAX};
  if (op == kTouches && extent->first > 0) --extent->first;
  if (op == kTouches && extent->last < UINT64_MAX) ++extent->last;
  parts.push_back(FindOnLine(part, *extent));
  return FindAny(std::move(parts));
}

}  // namespace

std::string MakeCellWord(const EntryPart& part, std::string_view value) {
  if (part.part.entry_class == EntryClass::kShape) {
    const auto [x, y] = AreaOf(part.part.type.oid, value, 0);
    return PlaneWord(part, std::max(LevelOf(x), LevelOf(y)), x.first, y.first);
  }
  const std::optional<Extent> extent = part.part.entry_class == EntryClass::kNetwork
                                           ? ExtentOfNetwork(value)
                                           : ExtentOfRanges(value);
  return extent.has_value() ? LineWord(part, LevelOf(*extent), extent->first)
                            : LineWord(part, kEmptyLevel, 0);
}

EntryQuery MakeCellQuery(const EntryPart& part, EntryOperator op, const Value& argument,
                         double distance_max) {
  const Oid type = argument.type().oid;
  if (part.part.entry_class == EntryClass::kRange) return MakeRangeQuery(part, op, argument);
  if (part.part.entry_class == EntryClass::kNetwork)
    return type == type_oid::kInet || type == type_oid::kCidr
               ? FindOnLine(part, ExtentOfNetwork(argument.bytes()))
               : EntryQuery();
  if (!geometry::IsShape(type) && type != type_oid::kCube) return {};
  constexpr double kMargin = 1e-5;  // The operators of shapes have a tolerance, and they round.
  const double reach = op == EntryOperator::kIsNear ? distance_max * (1 + kMargin) : 0;
  return FindOnPlane(part, AreaOf(type, argument.bytes(), reach + kMargin));
}

}  // namespace helios::hidb
