#pragma once

#include <map>
#include <memory>
#include <string>

#include "cluster/membership/storage_frames.h"
#include "common/base/status.h"
#include "common/sys/mutex.h"
#include "common/sys/tls.h"
#include "storage_api/groups.h"

namespace helios::cluster {

// The storage of groups, over the network. All groups of a machine share one, and its connections.
//
// Thread safety: all calls, from any thread.
class RemoteGroups final : public hidb::Groups {
 public:
  // `tls` outlives it; null: in clear.
  explicit RemoteGroups(const sys::TlsContext* tls);
  ~RemoteGroups() override;

  // Adds groups, and gives known ones their new addresses. `cluster` is always the same.
  void Update(const std::string& cluster, const GroupAddresses& groups);
  GroupAddresses addresses() const;
  bool Knows(hidb::GroupId group) const;

  // 08006 with the group's name when it is unknown, or nobody answers there.
  Result<hidb::StorageService*> Find(hidb::GroupId group) override {
    return Find(group, /*wants_follower=*/false);
  }
  Result<hidb::StorageService*> Find(hidb::GroupId group, bool wants_follower);

 private:
  class Remote;

  const sys::TlsContext* const tls_;
  mutable sys::Mutex mutex_;
  std::string cluster_ HELIOS_GUARDED_BY(mutex_);
  GroupAddresses addresses_ HELIOS_GUARDED_BY(mutex_);
  // Of the groups that somebody has asked for. None is ever taken out.
  // By group, and whether it leads to a follower.
  std::map<std::pair<hidb::GroupId, bool>, std::unique_ptr<Remote>> remotes_
      HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::cluster
