#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "cluster/membership/cluster_link.h"
#include "cluster/membership/first_group_lease.h"
#include "cluster/router/router.h"
#include "cluster/router/space_map.h"
#include "storage_api/data_groups.h"

namespace helios::server {

// This server's storage and that of the data groups as one, for the engine.
//
// Thread safety: that of its parts; Open and Close one at a time. Lifetime: shorter than the link.
class ClusterStorage {
 public:
  ClusterStorage(cluster::ClusterLink& link, std::vector<hidb::DataGroup> groups)
      : link_(link), spaces_(std::move(groups)) {}
  ~ClusterStorage() { Close(); }

  // `first` is this server's own storage, for which the link was asked to Identify.
  Status Open(hidb::StorageService& first) {
    router::RouterOptions options;
    if (!first.is_follower()) {
      // Other compute nodes may begin transactions before the router is there.
      HELIOS_TRY(const hidb::LeaderState leader, first.across_groups().AskLeader());
      options.first_txn = leader.first_txn;
    }
    return OpenRouter(first, std::move(options));
  }
  // The same where group 0 is on other servers.
  Status Open(cluster::FirstGroupLease& lease, bool reads_followers) {
    router::RouterOptions options{.first_txn = lease.leader().first_txn,
                                  .check_lease = [&lease] { return lease.Check(); }};
    if (reads_followers)
      options.find_follower = [this](hidb::GroupId group) { return link_.FindFollower(group); };
    return OpenRouter(lease.storage(), std::move(options));
  }
  // Requires: no engine uses it any more. Afterwards nobody uses `first`.
  void Close() {
    router_.reset();
    link_.FollowGroups(nullptr);
    link_.CloseStorage();
  }

  // Requires: it is open.
  router::Router& storage() { return *router_; }
  hidb::DataGroups& groups() { return spaces_; }

 private:
  Status OpenRouter(hidb::StorageService& first, router::RouterOptions options) {
    link_.OpenStorage(first);
    link_.FollowGroups([this](const cluster::GroupAddresses& groups) {
      std::vector<hidb::DataGroup> list;
      for (const auto& [id, addresses] : groups) {
        if (id != 0) list.push_back({id, "g" + std::to_string(id)});
      }
      spaces_.SetList(std::move(list));
    });
    options.groups = &link_;
    options.spaces = &spaces_;
    HELIOS_TRY(router_, router::Router::Open(options));
    return Status::Ok();
  }

  cluster::ClusterLink& link_;
  router::SpaceMap spaces_;
  std::unique_ptr<router::Router> router_;
};

}  // namespace helios::server
