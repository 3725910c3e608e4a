#pragma once

#include <optional>
#include <string>

#include "common/base/status.h"

namespace helios::publisher {

// What a client tells an output plugin.
struct PluginOption {
  std::string name;
  std::optional<std::string> value;

  // An option without a value is true. 22023.
  Result<bool> AsBool() const;
  // 0A000 if it is true: for what PostgreSQL's plugin can do, and this one cannot.
  Status RequireOff() const;
  // 22023, for a name that the plugin does not know.
  Status Unknown() const;
};

}  // namespace helios::publisher
