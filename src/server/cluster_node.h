#pragma once

#include <atomic>
#include <memory>

#include "cluster/membership/group_node.h"
#include "server/engine_switch.h"
#include "server/machine.h"
#include "server/member_host.h"
#include "server/node_config.h"

namespace helios::server {

// A node that was started with --join: a compute node, a storage node and, on the first nodes, a
// member of the metadata group (docs/adr/0101-one-way-to-start.md).
//
// Thread safety: one call at a time.
class ClusterNode {
 public:
  // Returns at once. Clients can log in when `server.on_ready` is called.
  static Result<std::unique_ptr<ClusterNode>> Open(const ServerConfig& config,
                                                   MemberHost::Server server);
  // Hands the lead of all its groups over. Requires: there are no sessions.
  ~ClusterNode();

  // As MemberHost::Configure.
  Status Configure(const ServerConfig& config);
  // Opens no engine any more.
  void StopServing();

 private:
  explicit ClusterNode(NodeRoles roles) : roles_(std::move(roles)) {}
  Status StartMetadata(const ServerConfig& config, MemberHost::Server server);
  void AwaitDataGroups();

  NodeRoles roles_;
  std::atomic<bool> is_stopping_{false};
  rpc::Routes port_;  // For the storage node, where the metadata member listens.

  EngineSwitch metadata_engines_;  // No client comes there.
  std::unique_ptr<cluster::ClusterLink> metadata_link_;
  std::unique_ptr<MemberHost> metadata_host_;
  std::unique_ptr<cluster::GroupNode> metadata_member_;  // Set by the thread.
  sys::Thread metadata_thread_;

  std::unique_ptr<Machine> storage_;

  std::unique_ptr<cluster::ClusterLink> compute_link_;
  std::unique_ptr<MemberHost> compute_host_;
  sys::Thread compute_thread_;
};

}  // namespace helios::server
