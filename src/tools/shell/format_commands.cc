// \pset and its short forms, and \timing.
#include <fmt/format.h>

#include "tools/shell/internal/command_runner.h"
#include "tools/shell/internal/format_settings.h"

namespace helios::shell {

CommandResult CommandRunner::SetFormat(std::string_view option) {
  const std::optional<std::string> value = NextArgument(rest_, context_.lookup);
  const std::string wrong = SetFormatOption(session_, option, value);
  if (!wrong.empty()) return Fail(wrong);
  // psql says nothing of these two when they get a value.
  const bool is_silent = value && (option == "footer" || option == "tuples_only" || option == "t");
  if (!is_silent) Say(DescribeFormatOption(session_, option));
  return CommandResult::kDone;
}

CommandResult CommandRunner::SetTiming() {
  const std::string word = Argument();
  const std::optional<bool> wanted =
      word.empty() ? std::optional(!session_.timing) : ReadSwitch(word);
  session_.timing = wanted.value_or(session_.timing);
  Say(session_.timing ? "Timing is on." : "Timing is off.");
  if (!wanted) {
    return Fail(fmt::format("unrecognized value \"{}\" for \"\\timing\": Boolean expected", word));
  }
  return CommandResult::kDone;
}

CommandResult CommandRunner::RunFormatCommand(std::string_view name) {
  if (name == "pset") {
    const std::string option = Argument();
    if (!option.empty()) return SetFormat(option);
    session_.PrintText(ListFormatOptions(session_));
    return CommandResult::kDone;
  }
  if (name == "x") return SetFormat("expanded");
  if (name == "t") return SetFormat("tuples_only");
  if (name == "f") return SetFormat("fieldsep");
  if (name == "C") return SetFormat("title");
  if (name == "a") {
    OutputFormat& format = session_.format.format;
    format = format == OutputFormat::kAligned ? OutputFormat::kUnaligned : OutputFormat::kAligned;
    Say(DescribeFormatOption(session_, "format"));
    return CommandResult::kDone;
  }
  if (name == "timing") return SetTiming();
  return CommandResult::kUnknown;
}

}  // namespace helios::shell
