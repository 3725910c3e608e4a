#include "server/member_host.h"

#include <utility>

#include "cluster/membership/wire.h"
#include "query/session/settings/server_settings.h"

namespace helios::server {

cluster::GroupOptions GroupOptionsOf(const ServerConfig& config) {
  cluster::GroupOptions options{.directory = config.data_dir,
                                .members = config.group_members,
                                .witness = config.group_witness,
                                .self = config.group_self,
                                .secret_file = config.group_secret_file,
                                .join = config.group_join,
                                .replace = config.group_replace,
                                .has_catalog = !config.only_stores,
                                .log_bytes = config.group_log_bytes,
                                .storage_bytes = StorageBytes(config)};
  options.encryption = config.encryption;
  if (config.hidb.is_open) options.port = config.hidb.port;
  return options;
}

MemberHost::MemberHost(const ServerConfig& config, Server server)
    : server_(std::move(server)), config_(config) {}

Status MemberHost::Configure(const ServerConfig& config) {
  HELIOS_TRY(compute::ServerSettings().Replace({}, config.session_settings));
  const sys::MutexLock lock(mutex_);
  config_ = config;
  return node_ == nullptr ? Status::Ok() : node_->Configure(config);
}

Status MemberHost::EngineStatus() {
  const sys::MutexLock lock(mutex_);
  return node_ == nullptr ? Status::Ok() : node_->status();
}

Status MemberHost::OpenEngine(const OpenStorage& open_storage) {
  {
    const sys::MutexLock lock(mutex_);
    engine_config_ = config_;
  }
  HELIOS_TRY(std::unique_ptr<EmbeddedNode> node, OpenNode(open_storage));
  const sys::MutexLock lock(mutex_);
  // The configuration may have been read again meanwhile. It was checked then.
  (void)node->Configure(config_).ok();
  node_ = std::move(node);
  if (node_->engine() != nullptr) server_.engines->Open(*node_->engine());
  return Status::Ok();
}

Result<std::unique_ptr<EmbeddedNode>> MemberHost::OpenNode(const OpenStorage& open_storage) {
  auto node = EmbeddedNode::Open(engine_config_, server_.pg_port, server_.writes, server_.cluster,
                                 open_storage);
  // Another leader would be refused by the cluster for the same reason.
  const bool is_refused = node.status().Is(ErrorCode::kConfigFileError) ||
                          node.status().Is(ErrorCode::kFeatureNotSupported);
  if (is_refused) server_.fail(node.status());
  return node;
}

void MemberHost::Refuse(const Status& reason) { server_.engines->Close(reason); }

void MemberHost::EndSessions(const Status& reason) { server_.end_sessions(reason); }

void MemberHost::CloseEngine() {
  std::unique_ptr<EmbeddedNode> closing;  // Ends outside the lock.
  const sys::MutexLock lock(mutex_);
  closing = std::move(node_);
}

void MemberHost::ServeGroup(const rpc::Frame& first, rpc::Channel& channel) {
  if (server_.cluster != nullptr) return server_.cluster->Serve(first, channel);
  cluster::Refuse(channel, Error(ErrorCode::kConfigFileError)
                               .Message("this server knows no data groups")
                               .Hint("Start the servers of the metadata group with --data-group."));
}

void MemberHost::OnReady() { server_.on_ready(); }

void MemberHost::Fail(const Status& cause) { server_.fail(cause); }

}  // namespace helios::server
