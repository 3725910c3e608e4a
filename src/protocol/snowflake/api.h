#pragma once

#include <memory>
#include <string>

#include "common/sys/clock.h"
#include "dialect/snowflake/statements/services.h"
#include "protocol/gateway/gateway.h"
#include "protocol/http/router.h"

namespace helios::protocol::snowflake {

// Snowflake's protocol: JSON over HTTP, as its drivers speak it.
//
// Thread safety: its routes run on any thread. Lifetime: the gateway and the clock outlive it and
// the queries that it has started.
class Api {
 public:
  Api(gateway::Gateway& gateway, const sys::Clock& clock, ApiOptions options);
  void AddRoutes(http::Router* router);

 private:
  // Shared with routes, sessions and queries.
  const std::shared_ptr<Services> services_;
};

}  // namespace helios::protocol::snowflake
