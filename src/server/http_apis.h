#pragma once

#include "protocol/gateway/gateway.h"
#include "protocol/http/router.h"
#include "server/config.h"
#include "server/encrypted_spill.h"
#include "server/engine_switch.h"

namespace helios::server {

// The console, and the protocols of Snowflake, Databricks and Pinecone, as routes of the HTTP port.
//
// Thread safety: as the gateway. Lifetime: engines and rules outlive it; it outlives the router's
// use.
class HttpApis {
 public:
  HttpApis(const ServerConfig& config, EngineSwitch& engines,
           const protocol::LoginRules& login_rules, protocol::http::Router* router);
  ~HttpApis();

  // As Gateway::EndSessions.
  void EndSessions(const Status& reason, int64_t grace_us) {
    gateway_.EndSessions(reason, grace_us);
  }

 private:
  struct Apis;

  ResultSpillArea spill_;
  protocol::gateway::Gateway gateway_;
  const std::unique_ptr<Apis> apis_;
};

}  // namespace helios::server
