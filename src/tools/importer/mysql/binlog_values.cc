#include "tools/importer/mysql/binlog_values.h"

#include <fmt/format.h>
#include <mariadb/mysql.h>

#include <array>
#include <bit>
#include <chrono>

namespace helios::importer::mysql {

namespace {

Result<uint64_t> ReadBig(size_t byte_count, ByteReader* from) {
  HELIOS_TRY(const std::string_view bytes, from->Bytes(byte_count));
  uint64_t number = 0;
  for (const uint8_t byte : bytes) number = number << 8 | byte;
  return number;
}

Result<std::string> ReadInteger(size_t byte_count, bool is_unsigned, ByteReader* from) {
  HELIOS_TRY(const uint64_t bits, ReadLittle(byte_count, from));
  const size_t unused = 64 - 8 * byte_count;
  return is_unsigned ? std::to_string(bits)
                     : std::to_string(static_cast<int64_t>(bits << unused) >> unused);
}

// MySQL's latin1 is Windows' code page 1252.
std::string FromLatin1(std::string_view bytes) {
  constexpr std::u16string_view kOfWindows = u"€\x81‚ƒ„…†‡ˆ‰Š‹Œ\x8dŽ\x8f\x90‘’“”•–—˜™š›œ\x9džŸ";
  std::string text;
  for (const uint8_t byte : bytes) {
    const unsigned code = byte >= 0x80 && byte < 0xa0 ? kOfWindows[byte - 0x80] : byte;
    if (code >= 0x800) text += static_cast<char>(0xe0 | code >> 12);
    if (code >= 0x80) text += static_cast<char>((code >= 0x800 ? 0x80 : 0xc0) | (code >> 6 & 0x3f));
    text += static_cast<char>(code < 0x80 ? code : 0x80 | (code & 0x3f));
  }
  return text;
}

Result<std::string> ReadString(size_t length_bytes, const Column& column, ByteReader* from) {
  HELIOS_TRY(const uint64_t length, ReadLittle(length_bytes, from));
  HELIOS_TRY(const std::string_view bytes, from->Bytes(length));
  return column.charset == "latin1" ? FromLatin1(bytes) : std::string(bytes);
}

// CHAR, BINARY, ENUM and SET.
Result<std::string> ReadFixedString(LoggedType type, const Column& column, ByteReader* from) {
  if (type.first != MYSQL_TYPE_ENUM && type.first != MYSQL_TYPE_SET) {
    const size_t length = ((type.first & 0x30) ^ 0x30) << 4 | type.second;
    HELIOS_TRY(std::string text, ReadString(length > UINT8_MAX ? 2 : 1, column, from));
    if (column.kind == Column::Kind::kBytes) text.resize(length);
    return text;
  }
  HELIOS_TRY(const uint64_t number, ReadLittle(type.second, from));
  if (type.first == MYSQL_TYPE_ENUM) {
    if (number > column.labels.size()) return MalformedEvent();
    return number == 0 ? std::string() : column.labels[number - 1];
  }
  std::vector<std::string_view> members;
  for (size_t i = 0; i < std::min<size_t>(column.labels.size(), 64); ++i) {
    if ((number >> i & 1) != 0) members.push_back(column.labels[i]);
  }
  return fmt::format("{}", fmt::join(members, ","));
}

// One big-endian number, whose last bytes are the fraction: one for two digits.
Result<std::string> ReadTemporal(LoggedType type, ByteReader* from) {
  if (type.first > 6) return MalformedEvent();
  const size_t fraction_bytes = (type.first + 1) / 2;
  const size_t byte_count = fraction_bytes + (type.code == MYSQL_TYPE_TIME2        ? 3
                                              : type.code == MYSQL_TYPE_TIMESTAMP2 ? 4
                                                                                   : 5);
  HELIOS_TRY(uint64_t bits, ReadBig(byte_count, from));
  const uint64_t zero =
      type.code == MYSQL_TYPE_TIMESTAMP2 ? 0 : uint64_t{1} << (8 * byte_count - 1);
  const char* const sign = bits < zero ? "-" : "";
  bits = bits < zero ? zero - bits : bits - zero;
  const uint64_t whole = bits >> (8 * fraction_bytes);
  const std::string fraction =
      fraction_bytes == 0
          ? ""
          : fmt::format(".{:0{}}", bits - (whole << (8 * fraction_bytes)), 2 * fraction_bytes);
  if (type.code == MYSQL_TYPE_TIME2) return sign + ClockText(whole) + fraction;
  if (type.code == MYSQL_TYPE_DATETIME2 || bits == 0)
    return DateText(whole) + " " + ClockText(whole & 0x1ffff) + fraction;
  const std::chrono::year_month_day day(std::chrono::sys_days(std::chrono::days(whole / 86'400)));
  return fmt::format("{}-{:02}-{:02} {:02}:{:02}:{:02}{}", int{day.year()}, unsigned{day.month()},
                     unsigned{day.day()}, whole / 3600 % 24, whole / 60 % 60, whole % 60, fraction);
}

Result<std::string> ReadPlainValue(LoggedType type, size_t byte_count, ByteReader* from) {
  HELIOS_TRY(const uint64_t bits, type.code == MYSQL_TYPE_BIT ? ReadBig(byte_count, from)
                                                              : ReadLittle(byte_count, from));
  if (type.code == MYSQL_TYPE_FLOAT)
    return fmt::format("{}", double{std::bit_cast<float>(static_cast<uint32_t>(bits))});
  if (type.code == MYSQL_TYPE_DOUBLE) return fmt::format("{}", std::bit_cast<double>(bits));
  if (type.code == MYSQL_TYPE_DATE)
    return fmt::format("{:04}-{:02}-{:02}", bits >> 9, bits >> 5 & 15, bits & 31);
  return std::to_string(type.code == MYSQL_TYPE_YEAR && bits != 0 ? bits + 1900 : bits);
}

}  // namespace

Status MalformedEvent() { return Error(ErrorCode::kProtocolViolation).Message("malformed event"); }

Result<uint64_t> ReadLittle(size_t byte_count, ByteReader* from) {
  if (byte_count < 1 || byte_count > sizeof(uint64_t)) return MalformedEvent();
  HELIOS_TRY(const uint64_t reversed, ReadBig(byte_count, from));
  return ByteSwap(reversed) >> (64 - 8 * byte_count);
}

std::string DateText(uint64_t packed) {
  return fmt::format("{:04}-{:02}-{:02}", (packed >> 22) / 13, (packed >> 22) % 13,
                     packed >> 17 & 31);
}
std::string ClockText(uint64_t packed) {
  return fmt::format("{:02}:{:02}:{:02}", packed >> 12, packed >> 6 & 63, packed & 63);
}

// Groups of nine digits from the point outwards. The first bit is turned, and of a negative number
// all are.
Result<std::string> ReadDecimal(int precision, int scale, ByteReader* from) {
  static constexpr std::array<size_t, 10> kBytesOfDigits = {0, 1, 1, 2, 2, 3, 3, 4, 4, 4};
  if (precision < 1 || scale > precision || from->empty()) return MalformedEvent();
  const bool is_negative = (from->rest()[0] & 0x80) == 0;
  std::string digits;
  for (int left = precision; left > 0;) {
    const int count = left > scale ? (left - scale - 1) % 9 + 1 : std::min(left, 9);
    const size_t bit_count = 8 * kBytesOfDigits[count];
    HELIOS_TRY(uint64_t group, ReadBig(kBytesOfDigits[count], from));
    if (digits.empty()) group ^= uint64_t{1} << bit_count >> 1;
    if (is_negative) group ^= (uint64_t{1} << bit_count) - 1;
    digits += fmt::format("{:0{}}", group, count);
    left -= count;
  }
  digits.insert(0, "0");
  digits.erase(0, std::min(digits.find_first_not_of('0'), digits.size() - scale - 1));
  if (scale > 0) digits.insert(digits.size() - scale, ".");
  return is_negative ? "-" + digits : digits;
}

Result<LoggedType> ReadLoggedType(uint8_t code, ByteReader* metadata) {
  size_t byte_count = 1;
  switch (code) {
    case MYSQL_TYPE_TINY:
    case MYSQL_TYPE_SHORT:
    case MYSQL_TYPE_INT24:
    case MYSQL_TYPE_LONG:
    case MYSQL_TYPE_LONGLONG:
    case MYSQL_TYPE_DATE:
    case MYSQL_TYPE_YEAR:
      return LoggedType{code};
    case MYSQL_TYPE_VARCHAR:
    case MYSQL_TYPE_STRING:
    case MYSQL_TYPE_BIT:
    case MYSQL_TYPE_NEWDECIMAL:
      byte_count = 2;
      break;
    case MYSQL_TYPE_FLOAT:
    case MYSQL_TYPE_DOUBLE:
    case MYSQL_TYPE_BLOB:
    case MYSQL_TYPE_JSON:
    case MYSQL_TYPE_GEOMETRY:
    case MYSQL_TYPE_TIME2:
    case MYSQL_TYPE_DATETIME2:
    case MYSQL_TYPE_TIMESTAMP2:
      break;
    default:
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("a column has the type number {}, which is not supported", code)
          .Hint("ALTER TABLE ... FORCE rewrites times of an old format.");
  }
  HELIOS_TRY(const uint64_t bytes, ReadLittle(byte_count, metadata));
  return LoggedType{code, static_cast<uint8_t>(bytes), static_cast<uint8_t>(bytes >> 8)};
}

Result<std::string> ReadLoggedValue(LoggedType type, const Column& column, ByteReader* from) {
  switch (type.code) {
    case MYSQL_TYPE_TINY:
      return ReadInteger(1, column.is_unsigned, from);
    case MYSQL_TYPE_SHORT:
      return ReadInteger(2, column.is_unsigned, from);
    case MYSQL_TYPE_INT24:
      return ReadInteger(3, column.is_unsigned, from);
    case MYSQL_TYPE_LONG:
      return ReadInteger(4, column.is_unsigned, from);
    case MYSQL_TYPE_LONGLONG:
      return ReadInteger(8, column.is_unsigned, from);
    case MYSQL_TYPE_YEAR:
      return ReadPlainValue(type, 1, from);
    case MYSQL_TYPE_DATE:
      return ReadPlainValue(type, 3, from);
    case MYSQL_TYPE_FLOAT:
    case MYSQL_TYPE_DOUBLE:
      return ReadPlainValue(type, type.first, from);
    case MYSQL_TYPE_BIT:
      return ReadPlainValue(type, type.second + (type.first > 0 ? 1 : 0), from);
    case MYSQL_TYPE_NEWDECIMAL:
      return ReadDecimal(type.first, type.second, from);
    case MYSQL_TYPE_VARCHAR:
      return ReadString(type.second > 0 ? 2 : 1, column, from);
    case MYSQL_TYPE_STRING:
      return ReadFixedString(type, column, from);
    case MYSQL_TYPE_BLOB:
    case MYSQL_TYPE_GEOMETRY:
      return ReadString(type.first, column, from);
    case MYSQL_TYPE_JSON: {
      HELIOS_TRY(const std::string document, ReadString(type.first, {}, from));
      return JsonText(document);
    }
    default:
      return ReadTemporal(type, from);
  }
}

}  // namespace helios::importer::mysql
