#pragma once

#include <rocksdb/file_system.h>

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "common/sys/key_ring.h"
#include "common/sys/mutex.h"
#include "storage/kv/internal/cipher_writer.h"

namespace helios::kv {

// The default file system of RocksDB, encrypted (ADR 62). New files get a header and a key of their
// own; files without a header are read as they are. Sizes and offsets are those of the content.
// CURRENT, IDENTITY and OPTIONS hold no data, and stay plain.
//
// No file is appended to after it was closed. A crash may have left its key stream used beyond
// its end.
//
// Thread safety: all calls, from any thread. Lifetime: longer than its files.
class CipherFileSystem final : public rocksdb::FileSystemWrapper {
 public:
  using IOStatus = rocksdb::IOStatus;
  using IOOptions = rocksdb::IOOptions;
  using FileOptions = rocksdb::FileOptions;
  using Debug = rocksdb::IODebugContext;
  using Writable = std::unique_ptr<rocksdb::FSWritableFile>;

  explicit CipherFileSystem(std::shared_ptr<sys::KeyRing> ring);
  const char* Name() const override { return "HeliosCipherFileSystem"; }
  const std::shared_ptr<sys::KeyRing>& ring() const { return ring_; }

  // Manifests and diaries: RocksDB cannot be made to begin new ones.
  static bool CanRewrite(std::string_view name);
  // Replaces such a file by a copy with the newest key, also while it is written. The copy is made
  // at `temporary`, which an error may leave behind.
  Status Rewrite(const std::string& path, const std::string& temporary);
  // Whether a file with an older key is still written. It may not show on disk yet.
  bool WritesWithKeyBelow(uint32_t key_number) const { return growing_.HasKeyBelow(key_number); }

  IOStatus NewSequentialFile(const std::string& path, const FileOptions& options,
                             std::unique_ptr<rocksdb::FSSequentialFile>* result,
                             Debug* debug) override;
  IOStatus NewRandomAccessFile(const std::string& path, const FileOptions& options,
                               std::unique_ptr<rocksdb::FSRandomAccessFile>* result,
                               Debug* debug) override;
  IOStatus NewWritableFile(const std::string& path, const FileOptions& options, Writable* result,
                           Debug* debug) override;
  // The file can be synced and cut, but not written.
  IOStatus ReopenWritableFile(const std::string& path, const FileOptions& options, Writable* result,
                              Debug* debug) override;
  IOStatus ReuseWritableFile(const std::string& path, const std::string& old_path,
                             const FileOptions& options, Writable* result, Debug* debug) override;
  IOStatus NewRandomRWFile(const std::string& path, const FileOptions& options,
                           std::unique_ptr<rocksdb::FSRandomRWFile>* result, Debug* debug) override;
  IOStatus NewMemoryMappedFileBuffer(
      const std::string& path, std::unique_ptr<rocksdb::MemoryMappedFileBuffer>* result) override;
  IOStatus Truncate(const std::string& path, size_t byte_count, const IOOptions& options,
                    Debug* debug) override;
  IOStatus NewLogger(const std::string& path, const IOOptions& options,
                     std::shared_ptr<rocksdb::Logger>* result, Debug* debug) override;
  IOStatus GetFileSize(const std::string& path, const IOOptions& options, uint64_t* byte_count,
                       Debug* debug) override;
  IOStatus GetChildrenFileAttributes(const std::string& directory, const IOOptions& options,
                                     std::vector<rocksdb::FileAttributes>* result,
                                     Debug* debug) override;
  IOStatus DeleteFile(const std::string& path, const IOOptions& options, Debug* debug) override;
  IOStatus RenameFile(const std::string& from, const std::string& to, const IOOptions& options,
                      Debug* debug) override;

 private:
  class MovableWriter;
  struct Opened;
  IOStatus OpenToRead(const std::string& path, const FileOptions& options, Opened* opened);

  const std::shared_ptr<sys::KeyRing> ring_;
  GrowingFiles growing_;
  // Held during Rewrite, which must not bring back a file that was removed or renamed.
  sys::Mutex names_mutex_;
  std::set<CipherWriter*> movable_ HELIOS_GUARDED_BY(names_mutex_);
};

// Writes zeros behind the content of a log, whether that is encrypted or plain.
rocksdb::IOStatus FillWithZeros(rocksdb::FSWritableFile& log, const rocksdb::Slice& zeros,
                                uint64_t offset);

// Copies a closed file to `to`, with the newest key, and syncs the copy. 57014 once `is_stopped`.
Result<std::unique_ptr<sys::CipherFile>> CopyWithNewestKey(const std::string& path,
                                                           const std::string& to,
                                                           const sys::KeyRing& ring,
                                                           const std::function<bool()>& is_stopped);

}  // namespace helios::kv
