#include "tools/importer/internal/console.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>

#include "common/sys/clock.h"

namespace helios::importer {
namespace {

constexpr int64_t kRedrawIntervalUs = 50 * sys::kMicrosPerMilli;
constexpr int64_t kPlainIntervalUs = 10 * sys::kMicrosPerSecond;

// A reader that has gone must not end a move, so failures are ignored.
void Print(const std::string& text) {
  std::fputs(text.c_str(), stdout);
  std::fflush(stdout);
}

}  // namespace

int64_t NowUs() { return sys::SystemClock().MonotonicMicros(); }

Status CheckInterrupt() {
  if (!sys::Terminal::WasInterrupted()) return Status::Ok();
  return Error(ErrorCode::kQueryCanceled).Message("interrupted");
}

Status Wait(int64_t duration_us) {
  sys::Terminal::Sleep(duration_us);
  return CheckInterrupt();
}

std::string Counted(int64_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

std::string ByteText(int64_t byte_count) {
  constexpr const char* kUnits[] = {"kB", "MB", "GB", "TB"};
  constexpr double kStep = 1024;
  if (byte_count < 1024) return Counted(byte_count, "byte");
  double size = static_cast<double>(byte_count) / kStep;
  size_t unit = 0;
  for (; size >= kStep && unit + 1 < std::size(kUnits); ++unit) size /= kStep;
  return fmt::format("{:.{}f} {}", size, size < 10 ? 1 : 0, kUnits[unit]);
}

std::string DurationText(int64_t duration_us) {
  const int64_t seconds = duration_us / sys::kMicrosPerSecond;
  if (seconds == 0) return fmt::format("{} ms", duration_us / sys::kMicrosPerMilli);
  if (seconds < 100) return fmt::format("{:.1f} s", static_cast<double>(duration_us) / 1e6);
  return fmt::format("{}:{:02}:{:02}", seconds / 3600, seconds / 60 % 60, seconds % 60);
}

std::string Listed(const std::vector<std::string>& names) {
  constexpr size_t kShownCountMax = 8;
  std::string text;
  for (size_t i = 0; i < std::min(names.size(), kShownCountMax); ++i) {
    text += (i == 0 ? "" : ", ") + names[i];
  }
  if (names.size() > kShownCountMax) {
    text += fmt::format(" and {} more", names.size() - kShownCountMax);
  }
  return text;
}

std::string ProgressLine(std::string_view label, std::optional<double> fraction,
                         std::string_view detail, size_t width) {
  constexpr int kBarWidth = 20;
  std::string line = fmt::format("{}: {}", label, detail);
  if (fraction.has_value()) {
    const int percent = *fraction > 0 ? static_cast<int>(std::min(*fraction, 1.0) * 100) : 0;
    const std::string bar(percent * kBarWidth / 100, '#');
    line = width == 0
               ? fmt::format("{}: {}%, {}", label, percent, detail)
               : fmt::format("{} [{:.<{}}] {:3}%  {}", label, bar, kBarWidth, percent, detail);
  }
  if (width > 0 && line.size() >= width) line.resize(width - 1);
  return line;
}

void Console::Say(std::string_view line) {
  Erase();
  Print(fmt::format("{}\n", line));
  printed_at_us_ = NowUs();
}

void Console::Show(std::string_view label, std::optional<double> fraction,
                   std::string_view detail) {
  const size_t width = sys::Terminal::Width();
  const int64_t waited_us = NowUs() - printed_at_us_;
  if (width == 0) {
    if (waited_us >= kPlainIntervalUs) Say(ProgressLine(label, fraction, detail, 0));
  } else if (!is_showing_ || waited_us >= kRedrawIntervalUs) {
    Print(fmt::format("\r{}\x1b[K", ProgressLine(label, fraction, detail, width)));
    is_showing_ = true;
    printed_at_us_ = NowUs();
  }
}

void Console::Erase() {
  if (is_showing_) Print("\r\x1b[K");
  is_showing_ = false;
}

}  // namespace helios::importer
