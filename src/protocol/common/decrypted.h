#pragma once

#include <memory>
#include <string>

#include "common/sys/stream.h"

namespace helios::protocol {

// A client whose TLS began before anybody knew its protocol.
struct Decrypted {
  std::unique_ptr<sys::Stream> stream;  // Null: nothing has been taken from the socket.
  std::string first_bytes;              // That have been read from the stream.
};

}  // namespace helios::protocol
