#include "query/session/access/access_tokens.h"

#include <fmt/format.h>

#include <charconv>

#include "common/sys/crypto.h"
#include "common/sys/randomness.h"

namespace helios::compute {
namespace {

constexpr std::string_view kTokenPrefix = "hdb_";

}  // namespace

std::string NewTokenSecret(Oid role) {
  return fmt::format("{}{:x}_{}", kTokenPrefix, role, sys::HexEncode(sys::SecureRandomBytes(32)));
}

std::string HashOfToken(std::string_view secret) { return sys::HexEncode(sys::Sha256(secret)); }

bool MayLogIn(const catalog::Role& role, int64_t now_us) {
  return role.can_login && role.valid_until_us.value_or(INT64_MAX) >= now_us;
}

const catalog::Role* FindRoleOfToken(const catalog::Snapshot& snapshot, std::string_view secret,
                                     int64_t now_us) {
  if (!secret.starts_with(kTokenPrefix)) return nullptr;
  Oid oid = kInvalidOid;
  std::from_chars(secret.data() + kTokenPrefix.size(), secret.data() + secret.size(), oid, 16);
  const catalog::Role* role = snapshot.FindRole(oid);
  if (role == nullptr || !MayLogIn(*role, now_us)) return nullptr;
  const std::string hash = HashOfToken(secret);
  for (const catalog::AccessToken& token : role->tokens) {
    if (sys::ConstantTimeEqual(token.hash, hash) && token.expires_us.value_or(INT64_MAX) > now_us) {
      return role;
    }
  }
  return nullptr;
}

}  // namespace helios::compute
