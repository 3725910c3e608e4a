// How the engine of this server meets the other compute nodes.
#pragma once

#include <cstdint>
#include <functional>

#include "cluster/membership/cluster_link.h"
#include "common/base/status.h"
#include "query/session/engine_options.h"
#include "server/config.h"
#include "storage/node/node.h"

namespace helios::server {

// Of a server of group 0. `cluster`, null if there are no others, and `node` outlive the engine.
compute::CoordinatorOptions OfferCoordinator(const ServerConfig& config, uint16_t pg_port,
                                             cluster::ClusterLink* cluster, storage::Node& node);

// Of a server with the role compute. `cluster` outlives the engine.
compute::CoordinatorOptions JoinCoordinator(const ServerConfig& config, uint16_t pg_port,
                                            const cluster::ClusterLink& cluster,
                                            compute::StorageLease& lease);

}  // namespace helios::server
