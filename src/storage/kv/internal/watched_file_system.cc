#include "storage/kv/internal/watched_file_system.h"

#include <rocksdb/iostats_context.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <optional>
#include <utility>

#include "common/base/check.h"
#include "common/sys/deadline.h"
#include "common/sys/files.h"
#include "storage/kv/internal/cipher_file_system.h"
#include "storage/kv/internal/failed_files.h"

namespace helios::kv {
namespace {

using rocksdb::FileOptions;
using rocksdb::IODebugContext;
using rocksdb::IOOptions;
using rocksdb::IOStatus;
using rocksdb::Slice;
using sys::FileOperation;
using Kept = FileSystemWatch::Kept;

// What a record of the log adds to a batch: headers of 7 bytes and padding of up to 6 for each
// block of 32 KiB, and the incomplete blocks at both ends.
uint64_t LogRecordBytes(uint64_t batch_bytes) { return batch_bytes + batch_bytes / 1024 + 64; }

bool IsLog(const std::string& path) { return path.ends_with(".log"); }
// What RocksDB says for people to read.
bool IsDiary(const std::string& path) { return path.ends_with("/LOG"); }

bool IsTable(const std::string& path) { return path.ends_with(".sst"); }

// RocksDB notes the pool that a thread is of: flushes have one of their own. Threads of no pool, as
// the one that opens the store, look as if they were of BOTTOM, which has none here.
bool IsOfPool(rocksdb::Env::Priority pool) {
  return rocksdb::get_iostats_context()->thread_pool_id == static_cast<uint64_t>(pool);
}
bool IsFlushing() { return IsOfPool(rocksdb::Env::Priority::HIGH); }
bool IsCompacting() { return IsOfPool(rocksdb::Env::Priority::LOW); }

std::optional<Kept> KindOf(const std::string& path) {
  if (IsLog(path)) return Kept::kLog;
  if (path.substr(path.rfind('/') + 1).starts_with("MANIFEST-")) return Kept::kManifest;
  return std::nullopt;
}

std::string ReasonOf(int error) {
  char text[128];
  return strerror_r(error, text, sizeof(text));
}

// RocksDB knows a full device by ENOSPC alone. Of a quota that is used up only the text is left.
IOStatus WithQuota(IOStatus status) {
  static const std::string kQuotaReason = ReasonOf(EDQUOT);
  if (!status.IsIOError() || !status.ToString().ends_with(kQuotaReason)) return status;
  IOStatus full = IOStatus::NoSpace(kQuotaReason);
  full.SetRetryable(true);
  return full;
}

struct Context {
  std::shared_ptr<FileSystemWatch> watch;
  std::shared_ptr<LogInventory> logs;  // May be null.
  sys::FaultPlan* faults;
  DurabilityTracker* durability;

  // The planned error of an operation, or OK.
  IOStatus Decide(FileOperation operation, const std::string& path, size_t* byte_count) const {
    if (faults == nullptr) return IOStatus::OK();
    const int error = faults->Decide(operation, path, byte_count);
    if (error == 0) return IOStatus::OK();
    if (error == ENOSPC) {
      IOStatus status = IOStatus::NoSpace(path, ReasonOf(error));
      status.SetRetryable(true);
      return status;
    }
    return IOStatus::IOError(path, ReasonOf(error));
  }
  IOStatus Decide(FileOperation operation, const std::string& path) const {
    size_t byte_count = 0;
    return Decide(operation, path, &byte_count);
  }
};

class WatchedWritableFile final : public rocksdb::FSWritableFileOwnerWrapper {
 public:
  WatchedWritableFile(std::unique_ptr<rocksdb::FSWritableFile> target, std::string path,
                      const Context& context)
      : FSWritableFileOwnerWrapper(std::move(target)),
        path_(std::move(path)),
        context_(context),
        is_diary_(IsDiary(path_)),
        is_table_(IsTable(path_)),
        kept_(KindOf(path_)),
        log_number_(LogNumber(path_)),
        is_positioned_(log_number_.has_value()) {
    if (kept_.has_value()) FSWritableFileWrapper::SetPreallocationBlockSize(kTrimUnitBytes);
  }
  ~WatchedWritableFile() override { EndKept(); }

  // Makes the file the one that writers reserve space in; false: the device has no room.
  bool Begin() {
    if (!kept_.has_value()) return true;
    const bool has_room = context_.watch->BeginFile(
        *kept_, this, path_, [this](uint64_t begin, uint64_t end) { return Take(begin, end); });
    if (has_room && *kept_ == Kept::kLog) {
      context_.watch->BeginLog(this, [this] { return Sync(IOOptions(), nullptr).ok(); });
    }
    return has_room;
  }

  IOStatus Append(const Slice& data, const IOOptions& options, IODebugContext* debug) override {
    if (is_diary_) {
      // Nothing depends on it, and RocksDB does not survive an error here.
      target()->Append(data, options, debug).PermitUncheckedError();
      return IOStatus::OK();
    }
    // Behind an incomplete record, recovery would not find what is appended now.
    if (failed_ && IsLog(path_)) return IOStatus::NoSpace(path_, "an append has failed before");
    if (is_table_ && IsCompacting() && !AdmitsCompaction(data.size())) {
      return IOStatus::NoSpace(path_, "the rest of the device is kept for memtables");
    }
    IOStatus status = AppendOnce(data, options, debug);
    while (status.IsNoSpace() && is_table_ && IsFlushing() && context_.watch->AwaitSpace()) {
      is_positioned_ = true;
      status = AppendOnce(data, options, debug);
    }
    if (!status.ok()) NoteFailed();
    status = Count(data, std::move(status));
    if (status.ok() && log_number_.has_value() && data.size() < kLargeAppendBytes) FillAhead();
    return status;
  }
  IOStatus Append(const Slice& data, const IOOptions& options, const rocksdb::DataVerificationInfo&,
                  IODebugContext* debug) override {
    return Append(data, options, debug);
  }
  IOStatus Sync(const IOOptions& options, IODebugContext* debug) override {
    return Synced([&] { return target()->Sync(options, debug); });
  }
  IOStatus Fsync(const IOOptions& options, IODebugContext* debug) override {
    return Synced([&] { return target()->Fsync(options, debug); });
  }
  IOStatus Close(const IOOptions& options, IODebugContext* debug) override {
    EndKept();
    // Told of what was taken, the file gives back on closing what was not written.
    if (taken_end_ > written_bytes_) target()->PrepareWrite(0, taken_end_, options, debug);
    if (filled_end_ > written_bytes_) {
      target()->Truncate(written_bytes_, options, debug).PermitUncheckedError();
    }
    return target()->Close(options, debug);
  }
  // RocksDB's own allocation, which does not say when it fails; for a table it would take the space
  // of all that a compaction may write at once.
  void SetPreallocationBlockSize(size_t /*byte_count*/) override {}
  void PrepareWrite(size_t /*offset*/, size_t /*byte_count*/, const IOOptions& /*options*/,
                    IODebugContext* /*debug*/) override {}

 private:
  static constexpr size_t kTrimUnitBytes = 4096;
  // A log is filled with zeros this far ahead, unless it grows by large batches.
  static constexpr uint64_t kFillBytes = 1 << 20;
  static constexpr uint64_t kLargeAppendBytes = 256 << 10;

  AppendSpace::Taken Take(uint64_t begin, uint64_t end) {
    IOStatus status = context_.Decide(FileOperation::kAllocate, path_);
    if (status.ok()) status = target()->Allocate(begin, end - begin, IOOptions(), nullptr);
    status = WithQuota(std::move(status));
    if (status.IsNoSpace()) return AppendSpace::Taken::kDeviceFull;
    if (!status.ok()) return AppendSpace::Taken::kUnsupported;
    taken_end_ = end;
    return AppendSpace::Taken::kYes;
  }
  void EndKept() {
    if (!kept_.has_value()) return;
    context_.watch->EndFile(*kept_, this);
    if (*kept_ == Kept::kLog) context_.watch->EndLog(this);
  }
  // Planned faults and the reserve included.
  IOStatus AppendOnce(const Slice& data, const IOOptions& options, IODebugContext* debug) {
    size_t byte_count = data.size();
    const IOStatus planned = WithQuota(context_.Decide(FileOperation::kWrite, path_, &byte_count));
    if (!planned.ok()) {
      // A short write: some bytes reach the file before the error.
      const Slice part(data.data(), byte_count < data.size() ? byte_count : 0);
      if (!part.empty()) AppendHere(part, options, debug).PermitUncheckedError();
      return planned;
    }
    IOStatus status = AppendHere(data, options, debug);
    if (status.IsNoSpace() && !IsCompacting() && context_.watch->ReleaseReserve()) {
      // What the failed call has left behind is written over.
      is_positioned_ = true;
      status = AppendHere(data, options, debug);
    }
    return status;
  }
  // Looks at the device once a megabyte.
  bool AdmitsCompaction(uint64_t byte_count) const {
    constexpr uint64_t kStepBytes = 1 << 20;
    return written_bytes_ / kStepBytes == (written_bytes_ + byte_count) / kStepBytes ||
           context_.watch->AdmitsCompaction();
  }
  IOStatus AppendHere(const Slice& data, const IOOptions& options, IODebugContext* debug) {
    return WithQuota(is_positioned_
                         ? target()->PositionedAppend(data, written_bytes_, options, debug)
                         : target()->Append(data, options, debug));
  }
  void NoteFailed() {
    failed_ = true;
    if (IsLog(path_)) context_.watch->NoteLogFailed(path_);
  }
  IOStatus Count(const Slice& data, IOStatus status) {
    if (status.ok()) written_bytes_ += data.size();
    if (status.ok() && log_number_.has_value()) log_tail_.Append({data.data(), data.size()});
    if (status.ok() && kept_.has_value()) {
      context_.watch->NoteAppended(*kept_, this, data.size());
    }
    if (status.ok() && context_.durability != nullptr) {
      context_.durability->OnAppend(path_, data.size());
    }
    return status;
  }
  // Syncing what a file's size already covers costs much less than moving the size each time.
  void FillAhead() {
    if (written_bytes_ < filled_end_) return;
    static const std::string zeros(kFillBytes, '\0');
    const uint64_t end =
        std::min<uint64_t>((written_bytes_ / kFillBytes + 1) * kFillBytes, taken_end_.load());
    if (end <= written_bytes_) return;
    filled_end_ = end;
    // Nothing depends on it: after a failure the next appends move the size.
    if (!context_.Decide(FileOperation::kWrite, path_).ok()) return;
    const Slice fill(zeros.data(), end - written_bytes_);
    FillWithZeros(*target(), fill, written_bytes_).PermitUncheckedError();
    if (context_.durability != nullptr) context_.durability->OnFill(path_, end);
  }
  // A log is appended to while it is synced: what comes after the beginning is not durable at the
  // end. One sync at a time: the kernel reports an error once, and whoever syncs beside or behind
  // the one that gets it must fail too.
  template <typename Call>
  IOStatus Synced(Call call) {
    const sys::MutexLock lock(sync_mutex_);
    if (context_.watch->sync_failed.load(std::memory_order_acquire)) {
      return IOStatus::IOError(path_, "a sync has failed before");
    }
    const uint64_t byte_count = written_bytes_;
    const uint64_t whole_bytes = log_tail_.whole_bytes();
    context_.watch->syncs.fetch_add(1, std::memory_order_relaxed);
    IOStatus status = context_.Decide(FileOperation::kSync, path_);
    if (status.ok()) status = call();
    if (!status.ok()) {
      context_.watch->sync_failed.store(true, std::memory_order_release);
      return status;
    }
    if (log_number_.has_value()) {
      context_.watch->NoteLogSynced({*log_number_, whole_bytes});
      if (context_.logs != nullptr) context_.logs->Note({*log_number_, whole_bytes});
    }
    if (context_.durability != nullptr) context_.durability->OnSync(path_, byte_count);
    return status;
  }

  const std::string path_;
  const Context& context_;
  const bool is_diary_;
  const bool is_table_;
  const std::optional<Kept> kept_;
  const std::optional<uint64_t> log_number_;
  LogTail log_tail_;  // Of a log.
  sys::Mutex sync_mutex_;
  std::atomic<uint64_t> written_bytes_{0};
  std::atomic<uint64_t> taken_end_{0};  // Changes until EndKept.
  uint64_t filled_end_ = 0;
  bool failed_ = false;
  // The file's own position is elsewhere: behind zeros, or behind a part of a failed write.
  bool is_positioned_;
};

class WatchedDirectory final : public rocksdb::FSDirectoryWrapper {
 public:
  WatchedDirectory(std::unique_ptr<rocksdb::FSDirectory>&& target, std::string path,
                   const Context& context)
      : FSDirectoryWrapper(std::move(target)), path_(std::move(path)), context_(context) {}
  IOStatus Fsync(const IOOptions& options, IODebugContext* debug) override {
    IOStatus status = context_.Decide(FileOperation::kSyncDirectory, path_);
    if (status.ok()) status = FSDirectoryWrapper::Fsync(options, debug);
    return Note(std::move(status));
  }
  IOStatus FsyncWithDirOptions(const IOOptions& options, IODebugContext* debug,
                               const rocksdb::DirFsyncOptions& directory_options) override {
    IOStatus status = context_.Decide(FileOperation::kSyncDirectory, path_);
    if (status.ok()) {
      status = FSDirectoryWrapper::FsyncWithDirOptions(options, debug, directory_options);
    }
    return Note(std::move(status));
  }

 private:
  IOStatus Note(IOStatus status) {
    if (!status.ok()) context_.watch->sync_failed.store(true, std::memory_order_release);
    return status;
  }
  const std::string path_;
  const Context& context_;
};

class WatchedRandomAccessFile final : public rocksdb::FSRandomAccessFileOwnerWrapper {
 public:
  WatchedRandomAccessFile(std::unique_ptr<rocksdb::FSRandomAccessFile>&& target, std::string path,
                          const Context& context)
      : FSRandomAccessFileOwnerWrapper(std::move(target)),
        path_(std::move(path)),
        context_(context) {}
  IOStatus Read(uint64_t offset, size_t byte_count, const IOOptions& options, Slice* result,
                char* scratch, IODebugContext* debug) const override {
    const IOStatus planned = context_.Decide(FileOperation::kRead, path_);
    if (!planned.ok()) return planned;
    return FSRandomAccessFileOwnerWrapper::Read(offset, byte_count, options, result, scratch,
                                                debug);
  }

 private:
  const std::string path_;
  const Context& context_;
};

class WatchedFileSystem final : public rocksdb::FileSystemWrapper {
 public:
  WatchedFileSystem(const std::shared_ptr<rocksdb::FileSystem>& target, Context context)
      : FileSystemWrapper(target), context_(std::move(context)) {}
  const char* Name() const override { return "HeliosWatchedFileSystem"; }

  IOStatus NewWritableFile(const std::string& path, const FileOptions& options,
                           std::unique_ptr<rocksdb::FSWritableFile>* result,
                           IODebugContext* debug) override {
    if (IsLog(path) && !context_.watch->SyncLog()) {
      const IOStatus cause = IOStatus::IOError(path, "the log before it could not be synced");
      return LoseLog(*context_.watch, cause, result);
    }
    const auto open = [&] {
      const IOStatus planned = context_.Decide(FileOperation::kOpen, path);
      return WithQuota(planned.ok() ? target()->NewWritableFile(path, options, result, debug)
                                    : planned);
    };
    IOStatus status = open();
    while (status.IsNoSpace() && IsTable(path) && IsFlushing() && context_.watch->AwaitSpace()) {
      status = open();
    }
    const std::optional<Kept> kept = KindOf(path);
    if (status.IsNoSpace() && kept.has_value()) return NoRoomForFile(path, *kept);
    if (!status.ok() && IsLog(path) && context_.watch->HasLog()) {
      return LoseLog(*context_.watch, std::move(status), result);
    }
    if (!status.ok()) return status;
    auto file = std::make_unique<WatchedWritableFile>(std::move(*result), path, context_);
    if (!file->Begin()) {
      file.reset();
      target()->DeleteFile(path, IOOptions(), debug).PermitUncheckedError();
      return NoRoomForFile(path, *kept);
    }
    if (context_.durability != nullptr) context_.durability->OnCreate(path);
    if (context_.logs != nullptr && IsLog(path)) context_.logs->Note({*LogNumber(path), 0});
    *result = std::move(file);
    return status;
  }
  // The diary too is a file of this file system; the wrapped one would open it as its own.
  IOStatus NewLogger(const std::string& path, const IOOptions& options,
                     std::shared_ptr<rocksdb::Logger>* result, IODebugContext* debug) override {
    // NOLINTNEXTLINE(bugprone-parent-virtual-call): past the wrapper, on purpose.
    return FileSystem::NewLogger(path, options, result, debug);
  }
  IOStatus NewSequentialFile(const std::string& path, const FileOptions& options,
                             std::unique_ptr<rocksdb::FSSequentialFile>* result,
                             IODebugContext* debug) override {
    context_.watch->NoteRead(path);
    return target()->NewSequentialFile(path, options, result, debug);
  }
  IOStatus NewRandomAccessFile(const std::string& path, const FileOptions& options,
                               std::unique_ptr<rocksdb::FSRandomAccessFile>* result,
                               IODebugContext* debug) override {
    IOStatus status = context_.Decide(FileOperation::kOpen, path);
    if (status.ok()) status = target()->NewRandomAccessFile(path, options, result, debug);
    // In production there is nothing to decide: the plain file is the faster one.
    if (status.ok() && context_.faults != nullptr) {
      *result = std::make_unique<WatchedRandomAccessFile>(std::move(*result), path, context_);
    }
    return status;
  }
  IOStatus NewDirectory(const std::string& path, const IOOptions& options,
                        std::unique_ptr<rocksdb::FSDirectory>* result,
                        IODebugContext* debug) override {
    IOStatus status = target()->NewDirectory(path, options, result, debug);
    if (status.ok()) {
      *result = std::make_unique<WatchedDirectory>(std::move(*result), path, context_);
    }
    return status;
  }
  // A log is filled with zeros ahead of what is written. A copy that went on into them could end in
  // the middle of a batch that is written meanwhile.
  IOStatus GetFileSize(const std::string& path, const IOOptions& options, uint64_t* byte_count,
                       IODebugContext* debug) override {
    if (const std::optional<uint64_t> written = context_.watch->LogBytes(path)) {
      *byte_count = *written;
      return IOStatus::OK();
    }
    return target()->GetFileSize(path, options, byte_count, debug);
  }
  IOStatus DeleteFile(const std::string& path, const IOOptions& options,
                      IODebugContext* debug) override {
    const std::optional<uint64_t> log_number = LogNumber(path);
    if (context_.logs != nullptr && log_number.has_value() &&
        !context_.logs->Forget(*log_number).ok()) {
      return IOStatus::IOError(path, "the inventory still names it");
    }
    IOStatus status = context_.Decide(FileOperation::kRemove, path);
    if (status.ok()) status = target()->DeleteFile(path, options, debug);
    if (status.ok() && context_.durability != nullptr) context_.durability->OnRemove(path);
    return status;
  }
  IOStatus RenameFile(const std::string& from, const std::string& to, const IOOptions& options,
                      IODebugContext* debug) override {
    IOStatus status = context_.Decide(FileOperation::kRename, to);
    if (status.ok()) status = target()->RenameFile(from, to, options, debug);
    if (status.ok() && context_.durability != nullptr) context_.durability->OnRename(from, to);
    if (context_.logs != nullptr && to.ends_with("/CURRENT")) context_.logs->NoteManifest();
    return status;
  }

 private:
  const Context context_;
};

}  // namespace

CompactingThread::CompactingThread()
    : pool_before_(std::exchange(rocksdb::get_iostats_context()->thread_pool_id,
                                 static_cast<uint64_t>(rocksdb::Env::Priority::LOW))) {}

CompactingThread::~CompactingThread() {
  rocksdb::get_iostats_context()->thread_pool_id = pool_before_;
}

// Records of RocksDB itself: in a log the one that begins it; in the manifest those of flushes,
// which name a key range for each family.
FileSystemWatch::FileSystemWatch(std::shared_ptr<const SpaceBudget> budget)
    : budget_(std::move(budget)),
      log_space_(/*slack_bytes=*/4 << 10,
                 [this]() HELIOS_REQUIRES(mutex_) { return ReleaseReserveLocked(); }),
      manifest_space_(/*slack_bytes=*/256 << 10,
                      [this]() HELIOS_REQUIRES(mutex_) { return ReleaseReserveLocked(); }) {}

Status FileSystemWatch::KeepReserve(const std::string& path, uint64_t byte_count) {
  HELIOS_CHECK(!path.empty());
  const sys::MutexLock lock(mutex_);
  if (byte_count > 0) {
    HELIOS_TRY(sys::ReserveFile(path, byte_count));
    reserve_ = path;
  }
  reserve_used.store(false, std::memory_order_release);
  return Status::Ok();
}

void FileSystemWatch::FindReserve(const std::string& path) {
  const sys::MutexLock lock(mutex_);
  if (sys::PathExists(path)) reserve_ = path;
}

bool FileSystemWatch::ReleaseReserve() {
  const sys::MutexLock lock(mutex_);
  return ReleaseReserveLocked();
}

bool FileSystemWatch::ReleaseReserveLocked() {
  reserve_used.store(true, std::memory_order_release);
  if (reserve_.empty()) return false;
  return sys::RemoveFile(std::exchange(reserve_, {})).ok();
}

bool FileSystemWatch::AwaitSpace() {
  constexpr std::chrono::milliseconds kMoment{50};
  reserve_used.store(true, std::memory_order_release);
  const int64_t deadline_us = sys::DeadlineAfter(kMoment);
  sys::MutexLock lock(waiting_mutex_);
  while (!is_closing_ && waiting_ended_.WaitUntil(lock, deadline_us)) {
  }
  return !is_closing_;
}

void FileSystemWatch::EndWaiting() {
  const sys::MutexLock lock(waiting_mutex_);
  is_closing_ = true;
  waiting_ended_.notify_all();
}

bool FileSystemWatch::ReserveLog(uint64_t batch_bytes) {
  const sys::MutexLock lock(mutex_);
  return manifest_space_.Reserve(0) && log_space_.Reserve(LogRecordBytes(batch_bytes));
}

void FileSystemWatch::ReleaseLog(uint64_t batch_bytes) {
  const sys::MutexLock lock(mutex_);
  log_space_.Release(LogRecordBytes(batch_bytes));
}

bool FileSystemWatch::BeginFile(Kept kind, const void* file, const std::string& path,
                                AppendSpace::Allocate allocate) {
  const sys::MutexLock lock(mutex_);
  if (!SpaceOf(kind).Begin(file, std::move(allocate))) return false;
  if (kind == Kept::kLog) {
    log_ = path;
    log_bytes_ = 0;
  }
  return true;
}

void FileSystemWatch::EndFile(Kept kind, const void* file) {
  const sys::MutexLock lock(mutex_);
  SpaceOf(kind).End(file);
}

void FileSystemWatch::NoteAppended(Kept kind, const void* file, uint64_t byte_count) {
  const sys::MutexLock lock(mutex_);
  SpaceOf(kind).Appended(file, byte_count);
  if (kind == Kept::kLog) log_bytes_ += byte_count;
}

std::optional<uint64_t> FileSystemWatch::LogBytes(const std::string& path) const {
  const sys::MutexLock lock(mutex_);
  if (log_ != path) return std::nullopt;
  return log_bytes_;
}

void FileSystemWatch::BeginLog(const void* file, std::function<bool()> sync) {
  const sys::MutexLock lock(log_mutex_);
  HELIOS_CHECK(file != nullptr);
  HELIOS_CHECK(sync != nullptr);
  log_file_ = file;
  sync_log_ = std::move(sync);
}

void FileSystemWatch::EndLog(const void* file) {
  const sys::MutexLock lock(log_mutex_);
  if (log_file_ == file) sync_log_ = nullptr;
}

bool FileSystemWatch::SyncLog() {
  const sys::MutexLock lock(log_mutex_);
  return sync_log_ == nullptr || sync_log_();
}

void FileSystemWatch::NoteLogSynced(LogMark mark) {
  const sys::MutexLock lock(mutex_);
  if (mark.log_number >= log_mark_.log_number) log_mark_ = mark;
}

LogMark FileSystemWatch::log_mark() const {
  const sys::MutexLock lock(mutex_);
  return log_mark_;
}

void FileSystemWatch::NoteLogFailed(const std::string& path) {
  const sys::MutexLock lock(mutex_);
  failed_log_ = path;
}

bool FileSystemWatch::LogIsBroken() const {
  const sys::MutexLock lock(mutex_);
  return !failed_log_.empty() && failed_log_ == log_;
}

void FileSystemWatch::NoteRead(const std::string& path) {
  const sys::MutexLock lock(mutex_);
  last_read_ = path;
}

std::string FileSystemWatch::last_read() const {
  const sys::MutexLock lock(mutex_);
  return last_read_;
}

std::shared_ptr<rocksdb::FileSystem> NewWatchedFileSystem(
    const std::shared_ptr<rocksdb::FileSystem>& target, std::shared_ptr<FileSystemWatch> watch,
    std::shared_ptr<LogInventory> logs, sys::FaultPlan* faults, DurabilityTracker* durability) {
  return std::make_shared<WatchedFileSystem>(
      target, Context{std::move(watch), std::move(logs), faults, durability});
}

}  // namespace helios::kv
