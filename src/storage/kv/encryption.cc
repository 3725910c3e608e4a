#include "storage/kv/encryption.h"

#include <algorithm>

#include "common/sys/log.h"

namespace helios::kv {
namespace {

Status RotateRing(sys::KeyRing& ring, const sys::MasterKeys& masters,
                  const std::string& directory) {
  HELIOS_TRY(ring.Rotate(masters));
  sys::Log(
      sys::LogLevel::kInfo, "a new data key is in use",
      {{"directory", directory}, {"key", ring.newest().number}, {"master_key", ring.master()}});
  return Status::Ok();
}

}  // namespace

Result<std::shared_ptr<Encryption>> Encryption::Open(ReadKeys read_keys) {
  HELIOS_TRY(std::unique_ptr<sys::MasterKeys> keys, read_keys());
  return std::shared_ptr<Encryption>(new Encryption(std::move(read_keys), std::move(keys)));
}

Status Encryption::Reload() { return Renew(/*always_rotates=*/false).status(); }

Result<uint32_t> Encryption::Rotate() { return Renew(/*always_rotates=*/true); }

Result<uint32_t> Encryption::Renew(bool always_rotates) {
  const sys::MutexLock renewing(renewal_mutex_);
  HELIOS_TRY(const std::unique_ptr<sys::MasterKeys> next, read_keys_());
  HELIOS_TRY(master_keys_->Replace(*next));
  const sys::MutexLock using_stores(use_mutex_);
  uint32_t highest = 0;
  for (Store* const store : stores()) {
    const std::shared_ptr<sys::KeyRing> ring = store->keys();
    // Whoever has the old master key and an old copy of KEYS knows all data keys so far.
    if (always_rotates || ring->master() != master_keys_->fingerprint()) {
      HELIOS_TRY(RotateRing(*ring, *master_keys_, store->directory()));
      store->NoteNewKey();
    }
    highest = std::max(highest, ring->newest().number);
  }
  return highest;
}

Result<std::vector<KeyUsage>> Encryption::Usage() const {
  const sys::MutexLock using_stores(use_mutex_);
  std::vector<KeyUsage> usage(1);
  for (const Store* const store : stores()) {
    const std::shared_ptr<sys::KeyRing> ring = store->keys();
    while (const auto key = ring->Find(static_cast<uint32_t>(usage.size()))) {
      usage.push_back(
          {.key_number = key->number, .created_us = key->created_us, .master = ring->master()});
    }
    usage[ring->newest().number].is_newest = true;
    HELIOS_TRY(store->CountFiles(&usage));
  }
  return usage;
}

uint64_t Encryption::plain_bytes() const {
  const sys::MutexLock lock(mutex_);
  uint64_t byte_count = 0;
  for (const Store* const store : stores_) byte_count += store->plain_bytes();
  return byte_count;
}

uint64_t Encryption::old_key_bytes() const {
  const sys::MutexLock lock(mutex_);
  uint64_t byte_count = 0;
  for (const Store* const store : stores_) byte_count += store->old_key_bytes();
  return byte_count;
}

std::shared_ptr<sys::KeyRing> Encryption::KeysOf(const std::string& directory) const {
  const sys::MutexLock lock(mutex_);
  for (const Store* const store : stores_) {
    if (store->directory() == directory) return store->keys();
  }
  return nullptr;
}

std::vector<Encryption::Store*> Encryption::stores() const {
  const sys::MutexLock lock(mutex_);
  return stores_;
}

void Encryption::Attach(Store* store) {
  const sys::MutexLock lock(mutex_);
  stores_.push_back(store);
}

void Encryption::Detach(Store* store) {
  const sys::MutexLock using_stores(use_mutex_);
  const sys::MutexLock lock(mutex_);
  std::erase(stores_, store);
}

Result<std::shared_ptr<sys::KeyRing>> LoadKeys(const std::string& directory,
                                               const Encryption* encryption) {
  return sys::KeyRing::Load(directory,
                            encryption == nullptr ? nullptr : &encryption->master_keys());
}

Result<std::shared_ptr<sys::KeyRing>> MakeKeys(const std::string& directory,
                                               const Encryption* encryption) {
  HELIOS_TRY(std::shared_ptr<sys::KeyRing> ring, LoadKeys(directory, encryption));
  if (encryption == nullptr) return ring;
  const sys::MasterKeys& masters = encryption->master_keys();
  if (ring == nullptr) {
    ring = sys::KeyRing::Make(directory);
    HELIOS_TRY(ring->Store(masters));
  } else if (ring->master() != masters.fingerprint()) {
    HELIOS_TRY(RotateRing(*ring, masters, directory));
  }
  return ring;
}

}  // namespace helios::kv
