#pragma once

#include <string>

#include "cluster/membership/cluster_link.h"
#include "cluster/membership/group_node.h"

namespace helios::cluster {

struct SwitchoverOrder {
  std::string successor;  // A machine's address; empty: any member.
  // The server stops, so the lead goes even where open transactions cannot follow.
  bool is_final = false;
};

// Gives the lead of a group away, with all that other servers hold here
// (docs/adr/0100-switchover.md). If that fails, the server leads on. An error says that it can do
// neither, and has to be closed.
Status SwitchOver(GroupNode& member, ClusterLink& link, const SwitchoverOrder& order);

}  // namespace helios::cluster
