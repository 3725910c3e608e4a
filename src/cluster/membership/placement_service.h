#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "cluster/membership/storage_frames.h"
#include "cluster/placement/messages.h"
#include "cluster/placement/settings.h"
#include "common/base/status.h"
#include "common/rpc/channel.h"
#include "common/sys/mutex.h"
#include "storage_api/storage_service.h"

namespace helios::placement {
class Coordinator;
}  // namespace helios::placement

namespace helios::cluster {

// Runs the coordinator while this server leads group 0: answers machines and operators, and shows
// the cluster among the metrics.
//
// Thread safety: all calls, from any thread; Open and Close one at a time.
class PlacementService {
 public:
  using OnGroups = std::function<void(const GroupAddresses& groups)>;
  // `fixed` are the groups with servers of their own. `on_groups` gets those and all on machines,
  // after each change of the map.
  PlacementService(placement::Settings settings, GroupAddresses fixed, OnGroups on_groups);
  ~PlacementService();

  // `storage` is that of group 0, and is used until Close.
  void Open(hidb::StorageService& storage, std::string cluster);
  void Close();
  // Serves a connection that began with kMachineReport or kClusterCommand, until it ends.
  void Serve(const rpc::Frame& first, rpc::Channel& channel);
  // 57P03 while this server does not lead.
  Result<placement::Overview> Describe();

 private:
  class Store;

  Result<placement::Coordinator*> FindCoordinator() HELIOS_REQUIRES(mutex_);
  void Announce() HELIOS_REQUIRES(mutex_);
  // `told_version`: of the map whose addresses the connection has had.
  Result<rpc::Frame> AnswerFrame(const rpc::Frame& question, uint64_t* told_version);
  void AddMetrics();

  const placement::Settings settings_;
  const GroupAddresses fixed_;
  const OnGroups on_groups_;
  sys::Mutex mutex_;
  std::string cluster_ HELIOS_GUARDED_BY(mutex_);
  std::unique_ptr<Store> store_ HELIOS_GUARDED_BY(mutex_);  // Null: it is closed.
  // Null also while the map cannot be read.
  std::unique_ptr<placement::Coordinator> coordinator_ HELIOS_GUARDED_BY(mutex_);
  GroupAddresses groups_ HELIOS_GUARDED_BY(mutex_);
  uint64_t announced_version_ HELIOS_GUARDED_BY(mutex_) = 0;
  placement::Overview shown_;  // As of the last look at the metrics; guarded by their registry.
};

}  // namespace helios::cluster
