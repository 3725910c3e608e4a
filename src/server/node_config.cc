#include "server/node_config.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "cluster/membership/identity.h"
#include "common/rpc/channel.h"
#include "common/sys/files.h"
#include "common/sys/net.h"
#include "server/cluster_config.h"

namespace helios::server {

namespace {

// Of the memory limit. Storage gets the rest.
constexpr uint64_t kComputePercent = 35;
constexpr uint64_t kMetadataPercent = 15;
constexpr uint64_t kMemoryBytesMin = uint64_t{512} << 20;

Error Invalid() { return Error(ErrorCode::kConfigFileError); }

std::string WithPort(std::string address) {
  if (address.find(':') == std::string::npos || address.ends_with(']'))
    address += fmt::format(":{}", kClusterPort);
  return address;
}

Result<std::string> FindSelf(const ServerConfig& config) {
  if (!config.group_self.empty()) return config.group_self;
  cluster::GroupOptions options{.members = config.machine.join};
  if (config.hidb.is_open) options.port = config.hidb.port;
  Result<std::string> self = cluster::FindOwnAddress(options);
  if (!self.ok() && config.hidb.is_open) self = ReachableAddress(config, config.machine.join);
  if (self.ok()) return self;
  return Invalid()
      .Message("this node cannot tell its own address from --join")
      .Detail("None of the addresses can be opened here, or several can.")
      .Hint("Name it, as in: --group-self db4:7432");
}

}  // namespace

Status SetJoin(std::string_view text, ServerConfig* config) {
  std::vector<std::string>& nodes = config->machine.join = SplitList(text);
  for (std::string& node : nodes) {
    node = WithPort(std::move(node));
    HELIOS_TRY(rpc::ParseAddress(node));
  }
  if (nodes.size() >= 3 && std::set(nodes.begin(), nodes.end()).size() == nodes.size())
    return Status::Ok();
  return Invalid()
      .Message("a cluster needs three different addresses at least")
      .Hint("Give every node the same list, as in: --join db1,db2,db3");
}

Status CheckJoin(ServerConfig* config) {
  constexpr std::string_view kOtherWays[] = {"--roles",    "--group-members", "--witness",
                                             "--cluster",  "--group",         "--data-group",
                                             "--lost-data"};
  for (const Setting& setting : AllSettings()) {
    if (!config->given.contains(setting.key) || std::ranges::count(kOtherWays, setting.option) == 0)
      continue;
    return Invalid()
        .Message("{} does not go with --join", setting.option)
        .Hint("A node that joins has all roles, and the cluster chooses its groups.");
  }
  if (config->memory_limit_bytes < kMemoryBytesMin)
    return Invalid().Message("a node of a cluster needs a memory limit of 512MB at least");
  if (config->given.contains("cluster.group_count") && config->machine.placement.group_count == 0)
    return Invalid().Message("a cluster needs at least one data group");
  if (!config->group_self.empty()) config->group_self = WithPort(config->group_self);
  if (!config->given.contains("cluster.copies")) config->machine.placement.copy_count = 3;
  return Status::Ok();
}

Result<NodeRoles> DivideRoles(const ServerConfig& config) {
  HELIOS_TRY(const std::string self, FindSelf(config));
  const std::vector<std::string>& first_nodes = config.machine.join;
  const uint64_t percent_bytes = config.memory_limit_bytes / 100;
  NodeRoles roles{.compute = config, .storage = config};

  roles.compute.only_computes = true;
  roles.compute.cluster = first_nodes;
  roles.compute.data_dir += "/compute";
  roles.compute.memory_limit_bytes = percent_bytes * kComputePercent;

  ServerConfig& storage = roles.storage;
  storage.only_stores = storage.machine.is_machine = true;
  storage.cluster = first_nodes;
  storage.group_self = self;
  storage.group_join = storage.group_replace = "";
  storage.data_dir += "/storage";
  storage.memory_limit_bytes -= roles.compute.memory_limit_bytes;

  if (!IsMember(config) && std::ranges::count(first_nodes, self) == 0) {
    if (!sys::PathExists(config.data_dir + "/FORMAT")) return roles;
    return Invalid()
        .Message("data directory \"{}\" holds a database, but {} is not among --join",
                 config.data_dir, self)
        .Hint("A server with data founds a cluster with two empty nodes. Later nodes begin empty.");
  }
  ServerConfig& metadata = roles.metadata.emplace(config);
  metadata.only_metadata = true;
  metadata.group_self = self;
  if (config.group_join.empty()) metadata.group_members = first_nodes;
  metadata.watch = {};
  metadata.memory_limit_bytes = percent_bytes * kMetadataPercent;
  storage.memory_limit_bytes -= metadata.memory_limit_bytes;
  return roles;
}

}  // namespace helios::server
