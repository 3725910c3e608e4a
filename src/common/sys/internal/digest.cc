#include "common/sys/internal/digest.h"

#include <algorithm>
#include <memory>

namespace helios::sys::internal {

std::optional<std::string> DigestOf(const EVP_MD* algorithm,
                                    std::initializer_list<std::string_view> parts) {
  const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context(EVP_MD_CTX_new(),
                                                                        EVP_MD_CTX_free);
  if (EVP_DigestInit_ex(context.get(), algorithm, nullptr) != 1) return std::nullopt;
  const bool has_taken_all = std::ranges::all_of(parts, [&](std::string_view part) {
    return InPieces(part, [&](std::string_view piece) {
      return EVP_DigestUpdate(context.get(), piece.data(), piece.size()) == 1;
    });
  });
  unsigned char digest[EVP_MAX_MD_SIZE];
  unsigned int length = 0;
  if (!has_taken_all || EVP_DigestFinal_ex(context.get(), digest, &length) != 1) {
    return std::nullopt;
  }
  return std::string(reinterpret_cast<const char*>(digest), length);
}

}  // namespace helios::sys::internal
