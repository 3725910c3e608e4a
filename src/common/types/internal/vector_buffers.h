#pragma once

#include <cstddef>
#include <memory>

namespace helios {

// Uninitialised memory for the values of a vector. A thread uses the buffers again that it has
// freed last, because they are still in its cache. It keeps at most 500 KB of them.
std::shared_ptr<char[]> NewVectorBuffer(size_t byte_count);

}  // namespace helios
