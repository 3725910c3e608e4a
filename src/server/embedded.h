#pragma once

#include <functional>
#include <memory>

#include "cluster/membership/cluster_link.h"
#include "common/base/status.h"
#include "query/session/session.h"
#include "server/config.h"
#include "server/storage_watch.h"
#include "storage/node/node.h"

namespace helios::server {

// The roles of this process: the storage node under the data directory and, unless the server only
// stores, the engine above it. They are joined by direct calls. With the role compute there is no
// node, and the engine stands on a lease at group 0.
//
// Lifetime: closed by the destructor, engine first; nobody may hold a session by then.
class EmbeddedNode {
 public:
  virtual ~EmbeddedNode() = default;
  // Null: this server only stores.
  virtual compute::Engine* engine() = 0;
  // Of a server with the role compute: OK, or why its engine is of no use any more.
  virtual Status status() const { return Status::Ok(); }
  // Gives sessions the parameters that `config` has for them now. Nothing changes on error.
  virtual Status Configure(const ServerConfig& config) = 0;

  using OpenStorage =
      std::function<Result<std::unique_ptr<storage::Node>>(const storage::NodeOptions& options)>;
  // `pg_port` is what the server listens on, for SHOW; `writes` is kept up to date and outlives the
  // node, as `cluster` does: the way to other groups, null if there are none. Requires: the data
  // directory is there and locked.
  static Result<std::unique_ptr<EmbeddedNode>> Open(
      const ServerConfig& config, uint16_t pg_port, WriteState* writes,
      cluster::ClusterLink* cluster, const OpenStorage& open_storage = storage::OpenNode);
};

// Of the memory limit: caches and write buffers of storage.
size_t StorageBytes(const ServerConfig& config);

}  // namespace helios::server
