#include "common/sys/key_ring.h"

#include "common/base/codec.h"
#include "common/sys/clock.h"
#include "common/sys/files.h"

namespace helios::sys {
namespace {

constexpr size_t kRingEntryBytes = sizeof(int64_t) + CipherKey::kBytes;

std::string RingPath(const std::string& directory) {
  return fmt::format("{}/{}", directory, KeyRing::kFileName);
}

KeyRing::Key NewDataKey(size_t count_before) {
  return {static_cast<uint32_t>(count_before + 1), SystemClock().UnixMicros(), CipherKey::Random()};
}

}  // namespace

std::shared_ptr<KeyRing> KeyRing::Make(std::string directory) {
  return std::shared_ptr<KeyRing>(new KeyRing(std::move(directory), {NewDataKey(0)}, ""));
}

Result<std::shared_ptr<KeyRing>> KeyRing::Load(std::string directory, const MasterKeys* masters) {
  const std::string path = RingPath(directory);
  if (!PathExists(path)) return std::shared_ptr<KeyRing>();
  HELIOS_TRY(const std::string sealed, ReadFile(path));
  if (masters == nullptr) return MasterKeys::RefuseSealed(directory, sealed);
  Result<std::string> opened = masters->Open(sealed, kFileName);
  if (!opened.ok()) {
    // The seal knows the file by a name that stays when the directory moves.
    Status error = opened.status();
    error.mutable_info().message.insert(1, directory + "/");
    return error;
  }
  std::string bytes = std::move(opened).value();
  if (bytes.empty() || bytes.size() % kRingEntryBytes != 0) {
    return Error(ErrorCode::kDataCorrupted).Message("file \"{}\" holds no data keys", path);
  }
  std::vector<Key> keys;
  for (size_t at = 0; at < bytes.size(); at += kRingEntryBytes) {
    keys.push_back({static_cast<uint32_t>(keys.size() + 1),
                    LoadLittleEndian<int64_t>(bytes.data() + at),
                    CipherKey({bytes.data() + at + sizeof(int64_t), CipherKey::kBytes})});
  }
  Wipe(&bytes);
  return std::shared_ptr<KeyRing>(
      new KeyRing(std::move(directory), std::move(keys), MasterKeys::SealerOf(sealed)));
}

std::string KeyRing::MasterNeededBy(const std::string& directory) {
  const Result<std::string> sealed = ReadFile(RingPath(directory));
  return sealed.ok() && MasterKeys::IsSealed(*sealed) ? MasterKeys::SealerOf(*sealed) : "";
}

Status KeyRing::Store(const MasterKeys& masters) { return Write(masters, /*adds_key=*/false); }

Status KeyRing::Rotate(const MasterKeys& masters) { return Write(masters, /*adds_key=*/true); }

Status KeyRing::Write(const MasterKeys& masters, bool adds_key) {
  const MutexLock writing(writing_mutex_);
  std::vector<Key> keys;
  {
    const MutexLock lock(mutex_);
    keys = keys_;
  }
  if (adds_key) keys.push_back(NewDataKey(keys.size()));
  std::string bytes;
  bytes.reserve(keys.size() * kRingEntryBytes);
  for (const Key& key : keys) {
    AppendLittleEndian(&bytes, key.created_us);
    bytes += key.secret.bytes();
  }
  const std::string sealed = masters.Seal(bytes, kFileName);
  Wipe(&bytes);
  HELIOS_TRY(WriteFileAtomically(RingPath(directory_), sealed));
  const MutexLock lock(mutex_);
  keys_ = std::move(keys);
  master_ = MasterKeys::SealerOf(sealed);
  return Status::Ok();
}

KeyRing::Key KeyRing::newest() const {
  const MutexLock lock(mutex_);
  return keys_.back();
}

std::optional<KeyRing::Key> KeyRing::Find(uint32_t number) const {
  const MutexLock lock(mutex_);
  if (number == 0 || number > keys_.size()) return std::nullopt;
  return keys_[number - 1];
}

std::string KeyRing::master() const {
  const MutexLock lock(mutex_);
  return master_;
}

}  // namespace helios::sys
