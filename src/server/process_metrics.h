#pragma once

#include "server/config.h"

namespace helios::server {

// Adds what every exporter of Prometheus tells of its process, under the usual names, and the
// server's limits. They stay for the life of the process.
void AddProcessMetrics(const ServerConfig& config);

}  // namespace helios::server
