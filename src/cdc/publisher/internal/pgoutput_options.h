#pragma once

#include <span>
#include <string>
#include <vector>

#include "cdc/publisher/plugin_option.h"

namespace helios::publisher {

struct PgOutputOptions {
  std::vector<std::string> publications;
  bool is_binary = false;
  bool has_messages = false;
};

// Errors as of MakeOutputPlugin, and 42602 for a malformed list of publications.
Result<PgOutputOptions> ReadPgOutputOptions(std::span<const PluginOption> options);

}  // namespace helios::publisher
