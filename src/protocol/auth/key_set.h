#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/sys/public_key.h"
#include "protocol/auth/web_token.h"

namespace helios::protocol {

// The keys that a provider signs its tokens with (RFC 7517).
//
// Thread safety: the const calls from any thread.
class KeySet {
 public:
  // Leaves out keys that are not for signatures, of unknown kinds, or too weak. 22P02 when the text
  // is no key set, or no key is left.
  static Result<KeySet> Parse(std::string_view json);

  // A token cannot bring its own key, nor choose an algorithm that the key is not meant for.
  bool HasSigned(const WebToken& token) const;

 private:
  struct Key {
    std::string id;         // May be empty.
    std::string algorithm;  // Empty: any for its kind.
    std::unique_ptr<sys::PublicKey> key;
  };
  std::vector<Key> keys_;
};

}  // namespace helios::protocol
