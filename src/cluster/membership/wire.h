#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/raft/log_store.h"
#include "cluster/raft/message.h"
#include "common/base/status.h"
#include "common/rpc/channel.h"

namespace helios::cluster {

// The frames between servers of a group (docs/formats/replication.md). The first frame of a
// connection says what the connection is for. The answer is kDone, kRefused with an error, or what
// the comment names.
enum class FrameKind : uint8_t {
  kDone = 1,
  kRefused = 2,
  kHandshake = 3,       // The sender is a member; its messages follow.
  kMessage = 4,         // Of the consensus.
  kBootstrapView = 5,   // How the sender sees the new group. The answer is the receiver's view.
  kBootstrapped = 6,    // From the founder: the receiver's membership in the new group.
  kFetchCopy = 7,       // Asks for the receiver's data. The answer is kFile and kFileBytes, often.
  kFile = 8,            // A file of the data begins: its name.
  kFileBytes = 9,       // The next bytes of that file.
  kJoin = 10,           // Asks for a place in the group: the sender's address. Answer: kAdmitted.
  kAdmitted = 11,       // The membership, in which the new member is `self`. It now fetches a copy.
  kRedirect = 12,       // The receiver should ask this address, which leads; empty: nobody leads.
  kAddVoter = 13,       // The new member has the data, and asks to vote in another one's place.
  kMembership = 14,     // The members have changed.
  kJoinAsWitness = 15,  // As kJoin, for a witness: it fetches no copy.

  // Between groups of a cluster (storage_frames.h).
  kClusterQuestion = 16,  // From a data group to group 0: may it take part? Answer: kClusterAnswer.
  kClusterAnswer = 17,    // Yes, and how to reach the other groups.
  kStorageGreeting = 18,  // Requests to storage follow, one at a time.
  kStoragePart = 19,      // The beginning of a request or an answer, which continues.
  kStorageRequest = 20,   // The end of a request, or all of it.
  kStorageAnswer = 21,    // The same of an answer. Others follow.
  kStorageLastAnswer = 22,
  kStorageHeartbeat = 23,  // The receiver still works on the request.

  // To the leader of group 0, one after the other (cluster/placement/messages.h).
  kMachineReport = 24,  // Answer: kOrders.
  kOrders = 25,
  kClusterCommand = 26,  // Answer: kOverview.
  kOverview = 27,

  kCoordinatorGreeting =
      45,  // From a compute node to the leader of group 0. cluster/sessions/frames.h has 46 to 50.
};

// The first byte of the answer to a handshake, from servers that understand long records in parts.
// Version 0.1.0 sends an empty answer.
inline constexpr char kKnowsParts = 1;
// The second byte, from servers that understand compressed records too.
inline constexpr char kKnowsPacking = 1;
// The third byte is the data format, from 5 on.

// Says which member calls, and which one it means to call.
struct Handshake {
  std::string group;
  raft::MemberId from = 0;
  raft::MemberId to = 0;
  std::string instance;    // Random, for each process. Tells two servers with one identity apart.
  std::string membership;  // The sender's, encoded.
};

// How a server sees a group that is being formed (bootstrap.h).
struct BootstrapView {
  std::vector<std::string> members;  // Sorted.
  std::string witness;
  std::string self;
  std::string group;     // Empty: the server belongs to no group yet.
  uint64_t log_end = 0;  // More than 0: the group has begun to write its log.
  bool has_data = false;
};

std::string Encode(const Handshake& handshake);
Result<Handshake> DecodeHandshake(std::string_view bytes);
std::string Encode(const BootstrapView& view);
Result<BootstrapView> DecodeView(std::string_view bytes);
std::string Encode(const raft::Message& message);
// Leaves `from` and `to` empty: the handshake has said them.
Result<raft::Message> DecodeMessage(std::string_view bytes);

// Sends a frame and waits for the answer. If that is kRefused, the error is F0000 when it is no use
// to ask again, and 08006 otherwise.
Result<rpc::Frame> Ask(rpc::Channel& channel, FrameKind kind, std::string_view body,
                       int64_t deadline_us);
void Refuse(rpc::Channel& channel, const Status& reason);
void Answer(rpc::Channel& channel, FrameKind kind, std::string_view body);

}  // namespace helios::cluster
