// \g and its like: ways to run the statement that has been typed.
#include <fmt/format.h>
#include <time.h>

#include <charconv>

#include "tools/shell/internal/command_runner.h"
#include "tools/shell/internal/format_settings.h"

namespace helios::shell {
namespace {

// As a clock on the wall would be read: "Tue Dec 22 03:38:31 2026".
std::string LocalTime() {
  const time_t now = time(nullptr);
  tm parts;
  localtime_r(&now, &parts);
  char text[64];
  const size_t length = strftime(text, sizeof(text), "%c", &parts);
  return std::string(text, length);
}

// False when a signal ended the pause.
bool Pause(double seconds) {
  constexpr double kNanosPerSecond = 1e9;
  timespec rest;
  rest.tv_sec = static_cast<time_t>(seconds);
  rest.tv_nsec = static_cast<long>((seconds - static_cast<double>(rest.tv_sec)) * kNanosPerSecond);
  return nanosleep(&rest, nullptr) == 0;
}

}  // namespace

// (name=value name=value), for the next statement alone.
bool CommandRunner::TakeFormats() {
  while (!rest_.empty() && (rest_[0] == ' ' || rest_[0] == '\t')) rest_.remove_prefix(1);
  if (!rest_.starts_with('(')) return true;
  rest_.remove_prefix(1);
  while (const auto word = NextArgument(rest_, context_.lookup)) {
    const bool is_last = word->ends_with(')');
    const std::string option = word->substr(0, word->size() - (is_last ? 1 : 0));
    if (!option.empty()) {
      const size_t equals = option.find('=');
      std::optional<std::string> value;
      if (equals != std::string::npos) value = option.substr(equals + 1);
      const std::string wrong = SetFormatOption(session_, option.substr(0, equals), value);
      if (!wrong.empty()) {
        session_.PrintError(wrong);
        return false;
      }
    }
    if (is_last) return true;
  }
  session_.PrintError("\\g: missing right parenthesis");
  return false;
}

CommandResult CommandRunner::Go(bool expanded) {
  const FormatOptions before = session_.format;
  if (!TakeFormats()) {
    session_.format = before;
    return CommandResult::kFailed;
  }
  if (expanded) session_.format.expanded = Expanded::kOn;
  session_.format_afterwards = before;
  session_.next_output = FileOrProgram();
  return CommandResult::kSend;
}

CommandResult CommandRunner::Watch() {
  const std::string word = Argument();
  double seconds = 2;
  if (!word.empty()) {
    const char* end = word.data() + word.size();
    const auto read = std::from_chars(word.data(), end, seconds);
    constexpr double kSecondsMax = 1e9;
    if (read.ec != std::errc() || read.ptr != end || !(seconds >= 0 && seconds <= kSecondsMax)) {
      return Fail(fmt::format("\\watch: incorrect interval value \"{}\"", word));
    }
  }
  const std::string& query = context_.query.empty() ? context_.previous : context_.query;
  if (query.find_first_not_of(" \t\r\n;") == std::string::npos) {
    return Fail("\\watch cannot be used with an empty query");
  }
  const std::string title = session_.format.title;
  (void)Session::WasInterrupted();
  bool is_ok = true;
  do {
    session_.format.title =
        fmt::format("{}{}{} (every {}s)\n", title, title.empty() ? "" : "\t", LocalTime(), seconds);
    is_ok = session_.Run(query);
  } while (is_ok && !Session::WasInterrupted() && Pause(seconds));
  // The terminal has shown ^C.
  if (session_.interactive && Session::WasInterrupted()) session_.PrintLine("");
  session_.format.title = title;
  return is_ok ? CommandResult::kClear : CommandResult::kFailed;
}

CommandResult CommandRunner::RunStatementCommand(std::string_view name) {
  if (name == "g" || name == "gx") return Go(name == "gx");
  if (name == "gset") {
    session_.use = RowUse::kSet;
    session_.variable_prefix = Argument();
    return CommandResult::kSend;
  }
  if (name == "gexec") {
    session_.use = RowUse::kExecute;
    return CommandResult::kSend;
  }
  if (name == "gdesc") {
    session_.use = RowUse::kDescribe;
    return CommandResult::kSend;
  }
  if (name == "watch") return Watch();
  if (name == "r" || name == "reset") {
    Say("Query buffer reset (cleared).");
    return CommandResult::kClear;
  }
  if (name == "p" || name == "print") {
    const std::string& query = context_.query.empty() ? context_.previous : context_.query;
    if (query.empty()) {
      Say("Query buffer is empty.");
    } else {
      session_.PrintLine(query);
    }
    return CommandResult::kDone;
  }
  return CommandResult::kUnknown;
}

}  // namespace helios::shell
