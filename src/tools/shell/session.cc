#include "tools/shell/internal/session.h"

#include <fmt/format.h>
#include <sys/ioctl.h>
#include <termios.h>
#include <unistd.h>

#include <atomic>
#include <cstdlib>
#include <utility>

namespace helios::shell {
namespace {

// What Interrupt cancels. A signal handler reads it, so it is replaced before the old one is freed.
std::atomic<PGcancel*> current_cancel{nullptr};
std::atomic<bool> was_interrupted{false};

void PrintNotice(void* session, const PGresult* result) {
  static_cast<Session*>(session)->PrintError(PQresultErrorMessage(result));
}

bool IsConnectionString(std::string_view text) {
  return text.find('=') != std::string_view::npos || text.starts_with("postgresql://") ||
         text.starts_with("postgres://");
}

// The types that psql prints right-aligned.
bool IsRightAligned(Oid type) {
  constexpr Oid kTypes[] = {20, 21, 23, 26, 28, 29, 700, 701, 790, 1700, 5069};
  for (const Oid right : kTypes) {
    if (right == type) return true;
  }
  return false;
}

std::string OrEnvironment(const std::string& given, const char* variable,
                          std::string_view fallback) {
  if (!given.empty()) return given;
  const char* value = std::getenv(variable);
  return value != nullptr && *value != '\0' ? value : std::string(fallback);
}

}  // namespace

Session::Session(const Options& options) : format(options.format), options_(options) {
  winsize size;
  if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0) format.terminal_width = size.ws_col;
}

Session::~Session() {
  if (PGcancel* cancel = current_cancel.exchange(nullptr)) PQfreeCancel(cancel);
}

PGconn* Session::Open(const std::string& database, const std::string& user, const std::string& host,
                      const std::string& port) {
  std::vector<const char*> keys;
  std::vector<const char*> values;
  const auto add = [&](const char* key, const std::string& value) {
    if (value.empty()) return;
    keys.push_back(key);
    values.push_back(value.c_str());
  };
  add("host", host);
  add("port", port);
  add("user", user);
  add("password", password_);
  add("dbname", database);
  const std::string name = "heliosdb sql";
  add("fallback_application_name", name);
  // What is typed and printed is UTF-8, unless PGCLIENTENCODING says otherwise.
  const std::string encoding = std::getenv("PGCLIENTENCODING") == nullptr ? "UTF8" : "";
  add("client_encoding", encoding);
  keys.push_back(nullptr);
  values.push_back(nullptr);
  constexpr int kExpandDatabaseName = 1;
  return PQconnectdbParams(keys.data(), values.data(), kExpandDatabaseName);
}

bool Session::Reconnect(const std::string& database, const std::string& user,
                        const std::string& host, const std::string& port) {
  std::unique_ptr<PGconn, ConnectionDeleter> fresh(Open(database, user, host, port));
  if (PQstatus(fresh.get()) == CONNECTION_BAD && PQconnectionNeedsPassword(fresh.get()) != 0 &&
      !options_.no_password) {
    password_ = AskPassword(fmt::format("Password for user {}: ", PQuser(fresh.get())));
    fresh.reset(Open(database, user, host, port));
  }
  if (PQstatus(fresh.get()) == CONNECTION_BAD) {
    password_.clear();
    if (connection_ == nullptr || interactive) {
      const std::string_view who =
          interactive || !script_name.empty() ? "" : "heliosdb sql: error: ";
      PrintError(fmt::format("{}{}", who, PQerrorMessage(fresh.get())));
      if (connection_ != nullptr) PrintError("Previous connection kept");
      return false;
    }
    // The rest of a script is not meant for the database that it wanted to leave.
    PrintError(fmt::format("\\connect: {}", PQerrorMessage(fresh.get())));
    if (PGcancel* old = current_cancel.exchange(nullptr)) PQfreeCancel(old);
    connection_.reset();
    return false;
  }
  PQsetNoticeReceiver(fresh.get(), PrintNotice, this);
  connection_ = std::move(fresh);
  ApplyVerbosity();
  if (PGcancel* old = current_cancel.exchange(PQgetCancel(connection_.get()))) PQfreeCancel(old);
  return true;
}

std::string Session::AskPassword(const std::string& prompt) {
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> opened(std::fopen("/dev/tty", "r+"),
                                                               std::fclose);
  std::FILE* const terminal = opened != nullptr ? opened.get() : stdin;
  std::FILE* const shown = opened != nullptr ? opened.get() : stderr;
  fmt::print(shown, "{}", prompt);
  std::fflush(shown);
  termios saved;
  const bool is_terminal = tcgetattr(fileno(terminal), &saved) == 0;
  if (is_terminal) {
    termios hidden = saved;
    hidden.c_lflag &= ~static_cast<tcflag_t>(ECHO);
    tcsetattr(fileno(terminal), TCSAFLUSH, &hidden);
  }
  std::string password;
  for (int c = std::fgetc(terminal); c != EOF && c != '\n'; c = std::fgetc(terminal)) {
    password += static_cast<char>(c);
  }
  if (is_terminal) tcsetattr(fileno(terminal), TCSAFLUSH, &saved);
  fmt::print(shown, "\n");
  return password;
}

bool Session::Connect() {
  if (options_.ask_password) password_ = AskPassword("Password: ");
  if (IsConnectionString(options_.database)) {
    return Reconnect(options_.database, options_.user, options_.host, options_.port);
  }
  return Reconnect(OrEnvironment(options_.database, "PGDATABASE", "helios"),
                   OrEnvironment(options_.user, "PGUSER", "helios"),
                   OrEnvironment(options_.host, "PGHOST", "localhost"),
                   OrEnvironment(options_.port, "PGPORT", "5432"));
}

bool Session::IsConnected() const {
  return connection_ != nullptr && PQstatus(connection_.get()) == CONNECTION_OK;
}

void Session::ApplyVerbosity() {
  if (connection_ == nullptr) return;
  const std::string& verbosity = variables.Of("VERBOSITY");
  PQsetErrorVerbosity(connection_.get(), verbosity == "terse"      ? PQERRORS_TERSE
                                         : verbosity == "verbose"  ? PQERRORS_VERBOSE
                                         : verbosity == "sqlstate" ? PQERRORS_SQLSTATE
                                                                   : PQERRORS_DEFAULT);
  const std::string& context = variables.Of("SHOW_CONTEXT");
  PQsetErrorContextVisibility(connection_.get(), context == "never"    ? PQSHOW_CONTEXT_NEVER
                                                 : context == "always" ? PQSHOW_CONTEXT_ALWAYS
                                                                       : PQSHOW_CONTEXT_ERRORS);
}

bool Session::SetVariable(const std::string& name, const std::string& value) {
  const std::string wrong = variables.Set(name, value);
  if (!wrong.empty()) PrintError(wrong);
  ApplyVerbosity();
  return wrong.empty();
}

void Session::UnsetVariable(const std::string& name) {
  variables.Unset(name);
  ApplyVerbosity();
}

void Session::Interrupt() {
  was_interrupted.store(true);
  PGcancel* cancel = current_cancel.load();
  char error[256];
  if (cancel != nullptr) PQcancel(cancel, error, sizeof(error));
}

bool Session::WasInterrupted() { return was_interrupted.exchange(false); }

void Session::PrintError(std::string_view message) {
  while (!message.empty() && message.back() == '\n') message.remove_suffix(1);
  std::fflush(output.file());
  if (!script_name.empty()) {
    fmt::print(stderr, "heliosdb:{}:{}: {}\n", script_name, script_line, message);
  } else {
    fmt::print(stderr, "{}\n", message);
  }
}

void Session::PrintLine(std::string_view line) { fmt::print(output.file(), "{}\n", line); }

void Session::PrintText(std::string_view text) {
  if (output.is_standard()) return PrintToTerminal(text, pager);
  std::fwrite(text.data(), 1, text.size(), output.file());
  std::fflush(output.file());
}

void Session::Print(const Table& table) { PrintText(FormatTable(table, format)); }

void Session::PrintListing(const Table& table) {
  FormatOptions options = format;
  options.null_text.clear();
  PrintText(FormatTable(table, options));
}

Table Session::TableOf(const PGresult* result) const {
  Table table;
  const int columns = PQnfields(result);
  for (int i = 0; i < columns; ++i) {
    table.headers.emplace_back(PQfname(result, i));
    table.right_aligned.push_back(IsRightAligned(PQftype(result, i)));
  }
  const int rows = PQntuples(result);
  table.rows.resize(static_cast<size_t>(rows));
  for (int row = 0; row < rows; ++row) {
    auto& cells = table.rows[static_cast<size_t>(row)];
    cells.reserve(static_cast<size_t>(columns));
    for (int i = 0; i < columns; ++i) {
      if (PQgetisnull(result, row, i) != 0) {
        cells.emplace_back(std::nullopt);
      } else {
        cells.emplace_back(std::string(PQgetvalue(result, row, i),
                                       static_cast<size_t>(PQgetlength(result, row, i))));
      }
    }
  }
  return table;
}

void Session::PrintTag(const PGresult* result) {
  if (IsQuiet()) return;
  const char* tag = PQcmdStatus(const_cast<PGresult*>(result));
  if (*tag != '\0') PrintLine(tag);
}

bool Session::SetVariables(const PGresult* result) {
  if (PQntuples(result) != 1) {
    PrintError(PQntuples(result) == 0 ? "no rows returned for \\gset"
                                      : "more than one row returned for \\gset");
    return false;
  }
  for (int i = 0; i < PQnfields(result); ++i) {
    const std::string name = variable_prefix + PQfname(result, i);
    if (PQgetisnull(result, 0, i) != 0) {
      UnsetVariable(name);
    } else if (!SetVariable(name, PQgetvalue(result, 0, i))) {
      return false;
    }
  }
  return true;
}

bool Session::CheckConnection() {
  if (IsConnected()) return true;
  if (!interactive) {
    PrintError("connection to server was lost");
    return false;
  }
  fmt::print(stderr, "The connection to the server was lost. Attempting reset: ");
  PQreset(connection_.get());
  const bool is_back = IsConnected();
  fmt::print(stderr, "{}.\n", is_back ? "Succeeded" : "Failed");
  if (is_back) {
    if (PGcancel* old = current_cancel.exchange(PQgetCancel(connection_.get()))) PQfreeCancel(old);
  }
  return is_back;
}

bool Session::RunSilently(const std::string& command) {
  const ResultPtr result(PQexec(connection_.get(), command.c_str()));
  if (PQresultStatus(result.get()) == PGRES_COMMAND_OK) return true;
  PrintError(PQresultErrorMessage(result.get()));
  return false;
}

std::optional<Table> Session::Query(const std::string& query, ErrorStyle style) {
  const std::string& echo = variables.Of("ECHO_HIDDEN");
  if (echo != "off") {
    PrintLine(fmt::format("********* QUERY **********\n{}\n**************************\n", query));
  }
  if (echo == "noexec") return std::nullopt;
  ResultPtr result(PQexec(connection_.get(), query.c_str()));
  if (PQresultStatus(result.get()) != PGRES_TUPLES_OK) {
    const char* message = PQresultErrorField(result.get(), PG_DIAG_MESSAGE_PRIMARY);
    if (style == ErrorStyle::kBrief && message != nullptr) {
      PrintError(fmt::format("ERROR:  {}", message));
    } else {
      PrintError(PQresultErrorMessage(result.get()));
    }
    last_error_ = std::move(result);
    return std::nullopt;
  }
  Table table = TableOf(result.get());
  table.right_aligned.assign(table.headers.size(), false);
  return table;
}

std::vector<std::string> Session::QueryNames(const std::string& query) {
  std::vector<std::string> names;
  // Within a failed transaction or a COPY the server would only answer with an error.
  if (!IsConnected() || PQtransactionStatus(connection_.get()) > PQTRANS_INTRANS ||
      PQtransactionStatus(connection_.get()) == PQTRANS_ACTIVE) {
    return names;
  }
  const ResultPtr result(PQexec(connection_.get(), query.c_str()));
  if (PQresultStatus(result.get()) != PGRES_TUPLES_OK) return names;
  for (int row = 0; row < PQntuples(result.get()); ++row) {
    names.emplace_back(PQgetvalue(result.get(), row, 0));
  }
  return names;
}

std::string Session::Literal(std::string_view text) const {
  char* quoted = PQescapeLiteral(connection_.get(), text.data(), text.size());
  std::string result = quoted != nullptr ? quoted : "''";
  PQfreemem(quoted);
  return result;
}

std::optional<std::string> Session::Variable(std::string_view name) const {
  if (auto value = variables.Find(name)) return value;
  if (connection_ == nullptr) return std::nullopt;
  if (name == "DBNAME") return PQdb(connection_.get());
  if (name == "USER") return PQuser(connection_.get());
  if (name == "HOST") return PQhost(connection_.get());
  if (name == "PORT") return PQport(connection_.get());
  const char* value = nullptr;
  if (name == "ENCODING") value = PQparameterStatus(connection_.get(), "client_encoding");
  if (name == "SERVER_VERSION_NAME") value = PQparameterStatus(connection_.get(), "server_version");
  if (value != nullptr) return value;
  if (name == "SERVER_VERSION_NUM") return std::to_string(PQserverVersion(connection_.get()));
  return std::nullopt;
}

}  // namespace helios::shell
