#pragma once

#include <cstdint>
#include <string>

#include "common/base/status.h"

namespace helios::sys {

std::string HostName();
int64_t ProcessId();
// Makes the directory, and its parents, where missing, for the owner alone.
Status MakeDirectories(const std::string& path);
// The user who owns a path, by name where there is one; empty when the path cannot be looked at.
std::string PathOwner(const std::string& path);
// The user that this process runs as.
std::string ProcessUser();
// `path` from the root on, whether it exists or not.
std::string AbsolutePath(const std::string& path);
// 42501 when anybody but the owner may read the file (for root's files: anybody but a group).
Status CheckFileIsPrivate(const std::string& path);
// Lets the process open as many descriptors as the system allows it; returns how many.
uint64_t RaiseDescriptorLimit();

// Signals that tell a server what to do, taken in one thread instead of wherever they hit.
class ServerSignals {
 public:
  enum class Request : uint8_t {
    kStop,    // SIGTERM, SIGINT
    kReload,  // SIGHUP
  };
  // Blocks them in this thread and those it starts from now on; ignores SIGPIPE.
  static void Block();
  // Waits for one.
  static Request Wait();
  // Sends this process a kReload. Requires: Block was called before threads started.
  static void AskForReload();
  // Ends the process at once, as after a crash.
  [[noreturn]] static void ExitNow(int code);
};

}  // namespace helios::sys
