// Secrets that stand for a role where clients have no room for a name and a password.
#pragma once

#include <string>
#include <string_view>

#include "common/catalog/objects.h"
#include "common/catalog/snapshot.h"

namespace helios::compute {

// "hdb_", the role's OID, "_" and 256 random bits, both hexadecimal.
std::string NewTokenSecret(Oid role);
// For catalog::AccessToken::hash.
std::string HashOfToken(std::string_view secret);

// Whether the role may log in at this time, a timestamptz.
bool MayLogIn(const catalog::Role& role, int64_t now_us);
// The role with this token, if it may log in with it at this time; else null.
const catalog::Role* FindRoleOfToken(const catalog::Snapshot& snapshot, std::string_view secret,
                                     int64_t now_us);

}  // namespace helios::compute
