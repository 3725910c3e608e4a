#pragma once

#include <functional>
#include <string>

#include "common/sys/metrics.h"
#include "protocol/http/router.h"

namespace helios::protocol::http {

// What the probes report.
struct Readiness {
  bool is_ready = false;
  std::string reason;          // Why not.
  std::string write_obstacle;  // Why nothing can be written, though reading goes on; empty: it can.
  std::string facts;           // More members of the JSON object, each behind a comma.
};

// Adds /metrics (Prometheus text), /health/liveness, /health/readiness and /health/writability.
// `registry` and what `readiness` refers to outlive the router.
void AddOperationRoutes(const sys::MetricsRegistry& registry, std::function<Readiness()> readiness,
                        Router* router);

}  // namespace helios::protocol::http
