// The first line of a lock file is the id of the server's process, which is all that PostgreSQL
// reads. HeliosDB adds a line with its name, and holds flock(2) on the file. So it knows a dead
// HeliosDB's file even when another process has that id by now.
#include "common/sys/socket_file.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <charconv>
#include <cstring>
#include <ctime>
#include <string_view>

namespace helios::sys {
namespace {

constexpr std::string_view kLockSuffix = ".lock";
constexpr std::string_view kOwnMark = "\nheliosdb\n";
// Everybody may read it: PostgreSQL does not start beside a lock file that it cannot read.
constexpr mode_t kLockMode = 0644;
// A lock file that is empty for longer is what a power failure has left.
constexpr time_t kEmptySecondsMax = 5;

Status SocketIsTaken(const std::string& path) {
  return Error(ErrorCode::kIoError)
      .Message("another server holds socket \"{}\"", path)
      .Hint("Choose another port or directory. If no server runs, remove \"{}{}\".", path,
            kLockSuffix);
}

Status CannotLock(const std::string& path, int error) {
  Status status = Error(ErrorCode::kIoError)
                      .Message("could not listen on socket \"{}\": {}", path, std::strerror(error));
  if (error == ENOENT) status.mutable_info().hint = "Make the directory first.";
  return status;
}

// Whether the file that `fd` has open, and flock(2) on, is of a server that has ended.
bool IsAbandoned(int fd) {
  struct stat file = {};
  if (fstat(fd, &file) != 0) return false;
  // In /tmp anybody may have put it there, also as a link to a file of ours.
  if (!S_ISREG(file.st_mode) || file.st_nlink != 1 || file.st_uid != geteuid()) return false;
  if (file.st_size == 0) return time(nullptr) - file.st_mtime > kEmptySecondsMax;
  char bytes[64];
  const ssize_t byte_count = pread(fd, bytes, sizeof(bytes), 0);
  if (byte_count <= 0) return false;
  const std::string_view text(bytes, static_cast<size_t>(byte_count));
  if (text.ends_with(kOwnMark)) return true;
  pid_t owner = 0;
  std::from_chars(text.data(), text.data() + text.size(), owner);
  return owner > 0 && (owner == getpid() || (kill(owner, 0) != 0 && errno == ESRCH));
}

}  // namespace

Result<std::unique_ptr<SocketFile>> SocketFile::Listen(const std::string& path,
                                                       uint32_t permissions,
                                                       std::vector<ListeningSocket>* sockets) {
  const std::string lock_path = path + std::string(kLockSuffix);
  constexpr int kFlags = O_RDWR | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK;
  FileDescriptor lock(open(lock_path.c_str(), kFlags | O_CREAT | O_EXCL, kLockMode));
  const bool is_new = lock.valid();
  if (!is_new && errno != EEXIST) return CannotLock(path, errno);
  if (!is_new) lock = FileDescriptor(open(lock_path.c_str(), kFlags));
  // Its maker may lose the race for the lock to a server that looks at the file. That one finds it
  // too young, and the socket itself then keeps others away.
  const bool is_locked = lock.valid() && flock(lock.get(), LOCK_EX | LOCK_NB) == 0;
  if (!is_new && !(is_locked && IsAbandoned(lock.get()))) return SocketIsTaken(path);

  // The socket before the lock's text: its server may live where process ids mean something else.
  Result<ListeningSocket> socket = ListenUnix(path, permissions);
  if (!socket.ok()) {
    if (is_new) unlink(lock_path.c_str());
    return std::move(socket).status();
  }
  const int fd = lock.get();
  std::unique_ptr<SocketFile> held(new SocketFile(path, std::move(lock)));
  const std::string text = fmt::format("{}{}", getpid(), kOwnMark);
  if (fchmod(fd, kLockMode) != 0 || pwrite(fd, text.data(), text.size(), 0) != std::ssize(text) ||
      ftruncate(fd, std::ssize(text)) != 0) {
    return CannotLock(path, errno);
  }
  sockets->push_back(std::move(socket).value());
  return held;
}

SocketFile::~SocketFile() {
  unlink(path_.c_str());
  unlink((path_ + std::string(kLockSuffix)).c_str());
}

}  // namespace helios::sys
