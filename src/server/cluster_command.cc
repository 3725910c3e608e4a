#include "server/cluster_command.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <charconv>
#include <cstdio>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "cluster/membership/identity.h"
#include "cluster/membership/leader_client.h"
#include "cluster/membership/timing.h"
#include "cluster/placement/messages.h"
#include "common/sys/clock.h"
#include "common/sys/crypto.h"
#include "common/sys/pause.h"
#include "server/config.h"
#include "server/start.h"

namespace helios::server {
namespace {

using Kind = placement::Command::Kind;
using Table = std::vector<std::vector<std::string>>;

constexpr int64_t kLookIntervalUs = sys::kMicrosPerSecond / 5;
// Group 0 has elected another leader by then.
constexpr int64_t kSilenceUsMax = 5 * sys::kMicrosPerSecond;

struct ClusterOrder {
  std::string command;
  std::string machine;
  std::string servers = "127.0.0.1:7432";
  std::string secret_file;
  std::string timeout;  // Empty: none.
  std::string group;    // As "g1".
  bool accepts_loss = false;
  bool lists_copies = false;
  bool returns_at_once = false;
};

// 0: the text names no data group.
uint32_t GroupNumberOf(std::string_view name) {
  if (!name.starts_with('g')) return 0;
  uint32_t number = 0;
  const char* const end = name.data() + name.size();
  return std::from_chars(name.data() + 1, end, number).ptr == end ? number : 0;
}

std::string ShowBytes(uint64_t bytes) {
  constexpr double kMegabyte = 1 << 20;
  const double megabytes = static_cast<double>(bytes) / kMegabyte;
  return megabytes < 10'240 ? fmt::format("{:.0f} MB", megabytes)
                            : fmt::format("{:.0f} GB", megabytes / 1'024);
}

void PrintTable(const Table& table) {
  std::vector<size_t> widths(table.front().size());
  for (const std::vector<std::string>& row : table) {
    for (size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  }
  for (const std::vector<std::string>& row : table) {
    std::string line;
    for (size_t i = 0; i < row.size(); ++i) line += fmt::format("{:{}}  ", row[i], widths[i]);
    line.erase(line.find_last_not_of(' ') + 1);
    std::puts(line.c_str());
  }
}

void PrintOverview(const placement::Overview& overview, bool lists_copies) {
  Table table;
  if (lists_copies) {
    table.push_back({"GROUP", "MACHINE", "ROLE", "STATE", "DATA", "CALLS/S", "PROBLEM"});
    for (const placement::CopyOverview& copy : overview.copies) {
      table.push_back({fmt::format("g{}", copy.group), copy.member.machine, copy.RoleName(),
                       copy.state, ShowBytes(copy.bytes), std::to_string(copy.calls_per_second),
                       copy.problem});
    }
  } else {
    table.push_back(
        {"MACHINE", "ZONE", "STATE", "COPIES", "WITNESSES", "LEADS", "DATA", "FREE", "RELEASE"});
    for (const placement::MachineOverview& shown : overview.machines) {
      table.push_back({shown.machine.address, shown.machine.zone.empty() ? "-" : shown.machine.zone,
                       shown.StateName(), std::to_string(shown.copy_count),
                       std::to_string(shown.witness_count), std::to_string(shown.lead_count),
                       ShowBytes(shown.bytes), ShowBytes(shown.free_bytes), shown.release});
    }
  }
  PrintTable(table);
  if (overview.pending.empty()) {
    fmt::print("\nAll {} groups are whole, and nothing moves.\n", overview.group_count);
  } else {
    fmt::print("\nNot settled: {}.\n", overview.pending);
  }
}

// What the command still waits for; empty: it is done.
std::string Awaited(const ClusterOrder& order, const placement::Overview& overview) {
  if (order.command == "list" || order.returns_at_once) return "";
  if (order.command == "wait") return overview.pending;
  if (order.command == "recover") {
    const bool is_led = std::ranges::any_of(overview.copies, [&](const auto& copy) {
      return copy.leads && copy.group == GroupNumberOf(order.group);
    });
    return is_led ? "" : order.group + " has no leader yet";
  }
  const auto shown = std::ranges::find_if(
      overview.machines, [&](const auto& one) { return one.machine.address == order.machine; });
  const bool is_listed = shown != overview.machines.end();
  if (order.command == "add") {
    if (is_listed && shown->is_up) return overview.pending;
    return fmt::format(
        "{} does not run. There: heliosdb start --roles storage --cluster {} "
        "--group-self {}",
        order.machine, order.servers, order.machine);
  }
  if (!is_listed || shown->StateName() == "drained") return "";
  if (shown->machine.state == placement::MachineState::kServing) return "it was added again";
  return fmt::format("{} holds {} copies and {} witnesses; {}", order.machine, shown->copy_count,
                     shown->witness_count, overview.pending);
}

Result<placement::Overview> Send(cluster::LeaderClient& client, const placement::Command& command,
                                 const ClusterOrder& order) {
  const int64_t deadline_us = cluster::DeadlineAfter(kSilenceUsMax);
  while (true) {
    Result<placement::Overview> overview = client.Send(command);
    if (overview.ok() || overview.status().Is(ErrorCode::kConfigFileError)) return overview;
    if (cluster::MonotonicUs() > deadline_us) {
      return Error(ErrorCode::kConnectionFailure)
          .Message("no leader of the metadata group answers at {}", order.servers)
          .Detail("{}.", overview.status().info().message)
          .Hint("--cluster names its servers, and --group-secret-file has their secret.");
    }
    sys::Pause(kLookIntervalUs);
  }
}

Status CarryOut(const ClusterOrder& order, int64_t timeout_us) {
  sys::StartCrypto();
  HELIOS_TRY(const auto tls, cluster::ReadSecret({.secret_file = order.secret_file}));
  cluster::LeaderClient client(SplitList(order.servers), tls.get());
  const std::map<std::string, Kind> kinds{{"add", Kind::kAdd},
                                          {"drain", Kind::kDrain},
                                          {"remove", Kind::kRemove},
                                          {"recover", Kind::kRecover}};
  placement::Command command{.machine = order.machine, .group = GroupNumberOf(order.group)};
  if (kinds.contains(order.command)) command.kind = kinds.at(order.command);
  const int64_t started_us = cluster::MonotonicUs();
  std::string told;
  while (true) {
    HELIOS_TRY(const placement::Overview overview, Send(client, std::exchange(command, {}), order));
    const std::string awaited = Awaited(order, overview);
    if (awaited.empty()) {
      PrintOverview(overview, order.lists_copies);
      return Status::Ok();
    }
    if (timeout_us != 0 && cluster::MonotonicUs() - started_us > timeout_us) {
      return Error(ErrorCode::kQueryCanceled)
          .Message("not done after {}: {}", order.timeout, awaited)
          .Hint("The cluster goes on with it. heliosdb cluster list --copies shows how far it is.");
    }
    if (std::exchange(told, awaited) != awaited) fmt::print(stderr, "waiting: {}\n", awaited);
    sys::Pause(kLookIntervalUs);
  }
}

void AddCommands(CLI::App* app, ClusterOrder* order) {
  constexpr std::pair<const char*, const char*> kCommands[] = {
      {"list", "List the storage nodes"},
      {"add", "Wait for the rebalancing to a new node; let a drained or removed one serve again"},
      {"drain", "Move all replicas off a storage node"},
      {"remove", "Decommission a storage node, also a dead one"},
      {"recover", "Let a group that has lost its quorum go on from its newest running replica"},
      {"wait", "Wait until all groups are fully replicated and balanced"}};
  for (const auto& [name, help] : kCommands) {
    CLI::App* const command = app->add_subcommand(name, help)->fallthrough();
    command->callback([order, chosen = name] { order->command = chosen; });
    command->add_flag("--copies", order->lists_copies, "Show each member of each group instead");
    if (std::string_view(name) == "list") continue;
    command->add_option("--timeout", order->timeout, "Fail after so long (default: never)")
        ->type_name("TIME");
    if (std::string_view(name) == "wait") continue;
    if (std::string_view(name) == "recover") {
      command->add_option("GROUP", order->group, "Its name, as g1")->required();
      command->add_flag("--accept-data-loss", order->accepts_loss,
                        "Commits that this copy lacks are gone for good");
      continue;
    }
    command->add_option("MACHINE", order->machine, "Its address, as db4:7432")->required();
    command->add_flag("--no-wait", order->returns_at_once, "Return at once; the cluster goes on");
  }
  app->add_option("--cluster", order->servers,
                  "The servers of the metadata group (default 127.0.0.1:7432)")
      ->type_name("LIST");
  app->add_option("--group-secret-file", order->secret_file, "Holds the secret of the cluster")
      ->type_name("FILE");
  app->require_subcommand(1);
}

// The timeout; 0: there is none.
Result<int64_t> Check(const ClusterOrder& order) {
  const std::vector<std::string> servers = SplitList(order.servers);
  if (servers.empty()) return Error(ErrorCode::kConfigFileError).Message("--cluster is empty");
  for (const std::string& server : servers) HELIOS_TRY(rpc::ParseAddress(server));
  if (order.command == "recover") {
    if (GroupNumberOf(order.group) == 0)
      return Error(ErrorCode::kConfigFileError)
          .Message("\"{}\" is no name of a data group, as g1", order.group);
    if (!order.accepts_loss) {
      return Error(ErrorCode::kConfigFileError)
          .Message("a recovery may lose the newest commits of {}", order.group)
          .Hint("If no other machine of the group can come back, add --accept-data-loss.");
    }
  } else if (order.command != "list" && order.command != "wait") {
    HELIOS_TRY(rpc::ParseAddress(order.machine));
  }
  if (order.timeout.empty()) return 0;
  return ParseDuration(order.timeout);
}

}  // namespace

int RunClusterCommand(int argc, char** argv) {
  CLI::App app("Show and change the storage nodes of a cluster", "heliosdb cluster");
  ClusterOrder order;
  AddCommands(&app, &order);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& failure) {
    if (failure.get_exit_code() == 0) return app.exit(failure);
    PrintError(
        Error(ErrorCode::kSyntaxError)
            .Message("{}", failure.what())
            .Hint(
                "The commands are list, add, drain, remove, recover and wait; see heliosdb cluster "
                "--help."));
    return kExitUsage;
  }
  const Result<int64_t> timeout_us = Check(order);
  const Status status = timeout_us.ok() ? CarryOut(order, *timeout_us) : timeout_us.status();
  if (status.ok()) return kExitOk;
  PrintError(status);
  return timeout_us.ok() ? kExitFailed : kExitUsage;
}

}  // namespace helios::server
