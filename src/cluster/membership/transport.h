#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "cluster/membership/membership.h"
#include "cluster/membership/wire.h"
#include "cluster/raft/message.h"
#include "common/rpc/link.h"
#include "common/sys/mutex.h"
#include "common/sys/tls.h"

namespace helios::cluster {

// Sends messages of the consensus to the other members of the group.
//
// There are two connections to each member. Entries of the log keep their order on one of them. All
// else goes over the other one, so that a long entry never delays a heartbeat.
//
// Thread safety: all calls, from any thread.
class Transport {
 public:
  // `instance` names this process. `tls` outlives the transport. `on_newer_membership` gets the
  // membership of another member that has a higher version; it must not call the transport.
  Transport(std::string instance, const sys::TlsContext* tls,
            std::function<void(Membership membership)> on_newer_membership);

  // Opens connections to the members that are new, and closes those to members that have left.
  void Connect(const Membership& membership);
  // Returns at once. The message may be lost.
  void Send(const raft::Message& message);
  // Sends the membership to all members that are connected now.
  void Broadcast(const Membership& membership);
  bool IsConnected(raft::MemberId id) const;
  // Whether all other members with data understand long records in parts.
  bool AllKnowParts() const { return AllKnow(0, kKnowsParts); }
  // The same for compressed records.
  bool AllKnowPacking() const { return AllKnow(1, kKnowsPacking); }
  // Whether a member with data has last answered with an older data format.
  bool HasMemberBelow(int format) const;

 private:
  struct PeerLinks {
    // Shared with Send, which may still use a link after its member has left.
    std::shared_ptr<rpc::Link> entries;
    std::shared_ptr<rpc::Link> control;
  };
  std::shared_ptr<rpc::Link> MakeLink(const GroupMember& member);
  bool AllKnow(size_t place, char mark) const;
  Status SendHandshake(raft::MemberId to, rpc::Channel& channel);

  const std::string instance_;
  const sys::TlsContext* const tls_;
  const std::function<void(Membership membership)> on_newer_membership_;
  mutable sys::Mutex membership_mutex_;
  Membership membership_ HELIOS_GUARDED_BY(membership_mutex_);  // As of Connect.
  // What each member has answered to the last handshake, which says what it understands.
  std::map<raft::MemberId, std::string> answers_ HELIOS_GUARDED_BY(membership_mutex_);
  mutable sys::Mutex mutex_;
  std::map<raft::MemberId, PeerLinks> links_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::cluster
