#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/sys/key_ring.h"
#include "common/sys/master_keys.h"
#include "common/sys/mutex.h"

namespace helios::kv {

// What lies on disk under one data key.
struct KeyUsage {
  uint32_t key_number = 0;  // 0: files that are still plain.
  bool is_newest = false;
  int64_t created_us = 0;  // Since 1970.
  std::string master;      // The fingerprint of the master key that seals it.
  uint64_t file_count = 0;
  uint64_t byte_count = 0;
};

// The encryption of one server: its master keys, and the stores that are open with them. Each store
// has data keys of its own, and rewrites by itself what is plain or under an older one.
//
// Thread safety: all calls, from any thread. Lifetime: shared by the server and its stores.
class Encryption {
 public:
  using ReadKeys = std::function<Result<std::unique_ptr<sys::MasterKeys>>()>;
  // Calls `read_keys` now, and again for each Reload and Rotate.
  static Result<std::shared_ptr<Encryption>> Open(ReadKeys read_keys);

  const sys::MasterKeys& master_keys() const { return *master_keys_; }
  // Reads the master keys again. If another one is current now, it seals the data keys of each
  // store, which also gets a new one. F0000, and nothing changes: the keys cannot be read, or lack
  // the one in use.
  Status Reload();
  // The same, and each store gets a new data key in any case. Returns the highest number.
  Result<uint32_t> Rotate();
  // For each number from 0 on, over all stores.
  Result<std::vector<KeyUsage>> Usage() const;
  // Of files that are still to be rewritten, as last counted. Neither waits for the disk.
  uint64_t plain_bytes() const;
  uint64_t old_key_bytes() const;
  // The data keys of the open store in this directory; null: there is none.
  std::shared_ptr<sys::KeyRing> KeysOf(const std::string& directory) const;

  // An open store.
  class Store {
   public:
    virtual ~Store() = default;
    virtual const std::string& directory() const = 0;
    virtual std::shared_ptr<sys::KeyRing> keys() const = 0;
    virtual void NoteNewKey() = 0;
    // Adds the counts of its files, by key number.
    virtual Status CountFiles(std::vector<KeyUsage>* usage) const = 0;
    virtual uint64_t plain_bytes() const = 0;
    virtual uint64_t old_key_bytes() const = 0;
  };
  void Attach(Store* store);
  // Waits for calls that use it.
  void Detach(Store* store);

 private:
  Encryption(ReadKeys read_keys, std::unique_ptr<sys::MasterKeys> master_keys)
      : read_keys_(std::move(read_keys)), master_keys_(std::move(master_keys)) {}
  Result<uint32_t> Renew(bool always_rotates);
  std::vector<Store*> stores() const;

  const ReadKeys read_keys_;
  const std::unique_ptr<sys::MasterKeys> master_keys_;
  // In the order of locking.
  sys::Mutex renewal_mutex_;
  mutable sys::Mutex use_mutex_;  // Held while stores work on the disk for a caller.
  mutable sys::Mutex mutex_;
  std::vector<Store*> stores_ HELIOS_GUARDED_BY(mutex_);
};

// The data keys of the files in a directory; null: it has none. F0000 names the master key that
// `encryption` (null: there is none) lacks. Writes nothing.
Result<std::shared_ptr<sys::KeyRing>> LoadKeys(const std::string& directory,
                                               const Encryption* encryption);
// The same, to write with: a directory without keys gets one. If an earlier master key has sealed
// them, the current one does now, with a new data key. Null without `encryption`.
Result<std::shared_ptr<sys::KeyRing>> MakeKeys(const std::string& directory,
                                               const Encryption* encryption);

}  // namespace helios::kv
