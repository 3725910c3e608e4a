// What is wrong with this server now, by its metrics. packaging/prometheus/alerts.yml has the same
// rules for Prometheus, and those that need a history.
#pragma once

#include <vector>

#include "common/sys/metrics.h"
#include "query/session/server_views.h"

namespace helios::server {

// The rows of helios_alerts.
std::vector<compute::ServerViewRow> AlertRows(const sys::MetricsRegistry& metrics);

// Their names as a further member of a JSON object. Empty: none fires.
std::string AlertsField(const sys::MetricsRegistry& metrics);

}  // namespace helios::server
