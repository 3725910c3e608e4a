#include "common/sys/file_facts.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "common/sys/files.h"

namespace helios::sys {
namespace {

int64_t Micros(const timespec& time) {
  return int64_t{time.tv_sec} * 1'000'000 + time.tv_nsec / 1000;
}

}  // namespace

Result<std::optional<FileFacts>> FindFileFacts(const std::string& path) {
  struct stat found = {};
  if (stat(path.c_str(), &found) != 0) {
    if (errno == ENOENT || errno == ENOTDIR) return std::optional<FileFacts>();
    return FileError("stat file", path, errno);
  }
  return std::optional<FileFacts>({.byte_count = static_cast<uint64_t>(found.st_size),
                                   .accessed_us = Micros(found.st_atim),
                                   .modified_us = Micros(found.st_mtim),
                                   .changed_us = Micros(found.st_ctim),
                                   .is_directory = S_ISDIR(found.st_mode)});
}

Result<std::string> ReadFilePart(const std::string& path, int64_t offset, uint64_t byte_count_max) {
  constexpr size_t kPieceBytes = size_t{64} << 10;
  const int descriptor = open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (descriptor < 0) return FileError("open file", path, errno);
  std::string bytes;
  int error = 0;
  if (offset != 0 && lseek(descriptor, offset, offset < 0 ? SEEK_END : SEEK_SET) < 0) error = errno;
  while (error == 0 && bytes.size() < byte_count_max) {
    const size_t before = bytes.size();
    bytes.resize(before + std::min<uint64_t>(kPieceBytes, byte_count_max - before));
    const ssize_t count = read(descriptor, bytes.data() + before, bytes.size() - before);
    if (count < 0 && errno != EINTR) error = errno;
    bytes.resize(before + (count > 0 ? static_cast<size_t>(count) : 0));
    if (count == 0) break;
  }
  close(descriptor);
  if (error != 0) return FileError("read file", path, error);
  return bytes;
}

}  // namespace helios::sys
