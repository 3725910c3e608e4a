// Where results go: the terminal with its pager, a file or a program.
#pragma once

#include <cstdio>
#include <string>
#include <string_view>

namespace helios::shell {

// Standard output until a file or program takes its place. Thread safety: none.
class OutputFile {
 public:
  OutputFile() = default;
  ~OutputFile() { Close(); }
  OutputFile(const OutputFile&) = delete;
  OutputFile& operator=(const OutputFile&) = delete;

  // Opens a file, or a program behind `|`; an empty name is standard output. False, with errno
  // set, when it could not; then nothing has changed.
  bool Open(const std::string& name);
  // Back to standard output. Waits for a program to end.
  void Close();

  void Swap(OutputFile& other);

  std::FILE* file() const { return file_; }
  bool is_standard() const { return file_ == stdout; }

 private:
  std::FILE* file_ = stdout;
  bool is_program_ = false;
};

struct PagerOptions {
  enum class Use : unsigned char { kNever, kWhenNeeded, kAlways } use = Use::kWhenNeeded;
  size_t lines_min = 0;  // Shorter texts go without one.
};

// Prints to the terminal, through $PSQL_PAGER, $PAGER or else `less` when the text has more lines
// than the terminal, or longer ones. Plainly when standard input or output is no terminal.
void PrintToTerminal(std::string_view text, const PagerOptions& options);

// How many lines and columns a text takes.
struct TextSize {
  size_t lines = 0;
  int columns = 0;
};
TextSize MeasureText(std::string_view text);

}  // namespace helios::shell
