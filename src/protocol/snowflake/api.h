#pragma once

#include <memory>
#include <string>

#include "protocol/gateway/gateway.h"
#include "protocol/http/router.h"
#include "sys/clock.h"

namespace helios::protocol::snowflake {

struct ApiOptions {
  // For clients that name no database, or one that is not there.
  std::string database = "helios";
  // For staged files alone. What it holds at the start is deleted.
  std::string stage_directory;
  bool encrypts_stages = false;                   // Each file with a key that only memory knows.
  uint64_t staged_bytes_max = uint64_t{8} << 30;  // One user may take half of it.
  // How long a request waits for its query. Drivers then ask again at once.
  int64_t wait_us = 10 * sys::kMicrosPerSecond;
};

struct Services;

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
