#include "cluster/membership/transport.h"

#include <utility>

#include "cluster/membership/timing.h"
#include "cluster/membership/wire.h"
#include "common/sys/clock.h"

namespace helios::cluster {
namespace {

constexpr int64_t kHandshakeTimeoutUs = 2 * sys::kMicrosPerSecond;

}  // namespace

Transport::Transport(std::string instance, const sys::TlsContext* tls,
                     std::function<void(Membership membership)> on_newer_membership)
    : instance_(std::move(instance)),
      tls_(tls),
      on_newer_membership_(std::move(on_newer_membership)) {}

void Transport::Connect(const Membership& membership) {
  {
    const sys::MutexLock lock(membership_mutex_);
    membership_ = membership;
  }
  std::map<raft::MemberId, PeerLinks> links;
  std::map<raft::MemberId, PeerLinks> before;  // Destroyed after the lock is released.
  const sys::MutexLock lock(mutex_);
  for (const GroupMember& member : membership.members) {
    if (member.id == membership.self) continue;
    const auto known = links_.find(member.id);
    if (known != links_.end() && known->second.control->address() == member.address) {
      links.emplace(member.id, known->second);
    } else {
      links.emplace(member.id, PeerLinks{MakeLink(member), MakeLink(member)});
    }
  }
  before = std::exchange(links_, std::move(links));
}

std::shared_ptr<rpc::Link> Transport::MakeLink(const GroupMember& member) {
  return std::make_shared<rpc::Link>(
      rpc::Link::Options{.address = member.address,
                         .tls = tls_,
                         .greet = [this, to = member.id](rpc::Channel& channel) {
                           return SendHandshake(to, channel);
                         }});
}

Status Transport::SendHandshake(raft::MemberId to, rpc::Channel& channel) {
  Handshake handshake{.to = to, .instance = instance_};
  {
    const sys::MutexLock lock(membership_mutex_);
    handshake.group = membership_.group;
    handshake.from = membership_.self;
    handshake.membership = membership_.Encode();
  }
  HELIOS_TRY(const rpc::Frame answer, Ask(channel, FrameKind::kHandshake, Encode(handshake),
                                          DeadlineAfter(kHandshakeTimeoutUs)));
  if (answer.kind != static_cast<uint8_t>(FrameKind::kMembership)) {
    const sys::MutexLock lock(membership_mutex_);
    answers_[to] = answer.body;
    return Status::Ok();
  }
  HELIOS_TRY(Membership newer, Membership::Decode(answer.body));
  on_newer_membership_(std::move(newer));
  return Error(ErrorCode::kConnectionFailure).Message("the group's members have changed");
}

void Transport::Send(const raft::Message& message) {
  PeerLinks links;
  {
    const sys::MutexLock lock(mutex_);
    const auto found = links_.find(message.to);
    if (found == links_.end()) return;
    links = found->second;
  }
  rpc::Frame frame{.kind = static_cast<uint8_t>(FrameKind::kMessage), .body = Encode(message)};
  if (message.kind == raft::MessageKind::kAppend) {
    links.entries->Send(std::move(frame));
    return;
  }
  // Servers of version 0.1.0 refuse a new connection for a while if only one of the two has broken.
  // Until then, the other one carries everything.
  if (!links.control->is_connected() && links.entries->is_connected()) links.entries->Send(frame);
  links.control->Send(std::move(frame));
}

void Transport::Broadcast(const Membership& membership) {
  const sys::MutexLock lock(mutex_);
  for (const auto& [id, links] : links_) {
    links.control->Send(
        {.kind = static_cast<uint8_t>(FrameKind::kMembership), .body = membership.Encode()});
  }
}

bool Transport::HasMemberBelow(int format) const {
  const sys::MutexLock lock(membership_mutex_);
  for (const GroupMember& member : membership_.members) {
    const auto answer = answers_.find(member.id);
    if (member.is_witness || answer == answers_.end()) continue;
    if (answer->second.size() < 3 || answer->second[2] < format) return true;
  }
  return false;
}

bool Transport::AllKnow(size_t place, char mark) const {
  const sys::MutexLock lock(membership_mutex_);
  for (const GroupMember& member : membership_.members) {
    if (member.id == membership_.self || member.is_witness) continue;
    const auto answer = answers_.find(member.id);
    if (answer == answers_.end() || answer->second.size() <= place) return false;
    if (answer->second[place] != mark) return false;
  }
  return true;
}

bool Transport::IsConnected(raft::MemberId id) const {
  const sys::MutexLock lock(mutex_);
  const auto found = links_.find(id);
  return found != links_.end() && found->second.control->is_connected();
}

}  // namespace helios::cluster
