#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cluster/membership/cluster_link.h"
#include "common/base/status.h"
#include "server/config.h"
#include "storage_api/data_groups.h"

namespace helios::server {

inline constexpr uint16_t kClusterPort = 7432;  // Unless an option names another.

// What the configuration says about the groups of a cluster (docs/operate/sharding.md).

// "g2", which is number 2. F0000 for anything else.
Result<uint32_t> ParseGroupName(std::string_view text);
// "g2=db4:7432,db5:7432,g3=db6:7432".
Result<std::map<uint32_t, std::vector<std::string>>> ParseDataGroups(std::string_view text);
// Checks the settings of a cluster together. Closes the ports and the TLS for clients where the
// server only stores.
Status CheckCluster(ServerConfig* config);

// Whether other servers hold the same data as this one.
bool IsMember(const ServerConfig& config);
// Of a server that is no member of a group with copies. F0000 if `others` could not reach it there.
Result<std::string> ReachableAddress(const ServerConfig& config,
                                     const std::vector<std::string>& others);
// The way to the other groups. Null: there are none.
Result<std::unique_ptr<cluster::ClusterLink>> OpenClusterLink(const ServerConfig& config);
// The data groups as SQL names them.
std::vector<hidb::DataGroup> DataGroupsOf(const ServerConfig& config);

}  // namespace helios::server
