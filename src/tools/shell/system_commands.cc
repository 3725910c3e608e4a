// Files, programs and the environment.
#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <fstream>

#include "tools/shell/internal/command_runner.h"
#include "tools/shell/internal/line_editor.h"

namespace helios::shell {

std::string ExpandHome(const std::string& path) {
  const char* home = std::getenv("HOME");
  const bool is_below = path == "~" || path.starts_with("~/");
  return is_below && home != nullptr ? home + path.substr(1) : path;
}

std::string CommandRunner::FileOrProgram() {
  while (!rest_.empty() && (rest_[0] == ' ' || rest_[0] == '\t')) rest_.remove_prefix(1);
  return rest_.starts_with('|') ? WholeLine() : ExpandHome(Argument());
}

CommandResult CommandRunner::Output() {
  const std::string name = FileOrProgram();
  if (session_.output.Open(name)) return CommandResult::kDone;
  return Fail(fmt::format("{}: {}", name, std::strerror(errno)));
}

CommandResult CommandRunner::Write() {
  const std::string name = FileOrProgram();
  if (name.empty()) return Fail("\\w: missing required argument");
  OutputFile file;
  if (!file.Open(name)) return Fail(fmt::format("{}: {}", name, std::strerror(errno)));
  const std::string& query = context_.query.empty() ? context_.previous : context_.query;
  fmt::print(file.file(), "{}\n", query);
  if (std::fflush(file.file()) == 0) return CommandResult::kDone;
  return Fail(fmt::format("{}: {}", name, std::strerror(errno)));
}

CommandResult CommandRunner::ShellCommand() {
  const std::string command = WholeLine();
  const char* shell = std::getenv("SHELL");
  std::fflush(session_.output.file());
  const int status =
      std::system(command.empty() ? (shell != nullptr ? shell : "/bin/sh") : command.c_str());
  return Result(status == 0);
}

CommandResult CommandRunner::ChangeDirectory() {
  std::string path = Argument();
  if (path.empty()) path = "~";
  path = ExpandHome(path);
  if (chdir(path.c_str()) == 0) return CommandResult::kDone;
  return Fail(
      fmt::format("\\cd: could not change directory to \"{}\": {}", path, std::strerror(errno)));
}

CommandResult CommandRunner::SetEnvironment() {
  const std::string name = Argument();
  const std::optional<std::string> value = NextArgument(rest_, context_.lookup);
  if (name.empty()) return Fail("\\setenv: missing required argument");
  if (name.find('=') != std::string::npos) {
    return Fail("\\setenv: environment variable name must not contain \"=\"");
  }
  if (value) {
    setenv(name.c_str(), value->c_str(), 1);
  } else {
    unsetenv(name.c_str());
  }
  return CommandResult::kDone;
}

CommandResult CommandRunner::GetEnvironment() {
  const std::string variable = Argument();
  const std::string name = Argument();
  if (name.empty()) return Fail("\\getenv: missing required argument");
  const char* value = std::getenv(name.c_str());
  return Result(value == nullptr || session_.SetVariable(variable, value));
}

// \s: to a file, without what this session has not finished, or to the terminal.
CommandResult CommandRunner::ShowHistory() {
  const std::string path = ExpandHome(Argument());
  const std::string history = HistoryText();
  if (path.empty()) {
    session_.PrintText(history + "\n");
    return CommandResult::kDone;
  }
  std::ofstream file(path);
  file << history;
  file.flush();
  if (!file.good()) {
    return Fail(
        fmt::format("could not save history to file \"{}\": {}", path, std::strerror(errno)));
  }
  Say(fmt::format("Wrote history to file \"{}\".", path));
  return CommandResult::kDone;
}

CommandResult CommandRunner::RunSystemCommand(std::string_view name) {
  if (name == "o" || name == "out") return Output();
  if (name == "w" || name == "write") return Write();
  if (name == "!") return ShellCommand();
  if (name == "cd") return ChangeDirectory();
  if (name == "setenv") return SetEnvironment();
  if (name == "getenv") return GetEnvironment();
  if (name == "s") return ShowHistory();
  return CommandResult::kUnknown;
}

}  // namespace helios::shell
