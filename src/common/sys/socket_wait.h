// Waiting for a socket that a library owns.
#pragma once

#include <cstdint>

namespace helios::sys {

struct SocketInterest {
  bool reads = true;
  bool writes = false;
};

// Waits until the socket is ready for one of the two or has failed, or until the deadline of the
// machine's monotonic clock. False: the deadline came first.
bool WaitForSocket(int fd, SocketInterest interest, int64_t deadline_us);

}  // namespace helios::sys
