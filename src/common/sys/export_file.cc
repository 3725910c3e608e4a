#include "common/sys/export_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <utility>

#include "common/sys/files.h"

namespace helios::sys {

Result<std::unique_ptr<ExportFile>> ExportFile::Open(const std::string& path) {
  constexpr mode_t kReadableByAll = 0644;
  int descriptor = open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, kReadableByAll);
  if (descriptor >= 0) {
    // The process's umask may have taken something away.
    if (fchmod(descriptor, kReadableByAll) != 0) {
      const int error = errno;
      close(descriptor);
      return FileError("set permissions of", path, error);
    }
  } else if (errno == EEXIST) {
    // With O_CREAT for a link to a file that is not there yet.
    descriptor = open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, kReadableByAll);
  }
  if (descriptor < 0 && errno == EISDIR) {
    return Error(ErrorCode::kWrongObjectType).Message("\"{}\" is a directory", path);
  }
  if (descriptor < 0) return FileError("open file", path, errno);
  return std::unique_ptr<ExportFile>(new ExportFile(descriptor, path));
}

ExportFile::~ExportFile() {
  if (descriptor_ >= 0) close(descriptor_);
}

Status ExportFile::Append(std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t written = write(descriptor_, bytes.data(), bytes.size());
    if (written < 0 && errno == EINTR) continue;
    if (written <= 0) return FileError("write to file", path_, written < 0 ? errno : ENOSPC);
    bytes.remove_prefix(static_cast<size_t>(written));
  }
  return Status::Ok();
}

Status ExportFile::Close() {
  if (close(std::exchange(descriptor_, -1)) == 0) return Status::Ok();
  return FileError("close file", path_, errno);
}

Status CreateExportDirectory(const std::string& path) {
  constexpr mode_t kOpenToAll = 0755;
  const bool is_there =
      mkdir(path.c_str(), kOpenToAll) == 0 ? chmod(path.c_str(), kOpenToAll) == 0 : errno == EEXIST;
  return is_there ? Status::Ok() : FileError("create directory", path, errno);
}

}  // namespace helios::sys
