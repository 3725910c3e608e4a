#include "server/coordinator_options.h"

#include <fmt/core.h>

#include <string>
#include <utility>

#include "common/sys/machine.h"
#include "server/version.h"

namespace helios::server {
namespace {

std::string HostOf(const ServerConfig& config) {
  const std::string host = config.listen.empty() ? "*" : config.listen.front();
  if (host == "*" || host == "0.0.0.0" || host == "::") return sys::HostName();
  return host.find(':') == std::string::npos ? host : fmt::format("[{}]", host);
}

compute::CoordinatorOptions Describe(const ServerConfig& config, uint16_t pg_port) {
  compute::CoordinatorOptions options{.own_version = kSourceVersion};
  if (config.only_metadata) return options;
  options.own_address = HostOf(config);
  if (pg_port != 0) options.own_address += fmt::format(":{}", pg_port);
  return options;
}

}  // namespace

compute::CoordinatorOptions OfferCoordinator(const ServerConfig& config, uint16_t pg_port,
                                             cluster::ClusterLink* cluster, storage::Node& node) {
  compute::CoordinatorOptions options = Describe(config, pg_port);
  if (cluster == nullptr) return options;
  options.host = &cluster->coordinator_host();
  options.hold_snapshot = [&node](Timestamp timestamp) { return node.HoldSnapshot(timestamp); };
  return options;
}

compute::CoordinatorOptions JoinCoordinator(const ServerConfig& config, uint16_t pg_port,
                                            const cluster::ClusterLink& cluster,
                                            compute::StorageLease& lease) {
  compute::CoordinatorOptions options = Describe(config, pg_port);
  cluster::StorageTransport::Options way = cluster.WayToFirstGroup();
  options.addresses = std::move(way.addresses);
  options.tls = way.tls;
  options.storage_lease = &lease;
  return options;
}

}  // namespace helios::server
