// Runs statements, and tells what came of them.
#include <fmt/format.h>

#include <cerrno>
#include <chrono>
#include <cstring>
#include <utility>

#include "tools/shell/internal/session.h"
#include "tools/shell/internal/statement_kind.h"

namespace helios::shell {
namespace {

constexpr char kSavepoint[] = "heliosdb_sql_statement";

// INSERT ... RETURNING and its like say what they did behind their rows.
bool IsDataChange(std::string_view tag) {
  return tag.starts_with("INSERT") || tag.starts_with("UPDATE") || tag.starts_with("DELETE") ||
         tag.starts_with("MERGE");
}

// After these the shell's own savepoint is gone, or not the latest any more.
bool TouchesSavepoints(std::string_view tag) {
  return tag == "SAVEPOINT" || tag == "RELEASE" || tag == "ROLLBACK" || tag == "COMMIT";
}

std::string FormatDuration(double milliseconds) {
  constexpr double kSecond = 1000.0;
  if (milliseconds < kSecond) return fmt::format("Time: {:.3f} ms", milliseconds);
  const double seconds = milliseconds / kSecond;
  const int minutes = static_cast<int>(seconds / 60);
  return fmt::format("Time: {:.3f} ms ({:02d}:{:06.3f})", milliseconds, minutes,
                     seconds - minutes * 60);
}

}  // namespace

void Session::NoteOutcome(const PGresult* result) {
  const ExecStatusType status = PQresultStatus(result);
  const bool failed = status == PGRES_FATAL_ERROR || status == PGRES_BAD_RESPONSE;
  const auto field = [&](int code) {
    const char* text = PQresultErrorField(result, code);
    return std::string(text != nullptr ? text : "");
  };
  const std::string sqlstate = failed ? field(PG_DIAG_SQLSTATE) : "00000";
  const std::string row_count = PQcmdTuples(const_cast<PGresult*>(result));
  variables.Set("ERROR", failed ? "true" : "false");
  variables.Set("SQLSTATE", sqlstate);
  variables.Set("ROW_COUNT", failed || row_count.empty() ? "0" : row_count);
  if (!failed) return;
  variables.Set("LAST_ERROR_SQLSTATE", sqlstate);
  variables.Set("LAST_ERROR_MESSAGE", field(PG_DIAG_MESSAGE_PRIMARY));
}

void Session::PrintLastError() {
  if (last_error_ == nullptr) return PrintLine("There is no previous error.");
  char* text =
      PQresultVerboseErrorMessage(last_error_.get(), PQERRORS_VERBOSE, PQSHOW_CONTEXT_ALWAYS);
  PrintError(text != nullptr ? text : "out of memory");
  PQfreemem(text);
}

void Session::PrintRows(const PGresult* result) {
  Table table = TableOf(result);
  table.title = format.title;
  Print(table);
}

bool Session::Handle(ResultPtr result, const CopyFile* copy) {
  NoteOutcome(result.get());
  switch (PQresultStatus(result.get())) {
    case PGRES_TUPLES_OK:
      if (use == RowUse::kSet) return SetVariables(result.get());
      if (use == RowUse::kExecute) {
        for (const auto& row : TableOf(result.get()).rows) {
          for (const auto& cell : row) {
            if (cell) generated_.push_back(*cell);
          }
        }
        return true;
      }
      PrintRows(result.get());
      if (IsDataChange(PQcmdStatus(result.get()))) PrintTag(result.get());
      return true;
    case PGRES_COMMAND_OK:
      if (TouchesSavepoints(PQcmdStatus(result.get()))) kept_savepoint_ = false;
      PrintTag(result.get());
      return true;
    case PGRES_EMPTY_QUERY:
      return true;
    case PGRES_COPY_IN:
      return CopyIn(copy);
    case PGRES_COPY_OUT:
      return CopyOut(copy);
    default:
      PrintError(PQresultErrorMessage(result.get()));
      last_error_ = std::move(result);
      return false;
  }
}

bool Session::RunOnce(const std::string& query, const CopyFile* copy) {
  if (PQsendQuery(connection_.get(), query.c_str()) == 0) {
    PrintError(PQerrorMessage(connection_.get()));
    return false;
  }
  bool is_ok = true;
  bool copied_to_output = false;
  while (PGresult* raw = PQgetResult(connection_.get())) {
    ResultPtr result(raw);
    // Between the rows of COPY TO STDOUT and what follows a tag would be taken for data.
    const bool is_tag_of_copy = copied_to_output && PQresultStatus(raw) == PGRES_COMMAND_OK;
    copied_to_output = PQresultStatus(raw) == PGRES_COPY_OUT && copy == nullptr;
    if (is_tag_of_copy) continue;
    is_ok = Handle(std::move(result), copy) && is_ok;
    if (PQstatus(connection_.get()) == CONNECTION_BAD) break;
  }
  return is_ok;
}

// The server plans the statement and names its columns; another query gives their types' names.
bool Session::DescribeResult(const std::string& query) {
  PGconn* connection = connection_.get();
  ResultPtr result(PQprepare(connection, "", query.c_str(), 0, nullptr));
  if (PQresultStatus(result.get()) == PGRES_COMMAND_OK) {
    result.reset(PQdescribePrepared(connection, ""));
  }
  if (PQresultStatus(result.get()) != PGRES_COMMAND_OK) return Handle(std::move(result), nullptr);
  NoteOutcome(result.get());
  const int column_count = PQnfields(result.get());
  if (column_count == 0) {
    PrintLine("The command has no result, or the result has no columns.");
    return true;
  }
  std::string types;
  for (int i = 0; i < column_count; ++i) {
    types +=
        fmt::format("{}({}, {}, {}, {})", i == 0 ? "" : ", ", i, Literal(PQfname(result.get(), i)),
                    PQftype(result.get(), i), PQfmod(result.get(), i));
  }
  return RunOnce(fmt::format("SELECT name AS \"Column\", pg_catalog.format_type(type, modifier) AS "
                             "\"Type\" FROM (VALUES {}) c(place, name, type, modifier) "
                             "ORDER BY place",
                             types),
                 nullptr);
}

bool Session::RunGuarded(const std::string& query, const CopyFile* copy) {
  const auto state = [this] { return PQtransactionStatus(connection_.get()); };
  const bool begins =
      !variables.IsOn("AUTOCOMMIT") && state() == PQTRANS_IDLE && !ManagesTransaction(query);
  if (begins && !RunSilently("BEGIN")) return false;
  const std::string& guard = variables.Of("ON_ERROR_ROLLBACK");
  const bool is_guarded =
      state() == PQTRANS_INTRANS && (guard == "on" || (guard == "interactive" && interactive));
  if (is_guarded && !RunSilently(fmt::format("SAVEPOINT {}", kSavepoint))) return false;
  kept_savepoint_ = true;
  const bool is_ok = use == RowUse::kDescribe ? DescribeResult(query) : RunOnce(query, copy);
  if (!is_guarded) return is_ok;
  if (state() == PQTRANS_INERROR) {
    return RunSilently(fmt::format("ROLLBACK TO {}", kSavepoint)) && is_ok;
  }
  if (state() == PQTRANS_INTRANS && kept_savepoint_) {
    return RunSilently(fmt::format("RELEASE {}", kSavepoint)) && is_ok;
  }
  return is_ok;
}

bool Session::RunToNextOutput(const std::string& query, const CopyFile* copy) {
  if (next_output.empty()) return RunGuarded(query, copy);
  const std::string name = std::exchange(next_output, "");
  OutputFile other;
  if (!other.Open(name)) {
    PrintError(fmt::format("{}: {}", name, std::strerror(errno)));
    return false;
  }
  output.Swap(other);
  const bool is_ok = RunGuarded(query, copy);
  output.Swap(other);
  return is_ok;
}

void Session::ForgetHowToRun() {
  use = RowUse::kPrint;
  next_output.clear();
  if (format_afterwards) format = *std::exchange(format_afterwards, std::nullopt);
}

bool Session::Run(const std::string& query, const CopyFile* copy) {
  if (connection_ == nullptr) {
    PrintError("You are currently not connected to a database.");
    return false;
  }
  if (variables.Of("ECHO") == "queries") PrintLine(query);
  const auto start = std::chrono::steady_clock::now();
  bool is_ok = RunToNextOutput(query, copy);
  ForgetHowToRun();
  if (!is_ok && variables.Of("ECHO") == "errors") fmt::print(stderr, "STATEMENT:  {}\n", query);
  if (timing) {
    const std::chrono::duration<double, std::milli> taken =
        std::chrono::steady_clock::now() - start;
    PrintLine(FormatDuration(taken.count()));
  }
  std::fflush(output.file());
  for (const std::string& statement : std::exchange(generated_, {})) {
    if (!is_ok && variables.IsOn("ON_ERROR_STOP")) break;
    is_ok = Run(statement) && is_ok;
  }
  return CheckConnection() && is_ok;
}

}  // namespace helios::shell
