// Messages of OpenPGP (RFC 4880) that are encrypted with a password or a public key.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace helios::expr::openpgp {

// Algorithms are given by their numbers in RFC 4880.
struct Options {
  uint8_t cipher = 7;       // AES-128.
  uint8_t compression = 0;  // 1: ZIP; 2: zlib.
  int compression_level = 6;
  bool has_session_key = false;  // The password encrypts a random key, and that the data.
  uint8_t s2k_mode = 3;    // How the password becomes a key: 0 plain, 1 salted, 3 iterated too.
  uint8_t s2k_digest = 2;  // SHA-1.
  uint8_t s2k_cipher = 0;  // Of the session key; 0: `cipher`.
  uint32_t s2k_byte_count = 253952;  // What an iterated S2K hashes.
};

struct Literal {
  char format = 'b';  // Binary, 't' for text, 'u' for UTF-8.
  std::string data;
};

// 39000, as pgcrypto reports all faults.
Status Fault(std::string_view message);

// By pgcrypto's names.
Result<uint8_t> CipherNamed(std::string_view name);
Result<uint8_t> DigestNamed(std::string_view name);

Result<std::string> Encrypt(const Literal& literal, std::string_view password,
                            const Options& options);
// Only of messages with integrity protection. Nothing of the contents is read before it is checked.
Result<Literal> Decrypt(std::string_view message, std::string_view password);

// The same with a key as GnuPG exports it. It must have one subkey, of RSA or ElGamal.
Result<std::string> EncryptToKey(const Literal& literal, std::string_view public_key,
                                 const Options& options);
Result<Literal> DecryptWithKey(std::string_view message, std::string_view secret_key,
                               std::string_view password);

// Of a key, or of the key that a message needs. "SYMKEY": a password. "ANYKEY": it is not told.
Result<std::string> KeyIdOf(std::string_view bytes);

}  // namespace helios::expr::openpgp
