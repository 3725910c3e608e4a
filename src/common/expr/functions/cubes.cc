// The extension cube: boxes of any number of dimensions.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <functional>

#include "common/expr/internal/extension_families.h"
#include "common/types/array.h"
#include "common/types/cube.h"

namespace helios::expr {

namespace {

Status BadSubscript(std::string_view message) {
  return Error(ErrorCode::kArraySubscriptError).Message("{}", message);
}

Result<std::string> EncodeBounded(const Cube& cube) {
  if (cube.size() <= kCubeDimensionsMax) return EncodeCube(cube);
  return Error(ErrorCode::kProgramLimitExceeded)
      .Message("a cube cannot have more than {} dimensions", kCubeDimensionsMax);
}

template <typename T>
Result<std::vector<T>> NumbersOf(std::string_view array) {
  const ArrayReader reader(array);
  std::vector<T> numbers;
  for (uint32_t i = 0; i < reader.size(); ++i) {
    if (reader.IsNull(i)) return BadSubscript("cannot work with arrays containing NULLs");
    numbers.push_back(reader.Fixed<T>(i));
  }
  return numbers;
}

std::string CubeOfSide(double first, double second) { return EncodeCube({{{first, second}}}); }
std::string CubeOfNumber(double number) { return CubeOfSide(number, number); }

Result<std::string> CubeOfCorners(std::string_view first_array, std::string_view second_array) {
  HELIOS_TRY(const auto first, NumbersOf<double>(first_array));
  HELIOS_TRY(const auto second, NumbersOf<double>(second_array));
  if (first.size() != second.size()) return BadSubscript("UR and LL arrays must be of same length");
  Cube cube;
  for (size_t i = 0; i < first.size(); ++i) cube.sides.push_back({first[i], second[i]});
  return EncodeBounded(cube);
}
Result<std::string> CubeOfPoint(std::string_view array) { return CubeOfCorners(array, array); }

Result<std::string> AddSide(std::string_view value, double first, double second) {
  Cube cube = DecodeCube(value);
  cube.sides.push_back({first, second});
  return EncodeBounded(cube);
}
Result<std::string> AddCoordinate(std::string_view value, double number) {
  return AddSide(value, number, number);
}

Result<std::string> PickSides(std::string_view value, std::string_view array) {
  HELIOS_TRY(const auto numbers, NumbersOf<int32_t>(array));
  const Cube cube = DecodeCube(value);
  Cube picked;
  for (const int32_t number : numbers) {
    if (number < 1 || number > std::ssize(cube.sides)) return BadSubscript("Index out of bounds");
    picked.sides.push_back(cube.sides[number - 1]);
  }
  return EncodeBounded(picked);
}

std::string Enlarge(std::string_view value, double radius, int32_t dimension_count) {
  Cube cube = DecodeCube(value);
  if (radius > 0 && dimension_count > 0) {
    cube.sides.resize(std::clamp<size_t>(dimension_count, cube.size(), kCubeDimensionsMax));
  }
  for (Cube::Side& side : cube.sides) {
    side = {side.low() - radius, side.high() + radius};
    if (side.first > side.second) side.first = side.second = (side.first + side.second) / 2;
  }
  return EncodeCube(cube);
}

// --- parts and measures

int32_t CountDimensions(std::string_view value) {
  return static_cast<int32_t>(DecodeCube(value).size());
}
bool IsPointCube(std::string_view value) { return DecodeCube(value).IsPoint(); }

double VolumeOf(std::string_view value) {
  const Cube cube = DecodeCube(value);
  double volume = cube.IsPoint() ? 0 : 1;
  for (size_t i = 0; i < cube.size() && volume != 0; ++i)
    volume *= cube.sides[i].high() - cube.sides[i].low();
  return volume;
}

template <auto kBound>
double BoundOfSide(std::string_view value, int32_t number) {
  return number < 1 ? 0 : (DecodeCube(value).side(number - 1).*kBound)();
}

// Counts through the first corner, then through the second.
Result<double> WrittenCoordinate(std::string_view value, int32_t number) {
  const Cube cube = DecodeCube(value);
  const auto size = std::ssize(cube.sides);
  if (number < 1 || number > 2 * size)
    return BadSubscript(fmt::format("cube index {} is out of bounds", number));
  return number <= size ? cube.sides[number - 1].first : cube.sides[number - size - 1].second;
}

// Counts through the lower and upper bound of each side. A negative number negates.
Result<double> OrderedCoordinate(std::string_view value, int32_t number) {
  if (number == 0) return BadSubscript("zero cube index is not defined");
  const int64_t index = std::abs(int64_t{number}) - 1;
  const Cube::Side side = DecodeCube(value).side(index / 2);
  const double bound = index % 2 == 0 ? side.low() : side.high();
  return number < 0 ? -bound : bound;
}

// --- two cubes

template <typename Combine>
Cube CombineSides(std::string_view left, std::string_view right, Combine combine) {
  Cube cube = DecodeCube(left);
  const Cube other = DecodeCube(right);
  cube.sides.resize(std::max(cube.size(), other.size()));
  for (size_t i = 0; i < cube.size(); ++i) cube.sides[i] = combine(cube.sides[i], other.side(i));
  return cube;
}

Cube::Side CoveringSide(Cube::Side a, Cube::Side b) {
  return {std::min(a.low(), b.low()), std::max(a.high(), b.high())};
}
// Of sides that are apart: the gap between them, backwards.
Cube::Side SharedSide(Cube::Side a, Cube::Side b) {
  return {std::max(a.low(), b.low()), std::min(a.high(), b.high())};
}

template <auto kCombine>
std::string CombineCubes(std::string_view left, std::string_view right) {
  return EncodeCube(CombineSides(left, right, kCombine));
}

// The dimensions that `inner` lacks do not count.
bool CubeContains(std::string_view outer, std::string_view inner) {
  const Cube a = DecodeCube(outer), b = DecodeCube(inner);
  for (size_t i = 0; i < b.size(); ++i) {
    if (a.side(i).low() > b.side(i).low() || a.side(i).high() < b.side(i).high()) return false;
  }
  return true;
}

bool CubeIsContained(std::string_view inner, std::string_view outer) {
  return CubeContains(outer, inner);
}

template <typename Add>
double SumOfGaps(std::string_view left, std::string_view right, Add add) {
  double sum = 0;
  for (const Cube::Side& shared : CombineSides(left, right, SharedSide).sides) {
    if (shared.first > shared.second) sum = add(sum, shared.first - shared.second);
  }
  return sum;
}
double EuclideanDistance(std::string_view left, std::string_view right) {
  return std::sqrt(SumOfGaps(left, right, [](double sum, double gap) { return sum + gap * gap; }));
}
double TaxicabDistance(std::string_view left, std::string_view right) {
  return SumOfGaps(left, right, std::plus<>());
}
double ChebyshevDistance(std::string_view left, std::string_view right) {
  return SumOfGaps(left, right, std::ranges::max);
}
bool CubesOverlap(std::string_view left, std::string_view right) {
  return ChebyshevDistance(left, right) == 0;
}

constexpr KernelEntry kKernels[] = {
    {"cube_of_number", Map<CubeOfNumber>},
    {"cube_of_side", Map<CubeOfSide>},
    {"cube_of_point", Map<CubeOfPoint>},
    {"cube_of_corners", Map<CubeOfCorners>},
    {"cube_add_coordinate", Map<AddCoordinate>},
    {"cube_add_side", Map<AddSide>},
    {"cube_subset", Map<PickSides>},
    {"cube_enlarge", Map<Enlarge>},
    {"cube_dim", Map<CountDimensions>},
    {"cube_is_point", Map<IsPointCube>},
    {"cube_size", Map<VolumeOf>},
    {"cube_ll_coord", Map<BoundOfSide<&Cube::Side::low>>},
    {"cube_ur_coord", Map<BoundOfSide<&Cube::Side::high>>},
    {"cube_coord", Map<WrittenCoordinate>},
    {"cube_coord_llur", Map<OrderedCoordinate>},
    {"cube_union", Map<CombineCubes<CoveringSide>>},
    {"cube_inter", Map<CombineCubes<SharedSide>>},
    {"cube_contains", Map<CubeContains>},
    {"cube_contained", Map<CubeIsContained>},
    {"cube_overlap", Map<CubesOverlap>},
    {"cube_distance", Map<EuclideanDistance>},
    {"distance_taxicab", Map<TaxicabDistance>},
    {"distance_chebyshev", Map<ChebyshevDistance>},
    {"cube_of_text", Map<ParseCube>},
};

}  // namespace

std::span<const KernelEntry> CubeKernels() { return kKernels; }

}  // namespace helios::expr
