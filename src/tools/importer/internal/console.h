#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/sys/terminal.h"

namespace helios::importer {

int64_t NowUs();
// 57014 once the user has interrupted the command.
Status CheckInterrupt();
// Sleeps, and then checks for an interrupt.
Status Wait(int64_t duration_us);

// "1 table", "2 tables".
std::string Counted(int64_t count, std::string_view noun);
std::string ByteText(int64_t byte_count);
std::string DurationText(int64_t duration_us);
// The first few names, and the number of the others.
std::string Listed(const std::vector<std::string>& names);
// At most `width` - 1 bytes, with a bar if there is a fraction. For a width of 0: plain words.
std::string ProgressLine(std::string_view label, std::optional<double> fraction,
                         std::string_view detail, size_t width);

// Standard output: lines that stay, and below them one that shows the progress.
//
// Thread safety: none.
class Console {
 public:
  Console() = default;
  ~Console() { Erase(); }

  void Say(std::string_view line);
  // Where the output is no terminal, it prints a line every ten seconds.
  void Show(std::string_view label, std::optional<double> fraction, std::string_view detail);

  sys::Terminal& terminal() { return terminal_; }

 private:
  void Erase();

  sys::Terminal terminal_;
  bool is_showing_ = false;
  int64_t printed_at_us_ = NowUs();
};

}  // namespace helios::importer
