#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/sys/o5logon.h"
#include "query/session/session.h"

namespace helios::compute {

// The stored form of a password: "SCRAM-SHA-256$4096:salt$stored:server", as PostgreSQL writes it
// (RFC 5803), with a fresh random salt. The password goes through SASLprep first, as clients do it.
// `with_native_key`: with " *" and 40 digits behind it, as MySQL shows ScramVerifier::native_key.
// Last come " O:" and 96 digits, the salt and the key of Oracle's login.
std::string MakeScramVerifier(std::string_view password, bool with_native_key = false);
// The parts of a stored form; none when it is no such text.
std::optional<ScramVerifier> ParseScramVerifier(std::string_view text);
// None: the stored form lacks it.
std::optional<sys::O5logonVerifier> ParseOracleVerifier(std::string_view text);
// The stored form as SQL shows it. PostgreSQL would take a longer one for the password itself.
std::string_view WithoutOracleVerifier(std::string_view text);

}  // namespace helios::compute
