// Table files that are written beside RocksDB and then added to it.
#include "storage/kv/internal/rocksdb_load.h"

#include <rocksdb/sst_file_writer.h>

#include <algorithm>
#include <atomic>
#include <utility>

#include "common/base/check.h"
#include "common/sys/files.h"
#include "common/sys/priority.h"
#include "common/sys/thread.h"
#include "storage/kv/internal/rocksdb_status.h"
#include "storage/kv/internal/watched_file_system.h"

namespace helios::kv {
namespace {

// RocksDB leaves files alone whose names do not begin with a number.
constexpr std::string_view kNamePrefix = "load-";

// A file that ends within so many bytes is collected in memory, and written by another thread while
// the next one comes. Such are those of a large statement: one for the table, one for each index.
constexpr size_t kCollectedBytesMax = 8 << 20;

// One file of a load. Thread safety: none.
class LoadFile {
 public:
  LoadFile(const rocksdb::Options& options, rocksdb::ColumnFamilyHandle* family, std::string path)
      : writer_(std::make_unique<rocksdb::SstFileWriter>(rocksdb::EnvOptions(options), options,
                                                         family, /*invalidate_page_cache=*/false)),
        family_(family),
        path_(std::move(path)) {}
  ~LoadFile() {
    aside_.Join();
    writer_.reset();
    // One that was added is gone already. What stays now, the next start removes.
    static_cast<void>(sys::RemoveFile(path_).ok());
  }
  rocksdb::ColumnFamilyHandle* family() const { return family_; }
  const std::string& path() const { return path_; }

  rocksdb::Status Open() { return writer_->Open(path_); }
  rocksdb::Status Put(std::string_view key, std::string_view value) {
    const size_t end = collected_.size() + key.size() + value.size();
    if (is_collecting_ && end + (ends_.size() + 1) * sizeof(Ends) <= kCollectedBytesMax) {
      collected_.append(key).append(value);
      ends_.push_back({static_cast<uint32_t>(end - value.size()), static_cast<uint32_t>(end)});
      return rocksdb::Status::OK();
    }
    // On a device that fills up, loads leave to memtables what compactions leave to them.
    const CompactingThread compacting;
    if (is_collecting_) WriteCollected();
    return status_.ok() ? writer_->Put({key.data(), key.size()}, {value.data(), value.size()})
                        : status_;
  }
  // Both complete the file. Await tells how that went.
  void End() {
    const CompactingThread compacting;
    WriteCollected();
    if (status_.ok()) status_ = writer_->Finish();
    writer_.reset();
  }
  void EndAside() {
    if (!is_collecting_) return End();
    aside_ = sys::Thread("load", [this] {
      sys::GiveWay();
      End();
    });
  }
  const rocksdb::Status& Await() {
    aside_.Join();
    return status_;
  }

 private:
  struct Ends {
    uint32_t key;
    uint32_t value;
  };

  void WriteCollected() {
    is_collecting_ = false;
    const std::string bytes = std::exchange(collected_, {});
    uint32_t begin = 0;
    for (const Ends& end : std::exchange(ends_, {})) {
      status_ = writer_->Put({bytes.data() + begin, end.key - begin},
                             {bytes.data() + end.key, end.value - end.key});
      if (!status_.ok()) return;
      begin = end.value;
    }
  }

  std::unique_ptr<rocksdb::SstFileWriter> writer_;  // Null: the file is complete.
  rocksdb::ColumnFamilyHandle* const family_;
  const std::string path_;
  bool is_collecting_ = true;
  std::string collected_;   // Keys and values, in turn.
  std::vector<Ends> ends_;  // In `collected_`.
  rocksdb::Status status_;
  sys::Thread aside_;
};

class RocksLoad final : public TableLoad {
 public:
  RocksLoad(rocksdb::DB* db, const std::vector<rocksdb::ColumnFamilyHandle*>& handles,
            std::string directory)
      : db_(db), handles_(handles), directory_(std::move(directory)) {}

  Status BeginFile(Family family) override {
    // As many files are under way as there are processors, beside the one that begins.
    if (files_.size() > aside_count_max_) {
      HELIOS_TRY(ToStatus(files_[files_.size() - 1 - aside_count_max_]->Await()));
    }
    if (std::exchange(is_open_, false)) files_.back()->EndAside();
    static std::atomic<uint64_t> next_number{1};
    rocksdb::ColumnFamilyHandle* const handle = handles_[static_cast<size_t>(family)];
    files_.push_back(std::make_unique<LoadFile>(
        db_->GetOptions(handle), handle,
        fmt::format("{}/{}{}.sst", directory_, kNamePrefix, next_number.fetch_add(1))));
    HELIOS_TRY(ToStatus(files_.back()->Open()));
    is_open_ = true;
    return Status::Ok();
  }

  Status Put(std::string_view key, std::string_view value) override {
    HELIOS_CHECK(is_open_);
    return ToStatus(files_.back()->Put(key, value));
  }

  Result<bool> Finish() override {
    if (files_.empty()) return true;
    if (std::exchange(is_open_, false)) files_.back()->End();
    std::vector<rocksdb::IngestExternalFileArg> parts;  // By family.
    for (const std::unique_ptr<LoadFile>& file : files_) {
      HELIOS_TRY(ToStatus(file->Await()));
      auto part =
          std::ranges::find(parts, file->family(), &rocksdb::IngestExternalFileArg::column_family);
      if (part == parts.end()) part = parts.insert(part, PartOf(file->family()));
      part->external_files.push_back(file->path());
    }
    rocksdb::Status status = db_->IngestExternalFiles(parts);
    if (status.IsInvalidArgument()) {
      // A memtable has keys between these.
      rocksdb::FlushOptions flush;
      flush.allow_write_stall = false;
      HELIOS_TRY(ToStatus(db_->Flush(flush, handles_)));
      // Garbage collection may write there again and again. What came since the flush is little, so
      // that others wait only a moment.
      for (rocksdb::IngestExternalFileArg& part : parts) part.options.allow_blocking_flush = true;
      status = db_->IngestExternalFiles(parts);
    }
    if (status.IsInvalidArgument()) return false;
    HELIOS_TRY(ToStatus(status));
    return true;
  }

 private:
  static rocksdb::IngestExternalFileArg PartOf(rocksdb::ColumnFamilyHandle* handle) {
    rocksdb::IngestExternalFileArg part;
    part.column_family = handle;
    part.options.move_files = true;
    part.options.write_global_seqno = false;
    // It would hold up all writers for as long as it takes.
    part.options.allow_blocking_flush = false;
    return part;
  }
  Status ToStatus(const rocksdb::Status& status) const {
    return status.ok() ? Status::Ok() : FromRocksDb(status, directory_);
  }

  rocksdb::DB* const db_;
  const std::vector<rocksdb::ColumnFamilyHandle*>& handles_;
  const std::string directory_;
  const size_t aside_count_max_ = sys::ProcessorCount();
  std::vector<std::unique_ptr<LoadFile>> files_;
  bool is_open_ = false;  // Whether the last of them takes entries.
};

}  // namespace

std::unique_ptr<TableLoad> MakeTableLoad(rocksdb::DB* db,
                                         const std::vector<rocksdb::ColumnFamilyHandle*>& handles,
                                         const std::string& directory) {
  HELIOS_CHECK(handles.size() == kFamilyCount);
  return std::make_unique<RocksLoad>(db, handles, directory);
}

Status RemoveUnfinishedLoads(const std::string& directory) {
  HELIOS_TRY(const std::vector<std::string> names, sys::ListDirectory(directory));
  for (const std::string& name : names) {
    if (name.starts_with(kNamePrefix)) HELIOS_TRY(sys::RemoveFile(directory + "/" + name));
  }
  return Status::Ok();
}

}  // namespace helios::kv
