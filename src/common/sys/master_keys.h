#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/sys/cipher.h"
#include "common/sys/mutex.h"

namespace helios::sys {

// The keys that an administrator keeps: the current one, which seals, and earlier ones, which still
// open what they have sealed (docs/formats/encryption.md). A key is named by its fingerprint: 16
// hexadecimal digits that tell nothing of it.
//
// Thread safety: all calls, from any thread.
class MasterKeys {
 public:
  // What sealing adds.
  static constexpr size_t kSealBytes = 64;

  // One key on each line, the current one first: 64 hexadecimal digits, or 32 bytes in base64.
  // Empty lines and those that begin with # are skipped. `source` is for messages, as
  // `key file "/etc/key"`. F0000 names the line and never shows it.
  static Result<std::unique_ptr<MasterKeys>> Parse(std::string_view text, std::string source);
  // Takes the keys of `next`. F0000, and nothing changes, if these lack the current one: what it
  // has sealed could not be opened again.
  Status Replace(const MasterKeys& next);
  // Of the current key.
  std::string fingerprint() const;

  // Encrypts with the current key. Open needs the same `name`, so nobody can swap two objects.
  std::string Seal(std::string_view bytes, std::string_view name) const;
  // F0000 names the key that is missing. XX001: the bytes are damaged, or of another name.
  Result<std::string> Open(std::string_view sealed, std::string_view name) const;

  static bool IsSealed(std::string_view bytes);
  // The fingerprint of the key that has sealed them. Requires: IsSealed.
  static std::string SealerOf(std::string_view sealed);
  // The F0000 for something sealed when there are no keys. With `sealed` it names the key.
  static Status RefuseSealed(std::string_view name, std::string_view sealed = {});

 private:
  MasterKeys(std::vector<CipherKey> keys, std::string source)
      : source_(std::move(source)), keys_(std::move(keys)) {}
  std::vector<CipherKey> keys() const;

  const std::string source_;
  mutable Mutex mutex_;
  std::vector<CipherKey> keys_ HELIOS_GUARDED_BY(mutex_);  // Never empty.
};

}  // namespace helios::sys
