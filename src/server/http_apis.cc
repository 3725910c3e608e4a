#include "server/http_apis.h"

#include "common/sys/metrics.h"
#include "protocol/pinecone/api.h"
#include "server/dialect_protocols.h"
#include "tools/console/console.h"

namespace helios::server {
namespace {

protocol::gateway::Gateway::Options GatewayOptionsOf(const ServerConfig& config,
                                                     EngineSwitch& engines,
                                                     const protocol::LoginRules& login_rules) {
  protocol::gateway::Gateway::Options options;
  options.logins = {.trusts = config.auth == AuthSetting::kTrust,
                    .rules = &login_rules,
                    .check_ready = [&engines] { return engines.status(); }};
  options.queries.room.disk_bytes = config.http_result_bytes_max;
  // Clients of HTTP leave sessions behind, which must not lock out those of other protocols.
  options.session_count_max = (config.connection_count_max + 1) / 2;
  options.thread_count_max = config.active_session_count_max;
  return options;
}

}  // namespace

struct HttpApis::Apis {
  protocol::gateway::Gateway& gateway;
  const ServerConfig& config;
  EngineSwitch& engines;
  protocol::console::Console console{
      gateway,
      engines,
      sys::SystemClock(),
      {.login_us = config.console_login_us, .trusts = config.auth == AuthSetting::kTrust}};
  protocol::pinecone::Api pinecone{gateway, sys::SystemClock()};
  WarehouseApis warehouses{config, gateway};
};

HttpApis::HttpApis(const ServerConfig& config, EngineSwitch& engines,
                   const protocol::LoginRules& login_rules, protocol::http::Router* router)
    : spill_(config.data_dir + "/spill", /*encrypts=*/config.encryption != nullptr),
      gateway_(engines, spill_, sys::SystemClock(), GatewayOptionsOf(config, engines, login_rules)),
      apis_(new Apis{gateway_, config, engines}) {
  if (!config.serves_http_clients || config.only_stores) return;
  const auto add_gauge = [this](std::string_view name, std::string_view help, auto read) {
    sys::Metrics().AddCallback(name, help, this, [read] { return static_cast<double>(read()); });
  };
  add_gauge("heliosdb_http_sessions", "Sessions of clients over HTTP",
            [this] { return gateway_.session_count(); });
  add_gauge("heliosdb_http_result_memory_bytes", "Memory of results that are kept for fetching",
            [this] { return gateway_.queries().used().memory_bytes; });
  add_gauge("heliosdb_http_result_disk_bytes", "Disk of results that are kept for fetching",
            [this] { return gateway_.queries().used().disk_bytes; });
  if (config.serves_console) apis_->console.AddRoutes(router);
  apis_->pinecone.AddRoutes(router);
  apis_->warehouses.AddRoutes(router);
}

HttpApis::~HttpApis() { sys::Metrics().RemoveCallbacks(this); }

}  // namespace helios::server
