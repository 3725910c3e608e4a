// The numbers of types and tokens, and the units in which TDS counts time.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace helios::protocol::tds {

// Those that end in N have a length before each value, which is 0 for NULL.
enum class WireType : uint8_t {
  kNull = 0x1f,
  kImage = 0x22,
  kText = 0x23,
  kGuid = 0x24,
  kIntN = 0x26,
  kDate = 0x28,
  kTime = 0x29,
  kDateTime2 = 0x2a,
  kDateTimeOffset = 0x2b,
  kInt1 = 0x30,
  kBit = 0x32,
  kInt2 = 0x34,
  kInt4 = 0x38,
  kDateTime4 = 0x3a,
  kFloat4 = 0x3b,
  kMoney = 0x3c,
  kDateTime = 0x3d,
  kFloat8 = 0x3e,
  kVariant = 0x62,
  kNText = 0x63,
  kBitN = 0x68,
  kDecimalN = 0x6a,
  kNumericN = 0x6c,
  kFloatN = 0x6d,
  kMoneyN = 0x6e,
  kDateTimeN = 0x6f,
  kMoney4 = 0x7a,
  kInt8 = 0x7f,
  kVarBinary = 0xa5,
  kVarChar = 0xa7,
  kBinary = 0xad,
  kChar = 0xaf,
  kNVarChar = 0xe7,
  kNChar = 0xef,
  kUserDefined = 0xf0,
  kXml = 0xf1,
  kTable = 0xf3,
};

enum class Token : uint8_t {
  kReturnStatus = 0x79,
  kColumns = 0x81,
  kColumnInfo = 0xa5,
  kError = 0xaa,
  kInfo = 0xab,
  kReturnValue = 0xac,
  kLoginAck = 0xad,
  kRow = 0xd1,
  kRowWithNullBits = 0xd2,
  kChange = 0xe3,
  kDone = 0xfd,
  kDoneProcedure = 0xfe,
  kDoneInProcedure = 0xff,
};

// In the place of a length of two bytes: a NULL, or in a type, that its values come in chunks.
inline constexpr uint16_t kNoLength = 0xffff;
inline constexpr uint64_t kNullChunks = UINT64_MAX, kUnknownChunkBytes = UINT64_MAX - 1;

// Latin, without case, in the code page 1252: how clients encode parameters of the type varchar.
inline constexpr std::string_view kCollation("\x09\x04\xd0\x00\x34", 5);

inline constexpr int kDecimalDigitsMax = 38, kMoneyScale = 4, kTimeScaleMax = 7;
inline constexpr int64_t kDayMicros = int64_t{86'400} * 1'000'000, kMinuteMicros = 60'000'000;
// Dates count from 0001-01-01, datetime from 1900-01-01, and the engine from 2000-01-01.
inline constexpr int64_t kDaysFromYear1 = 730'119, kDaysFrom1900 = 36'524;
inline constexpr int64_t kLastDay = 3'652'058;               // 9999-12-31, from year 1.
inline constexpr int64_t kFirstDateTimeDay = -53'690;        // 1753-01-01, from 1900.
inline constexpr int64_t kDayTicks = int64_t{86'400} * 300;  // Of datetime.

// Of a time with so many digits behind the seconds.
constexpr size_t TimeBytes(int scale) { return scale <= 2 ? 3 : (scale <= 4 ? 4 : 5); }

inline constexpr auto kPowersOfTen = [] {
  std::array<__int128, kDecimalDigitsMax + 1> powers = {1};
  for (size_t i = 1; i < powers.size(); ++i) powers[i] = 10 * powers[i - 1];
  return powers;
}();
// Requires: 0 <= exponent <= kDecimalDigitsMax.
constexpr __int128 PowerOfTen(int exponent) { return kPowersOfTen[static_cast<size_t>(exponent)]; }

// Where each byte of a uniqueidentifier is in the written order, and the reverse of that.
inline constexpr uint8_t kGuidOrder[16] = {3, 2, 1, 0, 5, 4, 7, 6, 8, 9, 10, 11, 12, 13, 14, 15};

}  // namespace helios::protocol::tds
