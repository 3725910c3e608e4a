#include "common/sys/rsa.h"

#include <gtest/gtest.h>
#include <openssl/bio.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>

namespace helios::sys {
namespace {

// As a client does it.
std::string Encrypt(const std::string& public_key, std::string_view plain) {
  BIO* const memory = BIO_new_mem_buf(public_key.data(), static_cast<int>(public_key.size()));
  EVP_PKEY* const key = PEM_read_bio_PUBKEY(memory, nullptr, nullptr, nullptr);
  EVP_PKEY_CTX* const context = EVP_PKEY_CTX_new(key, nullptr);
  EXPECT_EQ(EVP_PKEY_encrypt_init(context), 1);
  EXPECT_EQ(EVP_PKEY_CTX_set_rsa_padding(context, RSA_PKCS1_OAEP_PADDING), 1);
  std::string packed(256, '\0');
  size_t length = packed.size();
  EXPECT_EQ(EVP_PKEY_encrypt(context, reinterpret_cast<unsigned char*>(packed.data()), &length,
                             reinterpret_cast<const unsigned char*>(plain.data()), plain.size()),
            1);
  packed.resize(length);
  EVP_PKEY_CTX_free(context);
  EVP_PKEY_free(key);
  BIO_free(memory);
  return packed;
}

TEST(RsaKey, ReadsWhatWasEncryptedForItAlone) {
  const auto key = RsaKey::Make();
  const auto other = RsaKey::Make();
  const std::string packed = Encrypt(key->public_key(), "secret");
  EXPECT_EQ(key->Decrypt(packed), "secret");
  EXPECT_EQ(other->Decrypt(packed), std::nullopt);
  EXPECT_EQ(key->Decrypt("secret"), std::nullopt);
  EXPECT_EQ(key->Decrypt(""), std::nullopt);
  EXPECT_EQ(key->Decrypt(Encrypt(key->public_key(), "")), "");
}

}  // namespace
}  // namespace helios::sys
