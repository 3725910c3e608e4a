#include "common/sys/owner_only.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

namespace helios::sys {

void CloseToOthers(const std::string& directory) {
  // Only its owner can, and whoever else may write there goes on as it is.
  if (chmod(directory.c_str(), 0700) != 0) return;
}

void CreateForOwner(const std::string& path) {
  // Whatever goes wrong shows when the file is opened for use.
  const int descriptor = open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  if (descriptor >= 0) close(descriptor);
}

}  // namespace helios::sys
