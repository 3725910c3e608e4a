#pragma once

#include <memory>
#include <string>

#include "common/base/status.h"
#include "query/session/engine_options.h"
#include "server/config.h"

namespace helios::server {

// The audit log and the tracer of an engine, with their metrics.
//
// Thread safety: Reload from any thread. Lifetime: outlives the engine.
class Watchers {
 public:
  Watchers();
  ~Watchers();
  Watchers(const Watchers&) = delete;
  Watchers& operator=(const Watchers&) = delete;

  // Opens what the configuration asks for, and names it in `engine`. If the last start had another
  // audit file, that one gets a line which says so. Requires: the data directory is there.
  Status Open(const ServerConfig& config, compute::EngineOptions* engine);
  // Opens the audit file anew.
  void Reload();

 private:
  Status OpenAudit(const ServerConfig& config);
  Status OpenTracer(const WatchConfig& config);

  std::unique_ptr<compute::AuditLog> audit_;
  std::unique_ptr<telemetry::Tracer> tracer_;
};

}  // namespace helios::server
