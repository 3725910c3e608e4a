// The server's side of client certificates in TLS.
#pragma once

#include <openssl/ssl.h>

#include <memory>
#include <string>

#include "common/base/status.h"
#include "common/sys/encryption.h"

namespace helios::sys::internal {

// Handshakes then go on with any certificate, or none. `revocation_file` may be empty. F0000 for a
// file without a certificate, or without a list.
Status AskForClientCertificates(SSL_CTX* context, const std::string& authorities_file,
                                const std::string& revocation_file);
// After the handshake. Null: the peer has shown none.
std::shared_ptr<const ClientCertificate> ReadClientCertificate(const SSL* ssl);

}  // namespace helios::sys::internal
