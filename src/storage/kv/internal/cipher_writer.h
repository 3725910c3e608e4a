#pragma once

#include <rocksdb/file_system.h>

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "common/sys/cipher_file.h"
#include "common/sys/mutex.h"

namespace helios::kv {

rocksdb::IOStatus ToIoStatus(const Status& status);

// The encrypted files that are open for writing, by their salt. A log is longer on disk than its
// content, and the zeros behind that must not be read as if they were encrypted.
//
// Thread safety: all calls, from any thread.
class GrowingFiles {
 public:
  // How much content there is. Shared by the writer and readers, which may outlive it.
  using End = std::shared_ptr<std::atomic<uint64_t>>;

  // Makes the header of a further file.
  sys::CipherHeader Begin(const sys::KeyRing& ring, End end);
  void Finish(const std::string& salt);
  // Null: nobody writes it any more.
  End Find(const std::string& salt) const;
  bool HasKeyBelow(uint32_t key_number) const;

 private:
  struct Entry {
    uint32_t key_number;
    End end;
  };
  mutable sys::Mutex mutex_;
  std::map<std::string, Entry> files_ HELIOS_GUARDED_BY(mutex_);
};

// Encrypts a new file of RocksDB. Offsets and sizes are those of the content.
//
// - The header goes to disk with the first bytes, into space that was allocated for them.
// - No offset is stored with two contents. The last write may be repeated, as after a full disk.
//   Any other write before the end is refused.
//
// Thread safety: one thread appends; Sync and Allocate from any. Lifetime: within that of `ring`
// and `growing`.
class CipherWriter : public rocksdb::FSWritableFile {
 public:
  using IOStatus = rocksdb::IOStatus;
  using IOOptions = rocksdb::IOOptions;
  using Debug = rocksdb::IODebugContext;

  // With `is_movable` all calls take turns, so that Move can come between them.
  CipherWriter(std::unique_ptr<FSWritableFile> target, const sys::KeyRing& ring,
               GrowingFiles& growing, bool is_movable);
  ~CipherWriter() override;

  // Writes zeros behind the content, as they are. Encrypted, they would give the key stream away.
  IOStatus FillAhead(const rocksdb::Slice& zeros, uint64_t offset);
  // Empty while there is no content.
  std::string salt();
  // Copies the content to `empty`, a new file at `temporary`, with the newest key. That file then
  // takes the place of this one at `path`. Requires: is_movable.
  IOStatus Move(const std::string& path, const std::string& temporary,
                std::unique_ptr<FSWritableFile> empty);

  IOStatus Append(const rocksdb::Slice& data, const IOOptions& options, Debug* debug) override;
  IOStatus PositionedAppend(const rocksdb::Slice& data, uint64_t offset, const IOOptions& options,
                            Debug* debug) override;
  using FSWritableFile::Append;
  using FSWritableFile::PositionedAppend;
  IOStatus Truncate(uint64_t byte_count, const IOOptions& options, Debug* debug) override;
  IOStatus Close(const IOOptions& options, Debug* debug) override;
  IOStatus Flush(const IOOptions& options, Debug* debug) override;
  IOStatus Sync(const IOOptions& options, Debug* debug) override;
  IOStatus Fsync(const IOOptions& options, Debug* debug) override;
  IOStatus RangeSync(uint64_t offset, uint64_t byte_count, const IOOptions& options,
                     Debug* debug) override;
  bool IsSyncThreadSafe() const override { return true; }
  uint64_t GetFileSize(const IOOptions& options, Debug* debug) override;
  void SetPreallocationBlockSize(size_t byte_count) override;
  void PrepareWrite(size_t offset, size_t byte_count, const IOOptions& options,
                    Debug* debug) override;
  IOStatus Allocate(uint64_t offset, uint64_t byte_count, const IOOptions& options,
                    Debug* debug) override;

 private:
  // One file on disk, with its key.
  struct Stream {
    std::unique_ptr<FSWritableFile> target;
    GrowingFiles::End end = std::make_shared<std::atomic<uint64_t>>(0);
    sys::CipherHeader header;
    std::optional<sys::CipherKey> key;
    bool has_header = false;  // On disk.
    // The last write, encrypted. The key stream is used up to its end.
    uint64_t last_offset = 0;
    std::string last_bytes;
  };
  std::unique_lock<sys::Mutex> TakeTurn();
  IOStatus Write(Stream& stream, const rocksdb::Slice& data, uint64_t offset);
  IOStatus WriteHeader(Stream& stream);
  IOStatus CopyTo(Stream& next, const std::string& path);

  const sys::KeyRing& ring_;
  GrowingFiles& growing_;
  const bool is_movable_;
  sys::Mutex turn_mutex_;
  Stream stream_;
  std::atomic<uint64_t> allocated_end_{0};
  bool is_closed_ = false;
  bool is_name_durable_ = true;  // False: a crash may undo Move, so nothing is durable any more.
};

}  // namespace helios::kv
