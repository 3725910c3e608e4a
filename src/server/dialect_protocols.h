// The protocols of all dialects but PostgreSQL's. With HELIOS_DIALECTS=OFF, no_dialect_protocols.cc
// takes the place of dialect_protocols.cc.
#pragma once

#include <memory>

#include "common/sys/reactor.h"
#include "protocol/common/wire_server.h"
#include "protocol/gateway/gateway.h"
#include "protocol/http/router.h"
#include "server/config.h"
#include "server/engine_switch.h"

namespace helios::server {

bool HasDialectProtocols();

// Null: neither its own port nor the common one is open.
struct DialectServers {
  std::unique_ptr<protocol::WireServer> mysql, tds, oracle, drda;
};
DialectServers MakeDialectServers(const ServerConfig& config, const protocol::WireOptions& options,
                                  EngineSwitch& engines, protocol::ConnectionRunner& runner,
                                  sys::Reactor& reactor);

// The HTTP APIs of Snowflake and Databricks. Lifetime: as HttpApis.
class WarehouseApis {
 public:
  WarehouseApis(const ServerConfig& config, protocol::gateway::Gateway& gateway);
  ~WarehouseApis();
  void AddRoutes(protocol::http::Router* router);

 private:
  struct Apis;
  const std::unique_ptr<Apis> apis_;
};

}  // namespace helios::server
