// The shell's state: one connection, its settings, and the running of statements.
#pragma once

#include <libpq-fe.h>

#include <cstdio>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/shell/internal/options.h"
#include "tools/shell/internal/output.h"
#include "tools/shell/internal/table.h"
#include "tools/shell/internal/variables.h"

namespace helios::shell {

struct ConnectionDeleter {
  void operator()(PGconn* connection) const { PQfinish(connection); }
};
struct ResultDeleter {
  void operator()(PGresult* result) const { PQclear(result); }
};
using ResultPtr = std::unique_ptr<PGresult, ResultDeleter>;

// Where a statement's COPY data comes from or goes to when it is not the shell's own input and
// output.
struct CopyFile {
  std::FILE* file = nullptr;
};

// What becomes of the rows of the next statement.
enum class RowUse : unsigned char {
  kPrint,
  kSet,       // \gset: the only row's values become variables.
  kExecute,   // \gexec: each value runs as a statement.
  kDescribe,  // \gdesc: the statement does not run, its columns are printed.
};

// Thread safety: none, but for Interrupt, which a signal handler may call.
class Session {
 public:
  explicit Session(const Options& options);
  ~Session();
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  // Connects, asking for a password when the server wants one. Prints why it could not.
  bool Connect();
  // \c: keeps what is not given. The old connection stays when the new one fails.
  bool Reconnect(const std::string& database, const std::string& user, const std::string& host,
                 const std::string& port);
  bool IsConnected() const;
  PGconn* connection() const { return connection_.get(); }

  // Sends one string of SQL and prints what comes back. False when the server reported an error.
  // Without AUTOCOMMIT it begins a transaction, and with ON_ERROR_ROLLBACK an error undoes only
  // this string.
  bool Run(const std::string& query, const CopyFile* copy = nullptr);
  // The same for a command whose success says nothing.
  bool RunSilently(const std::string& command);
  // Takes back what \g and its like said of the next statement.
  void ForgetHowToRun();
  // The rows of a query that the shell itself asks; nothing, after printing the error, if it
  // failed.
  enum class ErrorStyle : unsigned char { kFull, kBrief };  // Brief: not where in the query.
  std::optional<Table> Query(const std::string& query, ErrorStyle style = ErrorStyle::kFull);
  // The same in silence, for completion.
  std::vector<std::string> QueryNames(const std::string& query);

  void Print(const Table& table);
  // The same for what \d and its like find: NULL is empty there.
  void PrintListing(const Table& table);
  // Through a pager when it does not fit on the terminal.
  void PrintText(std::string_view text);
  void PrintLine(std::string_view line);
  // To standard error, with the name and line of the script that is being run.
  void PrintError(std::string_view message);

  // Reads a line from the terminal without showing it.
  std::string AskPassword(const std::string& prompt);

  // \errverbose: the last error with all that the server said of it.
  void PrintLastError();

  // Asks the server to stop what it is doing. WasInterrupted then says so, once.
  void Interrupt();
  static bool WasInterrupted();

  // `name` as a literal for the server.
  std::string Literal(std::string_view text) const;

  // A variable of the shell, or what it knows of the connection.
  std::optional<std::string> Variable(std::string_view name) const;
  // False, after printing why, when the variable cannot take the value.
  bool SetVariable(const std::string& name, const std::string& value);
  void UnsetVariable(const std::string& name);
  bool IsQuiet() const { return variables.IsOn("QUIET"); }

  FormatOptions format;
  // \gx and \g (...): what `format` is again behind the next statement.
  std::optional<FormatOptions> format_afterwards;
  PagerOptions pager;
  Variables variables;
  bool timing = false;
  RowUse use = RowUse::kPrint;
  std::string variable_prefix;
  bool interactive = false;
  OutputFile output;  // \o
  // \g FILE and \g |COMMAND: where the next statement's results go, instead.
  std::string next_output;
  // Where \copy ... FROM STDIN and COPY FROM STDIN read: the script or the terminal.
  std::FILE* input = stdin;
  std::string script_name;
  // While \restrict holds: what \unrestrict must say. No other backslash command runs, so that the
  // data of a dump cannot smuggle one in.
  std::optional<std::string> restrict_key;
  size_t script_line = 0;

 private:
  bool RunOnce(const std::string& query, const CopyFile* copy);
  bool RunToNextOutput(const std::string& query, const CopyFile* copy);
  bool RunGuarded(const std::string& query, const CopyFile* copy);
  bool DescribeResult(const std::string& query);
  // The variables ERROR, SQLSTATE, ROW_COUNT and those of the last error.
  void NoteOutcome(const PGresult* result);
  bool Handle(ResultPtr result, const CopyFile* copy);
  bool SetVariables(const PGresult* result);
  bool CopyIn(const CopyFile* copy);
  bool CopyOut(const CopyFile* copy);
  bool CheckConnection();
  void ApplyVerbosity();
  void PrintRows(const PGresult* result);
  void PrintTag(const PGresult* result);
  Table TableOf(const PGresult* result) const;
  PGconn* Open(const std::string& database, const std::string& user, const std::string& host,
               const std::string& port);

  const Options options_;
  std::unique_ptr<PGconn, ConnectionDeleter> connection_;
  std::string password_;
  std::vector<std::string> generated_;  // By \gexec, not run yet.
  ResultPtr last_error_;
  bool kept_savepoint_ =
      true;  // No statement has touched savepoints since RunGuarded made its own.
};

}  // namespace helios::shell
