#include "common/sys/zero_pages.h"

#include <fcntl.h>
#include <unistd.h>

#include <string_view>

#include "common/sys/net.h"

namespace helios::sys {

void FreeZeroPages(const std::string& path) {
  constexpr size_t kStepBytes = 64 << 10;
  const FileDescriptor file(open(path.c_str(), O_RDWR | O_CLOEXEC | O_NOFOLLOW));
  const std::string zeros(kStepBytes, '\0');
  std::string bytes = zeros;
  // The search fails at the end of the file, and for a file that did not open.
  for (off_t at = 0; (at = lseek(file.get(), at, SEEK_DATA)) >= 0;) {
    const ssize_t size = pread(file.get(), bytes.data(), bytes.size(), at);
    if (size <= 0) return;
    if (zeros.starts_with(std::string_view(bytes.data(), size))) {
      (void)fallocate(file.get(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, at, size);
    }
    at += size;
  }
}

}  // namespace helios::sys
