#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/sys/cipher.h"
#include "common/sys/master_keys.h"
#include "common/sys/mutex.h"
#include "common/sys/shared_mutex.h"

namespace helios::sys {

// The data keys of one directory, numbered from 1. They lie in its file KEYS, sealed with a master
// key. New files take the newest. None is ever dropped, so a reader never loses a race with a
// rotation.
//
// Thread safety: all calls, from any thread.
class KeyRing {
 public:
  static constexpr std::string_view kFileName = "KEYS";

  // With one new key, and not stored yet.
  static std::shared_ptr<KeyRing> Make(std::string directory);
  // Null: the directory has no file KEYS. F0000 names the master key that `masters` (null: there
  // are none) lack. XX001: the file is damaged. Writes nothing.
  static Result<std::shared_ptr<KeyRing>> Load(std::string directory, const MasterKeys* masters);
  // The fingerprint of the master key that the directory needs; empty if that cannot be told.
  static std::string MasterNeededBy(const std::string& directory);

  // Both replace the file durably, sealed with the current master key. Rotate adds a key, which is
  // used only once it is durable. After an error the ring is as it was.
  Status Store(const MasterKeys& masters);
  Status Rotate(const MasterKeys& masters);

  struct Key {
    uint32_t number;
    int64_t created_us;  // Since 1970.
    CipherKey secret;
  };
  Key newest() const;
  std::optional<Key> Find(uint32_t number) const;
  // The fingerprint of the master key that has sealed the file; empty: it is not stored.
  std::string master() const;

  // For files outside of a store that use its ring. Whoever writes or removes them holds this as a
  // reader. Whoever replaces one by a copy with the newest key holds it as a writer.
  SharedMutex& files_mutex() const { return files_mutex_; }

 private:
  KeyRing(std::string directory, std::vector<Key> keys, std::string master)
      : directory_(std::move(directory)), keys_(std::move(keys)), master_(std::move(master)) {}
  Status Write(const MasterKeys& masters, bool adds_key);

  const std::string directory_;
  mutable SharedMutex files_mutex_;
  Mutex writing_mutex_;  // Before mutex_, which is never held while the disk works.
  mutable Mutex mutex_;
  std::vector<Key> keys_ HELIOS_GUARDED_BY(mutex_);
  std::string master_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::sys
