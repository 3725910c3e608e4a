#pragma once

#include <cstddef>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

namespace helios::protocol::mysql {

// How clients prove that they know a password without sending it. Both plugins mask its first hash
// with a hash of the salt and the second one; the server knows the second hash. All are raw bytes.

// SHA-256 of the password's SHA-256: what caching_sha2_password keeps.
std::string Sha2Key(std::string_view password);
// The same with SHA-1, for mysql_native_password.
std::string NativeKey(std::string_view password);
bool ProvesSha2Key(std::string_view proof, std::string_view salt, std::string_view key);
bool ProvesNativeKey(std::string_view proof, std::string_view salt, std::string_view key);

// Keys of users who have sent their password once since the server started. Stored verifiers are
// SCRAM's, which such proofs cannot be held against.
//
// Thread safety: all calls, from any thread.
class KnownKeys {
 public:
  // `verifier`: what is stored of the password now. A new one makes the key worthless.
  void Put(const std::string& user, std::string_view verifier, std::string key);
  std::optional<std::string> Find(const std::string& user, std::string_view verifier) const;

 private:
  // Enough for every account that logs in by itself.
  static constexpr size_t kCountMax = 100'000;
  struct Entry {
    std::string verifier;
    std::string key;
  };
  mutable std::mutex mutex_;
  std::unordered_map<std::string, Entry> entries_;
};

}  // namespace helios::protocol::mysql
