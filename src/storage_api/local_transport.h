#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "common/base/memory.h"
#include "storage_api/storage_host.h"
#include "storage_api/storage_service.h"
#include "storage_api/transport.h"

namespace helios::hidb {

// Carries messages within one process. The thread that sends a request serves it too, and finds all
// answers written when it asks for the first.
//
// Thread safety: all calls, from any thread.
class LocalTransport final : public Transport {
 public:
  explicit LocalTransport(std::unique_ptr<StoragePeer> peer) : peer_(std::move(peer)) {}

  Result<std::unique_ptr<Exchange>> Send(std::string request) override;

 private:
  const std::unique_ptr<StoragePeer> peer_;
};

// For RemoteStorage::Options::run_beside: nothing is worth a thread of its own where calls are
// served at once.
inline bool RunNothingBeside(const std::function<void()>& /*task*/) { return false; }

// Storage as compute sees it over a network: every call goes through bytes, both ways. Tests run
// the server with it, to prove that messages hold all that storage needs. The forms of vectors in
// which rows arrive change from chunk to chunk: all operators must take them.
//
// Lifetime: `storage` and `memory` outlive the result. `memory` counts what calls take meanwhile.
// `group`: that of the storage. A data group serves reads at snapshots that it has not given.
Result<std::unique_ptr<StorageService>> StorageThroughBytes(StorageService& storage,
                                                            MemoryTracker* memory,
                                                            uint32_t group = 0);

}  // namespace helios::hidb
