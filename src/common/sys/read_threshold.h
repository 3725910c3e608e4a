#pragma once

#include <cstddef>

#include "common/sys/net.h"

namespace helios::sys {

// From now on a TCP socket counts as readable only when so many bytes wait in it, or its peer has
// left. Whoever peeks needs this to wait for more than it has seen. A new socket has 1.
// False: the system refuses.
bool SetReadThreshold(const Socket& socket, size_t byte_count);

}  // namespace helios::sys
