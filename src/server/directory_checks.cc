#include "server/directory_checks.h"

#include <fmt/core.h>

#include <algorithm>
#include <string_view>
#include <vector>

#include "common/sys/files.h"
#include "common/sys/log.h"
#include "common/sys/machine.h"

namespace helios::server {

Status DescribeDirectory(const Status& status, const std::string& directory) {
  if (!status.Is(ErrorCode::kInsufficientPrivilege)) return status;
  // It, or the nearest directory above that can be looked at.
  std::string path = directory;
  while (path.size() > 1 && sys::PathOwner(path).empty()) {
    path.resize(std::max<size_t>(path.rfind('/'), 1));
  }
  Status described = status;
  described.mutable_info().detail = fmt::format("\"{}\" belongs to user {}; the server runs as {}.",
                                                path, sys::PathOwner(path), sys::ProcessUser());
  described.mutable_info().hint =
      "Start the server as the user who owns the data directory, or name another with --data-dir.";
  return described;
}

void WarnOfOtherOwner(const std::string& directory) {
  const std::string owner = sys::PathOwner(directory);
  const std::string user = sys::ProcessUser();
  if (owner == user) return;
  sys::Log(sys::LogLevel::kWarning, "the data directory belongs to another user",
           {{"directory", directory}, {"owner", owner}, {"server", user}});
}

Status DescribeStart(Status status, const std::string& directory) {
  if (!status.Is(ErrorCode::kDiskFull)) return status;
  constexpr uint64_t kBytesPerMegabyte = 1'000'000;
  const auto free = sys::FreeDiskBytes(directory);
  status.mutable_info().hint = fmt::format(
      "The server has not started. It needs 100 MB at least, and {} MB are free: free some space, "
      "or name another directory with --data-dir.",
      free.ok() ? *free / kBytesPerMegabyte : 0);
  return status;
}

// A directory without data of ours may hold what a first start that was interrupted left there, a
// certificate and a password put there for it, and nothing else: it is somebody else's.
Status RefuseForeignDirectory(const ServerConfig& config) {
  const bool has_store = sys::PathExists(config.data_dir + "/FORMAT");
  const bool has_groups = sys::PathExists(config.data_dir + "/groups");
  if (config.machine.is_machine && has_store) {
    return Error(ErrorCode::kConfigFileError)
        .Message("data directory \"{}\" is not that of a machine", config.data_dir)
        .Hint("A server of one data group needs --group. A new machine needs an empty directory.");
  }
  if (!config.machine.is_machine && sys::PathExists(config.data_dir + "/MACHINE")) {
    return Error(ErrorCode::kConfigFileError)
        .Message("data directory \"{}\" is that of a machine", config.data_dir)
        .Hint("Start it with --roles storage and --cluster, and without --group.");
  }
  const bool is_of_node = sys::PathExists(config.data_dir + "/compute/CLUSTER");
  if (is_of_node && config.machine.join.empty())
    return Error(ErrorCode::kConfigFileError)
        .Message("data directory \"{}\" is that of a node of a cluster", config.data_dir)
        .Hint("Start it with --join, as before.");
  if (has_store || is_of_node || (has_groups && config.machine.is_machine)) return Status::Ok();
  static constexpr std::string_view kOwnNames[] = {
      "CLUSTER",    "FORMAT",           "GROUP", "LOCK",       "heliosdb.pid",
      "incoming",   "initial_password", "kv",    "lost+found", "outgoing",
      "server.crt", "server.key",       "spill", "vectors",    "compute",
      "storage"};
  HELIOS_TRY(const std::vector<std::string> names, sys::ListDirectory(config.data_dir));
  for (const std::string& name : names) {
    if (config.data_dir + "/" + name == config.superuser_password_file) continue;
    // Also the temporary file that becomes one of them.
    if (std::any_of(std::begin(kOwnNames), std::end(kOwnNames),
                    [&name](std::string_view own) { return name.starts_with(own); })) {
      continue;
    }
    return Error(ErrorCode::kConfigFileError)
        .Message("directory \"{}\" is not empty and holds no data of HeliosDB", config.data_dir)
        .Detail("It holds \"{}\".", name)
        .Hint("Name an empty directory, or one that does not exist yet.");
  }
  return Status::Ok();
}

}  // namespace helios::server
