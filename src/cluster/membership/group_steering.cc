// A member on a machine: what it reports, and how its leader changes the members when the
// coordinator wants others. Each step follows from the group's state alone, so the next leader can
// take the next one.
#include <algorithm>
#include <utility>
#include <vector>

#include "cluster/membership/group_node.h"
#include "cluster/membership/timing.h"
#include "common/sys/log.h"

namespace helios::cluster {
namespace {

using Peer = raft::MemberStatus::Peer;

constexpr int64_t kChangeTimeoutUs = 3 * sys::kMicrosPerSecond;
constexpr int64_t kHandOverTimeoutUs = sys::kMicrosPerSecond;

const Peer* FindPeer(const raft::MemberStatus& status, raft::MemberId id) {
  const auto found = std::ranges::find(status.peers, id, &Peer::id);
  return found == status.peers.end() ? nullptr : &*found;
}

bool Answers(const Peer& peer) {
  return peer.matched > 0 && peer.heard_us + kPeerTimeoutUs > MonotonicUs();
}

// Whether it has the log up to `end`. A copy has to show these rows, too, when it leads.
bool IsCurrent(const Peer& peer, uint64_t end) {
  return Answers(peer) && peer.matched >= end && (peer.is_witness || peer.applied >= end);
}

}  // namespace

std::string GroupNode::AddressOn(const std::string& machine) const {
  return machine + "/" + options_.route;
}

void GroupNode::Report(placement::CopyReport* report) {
  const Membership now = membership();
  report->version = now.version;
  const std::shared_ptr<Replication> open = replication();
  if (open == nullptr) return;
  const kv::Metrics stored = open->data->store().GetMetrics();
  if (!is_witness()) report->bytes = stored.table_file_bytes + stored.memtable_bytes;
  const raft::MemberStatus status = open->member->status();
  const uint64_t end = std::exchange(reported_end_, status.applied.index);
  report->applied_index = status.applied.index;
  if (!status.is_serving) return;
  report->term = status.term;
  for (const GroupMember& member : now.members) {
    const Peer* const peer = FindPeer(status, member.id);
    const bool is_self = member.id == now.self;
    report->members.push_back(
        {.member = {std::string(rpc::WithoutRoute(member.address)), member.is_witness},
         .votes = is_self || (peer != nullptr && peer->is_voter),
         .is_current = is_self || (peer != nullptr && IsCurrent(*peer, end))});
  }
  report->has_strays = std::ranges::any_of(
      status.peers, [&now](const Peer& peer) { return now.Find(peer.id) == nullptr; });
}

GroupNode::Proposals GroupNode::proposals() const {
  const std::shared_ptr<Replication> open = replication();
  if (open == nullptr) return {};
  const raft::MemberStatus status = open->member->status();
  return {status.proposal_count, status.proposal_us};
}

Result<bool> GroupNode::Steer(const std::string& add, const std::string& remove) {
  const std::shared_ptr<Replication> open = replication();
  if (open == nullptr) return false;
  raft::Member& member = *open->member;
  const raft::MemberStatus status = member.status();
  const uint64_t end = std::exchange(steered_end_, status.applied.index);
  if (!status.is_serving || (add.empty() && remove.empty())) return false;
  const Membership now = membership();
  const GroupMember* const added = now.FindByAddress(AddressOn(add));
  const GroupMember* const removed = add == remove ? nullptr : now.FindByAddress(AddressOn(remove));
  if (!add.empty() && added == nullptr) return false;  // It has not joined yet.
  const auto change = [&member](raft::MemberId id, bool as_voter, raft::MemberId leaving) {
    return member.ChangeMembers(id, as_voter, leaving, DeadlineAfter(kChangeTimeoutUs));
  };
  raft::MemberId promoted = 0;
  if (added != nullptr && added->id != now.self) {
    const Peer* const peer = FindPeer(status, added->id);
    // First without a vote, so that no commit waits while it catches up.
    if (peer == nullptr) HELIOS_TRY(change(added->id, /*as_voter=*/false, 0));
    if (peer == nullptr || (!peer->is_voter && !IsCurrent(*peer, end))) return false;
    if (!peer->is_voter) promoted = added->id;
  }
  if (removed != nullptr && removed->id == now.self) {
    if (promoted != 0) HELIOS_TRY(change(promoted, /*as_voter=*/true, 0));
    return true;
  }
  std::vector<raft::MemberId> leaving;
  for (const Peer& peer : status.peers) {
    // A stray has lost its data and joined anew, if this list is as new as `added`.
    const bool is_stray = now.Find(peer.id) == nullptr && added != nullptr && peer.id < added->id;
    if (is_stray || (removed != nullptr && peer.id == removed->id)) leaving.push_back(peer.id);
  }
  if (promoted != 0 && leaving.empty()) leaving.push_back(0);
  // Added and removed in one step, so that the majority never grows meanwhile.
  for (const raft::MemberId id : leaving) {
    const raft::MemberId voter = std::exchange(promoted, 0);
    HELIOS_TRY(change(voter, /*as_voter=*/voter != 0, id));
  }
  if (removed == nullptr) return false;
  const sys::MutexLock changing(change_mutex_);
  HELIOS_TRY(AdoptMembership(membership().Without(removed->address)));
  sys::Log(sys::LogLevel::kInfo, "a member has left the group", {{"member", removed->address}});
  return false;
}

bool GroupNode::HasSuccessor() const {
  const std::shared_ptr<Replication> open = replication();
  if (open == nullptr) return false;
  const raft::MemberStatus status = open->member->status();
  return status.is_serving && std::ranges::any_of(status.peers, [](const Peer& peer) {
           return peer.is_voter && !peer.is_witness && Answers(peer);
         });
}

bool GroupNode::HandOver(const std::string& successor) {
  const std::shared_ptr<Replication> open = replication();
  if (open == nullptr) return true;
  const Membership now = membership();
  const GroupMember* const preferred = now.FindByAddress(AddressOn(successor));
  return open->member->GiveLead(DeadlineAfter(kHandOverTimeoutUs),
                                preferred == nullptr ? 0 : preferred->id);
}

}  // namespace helios::cluster
