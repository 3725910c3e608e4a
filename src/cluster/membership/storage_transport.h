#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/rpc/channel.h"
#include "common/sys/mutex.h"
#include "common/sys/tls.h"
#include "storage_api/transport.h"

namespace helios::cluster {

// Takes requests to the storage of a group, over the network, to whichever server leads it. Each
// request has a connection for itself, which later ones use again.
//
// Its errors name the group. It is given up when it is silent for 3 s (1.5 s with copies), although
// it says that it still works on a request.
//
// A group with replicas changes its leader as a matter of course. So requests wait up to 3 s for
// the next one, or 10 s for one that is starting. Those that the old one has turned away go there,
// and those that it has lost get 40001.
//
// Thread safety: all calls, from any thread. Lifetime: longer than its exchanges.
class StorageTransport final : public hidb::Transport {
 public:
  struct Options {
    hidb::GroupName name;
    std::vector<std::string> addresses;    // Of its servers.
    const sys::TlsContext* tls = nullptr;  // Outlives the transport; null: in clear.
    bool wants_follower = false;           // In place of the leader. Nobody waits for one.
    bool has_lease = false;  // Requires then: the first request is answered before others are sent.
  };
  explicit StorageTransport(Options options);
  ~StorageTransport() override;

  Result<std::unique_ptr<hidb::Exchange>> Send(std::string request) override;
  void SetAddresses(std::vector<std::string> addresses);
  // Whether a server of the group can be reached that leads it.
  Status CheckReachable();
  // How many connections have broken. Since the last one, another process may answer.
  uint64_t loss_count() const { return loss_count_.load(); }

 private:
  class ChannelExchange;

  // A connection of earlier requests that still stands; null: there is none.
  std::unique_ptr<rpc::Channel> TakeIdle();
  void GiveBack(std::unique_ptr<rpc::Channel> channel);
  // All connections lead to one server, which has stopped to answer.
  void CloseIdle();
  // A request got no answer. That says nothing of a leader that was found after it was sent.
  void NoteSilence(uint64_t leader_change_count);
  // The connection on which the request has left.
  Result<std::unique_ptr<rpc::Channel>> Write(std::string_view request);
  Result<std::unique_ptr<rpc::Channel>> Connect();
  Result<std::unique_ptr<rpc::Channel>> FindLeader();
  // Null: another server leads, whose address is then in `leader`, if it is known.
  Result<std::unique_ptr<rpc::Channel>> Greet(const std::string& address,
                                              std::string* leader) const;
  Status Unreachable(const Status& cause) const;

  const Options options_;  // With the first addresses.
  const bool changes_leader_;
  const std::string sender_;
  std::atomic<uint64_t> loss_count_{0};
  std::atomic<bool> has_connected_{false};
  mutable sys::Mutex mutex_;
  std::vector<std::string> addresses_ HELIOS_GUARDED_BY(mutex_);
  std::vector<std::unique_ptr<rpc::Channel>> idle_ HELIOS_GUARDED_BY(mutex_);
  std::string leader_ HELIOS_GUARDED_BY(mutex_);  // Who led last; empty: nobody is known.
  bool is_leader_silent_ HELIOS_GUARDED_BY(mutex_) = false;
  std::atomic<uint64_t> leader_change_count_{0};    // Changed under the mutex.
  Status failure_ HELIOS_GUARDED_BY(mutex_);        // Of the last attempt to connect.
  int64_t retry_us_ HELIOS_GUARDED_BY(mutex_) = 0;  // Until then, others get the failure.
};

// How users and operators name a group: "data group g2".
std::string GroupTitle(uint32_t group);

}  // namespace helios::cluster
