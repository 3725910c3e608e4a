#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/rpc/channel.h"
#include "common/sys/mutex.h"
#include "common/sys/thread.h"
#include "storage_api/storage_host.h"

namespace helios::cluster {

// Lets other servers of the cluster in at the storage of this one, while it leads its group. What a
// server held there is released 3 s after its last connection has ended. A server with a lease
// loses it 3 s after its last request, even if its connections stand.
//
// Thread safety: all calls, from any thread; Open and Close one at a time.
class StorageListener {
 public:
  StorageListener();
  ~StorageListener();
  StorageListener(const StorageListener&) = delete;

  // Requires: it is closed. `storage` outlives the listener, or its next Close.
  void Open(hidb::StorageService& storage, hidb::StorageHost::Options options);
  // Ends all connections, and releases what other servers held. Nobody uses the storage after it.
  void Close();
  // Serves a connection that began with a StorageGreeting, until it ends.
  void Serve(const rpc::Frame& greeting, rpc::Channel& channel);
  // Before this server gives the lead away, in this order. First, transactions that are new here
  // wait, so that the others can end.
  void HoldNewTransactions();
  // Then all requests are sent back for the next leader. Waits until none is being served.
  void TurnAway(int64_t deadline_us);
  // Ends both, if this server leads on. So does Open.
  void Resume();

  // Servers that hold something here.
  size_t peer_count() const;

 private:
  // A server with all its connections.
  struct Peer {
    std::unique_ptr<hidb::StoragePeer> served;
    size_t connection_count = 0;
    int64_t left_us = 0;  // When the last one ended.
    bool has_lease = false;
    std::atomic<int64_t> heard_us{0};  // When its last request came.
  };
  class Connection;
  enum class Admission : uint8_t { kAll, kKnownTransactions, kNone };

  void SetAdmission(Admission admission);
  // False: the request is to be turned away. Otherwise EndRequest follows.
  bool BeginRequest(std::string_view request);
  void EndRequest();
  Status Admit(const rpc::Frame& greeting, Connection* connection);
  static void Leave(Connection* connection);
  void Run();
  void ReleaseAbsent(int64_t now_us) HELIOS_REQUIRES(mutex_);

  mutable sys::Mutex mutex_;
  sys::CondVar ended_;  // A connection has.
  sys::CondVar wake_;   // Of the thread.
  hidb::GroupName name_ HELIOS_GUARDED_BY(mutex_);
  std::optional<hidb::StorageHost> host_ HELIOS_GUARDED_BY(mutex_);  // Nothing: it is closed.
  // Shared with the connections, and with the task that releases what a peer held.
  std::map<std::string, std::shared_ptr<Peer>> peers_ HELIOS_GUARDED_BY(mutex_);
  std::set<Connection*> connections_ HELIOS_GUARDED_BY(mutex_);
  bool is_stopping_ HELIOS_GUARDED_BY(mutex_) = false;
  std::atomic<Admission> admission_{Admission::kAll};  // Changed under the mutex.
  std::atomic<size_t> serving_count_{0};               // Of requests.
  sys::CondVar admission_changed_;
  // While the listener is open.
  std::unique_ptr<sys::ElasticPool> releases_;
  sys::Thread thread_;
};

}  // namespace helios::cluster
