#include "protocol/tds/value_decoder.h"

#include <bit>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/utf8.h"
#include "common/types/charset.h"
#include "common/types/numeric/numeric.h"
#include "common/types/text.h"
#include "common/types/uuid.h"

namespace helios::protocol::tds {
namespace {

using Framing = ClientType::Framing;

Status WrongLength() { return Malformed("a value has a length that its type does not have"); }

Status TimeOutOfRange() {
  return Error(ErrorCode::kDatetimeFieldOverflow).Message("a date or time is out of range");
}

Status UnsupportedType(std::string_view name) {
  return Error(ErrorCode::kFeatureNotSupported).Message("{} are not supported", name);
}

std::optional<ClientType> FindFixedType(WireType wire) {
  struct Entry {
    WireType fixed, nullable;
    uint8_t byte_count;
  };
  static constexpr Entry kEntries[] = {{WireType::kNull, WireType::kNull, 0},
                                       {WireType::kBit, WireType::kBitN, 1},
                                       {WireType::kInt1, WireType::kIntN, 1},
                                       {WireType::kInt2, WireType::kIntN, 2},
                                       {WireType::kInt4, WireType::kIntN, 4},
                                       {WireType::kInt8, WireType::kIntN, 8},
                                       {WireType::kFloat4, WireType::kFloatN, 4},
                                       {WireType::kFloat8, WireType::kFloatN, 8},
                                       {WireType::kMoney4, WireType::kMoneyN, 4},
                                       {WireType::kMoney, WireType::kMoneyN, 8},
                                       {WireType::kDateTime4, WireType::kDateTimeN, 4},
                                       {WireType::kDateTime, WireType::kDateTimeN, 8}};
  for (const Entry& entry : kEntries) {
    if (entry.fixed == wire) return ClientType{entry.nullable, Framing::kFixed, entry.byte_count};
  }
  return std::nullopt;
}

// A collation has a locale in 20 bits, flags, and the number of a sort order. Zeros stand for ours.
Result<ClientType::CodePage> ReadCodePage(FieldReader& reader) {
  constexpr uint32_t kUtf8Flag = 1U << 26, kLocaleMask = 0xfffff, kEnglish = 0x409;
  HELIOS_TRY(const auto bits, reader.Int<uint32_t>());
  HELIOS_TRY(const auto order, reader.Int<uint8_t>());
  if ((bits & kUtf8Flag) != 0) return ClientType::CodePage::kUtf8;
  const uint32_t locale = bits & kLocaleMask;
  const bool is_latin = order == 0 ? locale == 0 || locale == kEnglish : order >= 51 && order <= 54;
  return is_latin ? ClientType::CodePage::kLatin : ClientType::CodePage::kOther;
}

Result<ClientType> ReadStringType(FieldReader& reader, WireType wire) {
  ClientType type{wire, Framing::kFourBytes};
  if (wire == WireType::kText || wire == WireType::kNText || wire == WireType::kImage) {
    HELIOS_TRY(reader.Int<uint32_t>());
  } else {
    HELIOS_TRY(const auto bytes_max, reader.Int<uint16_t>());
    type.framing = bytes_max == kNoLength ? Framing::kChunks : Framing::kTwoBytes;
  }
  if (NullOf(type).type().oid == type_oid::kText) {
    HELIOS_TRY(type.code_page, ReadCodePage(reader));
  }
  return type;
}

// False: NULL.
Result<bool> ReadChunks(FieldReader& reader, std::string* bytes) {
  HELIOS_TRY(const auto total, reader.Int<uint64_t>());
  if (total == kNullChunks) return false;
  while (true) {
    HELIOS_TRY(const auto byte_count, reader.Int<uint32_t>());
    if (byte_count == 0) break;
    if (bytes->size() + byte_count > kRequestBytesMax) return WrongLength();
    HELIOS_TRY(const std::string_view chunk, reader.Bytes(byte_count));
    bytes->append(chunk);
  }
  if (total != kUnknownChunkBytes && total != bytes->size()) return WrongLength();
  return true;
}

// None: NULL. Requires: the value does not come in chunks.
Result<std::optional<size_t>> ReadValueLength(FieldReader& reader, const ClientType& type,
                                              ValuePlace place) {
  using Length = std::optional<size_t>;
  if (type.framing == Framing::kFixed) return type.byte_count == 0 ? Length() : type.byte_count;
  if (type.framing == Framing::kOneByte) {
    HELIOS_TRY(const auto length, reader.Int<uint8_t>());
    return length == 0 ? Length() : length;
  }
  if (type.framing == Framing::kTwoBytes) {
    HELIOS_TRY(const auto length, reader.Int<uint16_t>());
    return length == kNoLength ? Length() : length;
  }
  if (place == ValuePlace::kRow) {
    constexpr size_t kStampBytes = 8;
    HELIOS_TRY(const auto pointer_bytes, reader.Int<uint8_t>());
    if (pointer_bytes == 0) return Length();
    HELIOS_TRY(reader.Bytes(pointer_bytes + kStampBytes));
  }
  HELIOS_TRY(const auto length, reader.Int<uint32_t>());
  return length == UINT32_MAX ? Length() : length;
}

Result<Value> IntegerValue(std::string_view bytes) {
  const uint64_t bits = LoadLowBytes(bytes);
  switch (bytes.size()) {
    case 1:  // Without a sign.
    case 2:
      return Value::Fixed({type_oid::kInt2}, static_cast<int16_t>(bits));
    case 4:
      return Value::Int4(static_cast<int32_t>(bits));
    case 8:
      return Value::Int8(static_cast<int64_t>(bits));
    default:
      return WrongLength();
  }
}

Result<Value> FloatValue(std::string_view bytes) {
  const uint64_t bits = LoadLowBytes(bytes);
  if (bytes.size() == sizeof(double)) return Value::Float8(std::bit_cast<double>(bits));
  if (bytes.size() != sizeof(float)) return WrongLength();
  return Value::Fixed({type_oid::kFloat4}, std::bit_cast<float>(static_cast<uint32_t>(bits)));
}

Value NumericValue(__int128 coefficient, int scale) {
  return Value::Bytes({type_oid::kNumeric}, Numeric::FromParts(coefficient, scale).Encode());
}

Result<Value> DecimalValue(std::string_view bytes, int scale) {
  if (bytes.size() < 2 || bytes.size() > 17) return WrongLength();
  unsigned __int128 magnitude = LoadLowBytes(bytes.substr(1, 8));
  if (bytes.size() > 9)
    magnitude |= static_cast<unsigned __int128>(LoadLowBytes(bytes.substr(9))) << 64;
  if (magnitude >= static_cast<unsigned __int128>(PowerOfTen(kDecimalDigitsMax))) {
    return Error(ErrorCode::kNumericOutOfRange).Message("a decimal has more than 38 digits");
  }
  const auto coefficient = static_cast<__int128>(magnitude);
  return NumericValue(bytes[0] == 0 ? -coefficient : coefficient, scale);
}

Result<Value> MoneyValue(std::string_view bytes) {
  const uint64_t bits = LoadLowBytes(bytes);
  if (bytes.size() == 4) return NumericValue(static_cast<int32_t>(bits), kMoneyScale);
  if (bytes.size() != 8) return WrongLength();
  // The higher half comes first.
  return NumericValue(static_cast<int64_t>(std::rotl(bits, 32)), kMoneyScale);
}

// smalldatetime and datetime.
Result<Value> OldDateTimeValue(std::string_view bytes) {
  if (bytes.size() != 4 && bytes.size() != 8) return WrongLength();
  const size_t half = bytes.size() / 2;
  const int64_t day = static_cast<int32_t>(LoadLowBytes(bytes.substr(0, half)));
  const auto time = static_cast<int64_t>(LoadLowBytes(bytes.substr(half)));
  // Ticks of 1/300 s are shown, and kept, as milliseconds.
  const int64_t micros = half == 2 ? time * kMinuteMicros : (time * 10 + 1) / 3 * 1000;
  const bool is_known_day =
      day >= kFirstDateTimeDay && day - kDaysFrom1900 + kDaysFromYear1 <= kLastDay;
  if (!is_known_day || micros > kDayMicros) return TimeOutOfRange();
  return Value::Fixed({type_oid::kTimestamp}, (day - kDaysFrom1900) * kDayMicros + micros);
}

// A time, a date and an offset, as far as the type has them. Before an offset both are in UTC.
Result<Value> DateTimeValue(std::string_view bytes, const ClientType& type) {
  const size_t time_bytes = type.wire == WireType::kDate ? 0 : TimeBytes(type.scale);
  const size_t date_bytes = type.wire == WireType::kTime ? 0 : 3;
  const size_t offset_bytes = type.wire == WireType::kDateTimeOffset ? 2 : 0;
  if (bytes.size() != time_bytes + date_bytes + offset_bytes) return WrongLength();
  const auto units = static_cast<int64_t>(LoadLowBytes(bytes.substr(0, time_bytes)));
  // Cut, since rounding would carry the last moment of 9999 into a year that does not exist.
  const int64_t micros = units * static_cast<int64_t>(PowerOfTen(kTimeScaleMax - type.scale)) / 10;
  const auto day = static_cast<int64_t>(LoadLowBytes(bytes.substr(time_bytes, date_bytes)));
  if (micros >= kDayMicros || day > kLastDay) return TimeOutOfRange();
  const SqlType stored = NullOf(type).type();
  if (date_bytes == 0) return Value::Fixed(stored, micros);
  if (time_bytes == 0) return Value::Fixed(stored, static_cast<int32_t>(day - kDaysFromYear1));
  return Value::Fixed(stored, (day - kDaysFromYear1) * kDayMicros + micros);
}

Result<Value> GuidValue(std::string_view bytes) {
  if (bytes.size() != sizeof(Uuid)) return WrongLength();
  Uuid uuid;
  for (size_t i = 0; i < sizeof(Uuid); ++i) {
    uuid.bytes[i] = static_cast<uint8_t>(bytes[kGuidOrder[i]]);
  }
  return Value::Fixed({type_oid::kUuid}, uuid);
}

Result<Value> NarrowTextValue(std::string_view bytes, ClientType::CodePage code_page) {
  if (code_page == ClientType::CodePage::kUtf8 || IsPlainAscii(bytes)) {
    HELIOS_TRY(ValidateUtf8(bytes));
    return Value::Text(std::string(bytes));
  }
  if (code_page == ClientType::CodePage::kOther) {
    return UnsupportedType("texts in code pages other than 1252 and UTF-8");
  }
  std::string text;
  HELIOS_TRY(Charset::Find("WIN1252")->Decode(bytes, &text));
  return Value::Text(std::move(text));
}

Result<Value> ValueOfBytes(std::string_view bytes, const ClientType& type) {
  switch (type.wire) {
    case WireType::kBitN:
      if (bytes.size() != 1) return WrongLength();
      return Value::Bool(bytes[0] != 0);
    case WireType::kIntN:
      return IntegerValue(bytes);
    case WireType::kFloatN:
      return FloatValue(bytes);
    case WireType::kDecimalN:
    case WireType::kNumericN:
      return DecimalValue(bytes, type.scale);
    case WireType::kMoneyN:
      return MoneyValue(bytes);
    case WireType::kDateTimeN:
      return OldDateTimeValue(bytes);
    case WireType::kDate:
    case WireType::kTime:
    case WireType::kDateTime2:
    case WireType::kDateTimeOffset:
      return DateTimeValue(bytes, type);
    case WireType::kGuid:
      return GuidValue(bytes);
    case WireType::kChar:
    case WireType::kVarChar:
    case WireType::kText:
      return NarrowTextValue(bytes, type.code_page);
    case WireType::kBinary:
    case WireType::kVarBinary:
    case WireType::kImage:
      return Value::Bytes({type_oid::kBytea}, std::string(bytes));
    default:
      break;
  }
  if (type.wire == WireType::kXml && bytes.starts_with("\xff\xfe")) bytes.remove_prefix(2);
  HELIOS_TRY(std::string text, DecodeUtf16(bytes));
  return Value::Text(std::move(text));
}

Oid OidOfClientType(const ClientType& type) {
  switch (type.wire) {
    case WireType::kBitN:
      return type_oid::kBool;
    case WireType::kIntN:
      if (type.byte_count <= 2) return type_oid::kInt2;
      return type.byte_count == 4 ? type_oid::kInt4 : type_oid::kInt8;
    case WireType::kFloatN:
      return type.byte_count == 4 ? type_oid::kFloat4 : type_oid::kFloat8;
    case WireType::kDecimalN:
    case WireType::kNumericN:
    case WireType::kMoneyN:
      return type_oid::kNumeric;
    case WireType::kDate:
      return type_oid::kDate;
    case WireType::kTime:
      return type_oid::kTime;
    case WireType::kDateTimeN:
    case WireType::kDateTime2:
      return type_oid::kTimestamp;
    case WireType::kDateTimeOffset:
      return type_oid::kTimestamptz;
    case WireType::kGuid:
      return type_oid::kUuid;
    case WireType::kBinary:
    case WireType::kVarBinary:
    case WireType::kImage:
      return type_oid::kBytea;
    default:
      return type_oid::kText;
  }
}

}  // namespace

Value NullOf(const ClientType& type) { return Value::Null({OidOfClientType(type)}); }

Result<ClientType> ReadClientType(FieldReader& reader) {
  HELIOS_TRY(const auto number, reader.Int<uint8_t>());
  ClientType type{static_cast<WireType>(number), Framing::kOneByte};
  if (const auto fixed = FindFixedType(type.wire)) return *fixed;
  switch (type.wire) {
    case WireType::kBitN:
    case WireType::kIntN:
    case WireType::kFloatN:
    case WireType::kMoneyN:
    case WireType::kDateTimeN:
    case WireType::kGuid: {
      HELIOS_TRY(type.byte_count, reader.Int<uint8_t>());
      return type;
    }
    case WireType::kDecimalN:
    case WireType::kNumericN: {
      HELIOS_TRY(const std::string_view length_precision_scale, reader.Bytes(3));
      type.scale = static_cast<uint8_t>(length_precision_scale[2]);
      if (type.scale > kDecimalDigitsMax) return Malformed("the scale of a decimal is above 38");
      return type;
    }
    case WireType::kDate:
      return type;
    case WireType::kTime:
    case WireType::kDateTime2:
    case WireType::kDateTimeOffset: {
      HELIOS_TRY(type.scale, reader.Int<uint8_t>());
      if (type.scale > kTimeScaleMax) return Malformed("the scale of a time is above 7");
      return type;
    }
    case WireType::kChar:
    case WireType::kVarChar:
    case WireType::kText:
    case WireType::kNChar:
    case WireType::kNVarChar:
    case WireType::kNText:
    case WireType::kBinary:
    case WireType::kVarBinary:
    case WireType::kImage:
      return ReadStringType(reader, type.wire);
    case WireType::kXml: {
      HELIOS_TRY(const auto has_schema, reader.Int<uint8_t>());
      if (has_schema != 0) return UnsupportedType("collections of XML schemas");
      return ClientType{type.wire, Framing::kChunks};
    }
    case WireType::kVariant:
      return UnsupportedType("values of sql_variant");
    case WireType::kUserDefined:
      return UnsupportedType("values of CLR types");
    case WireType::kTable:
      return UnsupportedType("table-valued parameters");
    default:
      return Malformed(fmt::format("the type 0x{:02x} is unknown", number));
  }
}

Result<Value> ReadClientValue(FieldReader& reader, const ClientType& type, ValuePlace place) {
  if (type.framing == Framing::kChunks) {
    std::string bytes;
    HELIOS_TRY(const bool has_value, ReadChunks(reader, &bytes));
    if (!has_value) return NullOf(type);
    return ValueOfBytes(bytes, type);
  }
  HELIOS_TRY(const std::optional<size_t> length, ReadValueLength(reader, type, place));
  if (!length.has_value()) return NullOf(type);
  HELIOS_TRY(const std::string_view bytes, reader.Bytes(*length));
  return ValueOfBytes(bytes, type);
}

}  // namespace helios::protocol::tds
