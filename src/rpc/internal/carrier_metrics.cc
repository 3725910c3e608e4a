#include "rpc/internal/carrier_metrics.h"

#include <string>

namespace helios::rpc::internal {

CarrierMetrics MetricsOfCarrier(std::string_view carrier) {
  const auto counter = [&](const char* direction) -> sys::Counter& {
    return sys::Metrics().AddCounter("heliosdb_carrier_bytes_total",
                                     "Bytes between this server and others, by their carrier",
                                     {{"carrier", std::string(carrier)}, {"direction", direction}});
  };
  return {.sent_bytes = counter("sent"), .received_bytes = counter("received")};
}

const CarrierMetrics& SocketMetrics() {
  static const CarrierMetrics kMetrics = MetricsOfCarrier("socket");
  return kMetrics;
}

}  // namespace helios::rpc::internal
