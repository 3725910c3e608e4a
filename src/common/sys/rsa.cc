#include "common/sys/rsa.h"

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>
#include <openssl/x509.h>

#include "common/base/check.h"

namespace helios::sys {
namespace {

constexpr size_t kKeyBits = 2048;

std::string PublicPem(EVP_PKEY* key) {
  const std::unique_ptr<BIO, decltype(&BIO_free_all)> memory(BIO_new(BIO_s_mem()), BIO_free_all);
  HELIOS_CHECK(memory != nullptr && PEM_write_bio_PUBKEY(memory.get(), key) == 1);
  char* data = nullptr;
  const long length = BIO_get_mem_data(memory.get(), &data);  // NOLINT(google-runtime-int)
  return {data, static_cast<size_t>(length)};
}

}  // namespace

struct RsaKey::Impl {
  std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key;
};

std::unique_ptr<RsaKey> RsaKey::Make() {
  EVP_PKEY* const key = EVP_RSA_gen(kKeyBits);
  HELIOS_CHECK(key != nullptr);
  return std::unique_ptr<RsaKey>(
      new RsaKey(std::make_unique<Impl>(Impl{.key = {key, EVP_PKEY_free}})));
}

RsaKey::RsaKey(std::unique_ptr<Impl> impl)
    : impl_(std::move(impl)), public_key_(PublicPem(impl_->key.get())) {}

RsaKey::~RsaKey() = default;

std::optional<std::string> RsaKey::Decrypt(std::string_view bytes) const {
  const std::unique_ptr<EVP_PKEY_CTX, decltype(&EVP_PKEY_CTX_free)> context(
      EVP_PKEY_CTX_new(impl_->key.get(), nullptr), EVP_PKEY_CTX_free);
  HELIOS_CHECK(context != nullptr && EVP_PKEY_decrypt_init(context.get()) == 1 &&
               EVP_PKEY_CTX_set_rsa_padding(context.get(), RSA_PKCS1_OAEP_PADDING) == 1);
  std::string plain(kKeyBits / 8, '\0');
  size_t length = plain.size();
  const bool is_ours =
      EVP_PKEY_decrypt(context.get(), reinterpret_cast<unsigned char*>(plain.data()), &length,
                       reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size()) == 1;
  // What a stranger sends leaves nothing behind in the thread's list of errors.
  ERR_clear_error();
  if (!is_ours) return std::nullopt;
  plain.resize(length);
  return plain;
}

}  // namespace helios::sys
