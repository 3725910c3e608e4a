// MySQL's functions of texts: parts, padding, codes and digests. Positions count characters from 1,
// and negative ones from the end.

#include "common/base/ascii.h"
#include "common/expr/kernel/families.h"
#include "common/sys/named_crypto.h"
#include "common/sys/randomness.h"
#include "common/types/bytea.h"
#include "common/types/json/json.h"
#include "common/types/net.h"
#include "common/types/text.h"
#include "common/types/uuid.h"
#include "dialect/mysql/functions/kernels/families.h"

namespace helios::expr {
namespace {

constexpr size_t kTextBytesMax = 64 << 20;  // As @@max_allowed_packet says.

int64_t Length(std::string_view text) { return static_cast<int64_t>(Utf8Length(text)); }

// `count` characters from character `from` (from 1), as far as there are so many.
std::string_view Part(std::string_view text, int64_t from, int64_t count) {
  if (count <= 0) return {};
  text.remove_prefix(Utf8Offset(text, static_cast<size_t>(from - 1)));
  return text.substr(0, Utf8Offset(text, static_cast<size_t>(count)));
}

std::string_view Substring(std::string_view text, int64_t from, int64_t count) {
  if (from < 0) from += Length(text) + 1;
  if (from <= 0) return {};
  return Part(text, from, count);
}
std::string_view SubstringToEnd(std::string_view text, int64_t from) {
  return Substring(text, from, static_cast<int64_t>(text.size()));
}
std::string_view Left(std::string_view text, int64_t count) { return Part(text, 1, count); }
std::string_view Right(std::string_view text, int64_t count) {
  const int64_t length = Length(text);
  if (count <= 0) return {};
  return count >= length ? text : Part(text, length - count + 1, count);
}

// The same of binary strings.
std::string_view BytesPart(std::string_view bytes, int64_t from, int64_t count) {
  const auto length = static_cast<int64_t>(bytes.size());
  if (from < 0) from += length + 1;
  if (from <= 0 || from > length || count <= 0) return {};
  return bytes.substr(static_cast<size_t>(from - 1), static_cast<size_t>(count));
}
std::string_view BytesToEnd(std::string_view bytes, int64_t from) {
  return BytesPart(bytes, from, INT64_MAX);
}
std::string_view LeftBytes(std::string_view bytes, int64_t count) {
  return BytesPart(bytes, 1, count);
}
std::string_view RightBytes(std::string_view bytes, int64_t count) {
  const auto length = static_cast<int64_t>(bytes.size());
  return BytesToEnd(bytes, -std::clamp<int64_t>(count, 0, length));
}
std::string ReverseBytes(std::string_view bytes) { return {bytes.rbegin(), bytes.rend()}; }
int64_t BitLength(std::string_view bytes) { return static_cast<int64_t>(bytes.size()) * 8; }

// Everything before, or with a negative count behind, so many occurrences of the delimiter.
std::string_view SubstringIndex(std::string_view text, std::string_view delimiter, int64_t count) {
  if (delimiter.empty() || count == 0) return {};
  StepCounter steps;
  if (count > 0) {
    size_t at = 0;
    while (true) {
      steps.Add(text.size());
      const size_t found = text.find(delimiter, at);
      if (found == std::string_view::npos) return text;
      if (--count == 0) return text.substr(0, found);
      at = found + delimiter.size();
    }
  }
  size_t end = text.size();
  while (true) {
    steps.Add(text.size());
    if (end < delimiter.size()) return text;
    const size_t found = text.rfind(delimiter, end - delimiter.size());
    if (found == std::string_view::npos) return text;
    if (++count == 0) return text.substr(found + delimiter.size());
    end = found;
  }
}

// INSERT('Quadratic', 3, 4, 'What')
std::string Insert(std::string_view text, int64_t from, int64_t count, std::string_view with) {
  const int64_t length = Length(text);
  if (from < 1 || from > length) return std::string(text);
  std::string out(Part(text, 1, from - 1));
  out += with;
  if (count >= 0 && count <= length - from) out += Part(text, from + count, length);
  return out;
}

// --- blanks and repetitions

template <bool kLeft, bool kRight>
std::string_view Trim(std::string_view text, std::string_view part) {
  if (part.empty()) return text;
  StepCounter steps;
  while (kLeft && text.starts_with(part)) {
    steps.Add(part.size());
    text.remove_prefix(part.size());
  }
  while (kRight && text.ends_with(part)) {
    steps.Add(part.size());
    text.remove_suffix(part.size());
  }
  return text;
}

template <bool kLeft>
std::string_view TrimBlanks(std::string_view text) {
  return Trim<kLeft, !kLeft>(text, " ");
}

Result<std::string> Repeat(std::string_view text, int64_t count) {
  std::string out;
  if (count <= 0 || text.empty()) return out;
  if (static_cast<size_t>(count) > kTextBytesMax / text.size()) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("the result is larger than max_allowed_packet ({})", kTextBytesMax);
  }
  out.reserve(text.size() * static_cast<size_t>(count));
  for (int64_t i = 0; i < count; ++i) out += text;
  CountSteps(out.size());
  return out;
}
Result<std::string> Space(int64_t count) { return Repeat(" ", count); }

// The characters that are missing, or nothing where there is nothing to fill with.
template <bool kLeft>
Result<std::optional<std::string>> Pad(std::string_view text, int64_t length,
                                       std::string_view fill) {
  if (length < 0) return std::optional<std::string>();
  const int64_t missing = length - Length(text);
  if (missing <= 0) return std::optional<std::string>(Left(text, length));
  if (fill.empty()) return std::optional<std::string>("");
  const int64_t fill_length = Length(fill);
  HELIOS_TRY(std::string padding, Repeat(fill, missing / fill_length));
  padding += Left(fill, missing % fill_length);
  if (kLeft) return std::optional<std::string>(padding.append(text));
  return std::optional<std::string>(std::string(text).append(padding));
}

Result<std::optional<std::string>> ZeroFilled(std::string_view digits, int64_t width) {
  return Pad<true>(digits, std::max(width, Length(digits)), "0");
}

// --- codes of characters

int64_t Ascii(std::string_view text) { return text.empty() ? 0 : static_cast<uint8_t>(text[0]); }

// The bytes of the first character as one number.
int64_t Ord(std::string_view text) {
  int64_t code = 0;
  for (const char c :
       text.substr(0, text.empty() ? 0 : Utf8CharBytes(static_cast<uint8_t>(text[0])))) {
    code = code << 8 | static_cast<uint8_t>(c);
  }
  return code;
}

std::string Hex(std::string_view bytes) {
  constexpr std::string_view kDigits = "0123456789ABCDEF";
  std::string hex;
  hex.reserve(bytes.size() * 2);
  for (const char c : bytes) {
    hex.push_back(kDigits[static_cast<uint8_t>(c) >> 4]);
    hex.push_back(kDigits[static_cast<uint8_t>(c) & 15]);
  }
  return hex;
}

int DigitOf(char c) {
  const char lower = AsciiLower(c);
  if (c >= '0' && c <= '9') return c - '0';
  return lower >= 'a' && lower <= 'f' ? lower - 'a' + 10 : -1;
}

std::optional<std::string> Unhex(std::string_view hex) {
  std::string bytes;
  bytes.reserve(hex.size() / 2 + 1);
  size_t at = hex.size() % 2;
  if (at == 1) {
    if (DigitOf(hex[0]) < 0) return std::nullopt;
    bytes.push_back(static_cast<char>(DigitOf(hex[0])));
  }
  for (; at < hex.size(); at += 2) {
    const int high = DigitOf(hex[at]), low = DigitOf(hex[at + 1]);
    if (high < 0 || low < 0) return std::nullopt;
    bytes.push_back(static_cast<char>(high * 16 + low));
  }
  return bytes;
}

// What text a client would read from the bytes.
Result<std::string_view> BytesToText(std::string_view bytes) {
  HELIOS_TRY(ValidateUtf8WithZeros(bytes));
  return bytes;
}

// BINARY(n) is as long as that.
std::string FitBytes(std::string_view bytes, int32_t length) {
  std::string out(bytes.substr(0, static_cast<size_t>(std::max(length, 0))));
  out.resize(static_cast<size_t>(std::max(length, 0)), '\0');
  return out;
}

// As a literal that reads back.
std::string Quote(const ArgumentRow& row) {
  if (row.IsNull(0)) return "NULL";
  std::string out = "'";
  for (const char c : row.Text(0)) {
    if (c == '\'' || c == '\\') out += '\\';
    if (c == '\0') {
      out += "\\0";
    } else if (c == '\x1a') {
      out += "\\Z";
    } else {
      out += c;
    }
  }
  return out + "'";
}

std::string ToBase64(std::string_view bytes) {
  std::string text;
  EncodeBase64(bytes, &text);
  if (text.ends_with('\n')) text.pop_back();
  return text;
}
std::optional<std::string> FromBase64(std::string_view text) {
  Result<std::string> bytes = DecodeBase64(text);
  if (!bytes.ok()) return std::nullopt;
  return std::move(*bytes);
}

// --- digests and ciphers

// AES-128 in the mode ECB, MySQL's default. A longer key is folded into 16 bytes.
template <auto kCipher>
std::optional<std::string> Aes(std::string_view bytes, std::string_view key) {
  std::string folded(16, '\0');
  for (size_t i = 0; i < key.size(); ++i) folded[i % folded.size()] ^= key[i];
  return kCipher({.cipher = "aes-ecb", .key = folded, .iv = ""}, bytes);
}

Result<std::string> RandomBytes(int64_t count) {
  constexpr int64_t kCountMax = 1024;
  if (count < 1 || count > kCountMax) return OutOfRange("length");
  return sys::SecureRandomBytes(static_cast<size_t>(count));
}

std::string LowerHex(std::string_view bytes) { return AsciiLower(Hex(bytes)); }

std::string Sha1(std::string_view bytes) { return LowerHex(*sys::Digest("sha1", bytes)); }

std::optional<std::string> Sha2(std::string_view bytes, int64_t bits) {
  if (bits == 0) bits = 256;
  if (bits != 224 && bits != 256 && bits != 384 && bits != 512) return std::nullopt;
  return LowerHex(*sys::Digest(fmt::format("sha{}", bits), bytes));
}

int64_t Crc32(std::string_view bytes) {
  constexpr uint32_t kPolynomial = 0xedb88320;
  uint32_t crc = ~0u;
  for (const char c : bytes) {
    crc ^= static_cast<uint8_t>(c);
    for (int bit = 0; bit < 8; ++bit) crc = crc >> 1 ^ (crc & 1 ? kPolynomial : 0);
  }
  crc = ~crc;
  return int64_t{crc};
}

// --- UUIDs

// The times of version 1 in an order in which new values follow old ones.
std::string Swap(const std::string& bytes, bool back) {
  const auto part = [&](size_t from, size_t count) { return bytes.substr(from, count); };
  return back ? part(4, 4) + part(2, 2) + part(0, 2) + part(8, 8)
              : part(6, 2) + part(4, 2) + part(0, 4) + part(8, 8);
}

Result<std::string> UuidToBin(std::string_view text, int64_t is_swapped) {
  HELIOS_TRY(const Uuid uuid, ParseUuid(text));
  const std::string bytes(reinterpret_cast<const char*>(uuid.bytes), sizeof(uuid.bytes));
  return is_swapped != 0 ? Swap(bytes, /*back=*/false) : bytes;
}
Result<std::string> PlainUuidToBin(std::string_view text) { return UuidToBin(text, 0); }

Result<std::string> BinToUuid(std::string_view bytes, int64_t is_swapped) {
  Uuid uuid;
  if (bytes.size() != sizeof(uuid.bytes)) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("Incorrect string value: '{}' for function bin_to_uuid", Hex(bytes));
  }
  const std::string own =
      is_swapped != 0 ? Swap(std::string(bytes), /*back=*/true) : std::string(bytes);
  std::copy(own.begin(), own.end(), uuid.bytes);
  std::string text;
  FormatUuid(uuid, &text);
  return text;
}
Result<std::string> PlainBinToUuid(std::string_view bytes) { return BinToUuid(bytes, 0); }
bool IsUuid(std::string_view text) { return ParseUuid(text).ok(); }

bool IsJson(std::string_view text) { return ValidateJson(text).ok(); }

// --- addresses

std::optional<int64_t> InetAton(std::string_view text) {
  int64_t address = 0, part = 0;
  int parts = 0;
  bool has_digit = false;
  for (const char c : text) {
    if (c >= '0' && c <= '9') {
      part = part * 10 + (c - '0');
      has_digit = true;
      if (part > 255) return std::nullopt;
    } else if (c == '.' && has_digit && parts < 3) {
      address = address << 8 | part;
      part = 0;
      ++parts;
      has_digit = false;
    } else {
      return std::nullopt;
    }
  }
  if (!has_digit) return std::nullopt;
  // 127.1 is 127.0.0.1.
  return address << 8 * (4 - parts) | part;
}

std::optional<std::string> InetNtoa(int64_t address) {
  if (address < 0 || address > UINT32_MAX) return std::nullopt;
  return fmt::format("{}.{}.{}.{}", address >> 24, address >> 16 & 255, address >> 8 & 255,
                     address & 255);
}

constexpr size_t kV4Bytes = 4, kV6Bytes = 16;

std::optional<std::string> Inet6Aton(std::string_view text) {
  const bool is_v4 = text.find(':') == std::string_view::npos;
  if (text.find_first_of("/ ") != std::string_view::npos) return std::nullopt;
  if (is_v4 && (std::ranges::count(text, '.') != 3 || text.ends_with('.'))) return std::nullopt;
  const Result<NetAddress> address = ParseNetAddress(text, /*is_cidr=*/false);
  if (!address.ok()) return std::nullopt;
  return std::string(address->bytes, address->bytes + (address->is_v6 ? kV6Bytes : kV4Bytes));
}
std::optional<std::string> Inet6Ntoa(std::string_view bytes) {
  if (bytes.size() != kV4Bytes && bytes.size() != kV6Bytes) return std::nullopt;
  NetAddress address{.is_v6 = bytes.size() == kV6Bytes,
                     .prefix_bits = static_cast<uint8_t>(bytes.size() * 8)};
  std::ranges::copy(bytes, address.bytes);
  std::string text;
  FormatNetAddress(address, /*is_cidr=*/false, &text);
  return text;
}
template <size_t kBytes>
bool IsAddress(std::string_view text) {
  return Inet6Aton(text).value_or("").size() == kBytes;
}
// An IPv4 address behind ten zero bytes and two of this value.
template <char kFill>
bool HoldsV4(std::string_view bytes) {
  return bytes.size() == kV6Bytes && bytes.starts_with(std::string(10, '\0').append(2, kFill));
}

constexpr KernelEntry kEntries[] = {
    {"mysql_bytes_to_end", Map<BytesToEnd>},
    {"mysql_bytes_part", Map<BytesPart>},
    {"mysql_left_bytes", Map<LeftBytes>},
    {"mysql_right_bytes", Map<RightBytes>},
    {"mysql_reverse_bytes", Map<ReverseBytes>},
    {"mysql_bit_length", Map<BitLength>},
    {"mysql_ltrim_blanks", Map<TrimBlanks<true>>},
    {"mysql_rtrim_blanks", Map<TrimBlanks<false>>},
    {"mysql_to_base64", Map<ToBase64>},
    {"mysql_from_base64", Map<FromBase64>},
    {"mysql_aes_encrypt", Map<Aes<sys::Encrypt>>},
    {"mysql_aes_decrypt", Map<Aes<sys::Decrypt>>},
    {"mysql_random_bytes", Map<RandomBytes>},
    {"mysql_inet6_aton", Map<Inet6Aton>},
    {"mysql_inet6_ntoa", Map<Inet6Ntoa>},
    {"mysql_is_ipv4", Map<IsAddress<kV4Bytes>>},
    {"mysql_is_ipv6", Map<IsAddress<kV6Bytes>>},
    {"mysql_is_ipv4_compat", Map<HoldsV4<'\0'>>},
    {"mysql_is_ipv4_mapped", Map<HoldsV4<'\xff'>>},
    {"mysql_substr", Map<SubstringToEnd>},
    {"mysql_substr_count", Map<Substring>},
    {"mysql_left", Map<Left>},
    {"mysql_right", Map<Right>},
    {"mysql_substring_index", Map<SubstringIndex>},
    {"mysql_insert", Map<Insert>},
    {"mysql_trim", Map<Trim<true, true>>},
    {"mysql_ltrim", Map<Trim<true, false>>},
    {"mysql_rtrim", Map<Trim<false, true>>},
    {"mysql_repeat", Map<Repeat>},
    {"mysql_space", Map<Space>},
    {"mysql_lpad", Map<Pad<true>>},
    {"mysql_rpad", Map<Pad<false>>},
    {"mysql_zero_filled", Map<ZeroFilled>},
    {"mysql_ascii", Map<Ascii>},
    {"mysql_ord", Map<Ord>},
    {"mysql_hex", Map<Hex>},
    {"mysql_unhex", Map<Unhex>},
    {"mysql_bytes_text", Map<BytesToText>},
    {"mysql_fit_bytes", Map<FitBytes>},
    {"mysql_quote", MapRow<Quote>},
    {"mysql_sha1", Map<Sha1>},
    {"mysql_sha2", Map<Sha2>},
    {"mysql_crc32", Map<Crc32>},
    {"mysql_uuid_to_bin", Map<PlainUuidToBin>},
    {"mysql_uuid_to_bin_swap", Map<UuidToBin>},
    {"mysql_bin_to_uuid", Map<PlainBinToUuid>},
    {"mysql_bin_to_uuid_swap", Map<BinToUuid>},
    {"mysql_is_uuid", Map<IsUuid>},
    {"mysql_is_json", Map<IsJson>},
    {"mysql_inet_aton", Map<InetAton>},
    {"mysql_inet_ntoa", Map<InetNtoa>},
};

}  // namespace

std::span<const KernelEntry> MySqlTextKernels() { return kEntries; }

}  // namespace helios::expr
