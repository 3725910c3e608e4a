#pragma once

#include <cstdint>
#include <memory>
#include <string_view>

#include "common/base/status.h"

namespace helios::rpc {
namespace internal {
class FabricState;
}  // namespace internal

// Providers of libfabric, as bits. Of several that two servers have, they take the lowest.
enum class Provider : uint8_t { kShm = 1, kVerbs = 2, kTcp = 4 };
using ProviderSet = uint8_t;

// "shm", "verbs", "tcp".
std::string_view ProviderName(Provider provider);
// "auto", "off", or names of providers with commas between them. F0000 for anything else.
Result<ProviderSet> ParseProviders(std::string_view text);

// While it lives, new channels of this process offer to carry large frames over libfabric
// (docs/operate/rdma.md). It loads the library in the background, once a channel has use for it.
//
// Thread safety: none. Lifetime: one at a time in a process. Channels may outlive it.
class Fabric {
 public:
  struct Options {
    ProviderSet providers = 0;
    // A connection gets a bulk channel once it has sent so many bytes in large frames. A bulk
    // channel saves on as many about what it costs to open.
    uint64_t warm_up_bytes = uint64_t{32} << 20;
    // A bulk channel that has carried nothing for so long is closed.
    int64_t idle_us = 10'000'000;
    // Of bulk channels that hold a buffer. Further connections use their sockets.
    int bulk_channel_count_max = 64;
  };

  // With verbs, requires that no other thread reads the environment.
  explicit Fabric(const Options& options);
  ~Fabric();
  Fabric(const Fabric&) = delete;
  Fabric& operator=(const Fabric&) = delete;

  // Loads the library now, and waits for that. 58P01 when it is not installed.
  Status Load();

 private:
  const std::shared_ptr<internal::FabricState> state_;  // Shared with channels.
};

}  // namespace helios::rpc
