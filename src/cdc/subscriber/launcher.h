#pragma once

#include <memory>

#include "query/session/session.h"

namespace helios::subscriber {

// Keeps workers running for each enabled subscription of an engine, as long as it lives.
//
// Thread safety: none. Lifetime: the engine outlives it. The destructor ends all workers.
class Launcher {
 public:
  virtual ~Launcher() = default;
};

// Null unless this engine is the one that works for all: that of a single server, or of the leader
// of group 0. Requires: compute::CreateEngine made it.
std::unique_ptr<Launcher> StartLauncher(compute::Engine& engine);

}  // namespace helios::subscriber
