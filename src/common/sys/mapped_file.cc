#include "common/sys/mapped_file.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "common/base/check.h"
#include "common/sys/files.h"

namespace helios::sys {
namespace {

// With pieces of 16 MiB: 1 TiB.
constexpr size_t kPieceCountMax = 65'536;

}  // namespace

MappedFile::MappedFile(int descriptor, std::string path, size_t piece_bytes)
    : descriptor_(descriptor),
      path_(std::move(path)),
      piece_bytes_(piece_bytes),
      pieces_(new std::atomic<char*>[kPieceCountMax]()) {}

Result<std::unique_ptr<MappedFile>> MappedFile::Open(const std::string& path, size_t piece_bytes) {
  HELIOS_CHECK(piece_bytes > 0);
  HELIOS_CHECK(piece_bytes % static_cast<size_t>(sysconf(_SC_PAGESIZE)) == 0);
  int descriptor = -1;
  uint64_t size = 0;
  if (!path.empty()) {
    descriptor = open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (descriptor < 0) return FileError("open", path, errno);
  }
  std::unique_ptr<MappedFile> file(new MappedFile(descriptor, path, piece_bytes));
  if (descriptor >= 0) {
    struct stat status;
    if (fstat(descriptor, &status) != 0) return FileError("look at", path, errno);
    size = static_cast<uint64_t>(status.st_size);
  }
  while (file->size() < size) HELIOS_TRY(file->AddPiece());
  return file;
}

MappedFile::~MappedFile() {
  for (size_t piece = 0; piece < piece_count_.load(); ++piece) {
    munmap(pieces_[piece].load(), piece_bytes_);
  }
  if (descriptor_ >= 0) close(descriptor_);
}

Status MappedFile::AddPiece() {
  const size_t piece = piece_count_.load(std::memory_order_relaxed);
  if (piece == kPieceCountMax) {
    return Error(ErrorCode::kProgramLimitExceeded).Message("file \"{}\" is too large", path_);
  }
  void* address;
  if (descriptor_ < 0) {
    address = mmap(nullptr, piece_bytes_, PROT_READ | PROT_WRITE,
                   MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  } else {
    // Whole pieces, so that no address lies beyond the file's end. A hole takes no space: that is
    // asked for by the writes.
    const auto end = static_cast<off_t>((piece + 1) * piece_bytes_);
    struct stat status;
    if (fstat(descriptor_, &status) != 0) return FileError("look at", path_, errno);
    if (status.st_size < end && ftruncate(descriptor_, end) != 0) {
      return FileError("extend", path_, errno);
    }
    address = mmap(nullptr, piece_bytes_, PROT_READ, MAP_SHARED, descriptor_,
                   static_cast<off_t>(piece * piece_bytes_));
  }
  if (address == MAP_FAILED) return FileError("map", path_.empty() ? "memory" : path_, errno);
  pieces_[piece].store(static_cast<char*>(address), std::memory_order_release);
  piece_count_.store(piece + 1, std::memory_order_release);
  return Status::Ok();
}

Status MappedFile::Write(uint64_t offset, std::string_view bytes) {
  HELIOS_CHECK(offset % piece_bytes_ + bytes.size() <= piece_bytes_);
  while (size() <= offset) HELIOS_TRY(AddPiece());
  if (descriptor_ < 0) {
    std::memcpy(pieces_[offset / piece_bytes_].load() + offset % piece_bytes_, bytes.data(),
                bytes.size());
    return Status::Ok();
  }
  while (!bytes.empty()) {
    const ssize_t written =
        pwrite(descriptor_, bytes.data(), bytes.size(), static_cast<off_t>(offset));
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) return FileError("write", path_, errno);
    bytes.remove_prefix(static_cast<size_t>(written));
    offset += static_cast<uint64_t>(written);
  }
  return Status::Ok();
}

Result<PrivateMapping> MapPrivately(const std::string& path) {
  const int descriptor = open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return FileError("open", path, errno);
  struct stat status;
  void* address = MAP_FAILED;
  if (fstat(descriptor, &status) == 0 && status.st_size > 0) {
    address = mmap(nullptr, static_cast<size_t>(status.st_size), PROT_READ | PROT_WRITE,
                   MAP_PRIVATE, descriptor, 0);
  }
  const int error = errno;
  close(descriptor);
  if (status.st_size == 0) return PrivateMapping();
  if (address == MAP_FAILED) return FileError("map", path, error);
  const auto size = static_cast<size_t>(status.st_size);
  std::shared_ptr<const void> owner(
      address, [size](const void* mapped) { munmap(const_cast<void*>(mapped), size); });
  return PrivateMapping{{static_cast<std::byte*>(address), size}, std::move(owner)};
}

Status MappedFile::Sync() {
  if (descriptor_ >= 0 && fdatasync(descriptor_) != 0) return FileError("sync", path_, errno);
  return Status::Ok();
}

}  // namespace helios::sys
