#include "common/sys/socket_wait.h"

#include <poll.h>

#include <algorithm>
#include <cerrno>

#include "common/base/check.h"
#include "common/sys/clock.h"

namespace helios::sys {

bool WaitForSocket(int fd, SocketInterest interest, int64_t deadline_us) {
  const int events = (interest.reads ? POLLIN : 0) | (interest.writes ? POLLOUT : 0);
  pollfd wait = {.fd = fd, .events = static_cast<short>(events), .revents = 0};
  while (true) {
    const int64_t left_us = std::max<int64_t>(0, deadline_us - SystemClock().MonotonicMicros());
    const timespec timeout = {.tv_sec = left_us / kMicrosPerSecond,
                              .tv_nsec = left_us % kMicrosPerSecond * 1000};
    const int count = ppoll(&wait, 1, &timeout, nullptr);
    if (count >= 0) return count > 0;
    HELIOS_CHECK(errno == EINTR || errno == ENOMEM);
  }
}

}  // namespace helios::sys
