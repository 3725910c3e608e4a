#pragma once

#include <string_view>

#include "common/sys/metrics.h"

namespace helios::rpc::internal {

// What a transport has moved between this process and other servers.
struct TransportMetrics {
  sys::Counter& sent_bytes;
  sys::Counter& received_bytes;
};

// `transport` is "socket", or the name of a provider.
TransportMetrics MetricsOfTransport(std::string_view transport);
const TransportMetrics& SocketMetrics();

}  // namespace helios::rpc::internal
