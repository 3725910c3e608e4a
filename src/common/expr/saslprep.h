#pragma once

#include <string>
#include <string_view>

namespace helios::expr {

// A password as both ends of SCRAM use it: prepared by SASLprep (RFC 4013), so that the ways to
// type one character ("é" in one piece or in two) are the same password. Where SASLprep prohibits
// the result, or the bytes are no UTF-8, they stay as they are, as PostgreSQL and libpq have it.
std::string PreparePassword(std::string_view password);

}  // namespace helios::expr
