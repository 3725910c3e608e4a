#include "common/sys/peer.h"

#include <fcntl.h>
#include <fmt/core.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>

#include "common/base/check.h"
#include "common/sys/clock.h"
#include "common/sys/crypto.h"

namespace helios::sys {

PeerWait AwaitBesidePeer(int fd, const Socket& socket, int64_t deadline_us) {
  std::array<pollfd, 2> fds = {{{socket.fd(), POLLRDHUP, 0}, {fd, POLLIN, 0}}};
  while (true) {
    const int64_t left_us = std::max<int64_t>(0, deadline_us - SystemClock().MonotonicMicros());
    const timespec timeout{.tv_sec = left_us / kMicrosPerSecond,
                           .tv_nsec = left_us % kMicrosPerSecond * 1000};
    const int count =
        ppoll(fds.data(), fds.size(), deadline_us == kNoDeadline ? nullptr : &timeout, nullptr);
    if (count == 0) return PeerWait::kTimeout;
    if (count > 0) return fds[0].revents != 0 ? PeerWait::kEnded : PeerWait::kReadable;
    HELIOS_CHECK(errno == EINTR || errno == ENOMEM);
  }
}

std::optional<uint32_t> CountReceivedPackets(int fd) {
  // The kernel's tcp_info up to tcpi_segs_in. The C library's ends before that field, and the two
  // headers cannot be included together.
  std::array<uint32_t, 36> info = {};
  socklen_t length = sizeof(info);
  // The handshake has brought some, so 0 comes from a system that does not count.
  if (getsockopt(fd, IPPROTO_TCP, TCP_INFO, info.data(), &length) != 0 || info.back() == 0) {
    return std::nullopt;
  }
  return info.back();
}

std::string NeighbourhoodName() {
  const FileDescriptor file(open("/proc/sys/kernel/random/boot_id", O_RDONLY | O_CLOEXEC));
  std::array<char, 64> boot = {};
  if (!file.valid() || read(file.get(), boot.data(), boot.size() - 1) <= 0) return "";
  struct stat processes = {};
  struct stat memory = {};
  if (stat("/proc/self/ns/pid", &processes) != 0 || stat("/dev/shm", &memory) != 0) return "";
  return Sha256(fmt::format("{} {} {} {} {}", boot.data(), processes.st_ino, memory.st_dev,
                            memory.st_ino, geteuid()));
}

}  // namespace helios::sys
