#pragma once

#include <rocksdb/db.h>

#include <atomic>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "common/sys/mutex.h"
#include "common/sys/thread.h"
#include "storage/kv/encryption.h"
#include "storage/kv/internal/cipher_file_system.h"
#include "storage/kv/open.h"

namespace helios::kv {

// The data keys for a store that is about to be opened; null: it is plain. F0000 as LoadKeys.
// XX001: it has encrypted files, and their keys are gone. After an error nothing has changed.
Result<std::shared_ptr<sys::KeyRing>> OpenStoreKeys(const RocksDbOptions& options);

// Brings all files of a store under its newest data key, on a thread that gives way to statements.
// It sleeps while there is nothing to do. The files themselves say what is left, so a restart goes
// on where this run has stopped.
//
// - Logs go with a flush.
// - Tables are compacted, one by one.
// - Manifests, diaries and the files of the companion directory are copied.
//
// Thread safety: all calls, from any thread. Lifetime: within that of all its parts.
class KeyKeeper final : public Encryption::Store {
 public:
  struct Parts {
    const RocksDbOptions& options;
    KvStore& store;
    rocksdb::DB& db;
    const std::vector<rocksdb::ColumnFamilyHandle*>& families;
    CipherFileSystem& files;
  };
  explicit KeyKeeper(const Parts& parts);
  // Waits for the table that is being compacted.
  ~KeyKeeper() override;

  const std::string& directory() const override { return parts_.options.directory; }
  std::shared_ptr<sys::KeyRing> keys() const override { return parts_.files.ring(); }
  void NoteNewKey() override;
  Status CountFiles(std::vector<KeyUsage>* usage) const override;
  uint64_t plain_bytes() const override { return plain_bytes_; }
  uint64_t old_key_bytes() const override { return old_key_bytes_; }

  struct DataFile {
    enum class Kind : uint8_t { kLog, kTable, kCopied, kCompanion };
    Kind kind;
    std::string path;
    uint32_t key_number = 0;  // 0: plain.
    uint64_t byte_count = 0;
  };

 private:
  enum class Progress : uint8_t { kDone, kAdvanced, kWaiting };
  void Run();
  Result<Progress> Advance();
  Result<std::vector<DataFile>> FindStale(uint32_t newest);
  Status RetireLogs();
  // True: some were compacted.
  Result<bool> CompactTables(const std::set<std::string>& stale);
  Status CopyFile(const DataFile& file);

  const Parts parts_;
  std::atomic<uint64_t> plain_bytes_{0};
  std::atomic<uint64_t> old_key_bytes_{0};
  std::atomic<bool> is_stopping_{false};
  sys::Mutex mutex_;
  sys::CondVar changed_;
  bool has_new_key_ HELIOS_GUARDED_BY(mutex_) = false;
  sys::Thread thread_;
};

}  // namespace helios::kv
