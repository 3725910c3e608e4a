// CipherKey::SealOnce and Unseal for memory that the caller has, with the tag kept apart.
#pragma once

#include <array>
#include <string_view>

#include "common/sys/cipher.h"

namespace helios::sys {

using SealTag = std::array<char, CipherKey::kTagBytes>;

// Encrypts `bytes` to as many at `to`. The tag also covers `context`. Requires: the key seals
// nothing else.
SealTag SealTo(const CipherKey& key, std::string_view bytes, std::string_view context, char* to);

// Decrypts to `to`, which may be where `sealed` lies. False: the key, the context or a byte is not
// the one that was sealed, and what was written must not be used.
bool UnsealTo(const CipherKey& key, std::string_view sealed, std::string_view context, SealTag tag,
              char* to);

}  // namespace helios::sys
