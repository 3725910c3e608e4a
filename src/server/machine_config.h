// The settings of machines, and of the groups on them (docs/operate/sharding.md).
#pragma once

#include <string>
#include <vector>

#include "cluster/placement/settings.h"
#include "common/base/status.h"

namespace helios::server {

struct MachineConfig {
  bool is_machine = false;  // The role storage without --group.
  // --join: the nodes of the metadata group. Empty: the roles say what this server does.
  std::vector<std::string> join;
  std::string zone;
  bool reads_followers = false;  // Of a compute node.

  placement::Settings placement;  // Of group 0.
};

struct Setting;
struct ServerConfig;
void AddMachineSettings(std::vector<Setting>* settings);
// Finds out whether the server is a machine. F0000 for a setting that would say nothing to it, or
// to a server that is none.
Status CheckMachine(ServerConfig* config);
// Whether the settings make the server one of group 0 in a cluster.
bool HasDataGroups(const ServerConfig& config);

}  // namespace helios::server
