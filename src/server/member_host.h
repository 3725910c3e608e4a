#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "cluster/membership/cluster_link.h"
#include "cluster/membership/group_node.h"
#include "cluster/membership/host.h"
#include "common/base/status.h"
#include "common/sys/mutex.h"
#include "server/config.h"
#include "server/embedded.h"
#include "server/engine_switch.h"
#include "server/storage_watch.h"

namespace helios::server {

// What the configuration says about a group.
cluster::GroupOptions GroupOptionsOf(const ServerConfig& config);

// The engine of a server that belongs to a group. A new one is opened each time that the server
// begins to lead or to follow. A server with the role compute has one for each of its leases.
//
// Thread safety: Configure, from any thread; the others as cluster::Host says. Lifetime: longer
// than the group's node.
class MemberHost final : public cluster::Host {
 public:
  // What the server around does.
  struct Server {
    EngineSwitch* engines = nullptr;
    WriteState* writes = nullptr;
    uint16_t pg_port = 0;
    cluster::ClusterLink* cluster = nullptr;  // Null: there are no other groups.
    // Ends all sessions with this error; returns when there are none.
    std::function<void(const Status& reason)> end_sessions;
    // Each time that clients can log in again; of a witness, once it takes part.
    std::function<void()> on_ready;
    // This server cannot go on.
    std::function<void(const Status& cause)> fail;
  };
  MemberHost(const ServerConfig& config, Server server);

  // Gives the parameters of `config` to sessions, those of later engines included. Nothing changes
  // on error.
  Status Configure(const ServerConfig& config);

  // As EmbeddedNode::status; OK between two roles.
  Status EngineStatus();

  Status OpenEngine(const OpenStorage& open_storage) override;
  void Refuse(const Status& reason) override;
  void EndSessions(const Status& reason) override;
  void CloseEngine() override;
  void ServeGroup(const rpc::Frame& first, rpc::Channel& channel) override;
  void OnReady() override;
  void Fail(const Status& cause) override;

 private:
  Result<std::unique_ptr<EmbeddedNode>> OpenNode(const OpenStorage& open_storage);

  const Server server_;
  ServerConfig engine_config_;  // The engine refers to it.
  sys::Mutex mutex_;
  ServerConfig config_ HELIOS_GUARDED_BY(mutex_);
  std::unique_ptr<EmbeddedNode> node_ HELIOS_GUARDED_BY(mutex_);  // Null between two roles.
};

}  // namespace helios::server
