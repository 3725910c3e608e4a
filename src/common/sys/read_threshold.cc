#include "common/sys/read_threshold.h"

#include <sys/socket.h>

namespace helios::sys {

bool SetReadThreshold(const Socket& socket, size_t byte_count) {
  const int threshold = static_cast<int>(byte_count);
  return setsockopt(socket.fd(), SOL_SOCKET, SO_RCVLOWAT, &threshold, sizeof(threshold)) == 0;
}

}  // namespace helios::sys
