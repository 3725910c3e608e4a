#include "server/cluster_node.h"

#include "cluster/membership/switchover.h"
#include "common/sys/files.h"
#include "common/sys/machine.h"
#include "common/sys/pause.h"
#include "server/cluster_config.h"
#include "server/compute_role.h"

namespace helios::server {

Result<std::unique_ptr<ClusterNode>> ClusterNode::Open(const ServerConfig& config,
                                                       MemberHost::Server server) {
  HELIOS_TRY(NodeRoles divided, DivideRoles(config));
  std::unique_ptr<ClusterNode> node(new ClusterNode(std::move(divided)));
  const NodeRoles& roles = node->roles_;
  HELIOS_TRY(node->compute_link_, OpenClusterLink(roles.compute));
  HELIOS_TRY(sys::MakeDirectories(roles.compute.data_dir));
  HELIOS_TRY(node->storage_, Machine::Open(roles.storage, {[] {}, server.fail},
                                           roles.metadata.has_value() ? &node->port_ : nullptr));
  if (roles.metadata.has_value()) HELIOS_TRY(node->StartMetadata(*roles.metadata, server));
  server.cluster = node->compute_link_.get();
  node->compute_host_ = std::make_unique<MemberHost>(roles.compute, std::move(server));
  node->compute_thread_ = sys::Thread("compute", [&it = *node] {
    it.AwaitDataGroups();
    RunComputeRole(*it.compute_host_, it.is_stopping_);
  });
  return node;
}

Status ClusterNode::StartMetadata(const ServerConfig& config, MemberHost::Server server) {
  HELIOS_TRY(metadata_link_, OpenClusterLink(config));
  server.engines = &metadata_engines_;
  server.cluster = metadata_link_.get();
  server.end_sessions = [](const Status&) {};
  server.on_ready = [] {};
  metadata_host_ = std::make_unique<MemberHost>(config, std::move(server));
  cluster::GroupOptions options = GroupOptionsOf(config);
  options.other_services = &port_;
  metadata_thread_ = sys::Thread("group start", [this, options] {
    auto member = cluster::GroupNode::Open(options, *metadata_host_, is_stopping_);
    if (member.ok()) {
      metadata_member_ = std::move(member).value();
    } else if (!is_stopping_) {
      metadata_host_->Fail(member.status());
    }
  });
  return Status::Ok();
}

// The first client of a new cluster is to find a place for its tables.
void ClusterNode::AwaitDataGroups() {
  constexpr int64_t kLookIntervalUs = sys::kMicrosPerSecond / 5;
  if (sys::PathExists(roles_.compute.data_dir + "/CLUSTER")) return;
  compute_host_->Refuse(Error(ErrorCode::kCannotConnectNow)
                            .Message("the cluster is forming")
                            .Hint("Start all nodes that --join names."));
  for (; !is_stopping_; sys::Pause(kLookIntervalUs)) {
    const Result<placement::Overview> overview = compute_link_->DescribeMachines();
    if (!overview.ok() || overview->leaderless_count > 0) continue;
    if (overview->group_count > 0) return;
  }
}

Status ClusterNode::Configure(const ServerConfig& config) {
  roles_.compute.session_settings = config.session_settings;
  HELIOS_TRY(compute_host_->Configure(roles_.compute));
  if (!roles_.metadata.has_value()) return Status::Ok();
  roles_.metadata->session_settings = config.session_settings;
  return metadata_host_->Configure(*roles_.metadata);
}

void ClusterNode::StopServing() {
  is_stopping_ = true;
  compute_thread_.Join();
}

// Each role needs those that end after it.
ClusterNode::~ClusterNode() {
  StopServing();
  if (compute_host_ != nullptr) compute_host_->CloseEngine();
  storage_.reset();
  metadata_thread_.Join();
  if (metadata_member_ == nullptr) return;
  static_cast<void>(
      cluster::SwitchOver(*metadata_member_, *metadata_link_, {.is_final = true}).ok());
}

}  // namespace helios::server
