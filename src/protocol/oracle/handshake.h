// The messages before a session. Each decoder begins behind the bytes that name its message, and
// leaves its errors in the reader.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>

#include "protocol/oracle/wire.h"

namespace helios::protocol::oracle {

// Drivers choose their features by this release: 19.
inline constexpr uint32_t kReleaseNumber = 19U << 24;

// Declines native encryption and checksums.
void AnswerNetworkServices(Reader& reader, std::string* out);
// Names the character sets and the server's capabilities.
void AnswerProtocol(Reader& reader, std::string* out);
// Agrees to the representations that the client lists.
ClientForm AnswerDataTypes(Reader& reader, std::string* out);

// Either of the two calls of a login.
struct LoginCall {
  std::string user;
  uint64_t mode = 0;
  std::map<std::string, std::string, std::less<>> pairs;

  // Empty: there is none.
  std::string_view Find(std::string_view key) const;
  // The bytes for which the digits of that value stand. Empty: they are no such digits.
  std::string FindHex(std::string_view key) const;
};
LoginCall DecodeLoginCall(Reader& reader, ClientForm form);

struct LoginPair {
  std::string_view key;
  std::string value;
  uint32_t flags = 0;
};
void AppendLoginPairs(std::span<const LoginPair> pairs, std::string* out);

// The value of TIME_ZONE in a client's first ALTER SESSION, as the setting TimeZone takes it.
// Empty: there is none.
std::string FindTimeZone(std::string_view statement);

}  // namespace helios::protocol::oracle
