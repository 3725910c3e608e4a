#include "server/command_line.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <map>
#include <string_view>

#include "server/backup_command.h"
#include "server/cluster_command.h"
#include "server/config.h"
#include "server/demo/demo.h"
#include "server/import_command.h"
#include "server/start.h"
#include "server/version.h"
#include "tools/shell/shell.h"

namespace helios::server {
namespace {

constexpr const char* kStartFooter =
    "\nThe same settings can stand in the TOML file that --config names, under the keys in "
    "brackets:"
    "\nports.pg is pg in the section [ports]. An option here wins over the file.\nSIGTERM and "
    "SIGINT stop the server in order, a second one at once. SIGHUP has it read "
    "its\nconfiguration and certificate again, and open its log file anew.\n"
    "Exit codes: 0 stopped in order, 1 could not start or stop, 2 wrong options or configuration.";

// Adds every setting as an option of `command`; what is given lands in `texts`.
void AddSettings(CLI::App* command, std::map<std::string, std::vector<std::string>>* texts) {
  (*texts)["--config"];
  command->add_option("--config", (*texts)["--config"], "TOML file with settings")
      ->type_name("FILE")
      ->expected(1);
  for (const Setting& setting : AllSettings()) {
    const std::string option(setting.option);
    command->add_option(option, (*texts)[option], fmt::format("{} [{}]", setting.help, setting.key))
        ->type_name(std::string(setting.value_name))
        ->expected(1)
        ->take_all()
        // Else `--data-dir here there` would be there.
        ->allow_extra_args(false);
  }
}

SettingTexts Given(const std::map<std::string, std::vector<std::string>>& texts) {
  SettingTexts given;
  for (const auto& [option, values] : texts) {
    if (values.empty()) continue;
    if (option == "--set") {
      for (const std::string& value : values) given.emplace_back(option, value);
      continue;
    }
    std::string joined;
    for (const std::string& value : values) {
      // Only addresses make sense more than once; otherwise the last one counts.
      if (option != "--listen" && option != "--data-group") {
        joined = value;
      } else {
        joined += joined.empty() ? value : "," + value;
      }
    }
    given.emplace_back(option, joined);
  }
  return given;
}

void AddDemoOptions(CLI::App* command, DemoOrder* order) {
  command->add_option("FILE", order->file,
                      "Comma-separated values to load (default: flights of 2013)");
  command
      ->add_option("--data-dir", order->data_dir,
                   "Keeps the data here (default: they go at the end)")
      ->type_name("DIR");
  command->add_option("-c,--command", order->command, "Runs this instead of the shell")
      ->type_name("SQL");
}

int Demo(const DemoOrder& order) {
  const Result<int> ended = RunDemo(order);
  if (ended.ok()) return *ended;
  PrintError(ended.status());
  return kExitFailed;
}

void AddRestoreOptions(CLI::App* command, RestoreOrder* order) {
  command
      ->add_option("BACKUPS", order->backups,
                   "The directory that heliosdb backup filled, or an archive: a directory or "
                   "s3://BUCKET/PREFIX")
      ->required();
  command->add_option("--data-dir", order->data_dir, "Where the data go: an empty or new directory")
      ->type_name("DIR");
  command->add_option("--backup", order->number, "Which backup, or base copy (default: the newest)")
      ->type_name("N");
  command->add_flag("--list", order->is_list, "Only list the backups, or what an archive has");
  CLI::Option* const until =
      command
          ->add_option("--to", order->until,
                       "Target time of PITR, as '2026-03-01 09:13:59Z' (default: the newest)")
          ->type_name("TIME")
          ->excludes("--list");
  command
      ->add_flag("--verify", order->is_verify,
                 "Only read and check all of an archive, or of a cluster's backups")
      ->excludes(until, "--data-dir", "--backup");
  command
      ->add_option("--group", order->group,
                   "Of a cluster: only this group, as g0 or g2 (default: all become one server)")
      ->type_name("NAME")
      ->excludes("--list", "--verify");
  command
      ->add_option("--groups", order->groups,
                   "Of a cluster: these data groups, or all, for one machine")
      ->type_name("NAME,...")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->excludes("--list", "--verify", "--group");
  command->add_option("--merge", order->merges, "Of a cluster: g3=g1 puts the tables of g3 into g1")
      ->type_name("FROM=TO,...")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->excludes("--list", "--verify");
  archive::Location& store = order->store;
  command->add_option("--archive-endpoint", store.endpoint, "The store that speaks S3")
      ->type_name("URL");
  command->add_option("--archive-proxy", store.proxy, "The proxy through which it is reached")
      ->type_name("URL");
  command->add_option("--archive-addressing", store.addressing, "Where requests name the bucket")
      ->type_name("path|virtual");
  command->add_option("--archive-region", store.region, "Its region")->type_name("NAME");
  command->add_option("--archive-credentials-file", store.credentials_file, "Its keys")
      ->type_name("FILE");
  command->add_option("--archive-ca-file", store.authorities_file, "Who may sign its certificate")
      ->type_name("FILE");
  command
      ->add_option("--encryption-key-file", order->keys.key_file,
                   "Holds the master key: it opens the backup, and encrypts the new directory")
      ->type_name("FILE");
  command
      ->add_option("--encryption-key-command", order->keys.key_command,
                   "Prints the master key, instead of a file")
      ->type_name("COMMAND");
}

int Start(const std::map<std::string, std::vector<std::string>>& texts) {
  auto config = MakeConfig(Given(texts));
  if (!config.ok()) {
    PrintError(config.status());
    return kExitUsage;
  }
  return StartServer(*config);
}

// What to do about an argument that nobody knows.
std::string HintFor(const std::string& unknown, bool is_start) {
  const std::string_view similar = SimilarOption(unknown);
  if (!is_start) {
    if (similar.empty()) return "See heliosdb --help.";
    return fmt::format("Options follow their command: heliosdb start {} ...", similar);
  }
  if (!similar.empty()) return fmt::format("Did you mean {}? See heliosdb start --help.", similar);
  if (unknown.starts_with('-')) return "See heliosdb start --help.";
  return "Each value follows its option, as in --data-dir DIR; see heliosdb start --help.";
}

// What ends before a command runs: help and version that were asked for, or wrong options.
int Refuse(const CLI::App& app, const CLI::ParseError& failure) {
  if (failure.get_exit_code() == 0) {
    app.exit(failure);
    return kExitOk;
  }
  const bool is_start = app.got_subcommand("start");
  std::string hint = "See heliosdb --help.";
  if (!app.get_subcommands().empty()) {
    hint = fmt::format("See heliosdb {} --help.", app.get_subcommands().front()->get_name());
  }
  const std::vector<std::string> unknown = app.remaining(true);
  if (!unknown.empty()) {
    PrintError(Error(ErrorCode::kSyntaxError)
                   .Message("unknown argument \"{}\"", unknown[0])
                   .Hint("{}", HintFor(unknown[0], is_start)));
  } else if (app.get_subcommands().empty()) {
    std::fputs(app.help().c_str(), stderr);
  } else {
    PrintError(Error(ErrorCode::kSyntaxError).Message("{}", failure.what()).Hint("{}", hint));
  }
  return kExitUsage;
}

int RefuseCommand(std::string_view command) {
  std::string hint =
      "The commands are start, sql, demo, import, backup, restore, cluster and version; see "
      "heliosdb --help.";
  constexpr std::string_view kSignals[] = {"stop", "restart", "reload", "status"};
  if (std::ranges::find(kSignals, command) != std::end(kSignals)) {
    hint +=
        "\n  A running server takes signals: kill -TERM stops it, kill -HUP has it read its "
        "configuration\n  again. Its process id is in heliosdb.pid in the data directory.";
  }
  PrintError(
      Error(ErrorCode::kSyntaxError).Message("unknown command \"{}\"", command).Hint("{}", hint));
  return kExitUsage;
}

}  // namespace

int RunCommandLine(int argc, char** argv) {
  // The shell reads its options itself: they are those of psql.
  if (argc > 1 && std::string_view(argv[1]) == "sql") return shell::ShellMain(argc - 1, argv + 1);
  if (argc > 1 && std::string_view(argv[1]) == "backup") return Backup(argc - 1, argv + 1);
  if (argc > 1 && std::string_view(argv[1]) == "cluster")
    return RunClusterCommand(argc - 1, argv + 1);
  if (argc > 1 && std::string_view(argv[1]) == "import")
    return RunImportCommand(argc - 1, argv + 1);
  constexpr std::string_view kCommands[] = {"start", "sql", "demo", "backup", "restore", "version"};
  if (argc > 1 && argv[1][0] != '-' &&
      std::ranges::find(kCommands, std::string_view(argv[1])) == std::end(kCommands)) {
    return RefuseCommand(argv[1]);
  }
  CLI::App app("HeliosDB, a distributed SQL database", "heliosdb");
  app.require_subcommand(1);
  app.set_version_flag("--version", VersionText());
  CLI::App* const start = app.add_subcommand("start", "Start a server");
  app.add_subcommand("sql", "Open the interactive shell (heliosdb sql --help)");
  CLI::App* const demo =
      app.add_subcommand("demo", "Open the shell on a server of its own with data to try");
  DemoOrder tried;
  AddDemoOptions(demo, &tried);
  app.add_subcommand("import",
                     "Migrate a database from a running PostgreSQL (heliosdb import --help)");
  app.add_subcommand("backup", "Back up a running server (heliosdb backup --help)");
  CLI::App* const restore = app.add_subcommand(
      "restore", "Make a data directory from a backup, or by point-in-time recovery (PITR)");
  RestoreOrder order;
  AddRestoreOptions(restore, &order);
  app.add_subcommand("cluster",
                     "Show and change a cluster's storage nodes (heliosdb cluster --help)");
  CLI::App* const version = app.add_subcommand("version", "Print the version");
  std::map<std::string, std::vector<std::string>> texts;
  AddSettings(start, &texts);
  start->footer(kStartFooter);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& failure) {
    return Refuse(app, failure);
  }
  if (version->parsed()) {
    std::puts(VersionText().c_str());
    return kExitOk;
  }
  if (restore->parsed()) return Restore(order);
  if (demo->parsed()) return Demo(tried);
  return Start(texts);
}

}  // namespace helios::server
