#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace helios::sys {

// Arithmetic for RSA and ElGamal. Numbers are big-endian bytes, and a result is as long as the
// modulus. There is none if that is even, or has more than 16,384 bits.
//
// Thread safety: all calls, from any thread.

// The time does not depend on the bits of the exponent.
std::optional<std::string> ModularPower(std::string_view base, std::string_view exponent,
                                        std::string_view modulus);
std::optional<std::string> ModularProduct(std::string_view left, std::string_view right,
                                          std::string_view modulus);
std::optional<std::string> ModularQuotient(std::string_view left, std::string_view right,
                                           std::string_view modulus);

}  // namespace helios::sys
