// Files that begin with a header, from which their own key follows (docs/formats/encryption.md).
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/sys/cipher.h"
#include "common/sys/files.h"
#include "common/sys/key_ring.h"

namespace helios::sys {

// Thread safety: as a value type.
struct CipherHeader {
  // A page, so that the content keeps its alignment.
  static constexpr size_t kBytes = 4096;
  // The rest is zeros.
  static constexpr size_t kUsedBytes = 64;

  // With the newest key of the ring and a new salt.
  static CipherHeader Make(const KeyRing& ring);
  // From the first kUsedBytes of a file, or all of a shorter one. Nothing: the file is plain. A
  // header that a crash has cut short has key number 0. XX001 names `path`.
  static Result<std::optional<CipherHeader>> Decode(std::string_view begin, std::string_view path);
  static Result<std::optional<CipherHeader>> Read(const File& file);
  std::string Encode() const;
  // The key of the file. XX001: it was written with the keys of another directory.
  Result<CipherKey> KeyIn(const KeyRing* ring, std::string_view path) const;

  uint32_t key_number = 0;
  std::string salt;   // Random: it also tells a file from all others.
  std::string check;  // Follows from the file's key.
};

// A File whose content is encrypted, or plain. Offsets and sizes are those of the content. It can
// only grow, so no offset ever has two contents.
//
// Thread safety: ReadAt from any thread; one writer.
class CipherFile {
 public:
  // Encrypted with the newest key of `ring`; null: plain.
  static Result<std::unique_ptr<CipherFile>> Create(const std::string& path, const KeyRing* ring);
  // Whether it is encrypted, its header says. Errors as KeyIn.
  static Result<std::unique_ptr<CipherFile>> OpenForRead(const std::string& path,
                                                         const KeyRing* ring,
                                                         FaultPlan* faults = nullptr);

  // After an error every further call fails.
  Status Append(std::string_view bytes);
  Status ReadAt(uint64_t offset, size_t byte_count, char* to) const;
  // The same bytes as they lie on disk.
  Status ReadStoredAt(uint64_t offset, size_t byte_count, char* to) const;
  void Prefetch(uint64_t offset, size_t byte_count) const {
    file_->Prefetch(header_bytes_ + offset, byte_count);
  }
  Status Sync() { return file_->Sync(); }
  // Makes the file durable, then gives it this name, durably.
  Status SyncAndRename(const std::string& path);
  uint64_t size() const;
  bool is_encrypted() const { return header_bytes_ != 0; }
  size_t header_bytes() const { return header_bytes_; }

 private:
  CipherFile(std::unique_ptr<File> file, std::optional<CipherKey> key, size_t header_bytes)
      : file_(std::move(file)), key_(std::move(key)), header_bytes_(header_bytes) {}

  const std::unique_ptr<File> file_;
  const std::optional<CipherKey> key_;  // Nothing: plain, or cut short within the header.
  const size_t header_bytes_;
  Status failure_;
};

// ReadFile and WriteFileAtomically for such files.
Result<std::string> ReadCipherFile(const std::string& path, const KeyRing* ring,
                                   size_t size_max = 64 << 20);
Status WriteCipherFile(const std::string& path, const KeyRing* ring, std::string_view bytes);

}  // namespace helios::sys
