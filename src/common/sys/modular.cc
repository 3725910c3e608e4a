#include "common/sys/modular.h"

#include <openssl/bn.h>
#include <openssl/err.h>

#include <algorithm>
#include <memory>

#include "common/base/check.h"

namespace helios::sys {

namespace {

using SecretNumber = std::unique_ptr<BIGNUM, decltype(&BN_clear_free)>;
using ModularOperation = int (*)(BIGNUM*, const BIGNUM*, const BIGNUM*, const BIGNUM*, BN_CTX*);

SecretNumber ReadSecretNumber(std::string_view bytes) {
  SecretNumber number(BN_bin2bn(reinterpret_cast<const unsigned char*>(bytes.data()),
                                static_cast<int>(bytes.size()), nullptr),
                      BN_clear_free);
  HELIOS_CHECK(number != nullptr);
  BN_set_flags(number.get(), BN_FLG_CONSTTIME);
  return number;
}

std::optional<std::string> ComputeModular(ModularOperation operation, std::string_view left,
                                          std::string_view right, std::string_view modulus) {
  constexpr size_t kNumberBytesMax = 2048;
  if (modulus.empty() || (modulus.back() & 1) == 0 ||
      std::max({left.size(), right.size(), modulus.size()}) > kNumberBytesMax) {
    return std::nullopt;
  }
  const std::unique_ptr<BN_CTX, decltype(&BN_CTX_free)> context(BN_CTX_new(), BN_CTX_free);
  HELIOS_CHECK(context != nullptr);
  const SecretNumber result = ReadSecretNumber("");
  if (operation(result.get(), ReadSecretNumber(left).get(), ReadSecretNumber(right).get(),
                ReadSecretNumber(modulus).get(), context.get()) != 1) {
    ERR_clear_error();
    return std::nullopt;
  }
  std::string bytes(modulus.size(), '\0');
  BN_bn2binpad(result.get(), reinterpret_cast<unsigned char*>(bytes.data()),
               static_cast<int>(bytes.size()));
  return bytes;
}

int DivideModular(BIGNUM* result, const BIGNUM* left, const BIGNUM* right, const BIGNUM* modulus,
                  BN_CTX* context) {
  if (BN_mod_inverse(result, right, modulus, context) == nullptr) return 0;
  return BN_mod_mul(result, left, result, modulus, context);
}

}  // namespace

std::optional<std::string> ModularPower(std::string_view base, std::string_view exponent,
                                        std::string_view modulus) {
  return ComputeModular(BN_mod_exp, base, exponent, modulus);
}

std::optional<std::string> ModularProduct(std::string_view left, std::string_view right,
                                          std::string_view modulus) {
  return ComputeModular(BN_mod_mul, left, right, modulus);
}

std::optional<std::string> ModularQuotient(std::string_view left, std::string_view right,
                                           std::string_view modulus) {
  return ComputeModular(DivideModular, left, right, modulus);
}

}  // namespace helios::sys
