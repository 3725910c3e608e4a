#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/membership/wire.h"
#include "common/base/status.h"
#include "common/rpc/channel.h"

namespace helios::cluster {

// Frames between the groups of a cluster (docs/formats/replication.md).

// What a server says of its group if it has none: it only runs SQL, for example.
inline constexpr uint32_t kNoGroup = UINT32_MAX;

// Whether what the sender holds at storage is a lease: it ends kLeaseUs after its last request.
enum class Lease : uint8_t {
  kNone,
  kBegins,
  kGoesOn,  // The connection is refused if the lease has ended, or was another leader's.
};

inline constexpr int64_t kLeaseUs = 3'000'000;
// From this version of the protocol to storage on, group 0 gives leases, and data groups commit
// nothing of a server that has lost its lease.
inline constexpr uint32_t kComputeNodesVersion = 3;

// Begins a connection for requests to the storage of a group.
struct StorageGreeting {
  std::string cluster;
  uint32_t group = 0;
  std::string sender;  // Random. All connections of one sender share what it holds at storage.
  Lease lease = Lease::kNone;
  bool wants_follower = false;  // For scans alone.
};

// A data group introduces itself to group 0.
struct ClusterQuestion {
  std::string cluster;  // That it belongs to; empty: to none yet.
  uint32_t group = 0;
  std::string data;                  // The random name of its data.
  std::vector<std::string> members;  // The addresses of its servers.
  std::string lost;  // The name of data that the group had, and that nobody has any more.
};

// The addresses of the servers of each group, by its number.
using GroupAddresses = std::map<uint32_t, std::vector<std::string>>;

struct ClusterAnswer {
  std::string cluster;
  GroupAddresses groups;
};

std::string Encode(const StorageGreeting& greeting);
Result<StorageGreeting> DecodeStorageGreeting(std::string_view bytes);
std::string Encode(const ClusterQuestion& question);
Result<ClusterQuestion> DecodeClusterQuestion(std::string_view bytes);
std::string Encode(const ClusterAnswer& answer);
Result<ClusterAnswer> DecodeClusterAnswer(std::string_view bytes);

// Writes a message of any length. Its last frame has this kind.
Status WriteMessage(rpc::Channel& channel, FrameKind kind, std::string_view message,
                    int64_t deadline_us);
// Reads a message with all its parts. `deadline_us` is for the first frame.
Result<rpc::Frame> ReadMessage(rpc::Channel& channel, int64_t deadline_us);

}  // namespace helios::cluster
