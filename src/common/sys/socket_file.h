#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/sys/net.h"

namespace helios::sys {

// The name of a Unix socket, held against other servers by a lock file beside it, "<name>.lock".
// PostgreSQL does the same, and each respects the other's file. The destructor removes both files.
//
// Thread safety: none. Lifetime: shorter than the socket, or the name may be another's by then.
class SocketFile {
 public:
  // Adds a socket that listens at `path` to `sockets`, as ListenUnix makes it. Replaces what a dead
  // server of the same user has left. After an error, the files of others are as they were.
  static Result<std::unique_ptr<SocketFile>> Listen(const std::string& path, uint32_t permissions,
                                                    std::vector<ListeningSocket>* sockets);
  ~SocketFile();
  SocketFile(const SocketFile&) = delete;
  SocketFile& operator=(const SocketFile&) = delete;

 private:
  SocketFile(std::string path, FileDescriptor lock)
      : path_(std::move(path)), lock_(std::move(lock)) {}

  const std::string path_;
  const FileDescriptor lock_;
};

}  // namespace helios::sys
