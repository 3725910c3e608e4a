#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/sys/cipher.h"

namespace helios::rpc::internal {

// Protects the parts of one bulk channel. With a key, each part is sealed under a key that is
// derived from its number, so a part that is repeated or out of order fails too. Without one, it
// gets a checksum.
//
// Thread safety: none.
class PartGuard {
 public:
  // Requires: the key is empty, or has sys::CipherKey::kBytes.
  explicit PartGuard(std::string_view key);
  PartGuard() = default;

  // Writes the next part to `to` as it is to travel, and returns its check.
  std::string Pack(std::string_view part, char* to);
  // Restores the next part in place. False: it is not what was packed.
  bool Unpack(char* part, size_t byte_count, std::string_view check);

 private:
  sys::CipherKey NextKey();

  std::optional<sys::CipherKey> key_;
  uint64_t part_count_ = 0;
};

}  // namespace helios::rpc::internal
