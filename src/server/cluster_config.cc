#include "server/cluster_config.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "common/rpc/channel.h"
#include "common/sys/files.h"
#include "common/sys/net.h"
#include "server/node_config.h"
#include "server/roles.h"

namespace helios::server {
namespace {

constexpr uint32_t kGroupNumberMax = 65'535;

Error Invalid() { return Error(ErrorCode::kConfigFileError); }

// Settings about clients and their queries.
constexpr std::string_view kSettingsOfSql[] = {
    "socket_dir", "unix_socket_permissions", "auth.", "tls.", "threads", "limits.", "settings"};

Status CheckStorageRole(ServerConfig* config) {
  if (config->cluster.empty()) {
    return Invalid()
        .Message("the role storage needs --cluster")
        .Hint(
            "As in: --roles storage --cluster db1:7432, where db1 belongs to the metadata group.");
  }
  if (!config->data_groups.empty()) {
    return Invalid().Message("--data-group is for the servers that run SQL, not for data groups");
  }
  const auto pg = config->given.find("ports.pg");
  const bool wants_pg = pg != config->given.end() && config->pg.is_open;
  if (wants_pg || !OtherSqlPortOption(*config).empty()) {
    return Invalid()
        .Message("a server with the role storage serves no SQL")
        .Hint("Leave {} out. Clients connect to the servers of --cluster.",
              wants_pg ? "--pg-port" : OtherSqlPortOption(*config));
  }
  for (const auto& [key, text] : config->given) {
    const auto begins = [&key = key](std::string_view name) { return key.starts_with(name); };
    if (std::ranges::none_of(kSettingsOfSql, begins)) continue;
    return Invalid()
        .Message("\"{}\" says nothing to a server with the role storage", key)
        .Hint("Leave it out: this server has no clients.");
  }
  config->pg = {};
  config->tls = TlsSetting::kOff;
  return Status::Ok();
}

bool IsLocal(const std::string& address) {
  const auto parsed = rpc::ParseAddress(address);
  return parsed.ok() && sys::IsLoopbackHost(parsed->host);
}

std::string OwnAddress(const ServerConfig& config) {
  if (!config.group_self.empty()) return config.group_self;
  return fmt::format("127.0.0.1:{}", config.hidb.is_open ? config.hidb.port : kClusterPort);
}

}  // namespace

Result<uint32_t> ParseGroupName(std::string_view text) {
  uint32_t number = 0;
  const char* const end = text.data() + text.size();
  const bool begins_well = text.size() > 1 && text[0] == 'g' && text[1] != '0';
  if (begins_well) {
    const auto [rest, error] = std::from_chars(text.data() + 1, end, number);
    if (error == std::errc() && rest == end && number <= kGroupNumberMax) return number;
  }
  return Invalid()
      .Message("\"{}\" is not the name of a data group", text)
      .Hint("It is g and a number from 1 to {}, as g2.", kGroupNumberMax);
}

Result<std::map<uint32_t, std::vector<std::string>>> ParseDataGroups(std::string_view text) {
  std::map<uint32_t, std::vector<std::string>> groups;
  std::vector<std::string>* group = nullptr;
  while (!text.empty()) {
    const size_t comma = std::min(text.find(','), text.size());
    std::string_view address = text.substr(0, comma);
    text.remove_prefix(std::min(comma + 1, text.size()));
    while (address.starts_with(' ')) address.remove_prefix(1);
    if (const size_t equals = address.find('='); equals != address.npos) {
      const std::string_view name = address.substr(0, equals);
      HELIOS_TRY(const uint32_t number, ParseGroupName(name));
      if (groups.contains(number)) return Invalid().Message("{} is there twice", name);
      group = &groups[number];
      address.remove_prefix(equals + 1);
    }
    if (group == nullptr) {
      return Invalid().Message("\"{}\" is not of the form g2=host:port", address);
    }
    HELIOS_TRY(rpc::ParseAddress(address));
    for (const auto& [number, others] : groups) {
      if (std::ranges::find(others, address) == others.end()) continue;
      return Invalid().Message("{} is there twice", address);
    }
    group->emplace_back(address);
  }
  return groups;
}

Status CheckCluster(ServerConfig* config) {
  if (!config->machine.join.empty()) HELIOS_TRY(CheckJoin(config));
  HELIOS_TRY(CheckMachine(config));
  if (config->only_stores) return CheckStorageRole(config);
  if (config->only_computes) return CheckComputeRole(*config);
  if (config->only_metadata) HELIOS_TRY(CheckMetadataRole(config));
  if (!config->lost_data.empty()) {
    return Invalid().Message("--lost-data is for servers with --roles storage");
  }
  if (config->group == 0 && config->cluster.empty()) return Status::Ok();
  return Invalid()
      .Message("--group and --cluster are for servers with --roles storage")
      .Hint("The servers that run SQL name their data groups with --data-group.");
}

bool IsMember(const ServerConfig& config) {
  return !config.group_members.empty() || !config.group_join.empty() ||
         sys::PathExists(config.data_dir + "/GROUP");
}

Result<std::string> ReachableAddress(const ServerConfig& config,
                                     const std::vector<std::string>& others) {
  std::string address = OwnAddress(config);
  if (!IsLocal(address) || std::ranges::all_of(others, IsLocal)) return address;
  return Invalid()
      .Message("{} cannot reach this server at {}", fmt::join(others, ","), address)
      .Hint("--group-self says what its address is for other servers, as db1:7432.");
}

Result<std::unique_ptr<cluster::ClusterLink>> OpenClusterLink(const ServerConfig& config) {
  if (config.only_computes) {
    if (config.group_secret_file.empty() && !std::ranges::all_of(config.cluster, IsLocal)) {
      return Invalid()
          .Message("a cluster over a network needs --group-secret-file")
          .Hint("All servers of the cluster have the same file, readable by the server alone.");
    }
    return cluster::ClusterLink::Open({.directory = config.data_dir,
                                       .group = cluster::kNoGroup,
                                       .groups = {{0, config.cluster}},
                                       .secret_file = config.group_secret_file,
                                       .protocol_version_min = cluster::kComputeNodesVersion});
  }
  // A directory that belongs to a cluster does so whatever the options say: tables in other groups
  // would look empty.
  const bool has_groups =
      config.only_stores || HasDataGroups(config) || sys::PathExists(config.data_dir + "/CLUSTER");
  if (!has_groups) return std::unique_ptr<cluster::ClusterLink>();
  cluster::ClusterOptions options{.directory = config.data_dir,
                                  .group = config.group,
                                  .groups = config.data_groups,
                                  .lost_data = config.lost_data,
                                  .secret_file = config.group_secret_file,
                                  .placement = config.machine.placement};
  if (config.only_stores) options.groups = {{0, config.cluster}};
  if (!IsMember(config)) {
    options.address = OwnAddress(config);
    for (const auto& [group, servers] : options.groups) {
      HELIOS_TRY(ReachableAddress(config, servers));
    }
  }
  return cluster::ClusterLink::Open(std::move(options));
}

std::vector<hidb::DataGroup> DataGroupsOf(const ServerConfig& config) {
  std::vector<hidb::DataGroup> groups;
  for (const auto& [number, servers] : config.data_groups) {
    groups.push_back({number, fmt::format("g{}", number)});
  }
  return groups;
}

}  // namespace helios::server
