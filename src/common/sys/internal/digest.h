#pragma once

#include <openssl/evp.h>

#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/bounded_work.h"

namespace helios::sys::internal {

// Hands long bytes over in pieces, so that the work can be ended between them (RunBounded). `take`
// returns false when it fails.
template <typename Take>
bool InPieces(std::string_view bytes, const Take& take) {
  constexpr size_t kPieceBytes = 1 << 20;
  while (!bytes.empty()) {
    const std::string_view piece = bytes.substr(0, kPieceBytes);
    if (!take(piece)) return false;
    CountSteps(2 * piece.size());
    bytes.remove_prefix(piece.size());
  }
  return true;
}

// The digest of all parts together. Nothing when OpenSSL does not offer the algorithm.
std::optional<std::string> DigestOf(const EVP_MD* algorithm,
                                    std::initializer_list<std::string_view> parts);

}  // namespace helios::sys::internal
