// For HELIOS_DIALECTS=OFF.
#include "server/dialect_protocols.h"

namespace helios::server {

bool HasDialectProtocols() { return false; }

DialectServers MakeDialectServers(const ServerConfig&, const protocol::WireOptions&, EngineSwitch&,
                                  protocol::ConnectionRunner&, sys::Reactor&) {
  return {};
}

struct WarehouseApis::Apis {};
WarehouseApis::WarehouseApis(const ServerConfig&, protocol::gateway::Gateway&) {}
WarehouseApis::~WarehouseApis() = default;
void WarehouseApis::AddRoutes(protocol::http::Router*) {}

}  // namespace helios::server
