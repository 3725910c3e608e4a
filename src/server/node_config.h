// The settings of a node that was started with --join (docs/adr/0101-one-way-to-start.md).
#pragma once

#include <optional>
#include <string_view>

#include "server/config.h"

namespace helios::server {

Status SetJoin(std::string_view text, ServerConfig* config);
// F0000 for a setting that contradicts --join. Fills in its defaults.
Status CheckJoin(ServerConfig* config);

// The roles of a node, each as the server would be configured that has it alone.
struct NodeRoles {
  ServerConfig compute;
  ServerConfig storage;
  std::optional<ServerConfig> metadata;  // Only the first nodes have it.
};
// Requires: the node's port is not open yet.
Result<NodeRoles> DivideRoles(const ServerConfig& config);

}  // namespace helios::server
