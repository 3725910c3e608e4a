// Text of the geometric types: "(1,2)", "[(0,0),(1,1)]", "{1,-1,0}", "<(0,0),5>". Outer brackets
// and those of the points may be left out in most places. The rules are those of PostgreSQL's
// path_decode() and its kin.

#include "common/types/geometry/io.h"

#include <algorithm>
#include <utility>

#include "common/base/codec.h"
#include "common/types/geometry/relations.h"
#include "common/types/geometry/shapes.h"
#include "common/types/io.h"
#include "common/types/text.h"

namespace helios::geometry {

namespace {

constexpr std::string_view kNoLine = "invalid line specification: A and B cannot both be zero";

class Reader {
 public:
  Reader(std::string_view type_name, std::string_view text)
      : type_name_(type_name), text_(text), rest_(text) {
    SkipSpaces();
  }

  Status Invalid() const {
    return Error(ErrorCode::kInvalidTextRepresentation)
        .Message("invalid input syntax for type {}: \"{}\"", type_name_, text_);
  }

  // Takes the character if it comes next.
  bool Take(char c) {
    if (!rest_.starts_with(c)) return false;
    rest_.remove_prefix(1);
    return true;
  }
  Status Expect(char c) { return Take(c) ? Status::Ok() : Invalid(); }
  Status ExpectEnd() const { return rest_.empty() ? Status::Ok() : Invalid(); }
  void SkipSpaces() {
    while (!rest_.empty() && IsSpace(rest_[0])) rest_.remove_prefix(1);
  }

  // Takes the first of two opening brackets that follow each other.
  bool TakeOuterBracket() {
    if (!rest_.starts_with('(')) return false;
    const std::string_view inner = BehindBracket();
    if (!inner.starts_with('(')) return false;
    rest_ = inner;
    return true;
  }
  // Takes an opening bracket that is the text's only one.
  bool TakeOnlyBracket() {
    if (rest_.rfind('(') != 0) return false;
    rest_ = BehindBracket();
    return true;
  }

  Result<double> ReadNumber() {
    SkipSpaces();
    const std::string_view word = rest_.substr(0, rest_.find_first_of("()[]{}<>, \t\n\v\f\r"));
    const Result<double> number = ParseFloat64(word);
    if (!number.ok()) {
      return number.status().Is(ErrorCode::kNumericOutOfRange) ? number.status() : Invalid();
    }
    rest_.remove_prefix(word.size());
    SkipSpaces();
    return *number;
  }

  Result<Point> ReadPoint() {
    SkipSpaces();
    const bool has_bracket = Take('(');
    Point point;
    HELIOS_TRY(point.x, ReadNumber());
    HELIOS_TRY(Expect(','));
    HELIOS_TRY(point.y, ReadNumber());
    if (has_bracket) {
      HELIOS_TRY(Expect(')'));
      SkipSpaces();
    }
    return point;
  }

  // So many points, with an outer bracket or without. `[` makes a path open, where one may be.
  Result<Path> ReadPoints(size_t count, bool may_be_open) {
    SkipSpaces();
    const bool is_open = Take('[');
    if (is_open && !may_be_open) return Invalid();
    const bool has_bracket = is_open || TakeOuterBracket() || TakeOnlyBracket();
    Path path;
    path.is_closed = !is_open;
    for (size_t i = 0; i < count; ++i) {
      HELIOS_TRY(const Point point, ReadPoint());
      path.points.push_back(point);
      Take(',');
    }
    if (has_bracket) {
      if (!Take(')') && !(is_open && Take(']'))) return Invalid();
      SkipSpaces();
    }
    return path;
  }

  // As many points as the text has pairs of numbers; commas stand between all numbers.
  Result<size_t> CountPoints() const {
    const auto commas = static_cast<size_t>(std::count(text_.begin(), text_.end(), ','));
    if (commas % 2 == 0) return Invalid();
    return (commas + 1) / 2;
  }

 private:
  std::string_view BehindBracket() const {
    std::string_view inner = rest_.substr(1);
    while (!inner.empty() && IsSpace(inner[0])) inner.remove_prefix(1);
    return inner;
  }

  const std::string_view type_name_;
  const std::string_view text_;
  std::string_view rest_;
};

Result<std::string> ReadLine(Reader reader) {
  Line line;
  if (reader.Take('{')) {
    HELIOS_TRY(line.a, reader.ReadNumber());
    HELIOS_TRY(reader.Expect(','));
    HELIOS_TRY(line.b, reader.ReadNumber());
    HELIOS_TRY(reader.Expect(','));
    HELIOS_TRY(line.c, reader.ReadNumber());
    HELIOS_TRY(reader.Expect('}'));
    reader.SkipSpaces();
    HELIOS_TRY(reader.ExpectEnd());
    if (IsZero(line.a) && IsZero(line.b)) {
      return Error(ErrorCode::kInvalidTextRepresentation).Message("{}", kNoLine);
    }
    return Encode(line);
  }
  HELIOS_TRY(const Path ends, reader.ReadPoints(2, true));
  HELIOS_TRY(reader.ExpectEnd());
  if (AreSame(ends.points[0], ends.points[1])) {
    return Error(ErrorCode::kInvalidTextRepresentation)
        .Message("invalid line specification: must be two distinct points");
  }
  Calculator math;
  line = LineThrough(math, {ends.points[0], ends.points[1]});
  HELIOS_TRY(math.status());
  return Encode(line);
}

Result<std::string> ReadPath(Reader reader) {
  HELIOS_TRY(const size_t count, reader.CountPoints());
  const bool has_bracket = reader.TakeOnlyBracket();
  HELIOS_TRY(const Path path, reader.ReadPoints(count, true));
  if (has_bracket) {
    HELIOS_TRY(reader.Expect(')'));
    reader.SkipSpaces();
  }
  HELIOS_TRY(reader.ExpectEnd());
  return Encode(path);
}

Result<std::string> ReadCircle(Reader reader) {
  const bool has_angle = reader.Take('<');
  const bool has_bracket = has_angle || reader.TakeOuterBracket();
  Circle circle;
  HELIOS_TRY(circle.center, reader.ReadPoint());
  reader.Take(',');
  HELIOS_TRY(circle.radius, reader.ReadNumber());
  if (circle.radius < 0) return reader.Invalid();
  if (has_bracket) {
    if (!reader.Take(')') && !reader.Take('>')) return reader.Invalid();
    reader.SkipSpaces();
  }
  HELIOS_TRY(reader.ExpectEnd());
  return Encode(circle);
}

class Writer {
 public:
  Writer(int32_t extra_float_digits, std::string* out)
      : extra_float_digits_(extra_float_digits), out_(*out) {}

  Writer& Add(char c) {
    out_.push_back(c);
    return *this;
  }
  Writer& Add(double number) {
    FormatFloat64(number, extra_float_digits_, &out_);
    return *this;
  }
  Writer& Add(const Point& point) { return Add('(').Add(point.x).Add(',').Add(point.y).Add(')'); }
  Writer& Add(const std::vector<Point>& points) {
    for (size_t i = 0; i < points.size(); ++i) {
      if (i > 0) Add(',');
      Add(points[i]);
    }
    return *this;
  }

 private:
  const int32_t extra_float_digits_;
  std::string& out_;
};

// A message that is `number_count` numbers.
Result<std::string_view> TakeNumbers(std::string_view bytes, size_t number_count) {
  ByteReader reader(bytes);
  HELIOS_TRY(const std::string_view numbers, reader.Bytes(number_count * sizeof(double)));
  if (reader.empty()) return numbers;
  return Error(ErrorCode::kInvalidBinaryRepresentation).Message("incorrect binary data format");
}

Status CheckPoints(std::string_view type_name, ByteReader* reader) {
  HELIOS_TRY(const int32_t count, reader->BigEndian<int32_t>());
  constexpr int32_t kPointsMax = INT32_MAX / static_cast<int32_t>(sizeof(Point));
  if (count <= 0 || count >= kPointsMax) {
    return Error(ErrorCode::kInvalidBinaryRepresentation)
        .Message("invalid number of points in external \"{}\" value", type_name);
  }
  return TakeNumbers(reader->rest(), 2 * static_cast<size_t>(count)).status();
}

}  // namespace

Result<std::string> ParseShape(Oid type, std::string_view text) {
  Reader reader(FindType(type)->name, text);
  switch (type) {
    case type_oid::kPoint: {
      HELIOS_TRY(const Point point, reader.ReadPoint());
      HELIOS_TRY(reader.ExpectEnd());
      return Encode(point);
    }
    case type_oid::kLseg:
    case type_oid::kBox: {
      const bool is_box = type == type_oid::kBox;
      HELIOS_TRY(const Path ends, reader.ReadPoints(2, !is_box));
      HELIOS_TRY(reader.ExpectEnd());
      return is_box ? Encode(MakeBox(ends.points[0], ends.points[1]))
                    : Encode(Segment{ends.points[0], ends.points[1]});
    }
    case type_oid::kLine:
      return ReadLine(reader);
    case type_oid::kCircle:
      return ReadCircle(reader);
    case type_oid::kPath:
      return ReadPath(reader);
    default: {
      HELIOS_TRY(const size_t count, reader.CountPoints());
      HELIOS_TRY(Path path, reader.ReadPoints(count, false));
      HELIOS_TRY(reader.ExpectEnd());
      return Encode(Polygon(std::move(path.points)));
    }
  }
}

void FormatShape(Oid type, std::string_view bytes, int32_t extra_float_digits, std::string* out) {
  Writer writer(extra_float_digits, out);
  switch (type) {
    case type_oid::kPoint:
      writer.Add(Decode<Point>(bytes));
      return;
    case type_oid::kLseg: {
      const auto segment = Decode<Segment>(bytes);
      writer.Add('[').Add(segment.from).Add(',').Add(segment.to).Add(']');
      return;
    }
    case type_oid::kBox: {
      const auto box = Decode<Box>(bytes);
      writer.Add(box.high).Add(',').Add(box.low);
      return;
    }
    case type_oid::kLine: {
      const auto line = Decode<Line>(bytes);
      writer.Add('{').Add(line.a).Add(',').Add(line.b).Add(',').Add(line.c).Add('}');
      return;
    }
    case type_oid::kCircle: {
      const auto circle = Decode<Circle>(bytes);
      writer.Add('<').Add(circle.center).Add(',').Add(circle.radius).Add('>');
      return;
    }
    case type_oid::kPath: {
      const auto path = Decode<Path>(bytes);
      writer.Add(path.is_closed ? '(' : '[').Add(path.points).Add(path.is_closed ? ')' : ']');
      return;
    }
    default:
      writer.Add('(').Add(Decode<Polygon>(bytes).points).Add(')');
  }
}

Result<std::string> ParseShapeBinary(Oid type, std::string_view bytes) {
  ByteReader reader(bytes);
  switch (type) {
    case type_oid::kPoint: {
      HELIOS_TRY(const std::string_view numbers, TakeNumbers(bytes, 2));
      return std::string(numbers);
    }
    case type_oid::kLseg: {
      HELIOS_TRY(const std::string_view numbers, TakeNumbers(bytes, 4));
      return std::string(numbers);
    }
    case type_oid::kBox: {
      HELIOS_TRY(const std::string_view numbers, TakeNumbers(bytes, 4));
      const auto box = Decode<Box>(numbers);
      return Encode(MakeBox(box.high, box.low));
    }
    case type_oid::kLine: {
      HELIOS_TRY(const std::string_view numbers, TakeNumbers(bytes, 3));
      const auto line = Decode<Line>(numbers);
      if (!IsZero(line.a) || !IsZero(line.b)) return std::string(numbers);
      return Error(ErrorCode::kInvalidBinaryRepresentation).Message("{}", kNoLine);
    }
    case type_oid::kCircle: {
      HELIOS_TRY(const std::string_view numbers, TakeNumbers(bytes, 3));
      if (!(Decode<Circle>(numbers).radius < 0)) return std::string(numbers);
      return Error(ErrorCode::kInvalidBinaryRepresentation)
          .Message("invalid radius in external \"circle\" value");
    }
    case type_oid::kPath: {
      HELIOS_TRY(const uint8_t is_closed, reader.BigEndian<uint8_t>());
      HELIOS_TRY(CheckPoints("path", &reader));
      return std::string(1, is_closed != 0 ? '\1' : '\0').append(bytes.substr(1));
    }
    default:
      HELIOS_TRY(CheckPoints("polygon", &reader));
      return std::string(bytes);
  }
}

}  // namespace helios::geometry
