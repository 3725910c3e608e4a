#include "protocol/mysql/password_proof.h"

#include "common/sys/crypto.h"
#include "common/sys/named_crypto.h"

namespace helios::protocol::mysql {
namespace {

// OpenSSL has it in every version; only names that users give may be unknown.
std::string Sha1(std::string_view bytes) { return sys::Digest("sha1", bytes).value(); }

template <typename Hash>
bool Proves(const Hash& hash, std::string_view proof, const std::string& mask,
            std::string_view key) {
  if (proof.size() != mask.size()) return false;
  std::string first(proof);
  for (size_t i = 0; i < first.size(); ++i) first[i] = static_cast<char>(first[i] ^ mask[i]);
  return sys::ConstantTimeEqual(hash(first), key);
}

}  // namespace

std::string Sha2Key(std::string_view password) { return sys::Sha256(sys::Sha256(password)); }
std::string NativeKey(std::string_view password) { return Sha1(Sha1(password)); }

bool ProvesSha2Key(std::string_view proof, std::string_view salt, std::string_view key) {
  return Proves(sys::Sha256, proof, sys::Sha256(std::string(key).append(salt)), key);
}

bool ProvesNativeKey(std::string_view proof, std::string_view salt, std::string_view key) {
  return Proves(Sha1, proof, Sha1(std::string(salt).append(key)), key);
}

void KnownKeys::Put(const std::string& user, std::string_view verifier, std::string key) {
  const std::lock_guard lock(mutex_);
  // Whoever is forgotten sends the password again.
  if (entries_.size() >= kCountMax && !entries_.contains(user)) entries_.erase(entries_.begin());
  entries_[user] = {std::string(verifier), std::move(key)};
}

std::optional<std::string> KnownKeys::Find(const std::string& user,
                                           std::string_view verifier) const {
  const std::lock_guard lock(mutex_);
  const auto found = entries_.find(user);
  if (found == entries_.end() || found->second.verifier != verifier) return std::nullopt;
  return found->second.key;
}

}  // namespace helios::protocol::mysql
