#include "tools/shell/internal/commands.h"

#include <fmt/format.h>

#include <map>
#include <utility>

#include "tools/shell/internal/command_runner.h"
#include "tools/shell/internal/copy_command.h"
#include "tools/shell/internal/describe.h"
#include "tools/shell/internal/help.h"
#include "tools/shell/internal/script_file.h"

namespace helios::shell {
namespace {

constexpr int kIncludeDepthMax = 64;

// "My ""db""" as the name in it.
std::string WithoutQuotes(const std::string& word) {
  std::string name;
  bool is_quoted = false;
  for (size_t i = 0; i < word.size(); ++i) {
    if (word[i] != '"') {
      name += word[i];
    } else if (is_quoted && i + 1 < word.size() && word[i + 1] == '"') {
      name += word[i++];
    } else {
      is_quoted = !is_quoted;
    }
  }
  return name;
}

}  // namespace

std::string CommandRunner::WholeLine() {
  while (!rest_.empty() && (rest_[0] == ' ' || rest_[0] == '\t')) rest_.remove_prefix(1);
  std::string line(rest_);
  while (!line.empty() && (line.back() == ' ' || line.back() == ';' || line.back() == '\r')) {
    line.pop_back();
  }
  rest_ = {};
  return line;
}

CommandResult CommandRunner::Connect() {
  const auto keep = [](const std::string& word) {
    return word == "-" ? std::string() : WithoutQuotes(word);
  };
  std::string first = Argument();
  // pg_dumpall writes it; what is not given is kept anyway.
  if (first.starts_with("-reuse-previous=")) first = Argument();
  const std::string database = keep(first);
  const std::string user = keep(Argument());
  const std::string host = keep(Argument());
  const std::string port = keep(Argument());
  PGconn* old = session_.connection();
  const auto or_old = [&](const std::string& given, char* (*of)(const PGconn*)) {
    if (!given.empty() || old == nullptr) return given;
    return std::string(of(old));
  };
  if (!session_.Reconnect(or_old(database, PQdb), or_old(user, PQuser), or_old(host, PQhost),
                          or_old(port, PQport))) {
    return CommandResult::kFailed;
  }
  Say(fmt::format("You are now connected to database \"{}\" as user \"{}\".",
                  PQdb(session_.connection()), PQuser(session_.connection())));
  return CommandResult::kDone;
}

CommandResult CommandRunner::ConnectionInfo() {
  PGconn* connection = session_.connection();
  if (connection == nullptr) {
    session_.PrintLine("You are currently not connected to a database.");
    return CommandResult::kDone;
  }
  const std::string host = PQhost(connection);
  const std::string_view how = host.starts_with('/') ? "via socket in" : "on host";
  session_.PrintLine(
      fmt::format("You are connected to database \"{}\" as user \"{}\" {} \"{}\" at port \"{}\".",
                  PQdb(connection), PQuser(connection), how, host, PQport(connection)));
  if (PQsslInUse(connection) != 0) {
    session_.PrintLine(fmt::format("SSL connection (protocol: {}, cipher: {})",
                                   PQsslAttribute(connection, "protocol"),
                                   PQsslAttribute(connection, "cipher")));
  }
  return CommandResult::kDone;
}

// A relative name is looked for in the present directory, or beside the script that names it.
CommandResult CommandRunner::Include(bool beside_script) {
  std::string path = Argument();
  const size_t folder_end = session_.script_name.rfind('/');
  if (beside_script && !path.empty() && path[0] != '/' && folder_end != std::string::npos) {
    path.insert(0, session_.script_name, 0, folder_end + 1);
  }
  if (path.empty()) {
    session_.PrintError("\\i: missing required argument");
    return CommandResult::kFailed;
  }
  if (context_.depth >= kIncludeDepthMax) {
    session_.PrintError("\\i: files include one another too deeply");
    return CommandResult::kFailed;
  }
  return Result(ShellLoop(session_, context_.depth + 1).RunFile(path) == kExitSuccess);
}

CommandResult CommandRunner::Condition(std::string_view name) {
  const auto is_true = [&] {
    std::string words;
    while (const auto word = NextArgument(rest_, context_.lookup)) {
      words += (words.empty() ? "" : " ") + *word;
    }
    const std::optional<bool> value = ReadSwitch(words);
    if (!value.has_value()) {
      session_.PrintError(fmt::format(
          "unrecognized value \"{}\" for \"\\{} expression\": Boolean expected", words, name));
    }
    return value.value_or(false);
  };
  const std::string error = context_.conditions.Take(name, is_true, &context_.query);
  if (error.empty()) {
    // The condition of a branch that cannot run any more is not looked at.
    while (NextArgument(rest_, context_.lookup)) {
    }
    return CommandResult::kDone;
  }
  session_.PrintError(error);
  return CommandResult::kFailed;
}

CommandResult CommandRunner::Restrict(std::string_view name) {
  const std::string key = Argument();
  std::optional<std::string>& held = session_.restrict_key;
  std::string_view error;
  if (key.empty()) {
    error = "missing required argument";
  } else if (name == "restrict") {
    held = key;
  } else if (!held.has_value()) {
    error = "not currently in restricted mode";
  } else if (*held == key) {
    held.reset();
  } else {
    error = "wrong key";
  }
  if (error.empty()) return CommandResult::kDone;
  session_.PrintError(fmt::format("\\{}: {}", name, error));
  return CommandResult::kFailed;
}

CommandResult CommandRunner::Echo(std::FILE* to) {
  std::string line;
  bool with_newline = true;
  bool is_first = true;
  while (const auto word = NextArgument(rest_, context_.lookup)) {
    if (is_first && *word == "-n" && line.empty()) {
      with_newline = false;
      continue;
    }
    if (!is_first) line += ' ';
    is_first = false;
    line += *word;
  }
  fmt::print(to, "{}{}", line, with_newline ? "\n" : "");
  std::fflush(to);
  return CommandResult::kDone;
}

CommandResult CommandRunner::Encoding() {
  const std::string name = Argument();
  if (session_.connection() == nullptr) return CommandResult::kFailed;
  if (name.empty()) {
    session_.PrintLine(PQparameterStatus(session_.connection(), "client_encoding"));
    return CommandResult::kDone;
  }
  return Result(PQsetClientEncoding(session_.connection(), name.c_str()) == 0);
}

CommandResult CommandRunner::Password() {
  std::string user = Argument();
  PGconn* connection = session_.connection();
  if (connection == nullptr) return CommandResult::kFailed;
  if (user.empty()) user = PQuser(connection);
  const std::string first =
      session_.AskPassword(fmt::format("Enter new password for user \"{}\": ", user));
  const std::string second = session_.AskPassword("Enter it again: ");
  if (first != second) {
    session_.PrintError("Passwords didn't match.");
    return CommandResult::kFailed;
  }
  char* encrypted = PQencryptPasswordConn(connection, first.c_str(), user.c_str(), nullptr);
  if (encrypted == nullptr) {
    session_.PrintError(PQerrorMessage(connection));
    return CommandResult::kFailed;
  }
  char* quoted_user = PQescapeIdentifier(connection, user.data(), user.size());
  const std::string statement =
      fmt::format("ALTER USER {} PASSWORD {}", quoted_user, session_.Literal(encrypted));
  PQfreemem(quoted_user);
  PQfreemem(encrypted);
  return Result(session_.RunSilently(statement));
}

CommandResult CommandRunner::SetVariable() {
  const std::string name = Argument();
  if (name.empty()) {
    std::map<std::string, std::string, std::less<>> variables = session_.variables.all();
    for (const char* known : {"DBNAME", "ENCODING", "HOST", "PORT", "SERVER_VERSION_NAME",
                              "SERVER_VERSION_NUM", "USER"}) {
      if (const auto value = session_.Variable(known)) variables.emplace(known, *value);
    }
    for (const auto& [key, value] : variables) {
      session_.PrintLine(fmt::format("{} = '{}'", key, value));
    }
    return CommandResult::kDone;
  }
  std::string value;
  while (const auto word = NextArgument(rest_, context_.lookup)) value += *word;
  return Result(session_.SetVariable(name, value));
}

CommandResult CommandRunner::UnsetVariable() {
  const std::string name = Argument();
  if (name.empty()) return Fail("\\unset: missing required argument");
  session_.UnsetVariable(name);
  return CommandResult::kDone;
}

// \prompt [TEXT] NAME
CommandResult CommandRunner::AskForVariable() {
  std::string text = Argument();
  std::string name = Argument();
  if (name.empty()) std::swap(text, name);
  if (name.empty()) return Fail("\\prompt: missing required argument");
  fmt::print("{}", text);
  std::fflush(stdout);
  std::string answer;
  if (!ReadScriptLine(session_.input, answer)) return CommandResult::kFailed;
  return Result(session_.SetVariable(name, answer));
}

CommandResult CommandRunner::RunGeneralCommand(std::string_view name) {
  if (name == "q" || name == "quit") return CommandResult::kQuit;
  if (name == "?") {
    session_.PrintText(fmt::format("{}\n", CommandHelp()));
    return CommandResult::kDone;
  }
  if (name == "h" || name == "help") {
    session_.PrintText(StatementHelp(WholeLine()) + "\n");
    return CommandResult::kDone;
  }
  if (name == "c" || name == "connect") return Connect();
  if (name == "conninfo") return ConnectionInfo();
  if (name == "i" || name == "include") return Include(false);
  if (name == "ir" || name == "include_relative") return Include(true);
  if (name == "echo") return Echo(stdout);
  if (name == "qecho") return Echo(session_.output.file());
  if (name == "warn") return Echo(stderr);
  if (name == "set") return SetVariable();
  if (name == "unset") return UnsetVariable();
  if (name == "prompt") return AskForVariable();
  if (name == "copy") return Result(RunCopyCommand(session_, WholeLine()));
  if (name == "encoding") return Encoding();
  if (name == "password") return Password();
  if (name == "errverbose") {
    session_.PrintLastError();
    return CommandResult::kDone;
  }
  return CommandResult::kUnknown;
}

CommandResult CommandRunner::RunCatalogCommand(std::string_view name) {
  if (name.starts_with("lo_") || name == "dl" || name == "dl+") return RunLargeObjectCommand(name);
  if (!name.starts_with('d') && !name.starts_with('l') && !name.starts_with('z')) {
    return CommandResult::kUnknown;
  }
  bool known = false;
  const std::string_view before = rest_;
  DescribePatterns patterns;
  patterns.first = Argument();
  // Only \drds has two.
  if (name == "drds") patterns.second = Argument();
  const bool is_ok = Describe(session_, name, patterns, known);
  if (!known) rest_ = before;
  return known ? Result(is_ok) : CommandResult::kUnknown;
}

CommandResult CommandRunner::Run(std::string_view name) {
  if (session_.restrict_key.has_value() && name != "unrestrict") {
    return Fail("backslash commands are restricted; only \\unrestrict is allowed");
  }
  if (name == "restrict" || name == "unrestrict") return Restrict(name);
  if (Conditions::Knows(name)) return Condition(name);
  for (const auto run : {&CommandRunner::RunGeneralCommand, &CommandRunner::RunStatementCommand,
                         &CommandRunner::RunFormatCommand, &CommandRunner::RunEditCommand,
                         &CommandRunner::RunSystemCommand, &CommandRunner::RunCatalogCommand}) {
    const CommandResult result = (this->*run)(name);
    if (result != CommandResult::kUnknown) return result;
  }
  return CommandResult::kUnknown;
}

CommandResult RunCommand(CommandContext& context, std::string_view name, std::string_view& rest) {
  return CommandRunner(context, rest).Run(name);
}

}  // namespace helios::shell
