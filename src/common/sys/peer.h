// The process at the other end of a socket, for data that reach it another way.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "common/sys/net.h"

namespace helios::sys {

// The other end. Without a host once the connection is gone.
PeerAddress RemoteAddress(const Socket& socket);

enum class PeerWait : uint8_t { kReadable, kEnded, kTimeout };
// Waits until `fd` (-1: none) can be read, or until either side has ended the connection of
// `socket`. Unread bytes in the socket change nothing.
PeerWait AwaitBesidePeer(int fd, const Socket& socket, int64_t deadline_us);

// How many packets have come on the TCP connection `fd`, also probes and acknowledgements. The
// number wraps. Nothing if the system does not tell.
std::optional<uint32_t> CountReceivedPackets(int fd);

// Equal in processes that can share memory: they have the same kernel, numbers of processes, user
// and /dev/shm. Empty if the system does not tell.
std::string NeighbourhoodName();

}  // namespace helios::sys
