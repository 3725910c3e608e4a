#pragma once

#include <memory>

#include "common/base/status.h"
#include "common/sys/tls.h"
#include "server/config.h"

namespace helios::server {

// What ALPN may agree on at the ports of databases' protocols, and at that of HTTP. Clients that
// know both versions get HTTP/1.1, whose requests do not wait for each other.
inline const std::vector<std::string> kDatabaseAlpn = {"postgresql"};
inline const std::vector<std::string> kHttpAlpn = {"http/1.1", "h2"};

// A TLS context: from the configured files, or from a self-signed pair
// in the data directory, made where it is missing. Null when TLS is off.
Result<std::unique_ptr<sys::TlsContext>> OpenTls(const ServerConfig& config,
                                                 std::vector<std::string> alpn_protocols);

}  // namespace helios::server
