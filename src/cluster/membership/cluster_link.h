#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "cluster/membership/cluster_file.h"
#include "cluster/membership/placement_service.h"
#include "cluster/membership/remote_groups.h"
#include "cluster/membership/storage_frames.h"
#include "cluster/membership/storage_listener.h"
#include "cluster/membership/storage_transport.h"
#include "cluster/sessions/host.h"
#include "common/base/memory.h"
#include "common/base/status.h"
#include "common/rpc/acceptor.h"
#include "common/sys/mutex.h"
#include "common/sys/thread.h"
#include "common/sys/tls.h"
#include "storage_api/groups.h"

namespace helios::cluster {

struct ClusterOptions {
  std::string directory;  // Of the data.
  uint32_t group = 0;     // That this server belongs to, or kNoGroup.
  // Of group 0: the servers of each data group. Of a data group: those of group 0.
  GroupAddresses groups;
  std::string lost_data;    // Of a data group: as ClusterQuestion::lost.
  std::string secret_file;  // Empty: no encryption, for a cluster on one machine only.
  // Of a server that is alone in its group: its own address. A member's port is GroupNode's.
  std::string address;
  placement::Settings placement;  // Of group 0.
  // Of a group on a machine: shared with the machine, which keeps the addresses in it current.
  std::shared_ptr<RemoteGroups> remotes;
  // Data groups that speak an older version of the protocol to storage are not used.
  uint32_t protocol_version_min = 0;
};

// The way from this server to the other groups of its cluster, and theirs to its storage. It stays
// while storage is opened and closed, as a member's is with each of its roles.
//
// Thread safety: all calls, from any thread; those about this server's storage one at a time.
class ClusterLink final : public hidb::Groups {
 public:
  // F0000 when the secret cannot be read, or the port cannot be opened.
  static Result<std::unique_ptr<ClusterLink>> Open(ClusterOptions options);
  // Requires: the storage is closed.
  ~ClusterLink() override;

  // Serves a connection whose first frame is one of those between groups.
  void Serve(const rpc::Frame& first, rpc::Channel& channel);

  // --- this server's storage
  // Before it is opened: finds out who it is. A data group asks group 0 whether it may take part.
  // F0000: it may not. 08006, 57P03: nobody says so now.
  Status Identify();
  // `storage` serves this server, and, if it leads its group, others too. Requires: Identify was
  // OK. For a server without a group it stands for group 0.
  void OpenStorage(hidb::StorageService& storage);
  // Nobody uses the storage after it. Nothing if it is closed.
  void CloseStorage();
  // OK: it is open.
  Status status() const;

  // Of other groups, also when this server leads no more. 08006 with the group's name when nobody
  // answers there.
  Result<hidb::StorageService*> Find(hidb::GroupId group) override;
  // Any follower of a data group, for scans.
  Result<hidb::StorageService*> FindFollower(hidb::GroupId group) {
    return remotes_->Find(group, /*wants_follower=*/true);
  }
  // For connections of one's own. Requires: Identify was OK, and this server is not of group 0.
  StorageTransport::Options WayToFirstGroup() const;

  // Has `on_groups` called with all known groups: now, and whenever they may have changed. It must
  // not call the link. Null: nobody is called any more.
  void FollowGroups(std::function<void(const GroupAddresses& groups)> on_groups);
  // As the leader of group 0 sees them.
  Result<placement::Overview> DescribeMachines();
  StorageListener& listener() { return listener_; }
  // Where compute nodes join, once the engine of the leader of group 0 has opened it.
  sessions::Host& coordinator_host() { return coordinator_; }

 private:
  explicit ClusterLink(ClusterOptions options);
  Result<ClusterFile> ReadFile(std::vector<std::string>* members) const;
  Result<ClusterAnswer> AskFirstGroup(const ClusterQuestion& question);
  Result<rpc::Frame> AskServer(const std::string& address, const ClusterQuestion& question);
  void AnswerQuestion(const rpc::Frame& question, rpc::Channel& channel);
  Result<ClusterAnswer> Admit(const ClusterQuestion& question);
  Status NotFirstGroup() const;
  void LearnGroups(const GroupAddresses& groups);
  bool Answers(hidb::GroupId group);
  // Keeps the metrics about data groups, also while no statement needs them.
  void CheckGroups(bool is_leading);
  void WatchGroups();

  const ClusterOptions options_;
  std::unique_ptr<sys::TlsContext> tls_;  // Null: no encryption.
  MemoryTracker memory_{"requests of other servers", /*limit_bytes=*/size_t{1} << 30};
  // Held while this server's storage is asked about the data of another group. Comes first.
  sys::Mutex admission_mutex_;
  sys::Mutex identify_mutex_;  // Held during Identify. Comes before mutex_.
  mutable sys::Mutex mutex_;
  ClusterFile file_ HELIOS_GUARDED_BY(mutex_);
  std::function<void(const GroupAddresses& groups)> on_groups_ HELIOS_GUARDED_BY(mutex_);
  hidb::StorageService* storage_ HELIOS_GUARDED_BY(mutex_) = nullptr;  // Null: it is closed.
  bool leads_ HELIOS_GUARDED_BY(mutex_) = false;                       // Its group.
  std::shared_ptr<RemoteGroups> remotes_;        // Shared as ClusterOptions::remotes says.
  std::unique_ptr<PlacementService> placement_;  // Null but in group 0.
  // So often in a row, group 0 has closed the connection instead of an answer.
  std::atomic<int> silent_end_count_{0};
  StorageListener listener_;
  sessions::Host coordinator_;
  std::unique_ptr<rpc::Acceptor> acceptor_;  // Null on a member, whose GroupNode has it.
  sys::CondVar stopping_;
  bool is_stopping_ HELIOS_GUARDED_BY(mutex_) = false;
  // Of group 0: each data group, for the metrics. No entry is ever taken out.
  std::map<hidb::GroupId, std::atomic<bool>> is_reachable_ HELIOS_GUARDED_BY(mutex_);
  sys::Thread watch_;
};

}  // namespace helios::cluster
