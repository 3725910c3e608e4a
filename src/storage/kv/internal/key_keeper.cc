#include "storage/kv/internal/key_keeper.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/sys/deadline.h"
#include "common/sys/log.h"
#include "common/sys/priority.h"
#include "common/sys/regular_file.h"
#include "storage/kv/internal/log_end.h"
#include "storage/kv/internal/rocksdb_status.h"
#include "storage/kv/internal/watched_file_system.h"

namespace helios::kv {
namespace {

using DataFile = KeyKeeper::DataFile;

constexpr std::string_view kCopyName = "rewrite.tmp";
// Between two looks while files are busy: the first pause, which doubles, and the longest.
constexpr std::chrono::milliseconds kFirstLookPause{50};
constexpr std::chrono::milliseconds kLookPauseMax{4'000};
// Files are counted again after so much work.
constexpr std::chrono::seconds kWorkBetweenCounts{5};

std::string CopyPathIn(const std::string& directory) {
  return fmt::format("{}/{}", directory, kCopyName);
}

// Files come and go meanwhile. One without content has no key.
Status AddDataFile(DataFile::Kind kind, const std::string& path, std::vector<DataFile>* files) {
  const auto file = sys::File::OpenForRead(path);
  if (file.status().Is(ErrorCode::kUndefinedFile)) return Status::Ok();
  HELIOS_TRY(file.status());
  if ((*file)->size() == 0) return Status::Ok();
  const auto header = sys::CipherHeader::Read(**file);
  // A file that was cut just now; or a damaged one, which its reader reports.
  if (header.status().Is(ErrorCode::kDataCorrupted)) return Status::Ok();
  HELIOS_TRY(header.status());
  const uint32_t key_number = header->has_value() ? (*header)->key_number : 0;
  if (header->has_value() && key_number == 0) return Status::Ok();
  files->push_back({kind, path, key_number, (*file)->size()});
  return Status::Ok();
}

Status AddCompanions(const std::string& directory, std::vector<DataFile>* files) {
  const auto names = sys::ListDirectory(directory);
  if (names.status().Is(ErrorCode::kUndefinedFile)) return Status::Ok();
  HELIOS_TRY(names.status());
  for (const std::string& name : *names) {
    if (name == kCopyName) continue;
    const std::string path = directory + "/" + name;
    const Result<bool> is_directory = sys::IsDirectory(path);
    HELIOS_TRY(is_directory.ok() && *is_directory
                   ? AddCompanions(path, files)
                   : AddDataFile(DataFile::Kind::kCompanion, path, files));
  }
  return Status::Ok();
}

Result<std::vector<DataFile>> ListDataFiles(const RocksDbOptions& options) {
  std::vector<DataFile> files;
  HELIOS_TRY(const std::vector<std::string> names, sys::ListDirectory(options.directory));
  for (const std::string& name : names) {
    const std::string path = options.directory + "/" + name;
    if (name.ends_with(".log")) {
      HELIOS_TRY(AddDataFile(DataFile::Kind::kLog, path, &files));
    } else if (name.ends_with(".sst")) {
      HELIOS_TRY(AddDataFile(DataFile::Kind::kTable, path, &files));
    } else if (CipherFileSystem::CanRewrite(name)) {
      HELIOS_TRY(AddDataFile(DataFile::Kind::kCopied, path, &files));
    }
  }
  if (!options.companion_directory.empty()) {
    HELIOS_TRY(AddCompanions(options.companion_directory, &files));
  }
  return files;
}

// One flush does not always free a log: a family that another flush is writing at that moment, such
// as a backup's, holds on to it until the next one.
bool IsNeededForRecovery(rocksdb::DB& db, const DataFile& log) {
  uint64_t oldest_needed = 0;
  return !db.GetIntProperty(rocksdb::DB::Properties::kMinLogNumberToKeep, &oldest_needed) ||
         LogNumber(log.path) >= oldest_needed;
}

// One compaction: the names of its files, and the level that it writes.
struct TableWork {
  std::vector<std::string> names;
  int level = 0;
};

// The files of level 0 overlap, and go down together. Any other stays where it is.
std::vector<TableWork> PlanTableWork(const rocksdb::ColumnFamilyMetaData& family,
                                     const std::set<std::string>& stale) {
  std::vector<TableWork> work;
  TableWork newest{.level = family.levels.back().level};
  bool has_stale_newest = false;
  for (const rocksdb::LevelMetaData& level : family.levels) {
    for (const rocksdb::SstFileMetaData& file : level.files) {
      const bool is_stale = stale.contains(file.relative_filename);
      if (level.level == 0) {
        newest.names.push_back(file.relative_filename);
        has_stale_newest = has_stale_newest || is_stale;
        continue;
      }
      newest.level = std::min(newest.level, level.level);
      if (is_stale) work.push_back({{file.relative_filename}, level.level});
    }
  }
  if (has_stale_newest) work.insert(work.begin(), std::move(newest));
  return work;
}

}  // namespace

Result<std::shared_ptr<sys::KeyRing>> OpenStoreKeys(const RocksDbOptions& options) {
  const Encryption* const encryption = options.encryption.get();
  HELIOS_TRY(const auto ring, LoadKeys(options.directory, encryption));
  if (encryption == nullptr) return ring;
  if (ring == nullptr) {
    // New keys would hide that the old ones are missing.
    HELIOS_TRY(const auto files, ListDataFiles({.directory = options.directory}));
    for (const DataFile& file : files) {
      if (file.key_number == 0) continue;
      return sys::CipherHeader{.key_number = file.key_number}.KeyIn(nullptr, file.path).status();
    }
  }
  return MakeKeys(options.directory, encryption);
}

KeyKeeper::KeyKeeper(const Parts& parts) : parts_(parts) {
  // Nobody may read 0 bytes before they have been counted. The thread reports a failure.
  static_cast<void>(FindStale(parts_.files.ring()->newest().number).ok());
  parts_.options.encryption->Attach(this);
  thread_ = sys::Thread("keys", [this] { Run(); });
}

KeyKeeper::~KeyKeeper() {
  parts_.options.encryption->Detach(this);
  is_stopping_ = true;
  NoteNewKey();
  thread_.Join();
}

void KeyKeeper::NoteNewKey() {
  const sys::MutexLock lock(mutex_);
  has_new_key_ = true;
  changed_.notify_all();
}

Status KeyKeeper::CountFiles(std::vector<KeyUsage>* usage) const {
  HELIOS_TRY(const std::vector<DataFile> files, ListDataFiles(parts_.options));
  for (const DataFile& file : files) {
    if (file.key_number >= usage->size()) continue;
    ++(*usage)[file.key_number].file_count;
    (*usage)[file.key_number].byte_count += file.byte_count;
  }
  return Status::Ok();
}

void KeyKeeper::Run() {
  sys::GiveWay();
  std::chrono::milliseconds pause = kFirstLookPause;
  std::string last_problem;
  bool has_worked = false;
  while (!is_stopping_) {
    const Result<Progress> progress = Advance();
    if (!progress.ok() && !is_stopping_ && last_problem != progress.status().info().message) {
      last_problem = progress.status().info().message;
      sys::Log(sys::LogLevel::kWarning, "files wait for the newest data key",
               {{"directory", directory()}, {"reason", last_problem}});
    }
    const Progress state = progress.ok() ? *progress : Progress::kWaiting;
    if (std::exchange(has_worked, state != Progress::kDone) && state == Progress::kDone) {
      sys::Log(sys::LogLevel::kInfo, "all files are under the newest data key",
               {{"directory", directory()}, {"key", keys()->newest().number}});
    }
    pause = state == Progress::kWaiting ? std::min(2 * pause, kLookPauseMax) : kFirstLookPause;
    const int64_t until_us =
        state == Progress::kDone ? sys::kNoDeadline : sys::DeadlineAfter(pause);
    sys::MutexLock lock(mutex_);
    while (!has_new_key_ && changed_.WaitUntil(lock, until_us)) {
    }
    has_new_key_ = false;
  }
}

Result<std::vector<DataFile>> KeyKeeper::FindStale(uint32_t newest) {
  {
    // Whoever writes a companion after this has the newest key.
    const sys::WriterLock lock(parts_.files.ring()->files_mutex());
  }
  HELIOS_TRY(std::vector<DataFile> files, ListDataFiles(parts_.options));
  std::erase_if(files, [newest](const DataFile& file) { return file.key_number >= newest; });
  uint64_t plain_bytes = 0;
  uint64_t old_key_bytes = 0;
  for (const DataFile& file : files) {
    (file.key_number == 0 ? plain_bytes : old_key_bytes) += file.byte_count;
  }
  plain_bytes_ = plain_bytes;
  old_key_bytes_ = old_key_bytes;
  return files;
}

Result<KeyKeeper::Progress> KeyKeeper::Advance() {
  const uint32_t newest = keys()->newest().number;
  const bool is_written_with_old = parts_.files.WritesWithKeyBelow(newest);
  HELIOS_TRY(const std::vector<DataFile> stale, FindStale(newest));
  if (stale.empty()) return is_written_with_old ? Progress::kWaiting : Progress::kDone;
  // Iterators that are kept for reuse hold on to tables. On a witness nobody else lets go of them.
  parts_.store.CheckDisk();
  // Copies need space, and a full disk has better uses for it.
  HELIOS_TRY(parts_.store.WriteStatus());
  bool has_advanced = false;
  Status problem;  // One file that fails does not hold up the others.
  std::set<std::string> tables;
  for (const DataFile& file : stale) {
    if (is_stopping_) return Progress::kWaiting;
    if (file.kind == DataFile::Kind::kTable) {
      tables.insert(file.path.substr(file.path.rfind('/') + 1));
    } else if (file.kind != DataFile::Kind::kLog) {
      const Status copied = CopyFile(file);
      if (!copied.ok() && sys::PathExists(file.path)) problem = copied;
      has_advanced = true;
    } else if (IsNeededForRecovery(parts_.db, file)) {
      HELIOS_TRY(RetireLogs());
      has_advanced = true;
    }
  }
  HELIOS_TRY(const bool has_compacted, CompactTables(tables));
  HELIOS_TRY(problem);
  // What is left then is still read by a query, kept for a backup, or being compacted.
  return has_advanced || has_compacted ? Progress::kAdvanced : Progress::kWaiting;
}

Status KeyKeeper::RetireLogs() {
  // RocksDB keeps its log unless a memtable has something to flush. No entry has this key.
  const std::unique_ptr<WriteBatch> batch = parts_.store.NewBatch();
  batch->Delete(Family::kLocal, "\xff no entry");
  HELIOS_TRY(parts_.store.Write(batch.get(), /*sync=*/false));
  return parts_.store.Flush();
}

Result<bool> KeyKeeper::CompactTables(const std::set<std::string>& stale) {
  constexpr uint64_t kTableBytes = 64 << 20;
  const CompactingThread compacting;
  const int64_t until_us = sys::DeadlineAfter(kWorkBetweenCounts);
  rocksdb::CompactionOptions options;
  options.compression = rocksdb::kDisableCompressionOption;  // That of the level.
  options.output_file_size_limit = kTableBytes;
  bool has_compacted = false;
  Status problem;
  for (rocksdb::ColumnFamilyHandle* const handle : parts_.families) {
    rocksdb::ColumnFamilyMetaData family;
    parts_.db.GetColumnFamilyMetaData(handle, &family);
    for (const TableWork& work : PlanTableWork(family, stale)) {
      if (is_stopping_ || (has_compacted && sys::DeadlineAfter({}) > until_us)) return true;
      const rocksdb::Status status =
          parts_.db.CompactFiles(options, handle, work.names, work.level);
      has_compacted = has_compacted || status.ok();
      // Other answers say that a file is gone or busy, or that rewriting is not allowed now.
      if (status.IsIOError() || status.IsCorruption()) problem = FromRocksDb(status, directory());
    }
  }
  HELIOS_TRY(problem);
  return has_compacted;
}

Status KeyKeeper::CopyFile(const DataFile& file) {
  const bool is_companion = file.kind == DataFile::Kind::kCompanion;
  const std::string temporary =
      CopyPathIn(is_companion ? parts_.options.companion_directory : directory());
  const sys::KeyRing& ring = *parts_.files.ring();
  const auto copy_companion = [&]() -> Status {
    HELIOS_TRY(const sys::FileIdentity before, sys::IdentifyRegularFile(file.path));
    HELIOS_TRY(const auto copy, CopyWithNewestKey(file.path, temporary, ring,
                                                  [this] { return is_stopping_.load(); }));
    const sys::WriterLock lock(ring.files_mutex());
    HELIOS_TRY(const sys::FileIdentity now, sys::IdentifyRegularFile(file.path));
    return now == before ? copy->SyncAndRename(file.path) : Status::Ok();
  };
  const Status copied =
      is_companion ? copy_companion() : parts_.files.Rewrite(file.path, temporary);
  // One that stays is emptied by the next copy.
  static_cast<void>(sys::RemoveFile(temporary).ok());
  return copied;
}

}  // namespace helios::kv
