#pragma once

#include <string_view>

#include "common/base/status.h"
#include "server/config.h"

namespace helios::server {

// What --roles says, and which settings the roles compute and metadata take
// (docs/operate/compute-nodes.md).

Status SetRoles(std::string_view text, ServerConfig* config);
// Whether clients connect to the server.
inline bool HasClients(const ServerConfig& config) {
  return !config.only_stores && !config.only_metadata;
}
// F0000 for a setting that would say nothing.
Status CheckComputeRole(const ServerConfig& config);
// The same. Closes the ports of clients.
Status CheckMetadataRole(ServerConfig* config);

}  // namespace helios::server
