#pragma once

#include <cstdint>
#include <memory>

#include "common/sys/stream.h"
#include "common/sys/tls.h"

namespace helios::protocol {

// For protocols whose clients begin TLS with their first byte, or never. Null: the client has left,
// the handshake has failed, or the client wants TLS and `tls` is null.
std::unique_ptr<sys::Stream> OpenStream(int fd, const sys::TlsContext* tls, int64_t deadline_us);

}  // namespace helios::protocol
