#pragma once

#include <string>

#include "protocol/snowflake/api.h"
#include "protocol/snowflake/internal/answers.h"
#include "protocol/snowflake/internal/stage_store.h"
#include "sys/crypto.h"
#include "sys/randomness.h"

namespace helios::protocol::snowflake {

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
