#pragma once

#include <string_view>

#include "sys/metrics.h"

namespace helios::rpc::internal {

// What a carrier has moved between this process and other servers.
struct CarrierMetrics {
  sys::Counter& sent_bytes;
  sys::Counter& received_bytes;
};

// `carrier` is "socket", or the name of a provider.
CarrierMetrics MetricsOfCarrier(std::string_view carrier);
const CarrierMetrics& SocketMetrics();

}  // namespace helios::rpc::internal
