#include "common/sys/process.h"

#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <climits>
#include <csignal>
#include <cstddef>
#include <cstdlib>
#include <cstring>

#include "common/sys/clock.h"
#include "common/sys/files.h"

namespace helios::sys {

Result<std::string> OwnProgram() {
  char path[PATH_MAX];
  const ssize_t length = readlink("/proc/self/exe", path, sizeof(path));
  if (length <= 0) {
    return Error(ErrorCode::kIoError).Message("could not find out which program runs");
  }
  return std::string(path, static_cast<size_t>(length));
}

void AwaitProcessEnd(int64_t process_id) {
  const auto descriptor =
      static_cast<int>(syscall(SYS_pidfd_open, static_cast<pid_t>(process_id), 0));
  if (descriptor < 0) return;
  pollfd wait = {.fd = descriptor, .events = POLLIN, .revents = 0};
  while (poll(&wait, 1, -1) < 0 && errno == EINTR) {
  }
  close(descriptor);
}

void AskSelfToStop() { kill(getpid(), SIGTERM); }

void TellServiceManager(std::string_view state) {
  const char* const path = std::getenv("NOTIFY_SOCKET");
  sockaddr_un address = {.sun_family = AF_UNIX, .sun_path = {}};
  if (path == nullptr || std::strlen(path) >= sizeof(address.sun_path)) return;
  std::strcpy(address.sun_path, path);  // NOLINT(clang-analyzer-security.insecureAPI.strcpy)
  // A name that is in no directory begins with a zero byte, which the variable shows as @.
  if (path[0] == '@') address.sun_path[0] = '\0';
  const int descriptor = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (descriptor < 0) return;
  const auto length = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + std::strlen(path));
  // Nobody may listen any more, which is no fault of this process.
  (void)sendto(descriptor, state.data(), state.size(), MSG_NOSIGNAL,
               reinterpret_cast<const sockaddr*>(&address), length);
  close(descriptor);
}

Result<std::unique_ptr<ChildProcess>> ChildProcess::Start(const std::vector<std::string>& arguments,
                                                          const std::string& output) {
  HELIOS_TRY(std::string program, OwnProgram());
  std::vector<std::string> words = {program};
  words.insert(words.end(), arguments.begin(), arguments.end());
  std::vector<char*> pointers;
  pointers.reserve(words.size() + 1);
  for (std::string& word : words) pointers.push_back(word.data());
  pointers.push_back(nullptr);

  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
  posix_spawn_file_actions_addopen(&files, STDOUT_FILENO, output.c_str(),
                                   O_WRONLY | O_CREAT | O_TRUNC, S_IRUSR | S_IWUSR);
  posix_spawn_file_actions_adddup2(&files, STDOUT_FILENO, STDERR_FILENO);
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP);
  pid_t process_id = 0;
  const int error =
      posix_spawn(&process_id, program.c_str(), &files, &attributes, pointers.data(), environ);
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&files);
  if (error != 0) {
    char text[128];
    return Error(ErrorCode::kIoError)
        .Message("could not run \"{}\": {}", program, strerror_r(error, text, sizeof(text)));
  }
  return std::unique_ptr<ChildProcess>(new ChildProcess(process_id));
}

ChildProcess::~ChildProcess() {
  if (!IsRunning()) return;
  kill(process_id_, SIGTERM);
  while (waitpid(process_id_, nullptr, 0) < 0 && errno == EINTR) {
  }
}

bool ChildProcess::IsRunning() {
  if (!has_ended_) has_ended_ = waitpid(process_id_, nullptr, WNOHANG) != 0;
  return !has_ended_;
}

bool ChildProcess::AwaitFile(const std::string& path, int64_t timeout_us) {
  constexpr int kStepMs = 20;
  const int64_t end_us = SystemClock().MonotonicMicros() + timeout_us;
  while (!PathExists(path)) {
    if (!IsRunning() || SystemClock().MonotonicMicros() > end_us) return false;
    poll(nullptr, 0, kStepMs);
  }
  return true;
}

}  // namespace helios::sys
