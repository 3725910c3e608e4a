#include "common/types/lsn.h"

#include <fmt/format.h>

#include <charconv>
#include <optional>

#include "common/base/codec.h"

namespace helios {
namespace {

// Up to 8 hexadecimal digits and nothing else.
std::optional<uint32_t> ParseHalf(std::string_view text) {
  constexpr size_t kDigitsMax = 8;
  uint32_t value = 0;
  if (text.empty() || text.size() > kDigitsMax) return std::nullopt;
  const char* const end = text.data() + text.size();
  const auto [rest, error] = std::from_chars(text.data(), end, value, 16);
  if (error != std::errc() || rest != end) return std::nullopt;
  return value;
}

}  // namespace

std::string EncodeLsn(uint64_t position) {
  std::string bytes;
  AppendBigEndian(&bytes, position);
  return bytes;
}

uint64_t DecodeLsn(std::string_view bytes) {
  return bytes.size() == kLsnBytes ? LoadBigEndian<uint64_t>(bytes.data()) : 0;
}

Result<uint64_t> ParseLsn(std::string_view text) {
  const size_t slash = text.find('/');
  if (slash != std::string_view::npos) {
    const std::optional<uint32_t> high = ParseHalf(text.substr(0, slash));
    const std::optional<uint32_t> low = ParseHalf(text.substr(slash + 1));
    if (high.has_value() && low.has_value()) return uint64_t{*high} << 32 | *low;
  }
  return Error(ErrorCode::kInvalidTextRepresentation)
      .Message("invalid input syntax for type pg_lsn: \"{}\"", text);
}

void FormatLsn(std::string_view bytes, std::string* out) {
  const uint64_t position = DecodeLsn(bytes);
  fmt::format_to(std::back_inserter(*out), "{:X}/{:X}", position >> 32, position & UINT32_MAX);
}

}  // namespace helios
