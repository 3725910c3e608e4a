#pragma once

#include <memory>

#include "cluster/membership/cluster_link.h"
#include "server/embedded.h"

namespace helios::server {

// A storage node for other servers of the cluster, without an engine. Arguments, errors and
// lifetime as of EmbeddedNode::Open. 08006, 57P03: group 0 does not answer now. F0000: it refuses
// this group.
Result<std::unique_ptr<EmbeddedNode>> OpenStorageOnly(
    const ServerConfig& config, WriteState* writes, cluster::ClusterLink& cluster,
    const EmbeddedNode::OpenStorage& open_storage);

// Sets the bounds of `memory` for a storage node with this limit.
void SetMemoryBounds(uint64_t limit_bytes, storage::SharedMemory* memory);

}  // namespace helios::server
