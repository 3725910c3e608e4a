#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/raft/message.h"
#include "common/base/status.h"

namespace helios::cluster {

// A server of the group.
struct GroupMember {
  raft::MemberId id = 0;
  std::string address;  // "host:port", for other servers.
  bool is_witness = false;
  bool operator==(const GroupMember&) const = default;
};

// The group that a server belongs to, and its members. The file GROUP in the data directory holds
// it, so that no server opens the data of another group.
//
// The consensus has a list of voters of its own (raft::Member). This one adds what the consensus
// does not know: addresses, and servers that still copy the data.
struct Membership {
  std::string group;  // A random name; empty: the server belongs to no group yet.
  raft::MemberId self = 0;
  std::vector<GroupMember> members;  // By id.
  raft::MemberId last_id = 0;        // The highest id that any member has had.
  uint64_t version = 1;              // Rises with each change; members adopt the highest.
  // Whether a founding member brought data along. The shared log then begins behind them.
  bool began_with_data = false;

  // Null: there is no such member.
  const GroupMember* Find(raft::MemberId id) const;
  const GroupMember* FindByAddress(std::string_view address) const;
  const GroupMember& own() const { return *Find(self); }
  std::vector<raft::MemberId> Ids(bool only_witnesses) const;

  // The next version, with a member added or removed. An added member gets a new id, even if its
  // address had one before.
  Membership With(std::string_view address, bool is_witness) const;
  Membership Without(std::string_view address) const;

  std::string Encode() const;
  // XX001 for anything that Encode did not write.
  static Result<Membership> Decode(std::string_view text);
  // Reads the file GROUP. False: there is none, because the data belong to no group.
  static Result<bool> Load(const std::string& directory, Membership* membership);
  Status Store(const std::string& directory) const;
};

}  // namespace helios::cluster
