#include "server/import_command.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "server/config.h"
#include "server/start.h"
#include "tools/importer/import.h"

namespace helios::server {
namespace {

using importer::Action;

constexpr int kExitImportDiffers = 3;

constexpr const char* kImportFooter =
    "\nIt checks both servers, copies roles, schema and rows, and follows the source's changes.\n"
    "The key s or SIGUSR1 makes it switch: writes stop at the source, and begin at the target.\n"
    "An interrupted import resumes with the same command.\n"
    "Passwords come from the addresses, PGPASSWORD, ~/.pgpass or the terminal.\n"
    "Exit codes: 0 done, 1 failed or interrupted, 2 wrong options, 3 the databases differ.";

struct ImportStep {
  const char* option;
  Action action;
  const char* help;
};
constexpr ImportStep kImportSteps[] = {
    {"--check", Action::kCheck, "Only say what is in the way"},
    {"--detach", Action::kDetach, "End once the target has caught up, and leave it following"},
    {"--switch", Action::kSwitch, "Switch once the target has caught up, without asking"},
    {"--copy-only", Action::kCopyOnly, "Copy one moment, and change nothing at the source"},
    {"--compare", Action::kCompare, "Only compare the counts and sums of all tables"},
    {"--abandon", Action::kAbandon, "Undo an import that has not switched"},
    {"--switch-back", Action::kSwitchBack, "After --way-back: move the writes back to the source"},
    {"--finish", Action::kFinish, "After --way-back: stop sending changes to the source"}};

// The arguments, last first as CLI11 wants them.
std::vector<std::string> TakeArguments(int argc, char** argv) {
  std::vector<std::string> arguments;
  for (int i = argc - 1; i > 0; --i) {
    const std::string& word = arguments.emplace_back(argv[i]);
    if (word.find('@') != std::string::npos || word.find("pass") != std::string::npos ||
        word.find('%') != std::string::npos) {
      std::fill_n(argv[i], word.size(), '*');
    }
  }
  return arguments;
}

void AddImportAddresses(CLI::App* app, importer::Order* order) {
  app->add_option("SOURCE", order->source,
                  "postgresql://USER@HOST/DATABASE (13 to 18), or mysql://USER@HOST/DATABASE")
      ->required()
      ->type_name("");
  const auto add = [app](const char* name, std::string& value, const char* type, const char* help) {
    app->add_option(name, value, help)->type_name(type)->group("The target");
  };
  add("-h,--host", order->host, "HOST", "Its host (default: localhost)");
  add("-p,--port", order->port, "PORT", "Its port (default: 5432; from MySQL: 3306)");
  add("-U,--username", order->user, "USER", "A superuser (default: helios)");
  add("-d,--dbname", order->database, "NAME",
      "An empty or new database, or a URI (default: as the source)");
  add("--source-for-target", order->source_for_target, "WORDS",
      "What differs when its server connects to the source, as 'host=10.0.0.5'");
  add("--target-for-source", order->target_for_source, "WORDS", "The same for the way back");
  app->add_flag("-w,--no-password", order->never_asks_password, "Never ask for a password");
}

void AddImportChoices(CLI::App* app, importer::Order* order, std::string* pause_limit) {
  app->add_flag("--way-back", order->has_way_back,
                "From the switch on, the source follows the target");
  app->add_flag("--replica-identity-full", order->sets_identity_full,
                "Have the source log whole rows of tables without a key");
  app->add_option("--unlogged", order->unlogged, "Unlogged tables: copy them in the pause, or skip")
      ->check(CLI::IsMember({"copy", "skip"}).description(""))
      ->type_name("copy|skip");
  app->add_option("--large-objects", order->large_objects, "The same for large objects")
      ->check(CLI::IsMember({"copy", "skip"}).description(""))
      ->type_name("copy|skip");
  app->add_flag("--skip-refused", order->skips_refused,
                "Leave out indexes, functions and the like that the target refuses");
  app->add_flag("--no-owner", order->omits_owners, "Leave out roles, owners and privileges");
  app->add_option("--pause-limit", *pause_limit,
                  "Give a switch up if the last change takes longer (default: 10s)")
      ->type_name("TIME");
  app->add_option("-j,--jobs", order->job_count, "Sessions that index and compare (default: 4)")
      ->check(CLI::Range(1, 64).description(""))
      ->type_name("N");
  app->add_option("--pg-bin", order->programs, "Where pg_dump and pg_restore are")
      ->type_name("DIR");
}

Status ChooseImportAction(const CLI::App& app, importer::Order* order) {
  const char* chosen = nullptr;
  for (const ImportStep& step : kImportSteps) {
    if (app.count(step.option) == 0) continue;
    if (order->action == Action::kCheck && step.action == Action::kCopyOnly) {
      order->checks_for_copy = true;
    } else if (chosen != nullptr) {
      return Error(ErrorCode::kSyntaxError).Message("{} excludes {}", chosen, step.option);
    } else {
      chosen = step.option;
      order->action = step.action;
    }
  }
  for (const char* option : {"--way-back", "--switch-back", "--finish", "--replica-identity-full",
                             "--unlogged", "--large-objects", "--skip-refused", "--no-owner",
                             "--jobs", "--pg-bin", "--source-for-target", "--target-for-source"}) {
    if (app.count(option) != 0 && importer::IsMySqlAddress(order->source))
      return Error(ErrorCode::kSyntaxError)
          .Message("{} is only for a source of PostgreSQL", option);
  }
  if (app.count("--copy-only") == 0) return Status::Ok();
  for (const char* option : {"--way-back", "--replica-identity-full", "--pause-limit",
                             "--source-for-target", "--target-for-source"}) {
    if (app.count(option) == 0) continue;
    return Error(ErrorCode::kSyntaxError).Message("--copy-only excludes {}", option);
  }
  return Status::Ok();
}

int RefuseImport(std::string_view message) {
  PrintError(
      Error(ErrorCode::kSyntaxError).Message("{}", message).Hint("See heliosdb import --help."));
  return kExitUsage;
}

}  // namespace

int RunImportCommand(int argc, char** argv) {
  std::vector<std::string> arguments = TakeArguments(argc, argv);
  CLI::App app("Migrate a database from a running PostgreSQL, MySQL or MariaDB", "heliosdb import");
  app.set_help_flag("--help", "Print this help message and exit");
  importer::Order order;
  std::string pause_limit;
  AddImportAddresses(&app, &order);
  AddImportChoices(&app, &order, &pause_limit);
  for (const ImportStep& step : kImportSteps) {
    app.add_flag(step.option)
        ->description(step.help)
        ->group("Instead of following until told to switch");
  }
  app.footer(kImportFooter);
  app.allow_extras();
  try {
    app.parse(arguments);
  } catch (const CLI::ParseError& failure) {
    if (failure.get_exit_code() == 0) return app.exit(failure);
    // The rest of its message may repeat an address with its password.
    const std::string_view message = failure.what();
    const bool may_tell = message.find_first_of("@=") == std::string_view::npos;
    return RefuseImport(may_tell ? message : "an option has a wrong value");
  }
  if (const std::vector<std::string> unknown = app.remaining(); !unknown.empty()) {
    const std::string& word = unknown[0];
    return RefuseImport(word.starts_with("--") ? "unknown option " + word.substr(0, word.find('='))
                                               : "too many arguments; name the target with -d");
  }
  if (const Status chosen = ChooseImportAction(app, &order); !chosen.ok()) {
    return RefuseImport(chosen.info().message);
  }
  if (!pause_limit.empty()) {
    const Result<int64_t> limit_us = ParseDuration(pause_limit);
    if (!limit_us.ok()) return RefuseImport("--pause-limit takes a time, such as 500ms or 10s");
    order.pause_us_max = *limit_us;
  }
  const Status status = importer::RunImport(order);
  if (status.ok()) return kExitOk;
  PrintError(status);
  return status.Is(ErrorCode::kDataCorrupted) ? kExitImportDiffers : kExitFailed;
}

}  // namespace helios::server
