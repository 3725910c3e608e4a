#include "common/sys/regular_file.h"

#include <sys/stat.h>

#include <cerrno>

#include "common/sys/files.h"

namespace helios::sys {

Result<FileIdentity> IdentifyRegularFile(const std::string& path) {
  struct stat status;
  if (stat(path.c_str(), &status) != 0) return FileError("open file", path, errno);
  if (!S_ISREG(status.st_mode)) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("\"{}\" is {}", path,
                 S_ISDIR(status.st_mode) ? "a directory" : "not a regular file");
  }
  return FileIdentity{status.st_dev, status.st_ino, status.st_size,
                      status.st_ctim.tv_sec * 1'000'000'000 + status.st_ctim.tv_nsec};
}

}  // namespace helios::sys
