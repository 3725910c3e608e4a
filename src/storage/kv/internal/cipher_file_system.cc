#include "storage/kv/internal/cipher_file_system.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "common/base/canceled.h"
#include "storage/kv/internal/rocksdb_status.h"

namespace helios::kv {
namespace {

using rocksdb::IODebugContext;
using rocksdb::IOOptions;
using rocksdb::IOStatus;
using rocksdb::Slice;
using sys::CipherHeader;

std::string_view BaseNameOf(std::string_view path) { return path.substr(path.rfind('/') + 1); }

// The names end in .dbtmp while RocksDB writes them.
bool StaysPlain(std::string_view name) {
  return name.starts_with("CURRENT") || name.starts_with("IDENTITY") ||
         name.starts_with("OPTIONS-") || name.ends_with(".dbtmp");
}

class CipherReader final : public rocksdb::FSRandomAccessFile {
 public:
  CipherReader(std::unique_ptr<FSRandomAccessFile> target, const sys::CipherKey& key)
      : target_(std::move(target)), key_(key) {}

  IOStatus Read(uint64_t offset, size_t byte_count, const IOOptions& options, Slice* result,
                char* scratch, IODebugContext* debug) const override {
    IOStatus status =
        target_->Read(CipherHeader::kBytes + offset, byte_count, options, result, scratch, debug);
    if (!status.ok()) return status;
    key_.ApplyStream(offset, result->data(), result->size(), scratch);
    *result = Slice(scratch, result->size());
    return status;
  }
  IOStatus Prefetch(uint64_t offset, size_t byte_count, const IOOptions& options,
                    IODebugContext* debug) override {
    return target_->Prefetch(CipherHeader::kBytes + offset, byte_count, options, debug);
  }
  void Hint(AccessPattern pattern) override { target_->Hint(pattern); }

 private:
  const std::unique_ptr<FSRandomAccessFile> target_;
  const sys::CipherKey key_;
};

class ContentInOrder final : public rocksdb::FSSequentialFile {
 public:
  // Stops at `end`; null: where the file ends.
  ContentInOrder(std::unique_ptr<rocksdb::FSRandomAccessFile> content, GrowingFiles::End end)
      : content_(std::move(content)), end_(std::move(end)) {}

  IOStatus Read(size_t byte_count, const IOOptions& options, Slice* result, char* scratch,
                IODebugContext* debug) override {
    if (end_ != nullptr) {
      const uint64_t end = end_->load(std::memory_order_acquire);
      byte_count = std::min<uint64_t>(byte_count, end - std::min(end, offset_));
    }
    *result = Slice();
    if (byte_count == 0) return IOStatus::OK();  // RocksDB would take that read for a failed one.
    IOStatus status = content_->Read(offset_, byte_count, options, result, scratch, debug);
    if (status.ok()) offset_ += result->size();
    return status;
  }
  IOStatus Skip(uint64_t byte_count) override {
    offset_ += byte_count;
    return IOStatus::OK();
  }

 private:
  const std::unique_ptr<rocksdb::FSRandomAccessFile> content_;
  const GrowingFiles::End end_;
  uint64_t offset_ = 0;
};

// RocksDB opens a log again to give back its spare space, and a loaded table to sync it.
class ReopenedFile final : public rocksdb::FSWritableFile {
 public:
  ReopenedFile(std::unique_ptr<FSWritableFile> target, uint64_t header_bytes)
      : target_(std::move(target)), header_bytes_(header_bytes) {}

  using FSWritableFile::Append;
  IOStatus Append(const Slice& /*data*/, const IOOptions& /*options*/,
                  IODebugContext* /*debug*/) override {
    return IOStatus::NotSupported("a file of an encrypted store is not continued");
  }
  IOStatus Truncate(uint64_t byte_count, const IOOptions& options, IODebugContext* debug) override {
    return target_->Truncate(byte_count == 0 ? 0 : header_bytes_ + byte_count, options, debug);
  }
  IOStatus Close(const IOOptions& options, IODebugContext* debug) override {
    return target_->Close(options, debug);
  }
  IOStatus Flush(const IOOptions& options, IODebugContext* debug) override {
    return target_->Flush(options, debug);
  }
  IOStatus Sync(const IOOptions& options, IODebugContext* debug) override {
    return target_->Sync(options, debug);
  }
  IOStatus Fsync(const IOOptions& options, IODebugContext* debug) override {
    return target_->Fsync(options, debug);
  }

 private:
  const std::unique_ptr<FSWritableFile> target_;
  const uint64_t header_bytes_;
};

}  // namespace

class CipherFileSystem::MovableWriter final : public CipherWriter {
 public:
  MovableWriter(Writable target, CipherFileSystem& files)
      : CipherWriter(std::move(target), *files.ring_, files.growing_, /*is_movable=*/true),
        files_(files) {
    const sys::MutexLock lock(files_.names_mutex_);
    files_.movable_.insert(this);
  }
  ~MovableWriter() override {
    const sys::MutexLock lock(files_.names_mutex_);
    files_.movable_.erase(this);
  }

 private:
  CipherFileSystem& files_;
};

// Header and content come from one descriptor: Rewrite may give the name to another file.
struct CipherFileSystem::Opened {
  std::unique_ptr<rocksdb::FSRandomAccessFile> file;  // As it lies on disk.
  std::optional<CipherHeader> header;
  bool is_empty = false;  // It has no whole header, and no plain content.
};

CipherFileSystem::CipherFileSystem(std::shared_ptr<sys::KeyRing> ring)
    : FileSystemWrapper(rocksdb::FileSystem::Default()), ring_(std::move(ring)) {}

IOStatus CipherFileSystem::OpenToRead(const std::string& path, const FileOptions& options,
                                      Opened* opened) {
  IOStatus status = target()->NewRandomAccessFile(path, options, &opened->file, nullptr);
  std::array<char, CipherHeader::kUsedBytes> scratch = {};
  Slice begin;
  if (status.ok()) {
    status = opened->file->Read(0, scratch.size(), {}, &begin, scratch.data(), nullptr);
  }
  if (!status.ok()) return status;
  auto header = CipherHeader::Decode({begin.data(), begin.size()}, path);
  if (!header.ok()) return ToIoStatus(header.status());
  opened->header = std::move(header).value();
  opened->is_empty = opened->header.has_value() ? opened->header->key_number == 0 : begin.empty();
  return status;
}

IOStatus CipherFileSystem::NewRandomAccessFile(const std::string& path, const FileOptions& options,
                                               std::unique_ptr<rocksdb::FSRandomAccessFile>* result,
                                               Debug* /*debug*/) {
  Opened opened;
  if (IOStatus status = OpenToRead(path, options, &opened); !status.ok()) return status;
  if (!opened.header.has_value()) {
    *result = std::move(opened.file);
    return IOStatus::OK();
  }
  const Result<sys::CipherKey> key = opened.header->KeyIn(ring_.get(), path);
  if (key.ok()) *result = std::make_unique<CipherReader>(std::move(opened.file), *key);
  return ToIoStatus(key.status());
}

IOStatus CipherFileSystem::NewSequentialFile(const std::string& path, const FileOptions& options,
                                             std::unique_ptr<rocksdb::FSSequentialFile>* result,
                                             Debug* /*debug*/) {
  Opened opened;
  if (IOStatus status = OpenToRead(path, options, &opened); !status.ok()) return status;
  GrowingFiles::End end;
  if (opened.is_empty) {
    // A header that comes later must not be read as content.
    end = std::make_shared<std::atomic<uint64_t>>(0);
  } else if (opened.header.has_value()) {
    const Result<sys::CipherKey> key = opened.header->KeyIn(ring_.get(), path);
    if (!key.ok()) return ToIoStatus(key.status());
    opened.file = std::make_unique<CipherReader>(std::move(opened.file), *key);
    end = growing_.Find(opened.header->salt);
  }
  *result = std::make_unique<ContentInOrder>(std::move(opened.file), std::move(end));
  return IOStatus::OK();
}

IOStatus CipherFileSystem::NewWritableFile(const std::string& path, const FileOptions& options,
                                           Writable* result, Debug* debug) {
  IOStatus status = target()->NewWritableFile(path, options, result, debug);
  if (!status.ok() || StaysPlain(BaseNameOf(path))) return status;
  if (CanRewrite(BaseNameOf(path))) {
    *result = std::make_unique<MovableWriter>(std::move(*result), *this);
  } else {
    *result =
        std::make_unique<CipherWriter>(std::move(*result), *ring_, growing_, /*is_movable=*/false);
  }
  return status;
}

IOStatus CipherFileSystem::ReopenWritableFile(const std::string& path, const FileOptions& options,
                                              Writable* result, Debug* debug) {
  Opened opened;
  IOStatus status = OpenToRead(path, FileOptions(), &opened);
  if (status.ok()) status = target()->ReopenWritableFile(path, options, result, debug);
  if (!status.ok()) return status;
  const uint64_t header_bytes = opened.header.has_value() ? CipherHeader::kBytes : 0;
  *result = std::make_unique<ReopenedFile>(std::move(*result), header_bytes);
  return status;
}

IOStatus CipherFileSystem::ReuseWritableFile(const std::string& path,
                                             const std::string& /*old_path*/,
                                             const FileOptions& /*options*/, Writable* /*result*/,
                                             Debug* /*debug*/) {
  return IOStatus::NotSupported(path, "an encrypted file is not recycled");
}

IOStatus CipherFileSystem::NewRandomRWFile(const std::string& path, const FileOptions& /*options*/,
                                           std::unique_ptr<rocksdb::FSRandomRWFile>* /*result*/,
                                           Debug* /*debug*/) {
  return IOStatus::NotSupported(path, "an encrypted file is not written in place");
}

IOStatus CipherFileSystem::NewMemoryMappedFileBuffer(
    const std::string& path, std::unique_ptr<rocksdb::MemoryMappedFileBuffer>* /*result*/) {
  return IOStatus::NotSupported(path, "an encrypted file is not mapped");
}

IOStatus CipherFileSystem::Truncate(const std::string& path, size_t /*byte_count*/,
                                    const IOOptions& /*options*/, Debug* /*debug*/) {
  return IOStatus::NotSupported(path, "an encrypted file is not cut by its name");
}

IOStatus CipherFileSystem::NewLogger(const std::string& path, const IOOptions& options,
                                     std::shared_ptr<rocksdb::Logger>* result, Debug* debug) {
  // NOLINTNEXTLINE(bugprone-parent-virtual-call): the wrapped one would write it plain.
  return FileSystem::NewLogger(path, options, result, debug);
}

IOStatus CipherFileSystem::GetFileSize(const std::string& path, const IOOptions& options,
                                       uint64_t* byte_count, Debug* debug) {
  Opened opened;
  if (IOStatus status = OpenToRead(path, FileOptions(), &opened); !status.ok()) {
    const Result<bool> is_directory = sys::IsDirectory(path);
    if (is_directory.ok() && !*is_directory && !status.IsCorruption()) return status;
    // Whoever reads a damaged file is told. It must not keep its neighbours from being listed.
    return target()->GetFileSize(path, options, byte_count, debug);
  }
  *byte_count = 0;
  if (opened.is_empty) return IOStatus::OK();
  if (!opened.header.has_value()) return target()->GetFileSize(path, options, byte_count, debug);
  if (const GrowingFiles::End end = growing_.Find(opened.header->salt)) {
    *byte_count = end->load(std::memory_order_acquire);
    return IOStatus::OK();
  }
  IOStatus status = target()->GetFileSize(path, options, byte_count, debug);
  *byte_count -= std::min<uint64_t>(*byte_count, CipherHeader::kBytes);
  return status;
}

IOStatus CipherFileSystem::GetChildrenFileAttributes(const std::string& directory,
                                                     const IOOptions& options,
                                                     std::vector<rocksdb::FileAttributes>* result,
                                                     Debug* debug) {
  // NOLINTNEXTLINE(bugprone-parent-virtual-call): the wrapped one would count the headers.
  return FileSystem::GetChildrenFileAttributes(directory, options, result, debug);
}

IOStatus CipherFileSystem::DeleteFile(const std::string& path, const IOOptions& options,
                                      Debug* debug) {
  if (!CanRewrite(BaseNameOf(path))) return target()->DeleteFile(path, options, debug);
  const sys::MutexLock lock(names_mutex_);
  return target()->DeleteFile(path, options, debug);
}

IOStatus CipherFileSystem::RenameFile(const std::string& from, const std::string& to,
                                      const IOOptions& options, Debug* debug) {
  const sys::MutexLock lock(names_mutex_);
  return target()->RenameFile(from, to, options, debug);
}

bool CipherFileSystem::CanRewrite(std::string_view name) {
  return name.starts_with("MANIFEST-") || name == "LOG" || name.starts_with("LOG.old.");
}

Status CipherFileSystem::Rewrite(const std::string& path, const std::string& temporary) {
  const sys::MutexLock lock(names_mutex_);
  Opened opened;
  IOStatus status = OpenToRead(path, FileOptions(), &opened);
  if (!status.ok()) return FromRocksDb(status, path);
  if (opened.is_empty) return Status::Ok();
  for (CipherWriter* const writer : movable_) {
    if (!opened.header.has_value() || writer->salt() != opened.header->salt) continue;
    Writable empty;
    status = target()->NewWritableFile(temporary, FileOptions(), &empty, nullptr);
    if (status.ok()) status = writer->Move(path, temporary, std::move(empty));
    return status.ok() ? Status::Ok() : FromRocksDb(status, path);
  }
  HELIOS_TRY(const auto copy, CopyWithNewestKey(path, temporary, *ring_, [] { return false; }));
  return copy->SyncAndRename(path);
}

IOStatus FillWithZeros(rocksdb::FSWritableFile& log, const Slice& zeros, uint64_t offset) {
  auto* const encrypted = dynamic_cast<CipherWriter*>(&log);
  return encrypted != nullptr ? encrypted->FillAhead(zeros, offset)
                              : log.PositionedAppend(zeros, offset, IOOptions(), nullptr);
}

Result<std::unique_ptr<sys::CipherFile>> CopyWithNewestKey(
    const std::string& path, const std::string& to, const sys::KeyRing& ring,
    const std::function<bool()>& is_stopped) {
  constexpr uint64_t kPieceBytes = 1 << 20;
  HELIOS_TRY(const auto file, sys::CipherFile::OpenForRead(path, &ring));
  HELIOS_TRY(std::unique_ptr<sys::CipherFile> copy, sys::CipherFile::Create(to, &ring));
  std::string piece;
  for (uint64_t at = 0; at < file->size(); at += piece.size()) {
    if (is_stopped()) return Canceled();
    piece.resize(std::min(kPieceBytes, file->size() - at));
    HELIOS_TRY(file->ReadAt(at, piece.size(), piece.data()));
    HELIOS_TRY(copy->Append(piece));
  }
  HELIOS_TRY(copy->Sync());
  return copy;
}

}  // namespace helios::kv
