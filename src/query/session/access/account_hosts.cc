#include "query/session/access/account_hosts.h"

#include <fnmatch.h>

#include <algorithm>
#include <charconv>
#include <optional>

#include "common/sys/net.h"

namespace helios::compute {

namespace {

std::optional<uint32_t> ReadAddressPart(std::string_view text, uint32_t most) {
  uint32_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc() && end == text.data() + text.size() && number <= most
             ? std::optional(number)
             : std::nullopt;
}

std::optional<uint32_t> ReadIpv4(std::string_view text) {
  if (std::ranges::count(text, '.') != 3) return std::nullopt;
  uint32_t address = 0;
  for (int i = 0; i < 4; ++i) {
    const std::optional<uint32_t> part = ReadAddressPart(text.substr(0, text.find('.')), UINT8_MAX);
    if (!part.has_value()) return std::nullopt;
    address = address << 8 | *part;
    text.remove_prefix(text.find('.') + 1);
  }
  return address;
}

// Its address and its mask.
std::optional<std::pair<uint32_t, uint32_t>> ReadNetwork(std::string_view text) {
  const size_t slash = text.find('/');
  if (slash == std::string_view::npos) return std::nullopt;
  const std::optional<uint32_t> address = ReadIpv4(text.substr(0, slash));
  std::optional<uint32_t> mask = ReadIpv4(text.substr(slash + 1));
  if (const auto bits = ReadAddressPart(text.substr(slash + 1), 32))
    mask = static_cast<uint32_t>(UINT64_MAX << (32 - *bits));
  if (!address.has_value() || !mask.has_value()) return std::nullopt;
  return std::pair(*address, *mask);
}

}  // namespace

std::string HostOfAccount(const catalog::Role& role) {
  const auto host = role.settings.find("mysql.host");
  return host == role.settings.end() ? "%" : host->second;
}

bool IsAccountHost(std::string_view pattern) {
  const char* const signs = pattern.contains(':') ? "0123456789abcdef:%_" : "0123456789.%_";
  return pattern == "localhost" || ReadNetwork(pattern).has_value() ||
         (!pattern.empty() && pattern.find_first_not_of(signs) == std::string_view::npos);
}

bool MatchesAccountHost(const std::string& pattern, std::string client) {
  if (client.empty()) client = "127.0.0.1";
  if (pattern == "localhost") return sys::IsLoopbackHost(client);
  if (client.starts_with("::ffff:") && client.contains('.')) client.erase(0, client.rfind(':') + 1);
  if (const auto network = ReadNetwork(pattern)) {
    const std::optional<uint32_t> address = ReadIpv4(client);
    return address.has_value() && (*address & network->second) == network->first;
  }
  std::string glob = pattern;
  std::ranges::replace(glob, '%', '*');
  std::ranges::replace(glob, '_', '?');
  return fnmatch(glob.c_str(), client.c_str(), 0) == 0;
}

}  // namespace helios::compute
