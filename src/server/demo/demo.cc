#include "server/demo/demo.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstdio>
#include <memory>
#include <vector>

#include "common/base/compression.h"
#include "common/sys/clock.h"
#include "common/sys/files.h"
#include "common/sys/machine.h"
#include "common/sys/process.h"
#include "server/demo/csv_table.h"
#include "tools/shell/shell.h"

namespace helios::server {
namespace {

constexpr std::string_view kFlightTables[] = {"airlines", "airports", "planes", "weather",
                                              "flights"};
constexpr int64_t kStartUsMax = 60 * sys::kMicrosPerSecond;
// Larger files are for \copy, which reads them piece by piece.
constexpr size_t kFileBytesMax = size_t{2} << 30;

// A directory that goes with this object.
class TemporaryDirectory {
 public:
  static Result<std::unique_ptr<TemporaryDirectory>> Create() {
    HELIOS_TRY(std::string path, sys::CreateTemporaryDirectory("heliosdb-demo-"));
    return std::unique_ptr<TemporaryDirectory>(new TemporaryDirectory(std::move(path)));
  }
  ~TemporaryDirectory() { (void)sys::RemoveTree(path_).ok(); }
  TemporaryDirectory(const TemporaryDirectory&) = delete;
  TemporaryDirectory& operator=(const TemporaryDirectory&) = delete;
  const std::string& path() const { return path_; }

 private:
  explicit TemporaryDirectory(std::string path) : path_(std::move(path)) {}
  const std::string path_;
};

std::string Replaced(std::string text, std::string_view from, std::string_view to) {
  for (size_t at = text.find(from); at != std::string::npos; at = text.find(from, at + to.size())) {
    text.replace(at, from.size(), to);
  }
  return text;
}

// The port out of {"pid": 1, "ports": {"pg": 5432}}.
Result<std::string> ServedPort(const std::string& ready_file) {
  HELIOS_TRY(const std::string text, sys::ReadFile(ready_file));
  constexpr std::string_view kKey = "\"pg\": ";
  const size_t at = text.find(kKey);
  HELIOS_CHECK(at != std::string::npos);
  const size_t begin = at + kKey.size();
  return text.substr(begin, text.find_first_not_of("0123456789", begin) - begin);
}

Result<std::unique_ptr<sys::ChildProcess>> StartServer(const std::string& data_dir,
                                                       const std::string& home, std::string* port) {
  const std::string ready = home + "/ready.json";
  const std::string log = home + "/log";
  HELIOS_TRY(
      std::unique_ptr<sys::ChildProcess> server,
      sys::ChildProcess::Start({"start", "--data-dir", data_dir, "--listen", "127.0.0.1", "--auth",
                                "trust", "--pg-port", "0", "--http-port", "off", "--ready-file",
                                ready, "--stop-after", std::to_string(sys::ProcessId())},
                               log));
  if (!server->AwaitFile(ready, kStartUsMax)) {
    const auto said = sys::ReadFile(log);
    return Error(ErrorCode::kIoError)
        .Message("the server did not start")
        .Detail("{}", said.ok() ? *said : "");
  }
  HELIOS_TRY(*port, ServedPort(ready));
  return server;
}

// Unpacks the flights into `home`, and returns the script that loads them.
Result<std::string> FlightsScript(const std::string& home) {
  HELIOS_TRY(const std::string program, sys::OwnProgram());
  const std::string data = program.substr(0, program.rfind('/')) + "/../share/heliosdb/demo";
  if (!sys::PathExists(data)) {
    return Error(ErrorCode::kUndefinedFile)
        .Message("the flights are not installed with this program")
        .Hint("Name a file of comma-separated values: heliosdb demo FILE");
  }
  for (const std::string_view table : kFlightTables) {
    HELIOS_TRY(const std::string packed, sys::ReadFile(fmt::format("{}/{}.csv.zst", data, table)));
    HELIOS_TRY(const std::string plain, DecompressZstd(packed));
    HELIOS_TRY(sys::WriteFileAtomically(fmt::format("{}/{}.csv", home, table), plain));
  }
  HELIOS_TRY(const std::string script, sys::ReadFile(data + "/flights.sql"));
  return Replaced(script, "DATA", home);
}

Result<std::string> FileScript(const std::string& file, std::string* table_name) {
  HELIOS_TRY(const std::string text, sys::ReadFile(file, kFileBytesMax));
  HELIOS_TRY(const CsvTable table, DescribeCsv(text));
  const size_t begin = file.rfind('/') == std::string::npos ? 0 : file.rfind('/') + 1;
  *table_name = PlainName(file.substr(begin, file.find('.', begin) - begin));
  if (table_name->empty()) *table_name = "data";
  std::string columns;
  for (const CsvColumn& column : table.columns) {
    columns += fmt::format("{}\n  \"{}\" {}", columns.empty() ? "" : ",", column.name, column.type);
  }
  const std::string separator =
      table.separator == '\t' ? "E'\\t'" : fmt::format("'{}'", table.separator);
  return fmt::format(
      "CREATE TABLE \"{0}\" ({1}\n);\n\\d \"{0}\"\n"
      "\\copy \"{0}\" from '{2}' with (format csv, header {3}, delimiter {4}, null "
      "'{5}')\nANALYZE;\n",
      *table_name, columns, Replaced(sys::AbsolutePath(file), "'", "''"), table.has_header,
      separator, table.null_text);
}

int RunShell(const std::string& port, std::vector<std::string> words) {
  const std::vector<std::string> connection = {"--host",     "127.0.0.1", "--port",   port,
                                               "--username", "helios",    "--dbname", "helios"};
  words.insert(words.begin(), "sql");
  words.insert(words.end(), connection.begin(), connection.end());
  std::vector<char*> arguments;
  arguments.reserve(words.size());
  for (std::string& word : words) arguments.push_back(word.data());
  return shell::ShellMain(static_cast<int>(arguments.size()), arguments.data());
}

void SayWhatToTry(const std::string& port, const std::string& table) {
  fmt::print("\nOther programs connect to  postgresql://helios@127.0.0.1:{}/helios\n\nTry\n\n",
             port);
  if (table.empty()) {
    fmt::print(
        "  SELECT a.name, count(*), round(avg(dep_delay), 1) AS late FROM flights JOIN airlines a\n"
        "    USING (carrier) GROUP BY 1 ORDER BY late DESC LIMIT 5;\n");
  } else {
    fmt::print("  SELECT * FROM \"{}\" LIMIT 5;\n", table);
  }
  fmt::print("  \\d    lists the tables\n  \\q    leaves; the server stops\n\n");
  std::fflush(stdout);
}

}  // namespace

Result<int> RunDemo(const DemoOrder& order) {
  HELIOS_TRY(const auto home, TemporaryDirectory::Create());
  // Before the server starts: a file that is none of ours costs no wait.
  std::string table;
  std::string script;
  if (order.file.empty()) {
    HELIOS_TRY(script, FlightsScript(home->path()));
  } else {
    HELIOS_TRY(script, FileScript(order.file, &table));
  }
  const std::string data_dir = order.data_dir.empty() ? home->path() + "/data" : order.data_dir;
  std::string port;
  HELIOS_TRY(const auto server, StartServer(data_dir, home->path(), &port));
  const std::string script_file = home->path() + "/load.sql";
  HELIOS_TRY(sys::WriteFileAtomically(script_file, script));
  fmt::print("Loading {} ...\n",
             order.file.empty() ? "the flights that left New York in 2013" : order.file);
  std::fflush(stdout);
  const int loaded = RunShell(port, {"--quiet", "--set", "ON_ERROR_STOP=1", "--file", script_file});
  if (loaded != 0) return loaded;
  if (!order.command.empty()) return RunShell(port, {"--command", order.command});
  SayWhatToTry(port, table);
  return RunShell(port, {});
}

}  // namespace helios::server
