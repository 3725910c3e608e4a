#include "common/rpc/internal/transport_metrics.h"

#include <string>

namespace helios::rpc::internal {

TransportMetrics MetricsOfTransport(std::string_view transport) {
  const auto counter = [&](const char* direction) -> sys::Counter& {
    return sys::Metrics().AddCounter(
        "heliosdb_carrier_bytes_total", "Bytes between this server and others, by their transport",
        {{"carrier", std::string(transport)}, {"direction", direction}});
  };
  return {.sent_bytes = counter("sent"), .received_bytes = counter("received")};
}

const TransportMetrics& SocketMetrics() {
  static const TransportMetrics kMetrics = MetricsOfTransport("socket");
  return kMetrics;
}

}  // namespace helios::rpc::internal
