#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "common/sys/cipher_file.h"
#include "common/sys/files.h"
#include "storage/kv/open.h"

namespace helios::kv {
namespace {

constexpr uint64_t kPageBytes = 4096;

// Sizes are those of the content. The header of an encrypted file is durable with its first bytes.
uint64_t BytesBeforeContent(const std::string& path) {
  const auto file = sys::File::OpenForRead(path);
  if (!file.ok()) return 0;
  const auto header = sys::CipherHeader::Read(**file);
  return header.ok() && header->has_value() ? sys::CipherHeader::kBytes : 0;
}

}  // namespace

void DurabilityTracker::OnCreate(const std::string& path) {
  const sys::MutexLock lock(mutex_);
  files_[path] = {};
}

void DurabilityTracker::OnAppend(const std::string& path, uint64_t byte_count) {
  const sys::MutexLock lock(mutex_);
  files_[path].written += byte_count;
}

void DurabilityTracker::OnFill(const std::string& path, uint64_t end) {
  const sys::MutexLock lock(mutex_);
  files_[path].filled = end;
}

void DurabilityTracker::OnSync(const std::string& path, uint64_t end) {
  const sys::MutexLock lock(mutex_);
  Sizes& sizes = files_[path];
  sizes.synced = std::max(sizes.synced, end);
}

void DurabilityTracker::OnRename(const std::string& from, const std::string& to) {
  const sys::MutexLock lock(mutex_);
  files_[to] = files_[from];
  files_.erase(from);
}

void DurabilityTracker::OnRemove(const std::string& path) {
  const sys::MutexLock lock(mutex_);
  files_.erase(path);
}

Status DurabilityTracker::DropUnsynced(const LosesPage& loses) {
  const sys::MutexLock lock(mutex_);
  for (const auto& [path, sizes] : files_) {
    if (sizes.synced == sizes.written) continue;
    const uint64_t header_bytes = BytesBeforeContent(path);
    const auto on_disk = [header_bytes](uint64_t end) { return end == 0 ? 0 : header_bytes + end; };
    HELIOS_TRY(
        Drop(path, {on_disk(sizes.written), on_disk(sizes.synced), on_disk(sizes.filled)}, loses));
  }
  files_.clear();
  return Status::Ok();
}

Status DurabilityTracker::Drop(const std::string& path, const Sizes& sizes,
                               const LosesPage& loses) {
  const int file = open(path.c_str(), O_RDWR | O_CLOEXEC);
  if (file < 0) return errno == ENOENT ? Status::Ok() : sys::FileError("open file", path, errno);
  const auto cut = [&](uint64_t end) { return ftruncate(file, static_cast<off_t>(end)) == 0; };
  bool succeeded = true;
  if (sizes.filled == 0 || !loses) {
    succeeded = cut(sizes.synced) && cut(std::max(sizes.synced, sizes.filled));
  } else {
    for (uint64_t at = sizes.synced; at < sizes.written && succeeded;) {
      const uint64_t end = std::min((at / kPageBytes + 1) * kPageBytes, sizes.written);
      const std::string zeros(end - at, '\0');
      if (loses(at / kPageBytes)) {
        succeeded = pwrite(file, zeros.data(), zeros.size(), static_cast<off_t>(at)) ==
                    static_cast<ssize_t>(zeros.size());
      }
      at = end;
    }
    succeeded = succeeded && cut(std::max(sizes.written, sizes.filled));
  }
  const int error = errno;
  close(file);
  return succeeded ? Status::Ok() : sys::FileError("truncate file", path, error);
}

}  // namespace helios::kv
