#pragma once

#include <cstdint>
#include <vector>

#include "cluster/raft/message.h"

namespace helios::raft {

// Holds entries back from witnesses until another copy of the data has them. A witness that is
// ahead of that copy would refuse to let it lead, and when the leader dies nobody could.
//
// Thread safety: none.
class WitnessGate {
 public:
  // `copied`: up to where another copy has the log; UINT64_MAX while there is none to wait for.
  void SetCopied(uint64_t copied) { copied_ = copied; }
  // Whether the message may go now; else it is kept for TakeReleased.
  bool Admit(const Message& message);
  std::vector<Message> TakeReleased();
  // Up to where witnesses may have the log. A copy that lacks some of that cannot lead.
  uint64_t sent() const { return sent_; }
  // Begins a term: what it held means nothing any more, and witnesses may have the log up to
  // `sent`.
  void Begin(uint64_t sent) {
    held_.clear();
    sent_ = sent;
  }

 private:
  std::vector<Message> held_;
  uint64_t copied_ = 0;
  uint64_t sent_ = 0;
};

}  // namespace helios::raft
