// What this process takes of the machine. A value that the system does not tell is 0.
//
// Thread safety: all calls, from any thread.
#pragma once

#include <cstdint>
#include <string>

namespace helios::sys {

double ProcessorSeconds();
uint64_t ResidentMemoryBytes();
uint64_t VirtualMemoryBytes();
uint64_t OpenDescriptorCount();
uint64_t DescriptorCountMax();
uint64_t ProcessThreadCount();
// The size of the device of `path`.
uint64_t DiskBytes(const std::string& path);

}  // namespace helios::sys
