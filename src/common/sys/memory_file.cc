#include "common/sys/memory_file.h"

#include <sys/mman.h>
#include <unistd.h>

#include <cerrno>

#include "common/sys/files.h"

namespace helios::sys {

Result<std::unique_ptr<MemoryFile>> MemoryFile::Create(std::string_view bytes) {
  const int descriptor = memfd_create("heliosdb", MFD_CLOEXEC);
  if (descriptor < 0) return FileError("create a file in", "memory", errno);
  std::unique_ptr<MemoryFile> file(new MemoryFile(descriptor));
  HELIOS_TRY(const std::unique_ptr<File> writer, File::Create(file->path()));
  HELIOS_TRY(writer->Append(bytes));
  return file;
}

MemoryFile::~MemoryFile() { close(descriptor_); }

std::string MemoryFile::path() const { return fmt::format("/proc/self/fd/{}", descriptor_); }

}  // namespace helios::sys
