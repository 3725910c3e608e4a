#include "common/sys/des_exchange.h"

#include <openssl/bn.h>
#include <openssl/err.h>
#include <openssl/evp.h>

#include <memory>

#include "common/base/check.h"
#include "common/sys/randomness.h"

namespace helios::sys {
namespace {

constexpr int kExchangeBytes = 32;
// The key and the first vector are the middle bytes of the shared number and of the server's token.
constexpr size_t kDesAt = 12, kDesBytes = 8;
constexpr char kExchangePrime[] =
    "C62112D73EE613F0947AB31F0F6846A1BFF5B3A4CA0D60BC1E4C7A0D8C16B3E3";
constexpr char kExchangeBase[] = "4690FA1F7B9E1D4442C86C9114603FDECF071EDCEC5F626E21E256AED9EA34E4";

using BigNumber = std::unique_ptr<BIGNUM, decltype(&BN_clear_free)>;

const unsigned char* DesInput(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

BigNumber BigOfBytes(std::string_view bytes) {
  BigNumber number(BN_bin2bn(DesInput(bytes), static_cast<int>(bytes.size()), nullptr),
                   BN_clear_free);
  HELIOS_CHECK(number != nullptr);
  return number;
}

BigNumber BigOfHex(const char* digits) {
  BIGNUM* number = nullptr;
  HELIOS_CHECK(BN_hex2bn(&number, digits) > 0);
  return {number, BN_clear_free};
}

std::string PowerInGroup(const BigNumber& base, const BigNumber& exponent, const BigNumber& prime) {
  const std::unique_ptr<BN_CTX, decltype(&BN_CTX_free)> context(BN_CTX_new(), BN_CTX_free);
  const BigNumber power = BigOfBytes("");
  HELIOS_CHECK(BN_mod_exp(power.get(), base.get(), exponent.get(), prime.get(), context.get()) ==
               1);
  std::string bytes(kExchangeBytes, '\0');
  BN_bn2binpad(power.get(), reinterpret_cast<unsigned char*>(bytes.data()), kExchangeBytes);
  return bytes;
}

}  // namespace

std::optional<DesExchange> DesExchange::Begin(std::string_view client_token) {
  if (client_token.size() != kExchangeBytes) return std::nullopt;
  const BigNumber prime = BigOfHex(kExchangePrime), client = BigOfBytes(client_token);
  if (BN_num_bits(client.get()) < 2 || BN_cmp(client.get(), prime.get()) >= 0) return std::nullopt;
  const BigNumber secret = BigOfBytes(SecureRandomBytes(kExchangeBytes));
  DesExchange exchange;
  exchange.token_ = PowerInGroup(BigOfHex(kExchangeBase), secret, prime);
  exchange.key_ = PowerInGroup(client, secret, prime).substr(kDesAt, kDesBytes);
  return exchange;
}

std::optional<std::string> DesExchange::Decrypt(std::string_view bytes) const {
  const std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)> context(
      EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free);
  // OpenSSL has DES only in a provider that is not loaded. Triple DES with one key is the same.
  const std::string keys = key_ + key_ + key_;
  std::string plain(bytes.size() + kDesBytes, '\0');
  auto* const out = reinterpret_cast<unsigned char*>(plain.data());
  int count = 0, last_count = 0;
  if (context == nullptr ||
      EVP_DecryptInit_ex(context.get(), EVP_des_ede3_cbc(), nullptr, DesInput(keys),
                         DesInput(token_) + kDesAt) != 1 ||
      EVP_DecryptUpdate(context.get(), out, &count, DesInput(bytes),
                        static_cast<int>(bytes.size())) != 1 ||
      EVP_DecryptFinal_ex(context.get(), out + count, &last_count) != 1) {
    // TLS on this thread would take the error for its own.
    ERR_clear_error();
    return std::nullopt;
  }
  plain.resize(count + last_count);
  return plain;
}

}  // namespace helios::sys
