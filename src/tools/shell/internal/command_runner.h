// One backslash command with its arguments. The sources that implement it part the commands by
// what they are about.
#pragma once

#include <cstdio>
#include <string>
#include <string_view>

#include "tools/shell/internal/commands.h"

namespace helios::shell {

// A file that is opened by name: `~` at the beginning is the user's home.
std::string ExpandHome(const std::string& path);

// Thread safety: none. Lives for one command.
class CommandRunner {
 public:
  CommandRunner(CommandContext& context, std::string_view& rest)
      : context_(context), session_(context.session), rest_(rest) {}

  CommandResult Run(std::string_view name);

 private:
  std::string Argument() { return NextArgument(rest_, context_.lookup).value_or(""); }
  // The rest of the line as it stands.
  std::string WholeLine();
  // A file's name, or the rest of the line when it begins with `|`.
  std::string FileOrProgram();

  void Say(std::string_view text) {
    if (!session_.IsQuiet()) session_.PrintLine(text);
  }
  static CommandResult Result(bool is_ok) {
    return is_ok ? CommandResult::kDone : CommandResult::kFailed;
  }
  CommandResult Fail(std::string_view message) {
    session_.PrintError(message);
    return CommandResult::kFailed;
  }

  // The commands of each source; kUnknown: the name is none of theirs.
  CommandResult RunGeneralCommand(std::string_view name);
  CommandResult RunStatementCommand(std::string_view name);
  CommandResult RunFormatCommand(std::string_view name);
  CommandResult RunEditCommand(std::string_view name);
  CommandResult RunSystemCommand(std::string_view name);
  CommandResult RunCatalogCommand(std::string_view name);
  CommandResult RunLargeObjectCommand(std::string_view name);

  // commands.cc
  CommandResult Connect();
  CommandResult ConnectionInfo();
  CommandResult Include(bool beside_script);
  CommandResult Condition(std::string_view name);
  CommandResult Restrict(std::string_view name);
  CommandResult Echo(std::FILE* to);
  CommandResult SetVariable();
  CommandResult UnsetVariable();
  CommandResult AskForVariable();
  CommandResult Encoding();
  CommandResult Password();

  // statement_commands.cc
  CommandResult Go(bool expanded);
  bool TakeFormats();
  CommandResult Watch();

  // format_commands.cc
  CommandResult SetFormat(std::string_view option);
  CommandResult SetTiming();

  // edit_commands.cc
  CommandResult Edit();
  CommandResult EditDefinition(bool is_view);
  CommandResult ShowDefinition(bool is_view, bool with_numbers);
  CommandResult EditText(std::string text, const std::string& line, bool is_typed);
  CommandResult EditFile(const std::string& path, const std::string& line, bool is_typed);

  // system_commands.cc
  CommandResult Output();
  CommandResult Write();
  CommandResult ShellCommand();
  CommandResult ChangeDirectory();
  CommandResult SetEnvironment();
  CommandResult GetEnvironment();
  CommandResult ShowHistory();

  CommandContext& context_;
  Session& session_;
  std::string_view& rest_;
};

}  // namespace helios::shell
