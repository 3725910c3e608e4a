#include "server/backup_command.h"

#include <fmt/chrono.h>
#include <fmt/core.h>

#include <cstdio>
#include <string_view>
#include <vector>

#include "backup/full/manifest.h"
#include "common/sys/files.h"
#include "common/sys/machine.h"
#include "server/archive_command.h"
#include "server/cluster_restore.h"
#include "server/start.h"
#include "storage/kv/backup_upkeep.h"
#include "storage/node/backup.h"
#include "tools/shell/shell.h"

namespace helios::server {
namespace {

constexpr const char* kBackupHelp =
    "Backs up a running server: a whole, checked copy of all data while they are in use\n"
    "Usage: heliosdb backup DIR [--keep N] [CONNECTION OPTIONS]\n\n"
    "DIR is a directory of the server's machine that the server may write to: empty, new, or with\n"
    "earlier backups. Files that these have are not copied again. In a cluster, all machines\n"
    "must have this directory at the same path: each group writes its own part.\n\n"
    "Options:\n"
    "  --keep N    Remove older backups than the newest N\n"
    "  -h, --help  Print this help message and exit\n"
    "The connection is named as for heliosdb sql: -h HOST, -p PORT, -U USER, -d NAME or URL. The\n"
    "user must be a superuser.\n";

std::string Quoted(std::string_view text) {
  std::string quoted = "'";
  for (const char c : text) quoted.append(c == '\'' ? 2 : 1, c);
  return quoted + "'";
}

int Usage(std::string_view message) {
  PrintError(
      Error(ErrorCode::kSyntaxError).Message("{}", message).Hint("See heliosdb backup --help."));
  return kExitUsage;
}

Status List(const RestoreOrder& order) {
  HELIOS_TRY(const auto encryption, OpenEncryption(order.keys));
  HELIOS_TRY(const std::vector<kv::Backup> backups,
             kv::ListBackups(order.backups, encryption.get()));
  for (const kv::Backup& backup : backups) {
    fmt::print("{:>6}  {:%Y-%m-%d %H:%M:%S} UTC  {:>9}, {} of it new\n", backup.number,
               fmt::gmtime(backup.taken_at_s), SizeText(backup.byte_count),
               SizeText(backup.new_byte_count));
  }
  return Status::Ok();
}

Status Verify(const RestoreOrder& order) {
  HELIOS_TRY(const auto encryption, OpenEncryption(order.keys));
  HELIOS_TRY(const auto backups, kv::ListBackups(order.backups, encryption.get()));
  const uint32_t number =
      order.number != 0 || backups.empty() ? order.number : backups.back().number;
  HELIOS_TRY(kv::VerifyBackup(order.backups, number, encryption.get()));
  fmt::print("Backup {} is whole.\n", number);
  return Status::Ok();
}

Status RestoreTo(const RestoreOrder& order) {
  HELIOS_TRY(const auto encryption, OpenEncryption(order.keys));
  HELIOS_TRY(
      const kv::Backup restored,
      storage::RestoreDataDirectory(order.backups, order.number, order.data_dir, encryption.get()));
  fmt::print(
      "Restored backup {} of {:%Y-%m-%d %H:%M:%S} UTC ({}). Start it with\n\n"
      "  heliosdb start --data-dir {}{}\n",
      restored.number, fmt::gmtime(restored.taken_at_s), SizeText(restored.byte_count),
      order.data_dir, KeyOptionOf(order.keys));
  return Status::Ok();
}

Status RestoreOrList(const RestoreOrder& order) {
  if (order.data_dir.empty() && !order.is_list && !order.is_verify) {
    return Error(ErrorCode::kConfigFileError)
        .Message("no data directory is named")
        .Hint("heliosdb restore BACKUPS --data-dir DIR makes one at DIR.");
  }
  const bool is_cluster = backup::IsClusterDirectory(order.backups);
  if (!is_cluster && !(order.group.empty() && order.groups.empty() && order.merges.empty())) {
    return Error(ErrorCode::kConfigFileError)
        .Message("\"{}\" holds no backups of a cluster", order.backups)
        .Hint("--group, --groups and --merge are only for those.");
  }
  if (archive::MayBeArchive({.url = order.backups})) return RestoreFromArchive(order);
  const archive::Location& store = order.store;
  if (order.until.has_value() || store.has_s3_options()) {
    return Error(ErrorCode::kConfigFileError)
        .Message("\"{}\" is no archive", order.backups)
        .Hint("--to and --archive-... are for what heliosdb start --archive writes.");
  }
  if (is_cluster) return RestoreFromCluster(order);
  if (order.is_verify) return Verify(order);
  return order.is_list ? List(order) : RestoreTo(order);
}

}  // namespace

std::string SizeText(uint64_t bytes) {
  constexpr const char* kUnits[] = {"kB", "MB", "GB", "TB"};
  constexpr double kStep = 1024;
  double size = static_cast<double>(bytes) / kStep;
  size_t unit = 0;
  while (size >= kStep && unit + 1 < std::size(kUnits)) {
    size /= kStep;
    ++unit;
  }
  return fmt::format("{:.{}f} {}", size, size < 10 ? 1 : 0, kUnits[unit]);
}

std::string DescribeTaken(const kv::Backup& backup, const std::string& directory) {
  return fmt::format("backup {} in {}: {}, {} of it new", backup.number, directory,
                     SizeText(backup.byte_count), SizeText(backup.new_byte_count));
}

int Backup(int argc, char** argv) {
  const std::vector<std::string> given(argv + 1, argv + argc);
  if (given.empty() || given[0] == "--help" || given[0] == "-h") {
    std::fputs(kBackupHelp, given.empty() ? stderr : stdout);
    return given.empty() ? kExitUsage : kExitOk;
  }
  if (given[0].starts_with('-')) return Usage("the directory comes first");
  std::string keep = "0";
  std::vector<std::string> connection;
  for (size_t at = 1; at < given.size(); ++at) {
    if (given[at] != "--keep") {
      connection.push_back(given[at]);
      continue;
    }
    if (++at == given.size()) return Usage("--keep wants a number");
    keep = given[at];
    if (keep.empty() || keep.find_first_not_of("0123456789") != std::string::npos) {
      return Usage(fmt::format("\"{}\" is no number of backups to keep", keep));
    }
  }
  const std::string directory = sys::AbsolutePath(given[0]);
  std::vector<std::string> words = {
      "sql",
      "--quiet",
      "--tuples-only",
      "--no-align",
      "--command",
      fmt::format("SELECT pg_catalog.helios_backup({}, {})", Quoted(directory), keep)};
  words.insert(words.end(), connection.begin(), connection.end());
  std::vector<char*> arguments;
  arguments.reserve(words.size());
  for (std::string& word : words) arguments.push_back(word.data());
  return shell::ShellMain(static_cast<int>(arguments.size()), arguments.data());
}

int Restore(const RestoreOrder& order) {
  const Status status = RestoreOrList(order);
  if (status.ok()) return kExitOk;
  PrintError(status);
  return kExitFailed;
}

}  // namespace helios::server
