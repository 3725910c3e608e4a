#include "common/types/cube.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <limits>

#include "common/base/ascii.h"
#include "common/base/codec.h"
#include "common/types/io.h"
#include "common/types/text.h"

namespace helios {

namespace {

constexpr uint32_t kPointFlag = 0x8000'0000;
constexpr uint64_t kSignOfDouble = uint64_t{1} << 63;
// A key lists the coordinates of a corner that are not 0. The end sorts as zeros would.
constexpr char kBelowZero = 1, kCornerEnd = 2, kAboveZero = 3;

Status MalformedCube() {
  return Error(ErrorCode::kInvalidTextRepresentation).Message("invalid input syntax for cube");
}

bool TakeSymbol(std::string_view* text, char symbol) {
  *text = TrimSpaces(*text);
  if (!text->starts_with(symbol)) return false;
  text->remove_prefix(1);
  return true;
}

Result<std::vector<double>> TakeCoordinates(std::string_view* text) {
  std::vector<double> corner;
  do {
    const std::string_view word = text->substr(0, text->find_first_of(",)"));
    Result<double> number = ParseFloat64(word);
    if (number.status().Is(ErrorCode::kInvalidTextRepresentation) ||
        corner.size() == kCubeDimensionsMax) {
      return MalformedCube();
    }
    HELIOS_TRY(corner.emplace_back(), std::move(number));
    text->remove_prefix(word.size());
  } while (TakeSymbol(text, ','));
  return corner;
}

Result<std::vector<double>> TakeCorner(std::string_view* text) {
  if (!TakeSymbol(text, '(')) return MalformedCube();
  if (TakeSymbol(text, ')')) return std::vector<double>();
  HELIOS_TRY(std::vector<double> corner, TakeCoordinates(text));
  if (!TakeSymbol(text, ')')) return MalformedCube();
  return corner;
}

void AppendCoordinateKey(size_t index, double number, std::string* key) {
  if (number == 0) return;
  const auto bits = std::bit_cast<uint64_t>(
      std::isnan(number) ? std::numeric_limits<double>::quiet_NaN() : number);
  key->push_back(number < 0 ? kBelowZero : kAboveZero);
  key->push_back(static_cast<char>(number < 0 ? index : ~index));
  AppendBigEndian(key, number < 0 ? ~bits : bits | kSignOfDouble);
}

}  // namespace

bool Cube::IsPoint() const {
  return std::ranges::all_of(sides, [](const Side& one) {
    return one.first == one.second || (std::isnan(one.first) && std::isnan(one.second));
  });
}

std::string EncodeCube(const Cube& cube) {
  const bool is_point = cube.IsPoint();
  std::string value;
  AppendBigEndian(&value, static_cast<uint32_t>(cube.size()) | (is_point ? kPointFlag : 0));
  for (const auto corner : {&Cube::Side::first, &Cube::Side::second}) {
    for (const Cube::Side& side : cube.sides)
      AppendBigEndian(&value, std::bit_cast<uint64_t>(side.*corner));
    if (is_point) break;
  }
  return value;
}

Cube DecodeCube(std::string_view value) {
  const auto head = LoadBigEndian<uint32_t>(value.data());
  const auto number_at = [value](size_t index) {
    return std::bit_cast<double>(
        LoadBigEndian<uint64_t>(value.data() + sizeof(head) + index * sizeof(double)));
  };
  Cube cube;
  cube.sides.resize(head & ~kPointFlag);
  const size_t second = (head & kPointFlag) != 0 ? 0 : cube.size();
  for (size_t i = 0; i < cube.size(); ++i) cube.sides[i] = {number_at(i), number_at(second + i)};
  return cube;
}

Result<std::string> ParseCube(std::string_view text) {
  const bool has_brackets = TakeSymbol(&text, '[');
  HELIOS_TRY(const std::vector<double> first,
             has_brackets || text.starts_with('(') ? TakeCorner(&text) : TakeCoordinates(&text));
  std::vector<double> second = first;
  const bool has_second = TakeSymbol(&text, ',');
  if (has_second) {
    HELIOS_TRY(second, TakeCorner(&text));
  }
  if (has_brackets && (!has_second || !TakeSymbol(&text, ']'))) return MalformedCube();
  if (!TrimSpaces(text).empty() || first.size() != second.size()) return MalformedCube();
  Cube cube;
  for (size_t i = 0; i < first.size(); ++i) cube.sides.push_back({first[i], second[i]});
  return EncodeCube(cube);
}

Result<std::string> ParseCubeBinary(std::string_view bytes) {
  if (bytes.size() >= sizeof(uint32_t)) {
    const auto head = LoadBigEndian<uint32_t>(bytes.data());
    const size_t size = head & ~kPointFlag;
    const size_t number_count = (head & kPointFlag) != 0 ? size : 2 * size;
    if (size <= kCubeDimensionsMax &&
        bytes.size() == sizeof(head) + number_count * sizeof(double)) {
      return EncodeCube(DecodeCube(bytes));
    }
  }
  return Error(ErrorCode::kInvalidBinaryRepresentation).Message("incorrect binary data format");
}

void FormatCube(std::string_view value, int32_t extra_float_digits, std::string* out) {
  const Cube cube = DecodeCube(value);
  for (const auto corner : {&Cube::Side::first, &Cube::Side::second}) {
    out->append(corner == &Cube::Side::first ? "(" : ",(");
    for (size_t i = 0; i < cube.size(); ++i) {
      if (i > 0) out->append(", ");
      FormatFloat64(cube.sides[i].*corner, extra_float_digits, out);
    }
    out->push_back(')');
    if (cube.IsPoint()) break;
  }
}

std::string MakeCubeKey(std::string_view value) {
  const Cube cube = DecodeCube(value);
  std::string key;
  for (const auto bound : {&Cube::Side::low, &Cube::Side::high}) {
    for (size_t i = 0; i < cube.size(); ++i) AppendCoordinateKey(i, (cube.sides[i].*bound)(), &key);
    key.push_back(kCornerEnd);
  }
  return key += static_cast<char>(cube.size());
}

std::optional<std::string> CubeOfKey(std::string_view key) {
  constexpr size_t kEntryBytes = 2 + sizeof(double);
  if (key.empty() || static_cast<uint8_t>(key.back()) > kCubeDimensionsMax) return std::nullopt;
  Cube cube;
  cube.sides.resize(static_cast<uint8_t>(key.back()));
  std::string_view rest = key;
  for (const auto corner : {&Cube::Side::first, &Cube::Side::second}) {
    for (; !rest.starts_with(kCornerEnd); rest.remove_prefix(kEntryBytes)) {
      if (rest.size() < kEntryBytes) return std::nullopt;
      const bool is_negative = rest[0] == kBelowZero;
      const auto index = static_cast<uint8_t>(is_negative ? rest[1] : ~rest[1]);
      if (index >= cube.size()) return std::nullopt;
      const auto bits = LoadBigEndian<uint64_t>(rest.data() + 2);
      cube.sides[index].*corner =
          std::bit_cast<double>(is_negative ? ~bits : bits & ~kSignOfDouble);
    }
    rest.remove_prefix(1);
  }
  std::string value = EncodeCube(cube);
  if (MakeCubeKey(value) != key) return std::nullopt;
  return value;
}

}  // namespace helios
