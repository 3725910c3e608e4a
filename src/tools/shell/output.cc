#include "tools/shell/internal/output.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "tools/shell/internal/text_width.h"

namespace helios::shell {
namespace {

// Empty: the user wants none.
std::string PagerCommand() {
  for (const char* variable : {"PSQL_PAGER", "PAGER"}) {
    const char* value = std::getenv(variable);
    if (value == nullptr) continue;
    const std::string command = value;
    return command.find_first_not_of(" \t\r\n") == std::string::npos ? "" : command;
  }
  // Long lines are cut, since tables have them; the text stays on the screen.
  setenv("LESS", "SX", 0);
  return "if command -v less >/dev/null; then exec less; else exec more; fi";
}

bool NeedsPager(std::string_view text, const PagerOptions& options) {
  if (options.use == PagerOptions::Use::kNever) return false;
  if (isatty(STDIN_FILENO) == 0 || isatty(STDOUT_FILENO) == 0) return false;
  if (options.use == PagerOptions::Use::kAlways) return true;
  winsize terminal;
  if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &terminal) != 0) return false;
  if (terminal.ws_row == 0) return false;  // A terminal that does not tell its size.
  const TextSize size = MeasureText(text);
  if (size.lines < options.lines_min) return false;
  // The prompt takes a line, too.
  return size.lines >= terminal.ws_row || size.columns > terminal.ws_col;
}

}  // namespace

bool OutputFile::Open(const std::string& name) {
  if (name.empty()) {
    Close();
    return true;
  }
  const bool is_program = name[0] == '|';
  std::fflush(file_);
  std::FILE* opened = is_program ? popen(name.c_str() + 1, "w") : std::fopen(name.c_str(), "w");
  if (opened == nullptr) return false;
  Close();
  file_ = opened;
  is_program_ = is_program;
  return true;
}

void OutputFile::Close() {
  if (is_standard()) return;
  if (is_program_) {
    pclose(file_);
  } else {
    std::fclose(file_);
  }
  file_ = stdout;
}

void OutputFile::Swap(OutputFile& other) {
  std::swap(file_, other.file_);
  std::swap(is_program_, other.is_program_);
}

TextSize MeasureText(std::string_view text) {
  TextSize size;
  while (!text.empty()) {
    const size_t end = std::min(text.find('\n'), text.size());
    size.columns = std::max(size.columns, TextWidth(text.substr(0, end)));
    ++size.lines;
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return size;
}

void PrintToTerminal(std::string_view text, const PagerOptions& options) {
  const std::string command = NeedsPager(text, options) ? PagerCommand() : "";
  std::fflush(stdout);
  std::FILE* pager = command.empty() ? nullptr : popen(command.c_str(), "w");
  std::FILE* file = pager != nullptr ? pager : stdout;
  std::fwrite(text.data(), 1, text.size(), file);
  std::fflush(file);
  if (pager != nullptr) pclose(pager);
}

}  // namespace helios::shell
