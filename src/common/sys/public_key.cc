#include "common/sys/public_key.h"

#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/param_build.h>
#include <openssl/rsa.h>
#include <openssl/x509.h>

#include <algorithm>
#include <string>

#include "common/base/check.h"

namespace helios::sys {
namespace {

using OwnedKey = std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)>;
using OwnedNumber = std::unique_ptr<BIGNUM, decltype(&BN_free)>;
using KeyParts = std::unique_ptr<OSSL_PARAM_BLD, decltype(&OSSL_PARAM_BLD_free)>;

constexpr int kRsaBitsMin = 2048;

struct SignatureAlgorithm {
  std::string_view name;
  std::string_view key_kind;  // "RSA", or the curve.
  const char* digest;         // Null: the algorithm has its own.
};
constexpr SignatureAlgorithm kSignatureAlgorithms[] = {
    {"RS256", "RSA", "SHA256"},   {"RS384", "RSA", "SHA384"},   {"RS512", "RSA", "SHA512"},
    {"PS256", "RSA", "SHA256"},   {"PS384", "RSA", "SHA384"},   {"PS512", "RSA", "SHA512"},
    {"ES256", "P-256", "SHA256"}, {"ES384", "P-384", "SHA384"}, {"ES512", "P-521", "SHA512"},
    {"EdDSA", "Ed25519", nullptr}};

const unsigned char* RawBytes(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

BIGNUM* NewBigNumber(std::string_view bytes) {
  return BN_bin2bn(RawBytes(bytes), static_cast<int>(bytes.size()), nullptr);
}

OwnedKey BuildPublicKey(const char* type, OSSL_PARAM_BLD* parts) {
  const std::unique_ptr<OSSL_PARAM, decltype(&OSSL_PARAM_free)> parameters(
      OSSL_PARAM_BLD_to_param(parts), OSSL_PARAM_free);
  const std::unique_ptr<EVP_PKEY_CTX, decltype(&EVP_PKEY_CTX_free)> context(
      EVP_PKEY_CTX_new_from_name(nullptr, type, nullptr), EVP_PKEY_CTX_free);
  EVP_PKEY* key = nullptr;
  if (parameters != nullptr && context != nullptr && EVP_PKEY_fromdata_init(context.get()) == 1) {
    EVP_PKEY_fromdata(context.get(), &key, EVP_PKEY_PUBLIC_KEY, parameters.get());
  }
  ERR_clear_error();
  return {key, EVP_PKEY_free};
}

// Tokens have the two numbers side by side, and OpenSSL wants DER.
std::string EcdsaSignatureAsDer(std::string_view signature) {
  const std::unique_ptr<ECDSA_SIG, decltype(&ECDSA_SIG_free)> pair(ECDSA_SIG_new(), ECDSA_SIG_free);
  HELIOS_CHECK(pair != nullptr);
  const size_t half = signature.size() / 2;
  HELIOS_CHECK(ECDSA_SIG_set0(pair.get(), NewBigNumber(signature.substr(0, half)),
                              NewBigNumber(signature.substr(half))) == 1);
  std::string der(static_cast<size_t>(i2d_ECDSA_SIG(pair.get(), nullptr)), '\0');
  auto* to = reinterpret_cast<unsigned char*>(der.data());
  i2d_ECDSA_SIG(pair.get(), &to);
  return der;
}

}  // namespace

struct PublicKey::Impl {
  OwnedKey key;
  std::string kind;
};

PublicKey::PublicKey(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
PublicKey::~PublicKey() = default;

std::unique_ptr<PublicKey> PublicKey::FromRsa(std::string_view modulus, std::string_view exponent) {
  const OwnedNumber n(NewBigNumber(modulus), BN_free);
  const OwnedNumber e(NewBigNumber(exponent), BN_free);
  const KeyParts parts(OSSL_PARAM_BLD_new(), OSSL_PARAM_BLD_free);
  HELIOS_CHECK(n != nullptr && e != nullptr && parts != nullptr);
  if (BN_num_bits(n.get()) < kRsaBitsMin || BN_num_bits(e.get()) < 2) return nullptr;
  OSSL_PARAM_BLD_push_BN(parts.get(), OSSL_PKEY_PARAM_RSA_N, n.get());
  OSSL_PARAM_BLD_push_BN(parts.get(), OSSL_PKEY_PARAM_RSA_E, e.get());
  OwnedKey key = BuildPublicKey("RSA", parts.get());
  if (key == nullptr) return nullptr;
  return std::unique_ptr<PublicKey>(
      new PublicKey(std::make_unique<Impl>(Impl{std::move(key), "RSA"})));
}

std::unique_ptr<PublicKey> PublicKey::FromRsaDer(std::string_view der) {
  const unsigned char* bytes = RawBytes(der);
  OwnedKey key(d2i_PUBKEY(nullptr, &bytes, static_cast<int64_t>(der.size())), EVP_PKEY_free);
  ERR_clear_error();
  if (key == nullptr || EVP_PKEY_get_base_id(key.get()) != EVP_PKEY_RSA ||
      EVP_PKEY_get_bits(key.get()) < kRsaBitsMin) {
    return nullptr;
  }
  return std::unique_ptr<PublicKey>(
      new PublicKey(std::make_unique<Impl>(Impl{std::move(key), "RSA"})));
}

std::unique_ptr<PublicKey> PublicKey::FromCurve(std::string_view curve, std::string_view x,
                                                std::string_view y) {
  const bool is_edwards = curve == "Ed25519";
  if (!is_edwards && curve != "P-256" && curve != "P-384" && curve != "P-521") return nullptr;
  const std::string name(curve);
  const std::string point = is_edwards ? std::string(x) : "\x04" + std::string(x) + std::string(y);
  const KeyParts parts(OSSL_PARAM_BLD_new(), OSSL_PARAM_BLD_free);
  HELIOS_CHECK(parts != nullptr);
  if (!is_edwards) {
    OSSL_PARAM_BLD_push_utf8_string(parts.get(), OSSL_PKEY_PARAM_GROUP_NAME, name.c_str(), 0);
  }
  OSSL_PARAM_BLD_push_octet_string(parts.get(), OSSL_PKEY_PARAM_PUB_KEY, point.data(),
                                   point.size());
  OwnedKey key = BuildPublicKey(is_edwards ? "ED25519" : "EC", parts.get());
  if (key == nullptr) return nullptr;
  return std::unique_ptr<PublicKey>(
      new PublicKey(std::make_unique<Impl>(Impl{std::move(key), name})));
}

bool PublicKey::Verifies(std::string_view algorithm, std::string_view message,
                         std::string_view signature) const {
  const auto* const found =
      std::ranges::find(kSignatureAlgorithms, algorithm, &SignatureAlgorithm::name);
  if (found == std::end(kSignatureAlgorithms) || found->key_kind != impl_->kind) return false;
  std::string der;
  if (algorithm.starts_with("ES")) {
    const auto number_bytes = static_cast<size_t>(EVP_PKEY_get_bits(impl_->key.get()) + 7) / 8;
    if (signature.size() != 2 * number_bytes) return false;
    der = EcdsaSignatureAsDer(signature);
    signature = der;
  }
  const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context(EVP_MD_CTX_new(),
                                                                        EVP_MD_CTX_free);
  HELIOS_CHECK(context != nullptr);
  EVP_PKEY_CTX* of_key = nullptr;  // `context` owns it.
  const bool is_signed =
      EVP_DigestVerifyInit_ex(context.get(), &of_key, found->digest, nullptr, nullptr,
                              impl_->key.get(), nullptr) == 1 &&
      (!algorithm.starts_with("PS") ||
       (EVP_PKEY_CTX_set_rsa_padding(of_key, RSA_PKCS1_PSS_PADDING) == 1 &&
        EVP_PKEY_CTX_set_rsa_pss_saltlen(of_key, RSA_PSS_SALTLEN_DIGEST) == 1)) &&
      EVP_DigestVerify(context.get(), RawBytes(signature), signature.size(), RawBytes(message),
                       message.size()) == 1;
  ERR_clear_error();
  return is_signed;
}

}  // namespace helios::sys
