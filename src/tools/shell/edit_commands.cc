// \e, \ef, \ev: text that is changed in an editor. \sf and \sv print what the latter two edit.
#include <fcntl.h>
#include <fmt/format.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <sstream>

#include "tools/shell/internal/command_runner.h"
#include "tools/shell/internal/definitions.h"

namespace helios::shell {
namespace {

constexpr std::string_view kNewFunction =
    "CREATE FUNCTION ( )\n RETURNS \n LANGUAGE \n -- common options:  IMMUTABLE  STABLE  STRICT  "
    "SECURITY DEFINER\nAS $function$\n\n$function$\n";
constexpr std::string_view kNewView = "CREATE VIEW  AS\n SELECT \n  -- something...\n";

const char* FirstOf(std::initializer_list<const char*> variables, const char* fallback) {
  for (const char* variable : variables) {
    const char* value = std::getenv(variable);
    if (value != nullptr && *value != '\0') return value;
  }
  return fallback;
}

bool IsNumber(const std::string& word) {
  return !word.empty() && word.find_first_not_of("0123456789") == std::string::npos;
}

// What tells whether a file has been saved.
struct FileState {
  bool exists = false;
  off_t bytes = 0;
  time_t seconds = 0;
  long nanos = 0;

  bool operator==(const FileState&) const = default;
};

FileState StateOf(const std::string& path) {
  struct stat found;
  if (stat(path.c_str(), &found) != 0) return {};
  return {true, found.st_size, found.st_mtim.tv_sec, found.st_mtim.tv_nsec};
}

// Files of coarse clocks would look untouched when they are saved at once.
void MakeOlder(const std::string& path) {
  constexpr time_t kSeconds = 2;
  const timespec before = {time(nullptr) - kSeconds, 0};
  const timespec times[] = {before, before};
  (void)utimensat(AT_FDCWD, path.c_str(), times, 0);
}

}  // namespace

// A text that was typed stays as it was when the editor is left without saving. Anything else, such
// as the statement before, is dropped: nobody asked to run it again.
CommandResult CommandRunner::EditFile(const std::string& path, const std::string& line,
                                      bool is_typed) {
  const FileState before = StateOf(path);
  const char* editor = FirstOf({"PSQL_EDITOR", "EDITOR", "VISUAL"}, "vi");
  std::string at_line;
  if (!line.empty()) at_line = FirstOf({"PSQL_EDITOR_LINENUMBER_ARG"}, "+") + line;
  const std::string command = fmt::format("exec {} {} '{}'", editor, at_line, path);
  constexpr int kNotFound = 127;
  const int status = std::system(command.c_str());
  if (status == -1 || (WIFEXITED(status) && WEXITSTATUS(status) == kNotFound)) {
    return Fail(fmt::format("could not start editor \"{}\"", editor));
  }
  if (status != 0) return CommandResult::kFailed;
  if (StateOf(path) == before) return is_typed ? CommandResult::kDone : CommandResult::kClear;
  std::ifstream file(path);
  std::stringstream text;
  text << file.rdbuf();
  if (!file.good() && !file.eof()) return Fail(fmt::format("{}: {}", path, std::strerror(errno)));
  context_.query = text.str();
  return CommandResult::kReplace;
}

CommandResult CommandRunner::EditText(std::string text, const std::string& line, bool is_typed) {
  std::string path = fmt::format("{}/heliosdb.XXXXXX.sql", FirstOf({"TMPDIR"}, "/tmp"));
  constexpr int kSuffix = 4;
  const int file = mkstemps(path.data(), kSuffix);
  if (file < 0) {
    return Fail(
        fmt::format("could not open temporary file \"{}\": {}", path, std::strerror(errno)));
  }
  if (!text.empty() && !text.ends_with('\n')) text += '\n';
  const bool is_written =
      write(file, text.data(), text.size()) == static_cast<ssize_t>(text.size());
  close(file);
  MakeOlder(path);
  const CommandResult result = is_written ? EditFile(path, line, is_typed)
                                          : Fail(fmt::format("{}: {}", path, std::strerror(errno)));
  unlink(path.c_str());
  return result;
}

CommandResult CommandRunner::Edit() {
  std::string path = Argument();
  std::string line = Argument();
  // \e 12
  if (line.empty() && IsNumber(path)) std::swap(path, line);
  if (!line.empty() && (!IsNumber(line) || line.find_first_not_of('0') == std::string::npos)) {
    return Fail(fmt::format("invalid line number: {}", line));
  }
  if (!path.empty()) return EditFile(ExpandHome(path), line, false);
  const bool is_typed = !context_.query.empty();
  return EditText(is_typed ? context_.query : context_.previous, line, is_typed);
}

CommandResult CommandRunner::EditDefinition(bool is_view) {
  std::string name = WholeLine();
  std::string line;
  const size_t blank = name.find_last_of(" \t");
  if (blank != std::string::npos && IsNumber(name.substr(blank + 1))) {
    line = name.substr(blank + 1);
    name.resize(name.find_last_not_of(" \t", blank) + 1);
  }
  if (name.empty()) return EditText(std::string(is_view ? kNewView : kNewFunction), "", false);
  const std::optional<std::string> text =
      is_view ? ViewDefinition(session_, name) : FunctionDefinition(session_, name);
  if (!text) return CommandResult::kFailed;
  return EditText(*text, line, false);
}

CommandResult CommandRunner::ShowDefinition(bool is_view, bool with_numbers) {
  const std::string name = WholeLine();
  if (name.empty()) return Fail(is_view ? "view name is required" : "function name is required");
  const std::optional<std::string> text =
      is_view ? ViewDefinition(session_, name) : FunctionDefinition(session_, name);
  if (!text) return CommandResult::kFailed;
  session_.PrintText(with_numbers ? WithLineNumbers(*text, is_view) : *text);
  return CommandResult::kDone;
}

CommandResult CommandRunner::RunEditCommand(std::string_view name) {
  if (name == "e" || name == "edit") return Edit();
  if (name == "ef" || name == "ev") return EditDefinition(name == "ev");
  if (name == "sf" || name == "sf+" || name == "sv" || name == "sv+") {
    return ShowDefinition(name[1] == 'v', name.ends_with('+'));
  }
  return CommandResult::kUnknown;
}

}  // namespace helios::shell
