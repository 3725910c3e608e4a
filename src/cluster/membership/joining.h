#pragma once

#include <atomic>
#include <memory>
#include <string>

#include "cluster/membership/data_copy.h"
#include "cluster/membership/membership.h"
#include "common/base/status.h"
#include "common/sys/tls.h"
#include "storage/kv/open.h"

namespace helios::cluster {

// How a server gets into a group that exists already. It becomes a member first and copies the
// data. It votes only after that, since until then it could not replace anybody.
struct JoinRequest {
  std::string group_members;  // Addresses with commas between them. Any member knows the leader.
  std::string self;           // This server's address, for the other members.
  std::string directory;      // Holds no data yet.
  bool is_witness = false;    // Then it copies no data.
  const sys::TlsContext* tls = nullptr;
  std::shared_ptr<kv::Encryption> encryption;  // Of this server's files. Null: they are plain.
  CopyPacer pace;
};

// Makes this server a member and copies the data. Tries again until `stop` turns true. F0000: the
// group refuses this server.
Result<Membership> JoinGroup(const JoinRequest& request, const std::atomic<bool>& stop);
// Makes the new member a voter, in place of the member at the address `replaced` (empty: of
// nobody). Requires: this server runs as a member.
Status BecomeVoter(const Membership& membership, const std::string& replaced,
                   const sys::TlsContext* tls, const std::atomic<bool>& stop);

// For a member that begins empty beside a founder with data: schedules a copy from any member that
// has them. Two empty members would otherwise elect each other, and cut the founder's data off.
// Nothing if the member's log has begun, or if empty members are no majority.
Status CopyFoundersData(const Membership& membership, const JoinRequest& request,
                        const std::atomic<bool>& stop);

}  // namespace helios::cluster
