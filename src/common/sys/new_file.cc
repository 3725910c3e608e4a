#include "common/sys/new_file.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>

#include "common/sys/files.h"
#include "common/sys/randomness.h"

namespace helios::sys {
namespace {

Result<bool> WriteAndName(const std::string& temporary, const std::string& path,
                          std::string_view bytes) {
  {
    HELIOS_TRY(const auto file, File::Create(temporary));
    HELIOS_TRY(file->Append(bytes));
    HELIOS_TRY(file->Sync());
  }
  if (renameat2(AT_FDCWD, temporary.c_str(), AT_FDCWD, path.c_str(), RENAME_NOREPLACE) == 0) {
    return true;
  }
  // NFS does not know the flag, and has links.
  if ((errno == EINVAL || errno == ENOSYS) && link(temporary.c_str(), path.c_str()) == 0) {
    return true;
  }
  if (errno == EEXIST) return false;
  return FileError("rename file to", path, errno);
}

}  // namespace

Result<bool> CreateFileOnce(const std::string& path, std::string_view bytes) {
  const std::string temporary = fmt::format("{}.{:016x}.tmp", path, SecureRandom64());
  Result<bool> is_made = WriteAndName(temporary, path, bytes);
  unlink(temporary.c_str());
  if (!is_made.ok() || !*is_made) return is_made;
  const size_t slash = path.rfind('/');
  HELIOS_TRY(SyncDirectory(slash == std::string::npos ? "." : path.substr(0, slash + 1)));
  return true;
}

}  // namespace helios::sys
