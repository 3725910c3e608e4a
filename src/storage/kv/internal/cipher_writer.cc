#include "storage/kv/internal/cipher_writer.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <utility>

#include "common/base/check.h"

namespace helios::kv {
namespace {

constexpr uint64_t kContentAt = sys::CipherHeader::kBytes;

}  // namespace

rocksdb::IOStatus ToIoStatus(const Status& status) {
  if (status.ok()) return rocksdb::IOStatus::OK();
  const std::string& message = status.info().message;
  if (status.Is(ErrorCode::kDataCorrupted)) return rocksdb::IOStatus::Corruption(message);
  if (status.Is(ErrorCode::kUndefinedFile)) return rocksdb::IOStatus::PathNotFound(message);
  return rocksdb::IOStatus::IOError(message);
}

sys::CipherHeader GrowingFiles::Begin(const sys::KeyRing& ring, End end) {
  // The key is chosen under the lock: HasKeyBelow must not miss a file that is about to appear.
  const sys::MutexLock lock(mutex_);
  sys::CipherHeader header = sys::CipherHeader::Make(ring);
  files_.emplace(header.salt, Entry{header.key_number, std::move(end)});
  return header;
}

void GrowingFiles::Finish(const std::string& salt) {
  const sys::MutexLock lock(mutex_);
  files_.erase(salt);
}

GrowingFiles::End GrowingFiles::Find(const std::string& salt) const {
  const sys::MutexLock lock(mutex_);
  const auto found = files_.find(salt);
  return found == files_.end() ? nullptr : found->second.end;
}

bool GrowingFiles::HasKeyBelow(uint32_t key_number) const {
  const sys::MutexLock lock(mutex_);
  return std::ranges::any_of(
      files_, [key_number](const auto& file) { return file.second.key_number < key_number; });
}

CipherWriter::CipherWriter(std::unique_ptr<FSWritableFile> target, const sys::KeyRing& ring,
                           GrowingFiles& growing, bool is_movable)
    : ring_(ring), growing_(growing), is_movable_(is_movable) {
  stream_.target = std::move(target);
}

CipherWriter::~CipherWriter() { growing_.Finish(stream_.header.salt); }

std::unique_lock<sys::Mutex> CipherWriter::TakeTurn() {
  return is_movable_ ? std::unique_lock(turn_mutex_) : std::unique_lock<sys::Mutex>();
}

rocksdb::IOStatus CipherWriter::WriteHeader(Stream& stream) {
  if (!stream.key.has_value()) {
    stream.header = growing_.Begin(ring_, stream.end);
    stream.key = stream.header.KeyIn(&ring_, "").value();
  }
  IOStatus status = stream.target->PositionedAppend(stream.header.Encode(), 0, {}, nullptr);
  stream.has_header = status.ok();
  return status;
}

rocksdb::IOStatus CipherWriter::Write(Stream& stream, const rocksdb::Slice& data, uint64_t offset) {
  if (data.empty()) return IOStatus::OK();
  if (!stream.has_header) {
    if (IOStatus status = WriteHeader(stream); !status.ok()) return status;
  }
  std::string bytes;
  bytes.resize_and_overwrite(data.size(), [&](char* to, size_t /*room*/) {
    stream.key->ApplyStream(offset, data.data(), data.size(), to);
    return data.size();
  });
  std::string& last = stream.last_bytes;
  const bool is_behind = offset >= stream.last_offset + last.size();
  const bool repeats =
      offset == stream.last_offset && (bytes.starts_with(last) || last.starts_with(bytes));
  if (!is_behind && !repeats) {
    return IOStatus::IOError("an encrypted file cannot be written twice at one offset");
  }
  if (is_behind || bytes.size() > last.size()) last = std::move(bytes);
  stream.last_offset = offset;
  IOStatus status =
      stream.target->PositionedAppend({last.data(), data.size()}, kContentAt + offset, {}, nullptr);
  if (status.ok()) stream.end->store(offset + data.size(), std::memory_order_release);
  return status;
}

rocksdb::IOStatus CipherWriter::Append(const rocksdb::Slice& data, const IOOptions& /*options*/,
                                       Debug* /*debug*/) {
  const auto turn = TakeTurn();
  return Write(stream_, data, stream_.end->load(std::memory_order_relaxed));
}

rocksdb::IOStatus CipherWriter::PositionedAppend(const rocksdb::Slice& data, uint64_t offset,
                                                 const IOOptions& /*options*/, Debug* /*debug*/) {
  const auto turn = TakeTurn();
  return Write(stream_, data, offset);
}

rocksdb::IOStatus CipherWriter::FillAhead(const rocksdb::Slice& zeros, uint64_t offset) {
  const auto turn = TakeTurn();
  if (!stream_.has_header) return IOStatus::OK();
  return stream_.target->PositionedAppend(zeros, kContentAt + offset, {}, nullptr);
}

std::string CipherWriter::salt() {
  const auto turn = TakeTurn();
  return stream_.header.salt;
}

rocksdb::IOStatus CipherWriter::CopyTo(Stream& next, const std::string& path) {
  constexpr uint64_t kPieceBytes = 1 << 20;
  const auto file = sys::CipherFile::OpenForRead(path, &ring_);
  if (!file.ok()) return ToIoStatus(file.status());
  next.target->SetPreallocationBlockSize(preallocation_block_size());
  // Writers count on the space that they have reserved.
  IOStatus status = IOStatus::OK();
  if (allocated_end_ > 0) status = next.target->Allocate(0, allocated_end_, {}, nullptr);
  const uint64_t end = stream_.end->load();
  std::string piece;
  for (uint64_t at = 0; at < end && status.ok(); at += piece.size()) {
    piece.resize(std::min(kPieceBytes, end - at));
    status = ToIoStatus((*file)->ReadAt(at, piece.size(), piece.data()));
    if (status.ok()) status = Write(next, piece, at);
  }
  return status.ok() ? next.target->Fsync({}, nullptr) : status;
}

rocksdb::IOStatus CipherWriter::Move(const std::string& path, const std::string& temporary,
                                     std::unique_ptr<FSWritableFile> empty) {
  HELIOS_CHECK(is_movable_);
  const auto turn = TakeTurn();
  if (is_closed_) return IOStatus::IOError(path, "it has just been closed");
  Stream other{.target = std::move(empty)};
  IOStatus status = CopyTo(other, path);
  if (status.ok() && std::rename(temporary.c_str(), path.c_str()) != 0) {
    status = ToIoStatus(sys::FileError("rename file to", path, errno));
  }
  if (status.ok()) {
    std::swap(stream_, other);
    status = ToIoStatus(sys::SyncDirectory(path.substr(0, path.rfind('/'))));
    is_name_durable_ = is_name_durable_ && status.ok();
  }
  growing_.Finish(other.header.salt);
  return status;
}

rocksdb::IOStatus CipherWriter::Truncate(uint64_t byte_count, const IOOptions& options,
                                         Debug* debug) {
  const auto turn = TakeTurn();
  return stream_.target->Truncate((stream_.has_header ? kContentAt : 0) + byte_count, options,
                                  debug);
}

rocksdb::IOStatus CipherWriter::Close(const IOOptions& options, Debug* debug) {
  const auto turn = TakeTurn();
  is_closed_ = true;
  IOStatus status = stream_.target->Close(options, debug);
  growing_.Finish(stream_.header.salt);
  return status;
}

rocksdb::IOStatus CipherWriter::Flush(const IOOptions& options, Debug* debug) {
  const auto turn = TakeTurn();
  return stream_.target->Flush(options, debug);
}

rocksdb::IOStatus CipherWriter::Sync(const IOOptions& options, Debug* debug) {
  const auto turn = TakeTurn();
  if (!is_name_durable_) return IOStatus::IOError("the sync of a directory has failed");
  return stream_.target->Sync(options, debug);
}

rocksdb::IOStatus CipherWriter::Fsync(const IOOptions& options, Debug* debug) {
  const auto turn = TakeTurn();
  if (!is_name_durable_) return IOStatus::IOError("the sync of a directory has failed");
  return stream_.target->Fsync(options, debug);
}

rocksdb::IOStatus CipherWriter::RangeSync(uint64_t offset, uint64_t byte_count,
                                          const IOOptions& options, Debug* debug) {
  const auto turn = TakeTurn();
  return stream_.target->RangeSync(kContentAt + offset, byte_count, options, debug);
}

uint64_t CipherWriter::GetFileSize(const IOOptions& /*options*/, Debug* /*debug*/) {
  const auto turn = TakeTurn();
  return stream_.end->load();
}

void CipherWriter::SetPreallocationBlockSize(size_t byte_count) {
  const auto turn = TakeTurn();
  FSWritableFile::SetPreallocationBlockSize(byte_count);
  stream_.target->SetPreallocationBlockSize(byte_count);
}

void CipherWriter::PrepareWrite(size_t offset, size_t byte_count, const IOOptions& options,
                                Debug* debug) {
  const auto turn = TakeTurn();
  stream_.target->PrepareWrite(offset, kContentAt + byte_count, options, debug);
}

rocksdb::IOStatus CipherWriter::Allocate(uint64_t offset, uint64_t byte_count,
                                         const IOOptions& options, Debug* debug) {
  const auto turn = TakeTurn();
  IOStatus status = stream_.target->Allocate(offset, kContentAt + byte_count, options, debug);
  if (status.ok()) allocated_end_ = offset + kContentAt + byte_count;
  return status;
}

}  // namespace helios::kv
