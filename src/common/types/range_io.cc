// Text and wire forms of ranges and multiranges. The bounds are read and written as values of their
// own type.

#include <optional>

#include "common/base/codec.h"
#include "common/types/internal/quoted_text.h"
#include "common/types/internal/sink.h"
#include "common/types/io.h"
#include "common/types/range.h"
#include "common/types/text.h"

namespace helios {
namespace {

constexpr std::string_view kEmptyWord = "empty";

// The first byte of a range on the wire.
constexpr uint8_t kWireEmpty = 0x01, kWireLowerInclusive = 0x02, kWireUpperInclusive = 0x04,
                  kWireLowerInfinite = 0x08, kWireUpperInfinite = 0x10;

// Appends the range between two values of its subtype; NULL: no bound.
Status AppendBetween(const RangeType& type, const Value& lower, bool has_lower, const Value& upper,
                     bool has_upper, std::string* out) {
  std::optional<ValueBytes> lower_bytes;
  std::optional<ValueBytes> upper_bytes;
  if (!lower.is_null()) lower_bytes.emplace(lower);
  if (!upper.is_null()) upper_bytes.emplace(upper);
  const auto place = [](const std::optional<ValueBytes>& bytes) {
    return bytes.has_value() ? bytes->data() : nullptr;
  };
  HELIOS_TRY(const Range range,
             MakeRange(type, MakeBound(type, place(lower_bytes), true, has_lower),
                       MakeBound(type, place(upper_bytes), false, has_upper)));
  AppendRange(range, out);
  return Status::Ok();
}

bool StartsWithEmptyWord(std::string_view text) {
  if (text.size() < kEmptyWord.size()) return false;
  for (size_t i = 0; i < kEmptyWord.size(); ++i) {
    if ((text[i] | 0x20) != kEmptyWord[i]) return false;
  }
  return true;
}

// Reads the text of one range.
class RangeParser {
 public:
  RangeParser(const RangeType& type, std::string_view text, const TextFormat& format)
      : type_(type), text_(text), rest_(TrimSpaces(text)), format_(format) {}

  Status Parse(std::string* out) {
    if (StartsWithEmptyWord(rest_)) {
      if (rest_.size() > kEmptyWord.size()) return Malformed("Junk after \"empty\" key word.");
      AppendRange(Range(), out);
      return Status::Ok();
    }
    const char open = rest_.empty() ? '\0' : rest_[0];
    if (open != '[' && open != '(') return Malformed("Missing left parenthesis or bracket.");
    rest_.remove_prefix(1);
    std::optional<std::string> lower_text;
    HELIOS_TRY(ReadBound(&lower_text));
    if (rest_[0] != ',') return Malformed("Missing comma after lower bound.");
    rest_.remove_prefix(1);
    std::optional<std::string> upper_text;
    HELIOS_TRY(ReadBound(&upper_text));
    const char close = rest_[0];
    if (close == ',') return Malformed("Too many commas.");
    if (rest_.size() > 1) return Malformed("Junk after right parenthesis or bracket.");
    HELIOS_TRY(const Value lower, ValueOf(lower_text));
    HELIOS_TRY(const Value upper, ValueOf(upper_text));
    return AppendBetween(type_, lower, open == '[', upper, close == ']', out);
  }

 private:
  Status Malformed(std::string_view detail) const {
    return Error(ErrorCode::kInvalidTextRepresentation)
        .Message("malformed range literal: \"{}\"", text_)
        .Detail("{}", detail);
  }

  static bool EndsBound(char c) { return c == ',' || c == ')' || c == ']'; }

  // NULL: no bound.
  Result<Value> ValueOf(const std::optional<std::string>& text) const {
    if (!text.has_value()) return Value::Null({type_.subtype});
    return ParseTextValue({type_.subtype}, *text, format_);
  }

  // Leaves the character that ends the bound. Nothing at all in front of it: no bound.
  Status ReadBound(std::optional<std::string>* bound) {
    if (!rest_.empty() && EndsBound(rest_[0])) return Status::Ok();
    std::string& text = bound->emplace();
    bool is_quoted = false;
    while (is_quoted || rest_.empty() || !EndsBound(rest_[0])) {
      if (rest_.empty()) return Malformed("Unexpected end of input.");
      const char c = rest_[0];
      rest_.remove_prefix(1);
      if (c == '\\') {
        if (rest_.empty()) return Malformed("Unexpected end of input.");
        text.push_back(rest_[0]);
        rest_.remove_prefix(1);
      } else if (c != '"') {
        text.push_back(c);
      } else if (is_quoted && rest_.starts_with('"')) {
        text.push_back(c);
        rest_.remove_prefix(1);
      } else {
        is_quoted = !is_quoted;
      }
    }
    return Status::Ok();
  }

  const RangeType& type_;
  const std::string_view text_;
  std::string_view rest_;
  const TextFormat& format_;
};

// Bytes of the range at the front of `text`: up to the bracket that closes it outside of quotes;
// npos when there is none.
size_t RangeTextBytes(std::string_view text) {
  bool is_quoted = false;
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '\\') {
      ++i;
    } else if (text[i] == '"') {
      is_quoted = !is_quoted;
    } else if (!is_quoted && (text[i] == ')' || text[i] == ']')) {
      return i + 1;
    }
  }
  return std::string_view::npos;
}

Result<std::string> ParseMultirange(const RangeType& type, std::string_view text,
                                    const TextFormat& format) {
  const auto malformed = [text](std::string_view detail) {
    return Error(ErrorCode::kInvalidTextRepresentation)
        .Message("malformed multirange literal: \"{}\"", text)
        .Detail("{}", detail)
        .ToStatus();
  };
  std::string_view rest = TrimSpaces(text);
  const auto skip = [&rest](size_t count) {
    rest.remove_prefix(count);
    while (!rest.empty() && IsSpace(rest[0])) rest.remove_prefix(1);
  };
  if (!rest.starts_with('{')) return malformed("Missing left brace.");
  skip(1);
  std::string ranges;
  bool is_first = true;
  while (!is_first || !rest.starts_with('}')) {
    if (rest.empty()) return malformed("Unexpected end of input.");
    if (rest[0] == '[' || rest[0] == '(') {
      const size_t length = RangeTextBytes(rest);
      if (length == std::string_view::npos) return malformed("Unexpected end of input.");
      HELIOS_TRY(RangeParser(type, rest.substr(0, length), format).Parse(&ranges));
      skip(length);
    } else if (StartsWithEmptyWord(rest)) {
      skip(kEmptyWord.size());
    } else {
      return malformed("Expected range start.");
    }
    is_first = false;
    if (rest.empty()) return malformed("Unexpected end of input.");
    if (rest[0] == '}') break;
    if (rest[0] != ',') return malformed("Expected comma or end of multirange.");
    skip(1);
  }
  skip(1);
  if (!rest.empty()) return malformed("Junk after closing right brace.");
  return MakeMultirange(ranges);
}

// Calls `use` with the bound's value as it lies in a Vector of the subtype.
template <typename Use>
Status WithValue(const RangeBound& bound, PhysicalType physical, const Use& use) {
  if (physical == PhysicalType::kVarlen) {
    const StringRef value(bound.bytes);
    return use(&value);
  }
  if (bound.type != kInvalidOid) return use(bound.bytes.data());
  if (physical == PhysicalType::kInt64) return use(&bound.number);
  const auto value = static_cast<int32_t>(bound.number);
  return use(&value);
}

bool NeedsQuotes(std::string_view text) {
  for (const char c : text) {
    if (IsSpace(c) || std::string_view("\"\\()[],").find(c) != std::string_view::npos) return true;
  }
  return text.empty();
}

Status FormatOne(const RangeType& type, const Range& range, const TextFormat& format,
                 std::string* out) {
  if (range.is_empty) {
    out->append(kEmptyWord);
    return Status::Ok();
  }
  const auto add = [&](const RangeBound& bound) -> Status {
    if (bound.is_infinite) return Status::Ok();
    std::string text;
    HELIOS_TRY(WithValue(bound, type.physical, [&](const void* value) {
      return FormatTextRaw({type.subtype}, type.physical, value, format, &text);
    }));
    if (NeedsQuotes(text)) return AppendInQuotes(text, Escape::kDoubled, out);
    out->append(text);
    return Status::Ok();
  };
  out->push_back(range.lower.is_inclusive ? '[' : '(');
  HELIOS_TRY(add(range.lower));
  out->push_back(',');
  HELIOS_TRY(add(range.upper));
  out->push_back(range.upper.is_inclusive ? ']' : ')');
  return Status::Ok();
}

Status InvalidWire() {
  return Error(ErrorCode::kInvalidBinaryRepresentation).Message("incorrect binary data format");
}

// Appends the range that is all of `bytes`.
Status ReadOne(const RangeType& type, std::string_view bytes, const TextFormat& format,
               std::string* out) {
  ByteReader reader(bytes);
  HELIOS_TRY(const uint8_t flags, reader.BigEndian<uint8_t>());
  const auto read = [&](bool is_absent, Value* value) -> Status {
    *value = Value::Null({type.subtype});
    if (is_absent || (flags & kWireEmpty) != 0) return Status::Ok();
    HELIOS_TRY(const uint32_t length, reader.BigEndian<uint32_t>());
    HELIOS_TRY(const std::string_view encoded, reader.Bytes(length));
    HELIOS_TRY(*value, ParseBinaryValue({type.subtype}, encoded, format));
    return Status::Ok();
  };
  Value lower;
  Value upper;
  HELIOS_TRY(read((flags & kWireLowerInfinite) != 0, &lower));
  HELIOS_TRY(read((flags & kWireUpperInfinite) != 0, &upper));
  if (!reader.empty()) return InvalidWire();
  if ((flags & kWireEmpty) != 0) {
    AppendRange(Range(), out);
    return Status::Ok();
  }
  return AppendBetween(type, lower, (flags & kWireLowerInclusive) != 0, upper,
                       (flags & kWireUpperInclusive) != 0, out);
}

// Writes the length of what `write` appends before it.
template <typename Write>
Status WithLength(std::string* out, const Write& write) {
  const size_t length_at = out->size();
  AppendBigEndian(out, int32_t{0});
  HELIOS_TRY(write());
  StoreBigEndian(out->data() + length_at, static_cast<int32_t>(out->size() - length_at - 4));
  return Status::Ok();
}

Status WriteOne(const RangeType& type, const Range& range, const TextFormat& format,
                std::string* out) {
  if (range.is_empty) {
    out->push_back(static_cast<char>(kWireEmpty));
    return Status::Ok();
  }
  uint8_t flags = 0;
  if (range.lower.is_infinite) flags |= kWireLowerInfinite;
  if (range.lower.is_inclusive) flags |= kWireLowerInclusive;
  if (range.upper.is_infinite) flags |= kWireUpperInfinite;
  if (range.upper.is_inclusive) flags |= kWireUpperInclusive;
  out->push_back(static_cast<char>(flags));
  for (const RangeBound* bound : {&range.lower, &range.upper}) {
    if (bound->is_infinite) continue;
    HELIOS_TRY(WithLength(out, [&] {
      return WithValue(*bound, type.physical, [&](const void* value) {
        return FormatBinaryRaw({type.subtype}, type.physical, value, format, out);
      });
    }));
  }
  return Status::Ok();
}

}  // namespace

Result<std::string> ParseRangeText(Oid type, std::string_view text, const TextFormat& format) {
  const RangeType& known = *FindRangeType(type, format.lookup);
  HELIOS_TRY(ValidateUtf8(text));
  if (type == known.multirange) return ParseMultirange(known, text, format);
  std::string range;
  HELIOS_TRY(RangeParser(known, text, format).Parse(&range));
  return range;
}

Status FormatRangeText(Oid type, std::string_view bytes, const TextFormat& format,
                       std::string* out) {
  const RangeType& known = *FindRangeType(type, format.lookup);
  const bool is_multirange = type == known.multirange;
  if (is_multirange) out->push_back('{');
  bool is_first = true;
  for (Range range; TakeRange(&bytes, &range); is_first = false) {
    if (!is_first) out->push_back(',');
    HELIOS_TRY(FormatOne(known, range, format, out));
  }
  if (is_multirange) out->push_back('}');
  return Status::Ok();
}

Result<std::string> ParseRangeBinary(Oid type, std::string_view bytes, const TextFormat& format) {
  const RangeType& known = *FindRangeType(type, format.lookup);
  std::string ranges;
  if (type == known.range) {
    HELIOS_TRY(ReadOne(known, bytes, format, &ranges));
    return ranges;
  }
  ByteReader reader(bytes);
  HELIOS_TRY(const uint32_t count, reader.BigEndian<uint32_t>());
  for (uint32_t i = 0; i < count; ++i) {
    HELIOS_TRY(const uint32_t length, reader.BigEndian<uint32_t>());
    HELIOS_TRY(const std::string_view encoded, reader.Bytes(length));
    HELIOS_TRY(ReadOne(known, encoded, format, &ranges));
  }
  if (!reader.empty()) return InvalidWire();
  return MakeMultirange(ranges);
}

Status FormatRangeBinary(Oid type, std::string_view bytes, const TextFormat& format,
                         std::string* out) {
  const RangeType& known = *FindRangeType(type, format.lookup);
  Range range;
  if (type == known.range) {
    TakeRange(&bytes, &range);
    return WriteOne(known, range, format, out);
  }
  const size_t count_at = out->size();
  AppendBigEndian(out, int32_t{0});
  int32_t count = 0;
  for (; TakeRange(&bytes, &range); ++count) {
    HELIOS_TRY(WithLength(out, [&] { return WriteOne(known, range, format, out); }));
  }
  StoreBigEndian(out->data() + count_at, count);
  return Status::Ok();
}

}  // namespace helios
