// TLS for protocols that have rules of their own for the handshake.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "common/base/status.h"
#include "common/sys/stream.h"
#include "common/sys/tls.h"

namespace helios::sys {

struct AcceptOptions {
  // Takes the place of the context's names. Requires: the context has some.
  std::string alpn_protocol;
  // Carries the records of the handshake, inside messages of the protocol; null: the socket does.
  // Its WriteSome takes everything. The version is then 1.2, because only there the server has the
  // last word, so that both sides know where the carrier's part ends.
  Stream* carrier = nullptr;
};

// As TlsContext::Accept. The stream that it gives uses the socket alone.
Result<std::unique_ptr<Stream>> AcceptTls(const TlsContext& context, int fd,
                                          const AcceptOptions& options, int64_t deadline_us);

}  // namespace helios::sys
