#include "common/sys/replace_directory.h"

#include <cerrno>
#include <cstdio>

#include "common/sys/files.h"

namespace helios::sys {

Status ReplaceDirectory(const std::string& from, const std::string& to) {
  HELIOS_TRY(RemoveTree(to));
  if (std::rename(from.c_str(), to.c_str()) != 0) return FileError("rename", from, errno);
  HELIOS_TRY(SyncDirectory(from.substr(0, from.rfind('/'))));
  return SyncDirectory(to.substr(0, to.rfind('/')));
}

}  // namespace helios::sys
