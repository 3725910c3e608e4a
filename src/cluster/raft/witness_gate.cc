#include "cluster/raft/witness_gate.h"

#include <algorithm>
#include <iterator>

namespace helios::raft {

bool WitnessGate::Admit(const Message& message) {
  if (message.kind != MessageKind::kAppend) return true;
  if (message.last_entry <= copied_) {
    sent_ = std::max(sent_, message.last_entry);
    return true;
  }
  held_.push_back(message);
  return false;
}

std::vector<Message> WitnessGate::TakeReleased() {
  std::vector<Message> released;
  const auto kept = std::stable_partition(held_.begin(), held_.end(), [&](const Message& message) {
    return message.last_entry > copied_;
  });
  std::move(kept, held_.end(), std::back_inserter(released));
  held_.erase(kept, held_.end());
  for (const Message& message : released) sent_ = std::max(sent_, message.last_entry);
  return released;
}

}  // namespace helios::raft
