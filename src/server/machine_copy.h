#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "cluster/membership/cluster_link.h"
#include "cluster/membership/group_node.h"
#include "cluster/membership/host.h"
#include "cluster/membership/remote_groups.h"
#include "cluster/placement/copy_pace.h"
#include "cluster/placement/messages.h"
#include "common/base/status.h"
#include "common/rpc/routes.h"
#include "common/sys/mutex.h"
#include "common/sys/thread.h"
#include "server/config.h"
#include "server/embedded.h"

namespace helios::server {

// A machine's member of one group, in the folder groups/gN. It carries its orders out on a thread
// of its own, so that no group holds up another.
//
// Thread safety: all public calls come from one thread.
class MachineCopy final : private cluster::Host {
 public:
  // What the copies of a machine share. It outlives them.
  struct Shared {
    ServerConfig config;
    std::string address;
    rpc::Routes* routes = nullptr;
    std::shared_ptr<cluster::RemoteGroups> remotes;  // With the link of each copy.
    placement::CopyPace pace;
    storage::SharedMemory memory;
    std::atomic<uint64_t> copy_count_max{1};
  };

  // The folder may be there already. Nothing is opened before the first order.
  MachineCopy(Shared& shared, uint32_t group);
  ~MachineCopy() override;

  void Obey(placement::CopyOrder order);
  // Both return at once. The copy hands its lead over, closes, and then has ended.
  void Stop();
  void Erase();
  bool has_ended() const { return has_ended_; }

  placement::CopyReport Report();
  // Those since the last call.
  cluster::GroupNode::Proposals TakeProposals();

 private:
  Status OpenEngine(const OpenStorage& open_storage) override;
  void Refuse(const Status&) override {}
  void EndSessions(const Status&) override {}
  void CloseEngine() override;
  void ServeGroup(const rpc::Frame& first, rpc::Channel& channel) override;
  void OnReady() override {}
  void Fail(const Status& cause) override;

  void Run();
  void CarryOut(const placement::CopyOrder& order);
  Status Open(const placement::CopyOrder& order);
  cluster::GroupOptions OptionsFor(const placement::CopyOrder& order);
  Status Pace(size_t byte_count);
  void HandOver(const std::string& successor);
  void Close();
  void ForgetProblem();
  Status RemoveFolder() const;
  bool IsSeed() const;
  // None: storage is not open.
  std::optional<storage::NodeMetrics> ReadMetrics();

  Shared& shared_;
  const uint32_t group_;
  ServerConfig config_;  // As of a server that has this group alone. Changes while it is closed.
  WriteState writes_;
  std::atomic<bool> is_stopping_{false};
  std::atomic<bool> is_closing_{false};  // Ends the copying of data.
  std::atomic<bool> is_erasing_{false};
  std::atomic<bool> has_ended_{false};

  sys::Mutex mutex_;
  sys::CondVar changed_;
  std::optional<placement::CopyOrder> order_ HELIOS_GUARDED_BY(mutex_);  // Not yet carried out.
  Status failure_ HELIOS_GUARDED_BY(mutex_);                             // Why it is to be closed.
  std::string problem_ HELIOS_GUARDED_BY(mutex_);
  std::unique_ptr<cluster::ClusterLink> link_;  // Outlives the member.
  // The thread sets the member under this mutex, and uses it without. Null: it is closed.
  sys::Mutex member_mutex_;
  std::unique_ptr<cluster::GroupNode> member_;
  std::unique_ptr<EmbeddedNode> storage_;  // Of the member's thread.
  sys::Mutex node_mutex_;
  const storage::Node* node_ HELIOS_GUARDED_BY(node_mutex_) = nullptr;  // In `storage_`.
  int64_t retry_us_ = 0;           // Of the thread: it is not opened again before.
  uint64_t recovery_version_ = 0;  // Of the order that has opened it.

  // --- of the caller's thread
  cluster::GroupNode::Proposals taken_;
  uint64_t call_count_ = 0;
  int64_t counted_us_ = 0;
  double calls_per_second_ = 0;

  sys::Thread thread_;
};

}  // namespace helios::server
