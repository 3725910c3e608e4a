// What a member answers when another server calls.
#include <algorithm>
#include <utility>

#include "cluster/membership/data_copy.h"
#include "cluster/membership/group_node.h"
#include "cluster/membership/storage_frames.h"
#include "cluster/membership/timing.h"
#include "cluster/membership/wire.h"
#include "common/rpc/routes.h"
#include "common/sys/log.h"
#include "storage/node/data_directory.h"

namespace helios::cluster {
namespace {

constexpr int64_t kReadTimeoutUs = 10 * sys::kMicrosPerSecond;
// For so long after a copy was sent, the log is kept that its receiver needs to catch up.
constexpr int64_t kCatchUpUs = 600 * sys::kMicrosPerSecond;
constexpr int64_t kChangeTimeoutUs = 30 * sys::kMicrosPerSecond;

Error ConfigError() { return Error(ErrorCode::kConfigFileError); }

}  // namespace

void GroupNode::ServeChannel(rpc::Channel& channel) {
  const auto first = channel.Read(DeadlineAfter(kReadTimeoutUs));
  if (!first.ok()) return;
  if (first->kind == rpc::kRouteFrameKind && options_.other_services != nullptr)
    return options_.other_services->Serve(*first, channel);
  const auto kind = static_cast<FrameKind>(first->kind);
  if (kind == FrameKind::kMachineReport || kind == FrameKind::kClusterCommand) {
    if (!RedirectToLeader(channel)) host_.ServeGroup(*first, channel);
    return;
  }
  if (kind == FrameKind::kStorageGreeting) {
    const Result<StorageGreeting> greeting = DecodeStorageGreeting(first->body);
    if (greeting.ok() && greeting->wants_follower) return host_.ServeGroup(*first, channel);
  }
  if (kind == FrameKind::kClusterQuestion || kind == FrameKind::kStorageGreeting ||
      kind == FrameKind::kCoordinatorGreeting) {
    if (!RedirectToLeader(channel)) host_.ServeGroup(*first, channel);
    return;
  }
  std::shared_ptr<Bootstrap> bootstrap;
  {
    const sys::MutexLock lock(mutex_);
    bootstrap = bootstrap_;
  }
  // This server still reads its own data, or joins. The caller tries again.
  if (bootstrap == nullptr && membership().group.empty()) return;
  if (kind == FrameKind::kHandshake) {
    const auto handshake = DecodeHandshake(first->body);
    if (handshake.ok()) ServeMessages(*handshake, channel);
    return;
  }
  if (kind == FrameKind::kFetchCopy) {
    ServeCopy(*first, channel);
    return;
  }
  if (kind == FrameKind::kJoin || kind == FrameKind::kJoinAsWitness ||
      kind == FrameKind::kAddVoter) {
    ServeJoin(*first, channel);
    return;
  }
  if (kind != FrameKind::kBootstrapView && kind != FrameKind::kBootstrapped) return;
  if (bootstrap != nullptr) {
    bootstrap->Serve(*first, channel);
    return;
  }
  if (kind == FrameKind::kBootstrapped) {
    // The founder was interrupted in its first start, and tells everybody again.
    const auto told = Membership::Decode(first->body);
    if (told.ok() && told->group == membership().group) {
      Answer(channel, FrameKind::kDone, "");
    } else {
      Refuse(channel, ConfigError().Message("{} belongs to another group already", self_));
    }
    return;
  }
  // The group exists already. The caller decides what that means for it.
  const Membership membership = this->membership();
  BootstrapView view{.self = self_, .group = membership.group, .has_data = !is_witness()};
  for (const GroupMember& member : membership.members) {
    view.members.push_back(member.address);
    if (member.is_witness) view.witness = member.address;
  }
  std::ranges::sort(view.members);
  if (const auto open = replication(); open != nullptr) {
    view.log_end = open->member->status().last.index;
  }
  Answer(channel, FrameKind::kBootstrapView, Encode(view));
}

// Refuses a member of another group, and a second server with the identity of a member.
Status GroupNode::Admit(const Handshake& handshake) {
  if (auto newer = Membership::Decode(handshake.membership); newer.ok()) {
    (void)AdoptMembership(std::move(newer).value()).ok();
  }
  const Membership membership = this->membership();
  const GroupMember* const from = membership.Find(handshake.from);
  if (handshake.group != membership.group || handshake.to != membership.self || from == nullptr) {
    return ConfigError()
        .Message("{} belongs to another group than the server that calls it", self_)
        .Hint("Compare --group-members, and the file GROUP in both data directories.");
  }
  const sys::MutexLock lock(mutex_);
  PeerProcess& process = peer_processes_[handshake.from];
  if (process.instance != handshake.instance && process.heard_us + kPeerTimeoutUs > MonotonicUs()) {
    return ConfigError()
        .Message("another server says that it is {}", from->address)
        .Hint("Stop one of the two.");
  }
  if (process.instance != handshake.instance) process = {.instance = handshake.instance};
  process.heard_us = MonotonicUs();
  ++process.channel_count;
  return Status::Ok();
}

void GroupNode::ServeMessages(const Handshake& handshake, rpc::Channel& channel) {
  const Membership known = membership();
  const auto theirs = Membership::Decode(handshake.membership);
  if (theirs.ok() && theirs->group == known.group && theirs->version < known.version) {
    Answer(channel, FrameKind::kMembership, known.Encode());
    return;
  }
  if (const Status admitted = Admit(handshake); !admitted.ok()) {
    sys::Log(sys::LogLevel::kWarning, "another server was turned away",
             {{"reason", admitted.info().message}});
    Refuse(channel, admitted);
    return;
  }
  Answer(channel, FrameKind::kDone,
         std::string{kKnowsParts, kKnowsPacking, storage::kDataFormatVersion});
  ReceiveMessages(handshake, channel);
  // Once all connections of a process have ended, its successor need not wait for kPeerTimeoutUs.
  const sys::MutexLock lock(mutex_);
  PeerProcess& process = peer_processes_[handshake.from];
  if (process.instance == handshake.instance && --process.channel_count == 0) process = {};
}

void GroupNode::ReceiveMessages(const Handshake& handshake, rpc::Channel& channel) {
  while (true) {
    const auto frame = channel.Read(DeadlineAfter(kReadTimeoutUs));
    if (!frame.ok()) return;
    if (frame->kind == static_cast<uint8_t>(FrameKind::kMembership)) {
      auto membership = Membership::Decode(frame->body);
      // The sender knows less. It connects again, and the answer to its handshake tells it.
      if (!membership.ok() || membership->version < this->membership().version) return;
      const Status taken = AdoptMembership(std::move(membership).value());
      if (!taken.ok()) host_.Fail(taken);
      continue;
    }
    auto message = DecodeMessage(frame->body);
    if (!message.ok() || !IsMember(handshake.from)) return;
    message->from = handshake.from;
    message->to = handshake.to;
    std::shared_ptr<Replication> open;
    {
      const sys::MutexLock lock(mutex_);
      peer_processes_[handshake.from].heard_us = MonotonicUs();
      open = replication_;
    }
    if (open != nullptr) open->member->Receive(std::move(*message));
  }
}

void GroupNode::ServeCopy(const rpc::Frame& request, rpc::Channel& channel) {
  // One copy at a time, since all use the same directory for their files.
  const sys::MutexLock copying(copy_mutex_);
  // The receiver sends nothing more. So this is the end of the connection: either the receiver has
  // gone meanwhile, or this server is about to stop.
  if (channel.HasInput()) return;
  const std::shared_ptr<Replication> open = replication();
  if (open == nullptr || is_witness()) return;
  // The receiver gets from the log what comes after the copy.
  open->member->KeepLogFrom(std::max<uint64_t>(open->member->status().applied.index, 1));
  const Status sent = SendCopy(request.body, open->data->store(), options_.directory,
                               options_.encryption.get(), channel, options_.pace);
  {
    const sys::MutexLock lock(mutex_);
    log_is_kept_until_us_ = MonotonicUs() + kCatchUpUs;
  }
  sys::Log(sent.ok() ? sys::LogLevel::kInfo : sys::LogLevel::kWarning,
           sent.ok() ? "sent a copy of the data" : "could not send a copy of the data",
           {{"reason", sent.ok() ? "" : sent.info().message}});
}

// False: this server leads.
bool GroupNode::RedirectToLeader(rpc::Channel& channel) const {
  const std::shared_ptr<Replication> open = replication();
  const raft::MemberStatus status = open == nullptr ? raft::MemberStatus() : open->member->status();
  if (status.is_serving) return false;
  const Membership membership = this->membership();
  const GroupMember* const leader = membership.Find(status.leader);
  Answer(channel, FrameKind::kRedirect, leader == nullptr ? "" : leader->address);
  return true;
}

void GroupNode::ServeJoin(const rpc::Frame& question, rpc::Channel& channel) {
  const std::shared_ptr<Replication> open = replication();
  if (open == nullptr || RedirectToLeader(channel)) return;
  const auto answer = AnswerJoin(question, *open->member);
  answer.ok() ? Answer(channel, static_cast<FrameKind>(answer->kind), answer->body)
              : Refuse(channel, answer.status());
}

Result<rpc::Frame> GroupNode::AnswerJoin(const rpc::Frame& question, raft::Member& member) {
  if (question.kind != static_cast<uint8_t>(FrameKind::kAddVoter)) {
    return AddMember(question.body,
                     question.kind == static_cast<uint8_t>(FrameKind::kJoinAsWitness), member);
  }
  const size_t end = question.body.find('\n');
  const std::string joined = question.body.substr(0, end);
  const std::string replaced = end == std::string::npos ? "" : question.body.substr(end + 1);
  HELIOS_TRY(AddVoter(joined, replaced == joined ? "" : replaced, member));
  sys::Log(sys::LogLevel::kInfo, "the group has a new member",
           {{"member", joined}, {"replaces", replaced}});
  return rpc::Frame{static_cast<uint8_t>(FrameKind::kDone), ""};
}

Result<rpc::Frame> GroupNode::AddMember(const std::string& address, bool is_witness,
                                        raft::Member& member) {
  HELIOS_TRY(rpc::ParseAddress(rpc::WithoutRoute(address)));
  const sys::MutexLock changing(change_mutex_);
  const Membership now = membership();
  const GroupMember* const known = now.FindByAddress(address);
  bool has_voted = false;
  for (const raft::MemberStatus::Peer& peer : member.status().peers) {
    if (known == nullptr || peer.id != known->id || !peer.is_voter) continue;
    has_voted = true;
    if (peer.heard_us + kPeerTimeoutUs > MonotonicUs()) {
      return Error(ErrorCode::kObjectInUse).Message("{} takes part in the group already", address);
    }
  }
  // A new member that asks again keeps its id. A voter that comes without its data has forgotten
  // its votes. It gets a new id, because under the old one it could vote twice in a term.
  if (known == nullptr || has_voted || known->is_witness != is_witness) {
    HELIOS_TRY(AdoptMembership(now.Without(address).With(address, is_witness)));
  }
  Membership theirs = membership();
  theirs.self = theirs.FindByAddress(address)->id;
  return rpc::Frame{static_cast<uint8_t>(FrameKind::kAdmitted), theirs.Encode()};
}

Status GroupNode::AddVoter(const std::string& joined, const std::string& replaced,
                           raft::Member& member) {
  const Membership now = membership();
  const GroupMember* const added = now.FindByAddress(joined);
  const GroupMember* const removed = now.FindByAddress(replaced);
  if (added == nullptr) {
    // An earlier leader may have admitted it, whose membership has not arrived here yet.
    return Error(ErrorCode::kConnectionFailure).Message("{} has not joined the group", joined);
  }
  const std::vector<raft::MemberStatus::Peer> peers = member.status().peers;
  const bool votes = std::ranges::any_of(peers, [added](const raft::MemberStatus::Peer& peer) {
    return peer.id == added->id && peer.is_voter;
  });
  if (removed != nullptr && removed->id == now.self && votes) {
    // An earlier leader has begun to replace this member. The next leader completes that.
    (void)member.GiveLead(DeadlineAfter(kChangeTimeoutUs));
    return Error(ErrorCode::kConnectionFailure).Message("{} is leaving the group", replaced);
  }
  if (removed != nullptr && removed->id == now.self) {
    return ConfigError()
        .Message("{} cannot be replaced: it leads", replaced)
        .Hint("Stop it first: another member takes over.");
  }
  for (const GroupMember& other : now.members) {
    if (!added->is_witness || !other.is_witness || &other == added || &other == removed) continue;
    HELIOS_TRY(AdoptMembership(now.Without(joined)));
    return ConfigError()
        .Message("the group has the witness {} already", other.address)
        .Hint("--group-replace names the witness whose place the new one takes.");
  }
  std::vector<raft::MemberId> leaving;
  if (removed != nullptr) leaving.push_back(removed->id);
  for (const raft::MemberStatus::Peer& peer : peers) {
    if (now.Find(peer.id) == nullptr) leaving.push_back(peer.id);
  }
  // Added and removed in one step, so that the majority never grows meanwhile.
  const int64_t deadline_us = DeadlineAfter(kChangeTimeoutUs);
  HELIOS_TRY(member.ChangeMembers(added->id, /*as_voter=*/true, leaving.empty() ? 0 : leaving[0],
                                  deadline_us));
  for (size_t index = 1; index < leaving.size(); ++index) {
    HELIOS_TRY(member.ChangeMembers(0, /*as_voter=*/false, leaving[index], deadline_us));
  }
  return removed == nullptr ? Status::Ok() : AdoptMembership(now.Without(replaced));
}

}  // namespace helios::cluster
