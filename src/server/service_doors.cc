#include "server/service_doors.h"

namespace helios::server {
namespace {

protocol::gateway::Gateway::Options GatewayOptionsOf(const ServerConfig& config,
                                                     EngineSwitch& engines) {
  protocol::gateway::Gateway::Options options;
  options.logins = {.trusts = config.auth == AuthSetting::kTrust,
                    .check_ready = [&engines] { return engines.status(); }};
  options.queries.room.disk_bytes = config.http_result_bytes_max;
  // Clients of HTTP leave sessions behind, which must not lock out those of other protocols.
  options.session_count_max = (config.connection_count_max + 1) / 2;
  options.thread_count_max = config.active_session_count_max;
  return options;
}

}  // namespace

struct ServiceDoors::Doors {
  protocol::gateway::Gateway& gateway;
};

ServiceDoors::ServiceDoors(const ServerConfig& config, EngineSwitch& engines,
                           [[maybe_unused]] protocol::http::Router* router)
    : spill_(config.data_dir + "/spill"),
      gateway_(engines, spill_, sys::SystemClock(), GatewayOptionsOf(config, engines)),
      doors_(new Doors{gateway_}) {}

ServiceDoors::~ServiceDoors() = default;

}  // namespace helios::server
