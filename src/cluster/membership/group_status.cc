// What a member tells operators: system views, health checks and metrics.
#include <fmt/format.h>

#include <algorithm>

#include "cluster/membership/group_node.h"
#include "cluster/membership/timing.h"
#include "common/sys/metrics.h"

namespace helios::cluster {

hidb::ReplicationState GroupNode::Describe() const {
  hidb::ReplicationState state{.is_replicated = true};
  const std::shared_ptr<Replication> open = replication();
  const Membership membership = this->membership();
  if (open == nullptr) return state;
  const raft::MemberStatus status = open->member->status();
  state.written = status.last.index;
  state.applied = status.applied.index;
  state.term = status.term;
  state.is_degraded = status.is_degraded;
  if (const GroupMember* leader = membership.Find(status.leader); leader != nullptr) {
    state.leader = leader->address;
  }
  if (status.role != raft::Role::kLeader) return state;
  const int64_t unix_offset_us = sys::SystemClock().UnixMicros() - MonotonicUs();
  for (const raft::MemberStatus::Peer& peer : status.peers) {
    const GroupMember* const member = membership.Find(peer.id);
    if (member == nullptr) continue;
    state.members.push_back(
        {.address = member->address,
         .is_witness = peer.is_witness,
         .is_connected = peer.heard_us != 0 && peer.heard_us + kPeerTimeoutUs > MonotonicUs(),
         .is_streaming = peer.matched + 1000 >= status.last.index,
         .sent = status.last.index,
         .durable = peer.matched,
         .applied = peer.applied,
         .heard_us = peer.heard_us == 0 ? 0 : peer.heard_us + unix_offset_us});
  }
  return state;
}

std::string GroupNode::HealthFields() const {
  const std::shared_ptr<Replication> open = replication();
  if (open == nullptr) return ",\"role\":\"copying\"";
  const raft::MemberStatus status = open->member->status();
  const Membership membership = this->membership();
  const GroupMember* const leader = membership.Find(status.leader);
  const bool leads = status.is_serving && !has_follower_engine_;
  return fmt::format(",\"role\":\"{}\",\"leader\":\"{}\",\"degraded\":{}",
                     is_witness() ? "witness"
                     : leads      ? "leader"
                                  : "follower",
                     leader == nullptr ? "" : leader->address, status.is_degraded);
}

std::string GroupNode::WriteObstacle() const {
  const std::shared_ptr<Replication> open = replication();
  if (open != nullptr && open->member->status().is_serving && !has_follower_engine_) return "";
  return "another member leads the group, or none does";
}

void GroupNode::AddMetrics() {
  sys::MetricLabels labels;
  if (!options_.route.empty()) labels.emplace_back("group", options_.route);
  const auto add = [this, &labels](const char* name, const char* help, auto value) {
    const auto read = [this, value]() -> double {
      const std::shared_ptr<Replication> open = replication();
      return open == nullptr ? 0 : static_cast<double>(value(open->member->status()));
    };
    sys::Metrics().AddCallback(name, help, this, read, labels);
  };
  using Status = const raft::MemberStatus&;
  add("heliosdb_group_leads", "1 while this server leads its group",
      [](Status status) { return status.is_serving ? 1 : 0; });
  add("heliosdb_group_has_leader", "1 while this server knows of a leader",
      [](Status status) { return status.leader != 0 ? 1 : 0; });
  add("heliosdb_group_degraded", "1 while commits go on without a second copy of the data",
      [](Status status) { return status.is_degraded && !status.peers.empty() ? 1 : 0; });
  add("heliosdb_group_term", "Rises with each election", [](Status status) { return status.term; });
  add("heliosdb_group_written_position", "Newest record of the shared log here",
      [](Status status) { return status.last.index; });
  add("heliosdb_group_applied_position", "Newest record that is applied here",
      [](Status status) { return status.applied.index; });
  add("heliosdb_group_copy_lag_records", "Records that the best other copy lacks, on the leader",
      [](Status status) -> uint64_t {
        uint64_t copied = 0;
        for (const raft::MemberStatus::Peer& peer : status.peers) {
          if (!peer.is_witness) copied = std::max(copied, peer.matched);
        }
        const bool has_copies = status.role == raft::Role::kLeader && !status.peers.empty();
        return has_copies ? status.last.index - copied : 0;
      });
}

}  // namespace helios::cluster
