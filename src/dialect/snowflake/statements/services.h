#pragma once

#include <string>

#include "common/sys/crypto.h"
#include "common/sys/randomness.h"
#include "dialect/snowflake/statements/answers.h"
#include "dialect/snowflake/statements/stage_store.h"
#include "protocol/gateway/gateway.h"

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

// What all sessions of the API share. Thread safety: all of it, from any thread.
struct Services {
  Services(gateway::Gateway& gateway_in, const sys::Clock& clock_in, ApiOptions options_in)
      : gateway(gateway_in), clock(clock_in), options(std::move(options_in)) {}

  gateway::Gateway& gateway;
  const sys::Clock& clock;
  const ApiOptions options;
  const std::string link_secret = sys::SecureRandomBytes(sys::kSha256Bytes);
  StageStore stages{options.stage_directory, options.staged_bytes_max, clock,
                    options.encrypts_stages};
  ScriptIds script_ids;
};

}  // namespace helios::protocol::snowflake
