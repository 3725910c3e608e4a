#include "common/sys/program.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>

namespace helios::sys {
namespace {

constexpr int kWatchIntervalMs = 50;
constexpr int kExitNotRun = 127;
constexpr int kExitBySignal = 128;

using PipeEnds = std::array<int, 2>;

std::vector<char*> WordPointers(std::vector<std::string>& words) {
  std::vector<char*> pointers;
  pointers.reserve(words.size() + 1);
  for (std::string& word : words) pointers.push_back(word.data());
  pointers.push_back(nullptr);
  return pointers;
}

void InheritEnvironment(std::vector<std::string>* variables) {
  for (char** variable = environ; *variable != nullptr; ++variable) {
    const std::string_view text = *variable;
    const std::string_view start = text.substr(0, text.find('=') + 1);
    const auto is_same = [start](const std::string& given) { return given.starts_with(start); };
    if (std::ranges::none_of(*variables, is_same)) variables->emplace_back(text);
  }
}

// In the new process, which must not allocate.
[[noreturn]] void BecomeProgram(char** arguments, char** environment, int output, int errors) {
  prctl(PR_SET_PDEATHSIG, SIGTERM);
  std::signal(SIGPIPE, SIG_DFL);
  dup2(open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO);
  dup2(output, STDOUT_FILENO);
  dup2(errors, STDERR_FILENO);
  execvpe(arguments[0], arguments, environment);
  _exit(kExitNotRun);
}

// Until both pipes are at their end.
Status ReadProgram(const ProgramCall& call, int output, int errors, ProgramOutcome* outcome) {
  std::array<pollfd, 2> pipes = {pollfd{output, POLLIN, 0}, pollfd{errors, POLLIN, 0}};
  const std::array<std::string*, 2> texts = {&outcome->output, &outcome->errors};
  std::string buffer(64 << 10, '\0');
  while (pipes[0].fd >= 0 || pipes[1].fd >= 0) {
    const int ready_count = poll(pipes.data(), pipes.size(), kWatchIntervalMs);
    for (size_t i = 0; ready_count > 0 && i < pipes.size(); ++i) {
      if (pipes[i].revents == 0) continue;
      const ssize_t byte_count = read(pipes[i].fd, buffer.data(), buffer.size());
      if (byte_count > 0) {
        texts[i]->append(buffer, 0, static_cast<size_t>(byte_count));
      } else if (byte_count == 0 || errno != EINTR) {
        pipes[i].fd = -1;
      }
    }
    if (call.watch) HELIOS_TRY(call.watch(outcome->errors));
  }
  return Status::Ok();
}

}  // namespace

Result<ProgramOutcome> RunProgram(ProgramCall call) {
  HELIOS_CHECK(!call.arguments.empty());
  InheritEnvironment(&call.environment);
  std::vector<char*> arguments = WordPointers(call.arguments);
  std::vector<char*> environment = WordPointers(call.environment);
  PipeEnds output = {-1, -1};
  PipeEnds errors = {-1, -1};
  const bool has_pipes =
      pipe2(output.data(), O_CLOEXEC) == 0 && pipe2(errors.data(), O_CLOEXEC) == 0;
  const pid_t process_id = has_pipes ? fork() : -1;
  if (process_id == 0) BecomeProgram(arguments.data(), environment.data(), output[1], errors[1]);
  Status status;
  if (process_id < 0) {
    status = Error(ErrorCode::kIoError)
                 .Message("could not run {}: {}", call.arguments[0], std::strerror(errno));
  }
  close(output[1]);
  close(errors[1]);
  ProgramOutcome outcome;
  if (status.ok()) status = ReadProgram(call, output[0], errors[0], &outcome);
  if (process_id > 0 && !status.ok()) kill(process_id, SIGTERM);
  close(output[0]);
  close(errors[0]);
  int state = 0;
  while (process_id > 0 && waitpid(process_id, &state, 0) < 0 && errno == EINTR) {
  }
  HELIOS_TRY(status);
  outcome.exit_code = WIFEXITED(state) ? WEXITSTATUS(state) : kExitBySignal + WTERMSIG(state);
  return outcome;
}

}  // namespace helios::sys
