#pragma once

#include <cstdint>
#include <functional>
#include <string>

namespace helios::raft {

// A member's number in its group: never given twice, so that one that has left stays unknown.
using MemberId = uint64_t;

enum class Role : uint8_t { kFollower, kCandidate, kLeader };

// What members need to know of a message without reading it.
enum class MessageKind : uint8_t {
  kOther,
  kAppend,    // Entries of the log.
  kSnapshot,  // The log begins behind the receiver's end.
  kNote,      // Not the consensus's: what the leader's state machine tells the others'.
};

struct Message {
  MemberId from = 0;
  MemberId to = 0;
  MessageKind kind = MessageKind::kOther;
  uint64_t last_entry = 0;  // Of kAppend and kSnapshot; of kNote: what it is about.
  std::string bytes;
};

// Takes a message on its way. It returns at once, and the message may be lost, come twice or come
// after later ones.
using SendMessage = std::function<void(Message message)>;

}  // namespace helios::raft
