#include "common/sys/command_output.h"

#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>

#include "common/sys/cipher.h"
#include "common/sys/clock.h"

namespace helios::sys {
namespace {

constexpr size_t kCommandOutputBytesMax = 64 << 10;

// Returns an errno. The shell leads a process group, and has none of this process's blocked or
// ignored signals.
int SpawnShell(std::string command, int output, pid_t* process_id) {
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_adddup2(&files, output, STDOUT_FILENO);
  posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
  posix_spawn_file_actions_addopen(&files, STDERR_FILENO, "/dev/null", O_WRONLY, 0);
  posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  sigset_t signals;
  sigemptyset(&signals);
  posix_spawnattr_setsigmask(&attributes, &signals);
  sigaddset(&signals, SIGPIPE);
  posix_spawnattr_setsigdefault(&attributes, &signals);
  posix_spawnattr_setflags(&attributes,
                           POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
  std::string shell = "/bin/sh";
  std::string option = "-c";
  const std::array<char*, 4> words = {shell.data(), option.data(), command.data(), nullptr};
  const int error = posix_spawn(process_id, words[0], &files, &attributes, words.data(), environ);
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&files);
  return error;
}

// Reads until the process has ended, and returns why that was in vain; empty: it was not. A child
// that the command leaves behind may keep the pipe open, so its end is not waited for.
std::string CollectOutput(pid_t process_id, int pipe, int64_t timeout_us, std::string* output) {
  constexpr int kStepMs = 5;
  const int64_t deadline_us = SystemClock().MonotonicMicros() + timeout_us;
  std::string problem;
  while (problem.empty()) {
    int state = 0;
    const pid_t ended = waitpid(process_id, &state, WNOHANG);
    size_t byte_count = output->size();
    output->resize(kCommandOutputBytesMax + 1);
    ssize_t got = 1;
    while (got > 0 && byte_count < output->size()) {
      got = read(pipe, output->data() + byte_count, output->size() - byte_count);
      if (got > 0) byte_count += static_cast<size_t>(got);
    }
    output->resize(byte_count);
    if (byte_count > kCommandOutputBytesMax) problem = "prints more than 64 kB";
    if (ended < 0) return "cannot be waited for";
    if (ended != 0) {
      if (!WIFEXITED(state)) return fmt::format("was ended by signal {}", WTERMSIG(state));
      return WEXITSTATUS(state) == 0 ? problem
                                     : fmt::format("failed with status {}", WEXITSTATUS(state));
    }
    if (SystemClock().MonotonicMicros() >= deadline_us) {
      problem = fmt::format("did not end within {} ms", timeout_us / 1000);
    }
    poll(nullptr, 0, kStepMs);
  }
  kill(-process_id, SIGKILL);
  while (waitpid(process_id, nullptr, 0) < 0 && errno == EINTR) {
  }
  return problem;
}

}  // namespace

Result<std::string> ReadCommandOutput(const std::string& command, std::string_view name,
                                      int64_t timeout_us) {
  std::string problem = "could not be started";
  std::string output;
  if (std::array<int, 2> ends = {}; pipe2(ends.data(), O_CLOEXEC) == 0) {
    pid_t process_id = 0;
    const bool runs =
        fcntl(ends[0], F_SETFL, O_NONBLOCK) == 0 && SpawnShell(command, ends[1], &process_id) == 0;
    close(ends[1]);
    if (runs) problem = CollectOutput(process_id, ends[0], timeout_us, &output);
    close(ends[0]);
  }
  if (problem.empty()) return output;
  Wipe(&output);
  return Error(ErrorCode::kConfigFileError)
      .Message("{} {}", name, problem)
      .Hint("Run it by hand, as the server's user, to see what it says.");
}

}  // namespace helios::sys
