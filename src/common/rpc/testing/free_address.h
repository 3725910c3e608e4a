#pragma once

#include <string>

#include "common/sys/net.h"

namespace helios::rpc {

// On loopback, where nobody listens.
inline std::string FreeAddress() {
  auto sockets = sys::ListenTcp("127.0.0.1", 0);
  return "127.0.0.1:" + std::to_string(sockets.value().front().port());
}

}  // namespace helios::rpc
