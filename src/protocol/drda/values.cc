#include "protocol/drda/values.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <utility>

#include "common/types/io.h"
#include "common/types/text.h"
#include "dialect/db2/db2.h"
#include "protocol/drda/texts.h"

namespace helios::protocol::drda {
namespace {

struct WireField {
  WireType type;
  bool is_nullable;
  uint16_t length;  // Of a decimal: precision and scale.
};

Result<std::string_view> TakeBytes(std::string_view* bytes, uint64_t count) {
  if (count > bytes->size()) return Malformed("SQL data: they end too soon");
  const std::string_view taken = bytes->substr(0, count);
  bytes->remove_prefix(count);
  return taken;
}

// A length of so many bytes, and what it counts.
Result<std::string_view> TakeCounted(std::string_view* bytes, size_t length_bytes) {
  HELIOS_TRY(const std::string_view length, TakeBytes(bytes, length_bytes));
  return TakeBytes(bytes, NumberOf(length));
}

Result<bool> TakeIsThere(std::string_view* bytes) {
  HELIOS_TRY(const std::string_view indicator, TakeBytes(bytes, 1));
  return (static_cast<uint8_t>(indicator[0]) & 0x80) == 0;
}

// FDODSC: triplets of a length, a type and a name. Those of groups list the fields.
Result<std::vector<WireField>> DecodeFields(std::string_view triplets) {
  constexpr char kGroup = 0x76, kContinuation = 0x7f, kRowLayout = 0x71;
  std::vector<WireField> fields;
  while (!triplets.empty()) {
    HELIOS_TRY(const std::string_view triplet,
               TakeBytes(&triplets, static_cast<uint8_t>(triplets[0])));
    if (triplet.size() < 3 || triplet.size() % 3 != 0) return Malformed("descriptor");
    if (triplet[1] == kRowLayout) continue;
    if (triplet[1] != kGroup && triplet[1] != kContinuation) return Malformed("descriptor");
    for (size_t at = 3; at < triplet.size(); at += 3) {
      fields.push_back({static_cast<WireType>(triplet[at] | 1), (triplet[at] & 1) != 0,
                        static_cast<uint16_t>(NumberOf(triplet.substr(at + 1, 2)))});
    }
    if (fields.size() > UINT16_MAX) return Malformed("descriptor: it has too many fields");
  }
  return fields;
}

// Reads one value after the other.
class ValueReader {
 public:
  ValueReader(std::string_view data, const std::vector<Object>& objects, ByteOrder order)
      : data_(data), objects_(objects), order_(order) {}

  Result<std::vector<WireValue>> ReadAll(const std::vector<WireField>& fields) {
    HELIOS_TRY(const bool has_group, TakeIsThere(&data_));
    if (!has_group) return Malformed("SQL data: there are none");
    std::vector<WireValue> values(fields.size());
    for (size_t i = 0; i < fields.size(); ++i) {
      if (fields[i].is_nullable) {
        HELIOS_TRY(const bool is_there, TakeIsThere(&data_));
        if (!is_there) continue;
      }
      HELIOS_TRY(values[i], Read(fields[i]));
    }
    if (!data_.empty()) return Malformed("SQL data: they are longer than their descriptor says");
    return values;
  }

 private:
  using Kind = WireValue::Kind;

  static Result<WireValue> Of(Kind kind, const Result<std::string_view>& bytes) {
    if (!bytes.ok()) return bytes.status();
    return WireValue{kind, std::string(*bytes)};
  }

  template <typename Number, typename Bits = Number>
  Result<WireValue> ReadNumber() {
    HELIOS_TRY(const std::string_view bytes, TakeBytes(&data_, sizeof(Number)));
    const auto number = std::bit_cast<Number>(static_cast<Bits>(NumberOf(bytes, order_)));
    return WireValue{Kind::kNumber, fmt::format("{}", number)};
  }

  // Two digits in each byte, and the sign in the last half.
  Result<WireValue> ReadDecimal(size_t precision, size_t scale) {
    HELIOS_TRY(const std::string_view bytes, TakeBytes(&data_, precision / 2 + 1));
    std::string digits;
    for (const char byte : bytes) digits += fmt::format("{:02x}", static_cast<uint8_t>(byte));
    const char sign = digits.back();
    digits.pop_back();
    if (sign < 'a' || digits.find_first_of("abcdef") != std::string::npos) {
      return Malformed("decimal");
    }
    if (digits.size() <= scale) digits.insert(0, scale + 1 - digits.size(), '0');
    digits.erase(0, std::min(digits.find_first_not_of('0'), digits.size() - scale - 1));
    if (scale > 0) digits.insert(digits.size() - scale, ".");
    return WireValue{Kind::kNumber, (sign == 'd' || sign == 'b' ? "-" : "") + digits};
  }

  // pydrda counts a pair of surrogates as one.
  Result<WireValue> ReadUtf16() {
    HELIOS_TRY(const std::string_view length, TakeBytes(&data_, 2));
    WireValue value{Kind::kText};
    for (uint64_t count = NumberOf(length); count > 0; --count) {
      if (!TakeUtf16Character(&data_, &value.text)) return Malformed("text of UTF-16");
    }
    return value;
  }

  // Its length stands here, and its bytes in the next EXTDTA.
  Result<WireValue> ReadLarge(const WireField& field) {
    const size_t length_bytes = field.length & 0x7fff;
    if (length_bytes > 8) return Malformed("descriptor of a large object");
    HELIOS_TRY(const std::string_view length, TakeBytes(&data_, length_bytes));
    WireValue value{field.type == WireType::kBlob ? Kind::kBytes : Kind::kText};
    if (NumberOf(length) == 0) return value;
    while (next_ < objects_.size() && objects_[next_].code_point != CodePoint::kExtdta) ++next_;
    if (next_ == objects_.size()) return Malformed("SQL data: a large object is missing");
    std::string_view bytes = objects_[next_++].data;
    if (field.is_nullable) {
      HELIOS_TRY(const bool is_there, TakeIsThere(&bytes));
      if (!is_there) return WireValue();
    }
    if (field.type != WireType::kUtf16Clob) return Of(value.kind, bytes);
    while (!bytes.empty()) {
      if (!TakeUtf16Character(&bytes, &value.text)) return Malformed("text of UTF-16");
    }
    return value;
  }

  Result<WireValue> Read(const WireField& field) {
    using enum WireType;
    switch (field.type) {
      case kBoolean:
        return ReadNumber<uint8_t>();
      case kSmallint:
        return ReadNumber<int16_t>();
      case kInteger:
        return ReadNumber<int32_t>();
      case kBigint:
        return ReadNumber<int64_t>();
      case kReal:
        return ReadNumber<float, uint32_t>();
      case kDouble:
        return ReadNumber<double, uint64_t>();
      case kDecimal:
        return ReadDecimal(field.length >> 8, field.length & 0xff);
      case kDate:
      case kTime:
      case kTimestamp: {
        HELIOS_TRY(const std::string_view text, TakeBytes(&data_, field.length));
        return WireValue{Kind::kText, sql::dialect::db2::WithIsoTime(
                                          text.substr(0, text.find_last_not_of(' ') + 1))};
      }
      case kFixedBytes:
        return Of(Kind::kBytes, TakeBytes(&data_, field.length));
      case kBytes:
      case kLongBytes:
        return Of(Kind::kBytes, TakeCounted(&data_, 2));
      case kFixedAscii:
      case kFixedText:
        return Of(Kind::kText, TakeBytes(&data_, field.length));
      case kAscii:
      case kLongAscii:
      case kText:
      case kLongText:
        return Of(Kind::kText, TakeCounted(&data_, 2));
      case kUtf16:
        return ReadUtf16();
      case kBlob:
      case kAsciiClob:
      case kUtf16Clob:
      case kClob:
        return ReadLarge(field);
    }
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("a parameter of the DRDA type {:#x} is not supported",
                 static_cast<uint8_t>(field.type));
  }

  std::string_view data_;
  const std::vector<Object>& objects_;
  size_t next_ = 0;  // In objects_.
  const ByteOrder order_;
};

}  // namespace

// Two texts, each perhaps NULL: one in the mixed encoding and one in that of single bytes.
Result<std::string> DecodeStatementText(std::string_view data) {
  std::string text;
  for (int i = 0; i < 2; ++i) {
    HELIOS_TRY(const bool is_there, TakeIsThere(&data));
    if (!is_there) continue;
    HELIOS_TRY(const std::string_view bytes, TakeCounted(&data, 4));
    text += bytes;
  }
  if (!data.empty()) return Malformed("statement");
  HELIOS_TRY(ValidateUtf8(text));
  return text;
}

Result<std::vector<WireValue>> DecodeValues(const std::vector<Object>& objects, ByteOrder order) {
  const std::string* const sqldta = FindObject(objects, CodePoint::kSqldta);
  if (sqldta == nullptr) return std::vector<WireValue>();
  HELIOS_TRY(const std::vector<Object> parts, DecodeObjects(*sqldta));
  const std::string* const descriptor = FindObject(parts, CodePoint::kFdodsc);
  const std::string* const data = FindObject(parts, CodePoint::kFdodta);
  if (descriptor == nullptr || data == nullptr) return Malformed("SQL data: a part is missing");
  HELIOS_TRY(const std::vector<WireField> fields, DecodeFields(*descriptor));
  return ValueReader(*data, objects, order).ReadAll(fields);
}

Result<Value> ConvertValue(const WireValue& value, Oid type, const TextFormat& format) {
  namespace t = type_oid;
  using Kind = WireValue::Kind;
  if (value.kind == Kind::kNull) return Value::Null({type});
  if ((value.kind == Kind::kBytes) != (type == t::kBytea)) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("binary values and parameters of binary types go only with each other");
  }
  if (type == t::kBytea) return Value::Bytes({type}, value.text);
  std::string_view text = value.text;
  HELIOS_TRY(ValidateUtf8(text));
  if (type == t::kTime || type == t::kTimestamp || type == t::kTimestamptz || type == t::kDate) {
    return ParseTextValue({type}, sql::dialect::db2::WithIsoTime(text), format);
  }
  const bool is_integer = type == t::kInt2 || type == t::kInt4 || type == t::kInt8;
  if (is_integer && value.kind == Kind::kNumber && text.find('e') == std::string_view::npos) {
    text = text.substr(0, text.find('.'));
  }
  return ParseTextValue({type}, text, format);
}

}  // namespace helios::protocol::drda
