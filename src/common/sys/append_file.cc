#include "common/sys/append_file.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>

#include "common/sys/files.h"

namespace helios::sys {

Result<std::unique_ptr<AppendFile>> AppendFile::Open(const std::string& path) {
  const int descriptor = ::open(path.c_str(), O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  if (descriptor < 0) return FileError("open", path, errno);
  std::unique_ptr<AppendFile> file(new AppendFile(descriptor, path));
  const off_t size = ::lseek(descriptor, 0, SEEK_END);
  char last = '\n';
  file->ends_in_part_ = size > 0 && ::pread(descriptor, &last, 1, size - 1) == 1 && last != '\n';
  return file;
}

AppendFile::~AppendFile() { ::close(descriptor_); }

Status AppendFile::AppendLine(std::string_view line) {
  if (ends_in_part_) HELIOS_TRY(Write("\n"));
  return Write(line);
}

Status AppendFile::Write(std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t written = ::write(descriptor_, bytes.data(), bytes.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) return FileError("write to", path_, errno);
    bytes.remove_prefix(static_cast<size_t>(written));
    ends_in_part_ = !bytes.empty();
  }
  return Status::Ok();
}

}  // namespace helios::sys
