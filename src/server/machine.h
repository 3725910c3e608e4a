#pragma once

#include <functional>
#include <memory>

#include "common/base/status.h"
#include "common/rpc/routes.h"
#include "server/config.h"

namespace helios::server {

// A server with the role storage and no group of its own. It reports to the leader of group 0, and
// holds the copies that it is told to (docs/adr/0067-machines-hold-many-groups.md).
class Machine {
 public:
  // Both come from the machine's thread.
  struct Callbacks {
    std::function<void()> on_ready;                 // The cluster has admitted the machine.
    std::function<void(const Status& cause)> fail;  // It is refused, or was removed.
  };
  // Returns once the port is open. Requires: the data directory is there and locked.
  // `port`: of somebody else who listens at its address, and outlives it; null: it listens itself.
  static Result<std::unique_ptr<Machine>> Open(const ServerConfig& config, Callbacks callbacks,
                                               rpc::Routes* port = nullptr);
  // Hands the lead of its groups over first.
  virtual ~Machine() = default;
};

}  // namespace helios::server
