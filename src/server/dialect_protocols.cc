#include "server/dialect_protocols.h"

#include "protocol/databricks/api.h"
#include "protocol/drda/server.h"
#include "protocol/mysql/server.h"
#include "protocol/oracle/server.h"
#include "protocol/snowflake/api.h"
#include "protocol/tds/server.h"

namespace helios::server {

bool HasDialectProtocols() { return true; }

DialectServers MakeDialectServers(const ServerConfig& config, const protocol::WireOptions& options,
                                  EngineSwitch& engines, protocol::ConnectionRunner& runner,
                                  sys::Reactor& reactor) {
  DialectServers servers;
  if (config.mysql.is_open) {
    servers.mysql = std::make_unique<protocol::mysql::Server>(engines, runner, options);
  }
  if (config.tds.is_open || config.any.is_open) {
    servers.tds = std::make_unique<protocol::tds::Server>(engines, runner, reactor, options);
  }
  if (config.oracle.is_open || config.any.is_open) {
    servers.oracle =
        std::make_unique<protocol::oracle::Server>(engines, engines, runner, reactor, options);
  }
  if (config.db2.is_open || config.any.is_open) {
    servers.drda = std::make_unique<protocol::drda::Server>(engines, runner, options);
  }
  return servers;
}

struct WarehouseApis::Apis {
  const ServerConfig& config;
  protocol::gateway::Gateway& gateway;
  protocol::databricks::Api databricks{gateway};
  protocol::snowflake::Api snowflake{gateway,
                                     sys::SystemClock(),
                                     {.stage_directory = config.data_dir + "/spill/stages",
                                      .encrypts_stages = config.encryption != nullptr}};
};

WarehouseApis::WarehouseApis(const ServerConfig& config, protocol::gateway::Gateway& gateway)
    : apis_(new Apis{config, gateway}) {}
WarehouseApis::~WarehouseApis() = default;

void WarehouseApis::AddRoutes(protocol::http::Router* router) {
  apis_->databricks.AddRoutes(router);
  apis_->snowflake.AddRoutes(router);
}

}  // namespace helios::server
