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

// Lets other servers of the cluster in at the storage of this one. What a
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
  // Returns the note of the last leader's HandOver, if there was one.
  std::string Open(hidb::StorageService& storage, hidb::StorageHost::Options options);
  // Ends all connections, and releases what other servers held. Nobody uses the storage after it.
  void Close();
  // Serves a connection that began with a StorageGreeting, until it ends.
  void Serve(const rpc::Frame& greeting, rpc::Channel& channel);
  // --- before this server gives the lead away, in this order
  // Transactions wait, while reads and the calls of other groups go on: commits under way may need
  // those. False: some request has not ended by the deadline.
  bool Pause(int64_t deadline_us);
  // Sends all requests back for the next leader. Those being served get a moment to end.
  void TurnAway();
  // Logs what other servers hold, and `note`. Requires: Pause has succeeded.
  Status HandOver(std::string note);
  // Takes all three back. After an error, requests are still turned away.
  Status Resume();

  // Servers that hold something here.
  size_t peer_count() const;

 private:
  // A server with all its connections.
  struct Peer {
    std::unique_ptr<hidb::StoragePeer> served;
    size_t connection_count = 0;
    int64_t left_us = 0;  // When the last one ended.
    bool has_lease = false;
    // It is inherited and has not called yet. Maintenance ends its transactions if it is gone.
    bool is_awaited = false;
    std::atomic<int64_t> heard_us{0};  // When its last request came.
  };
  class Connection;
  enum class Admission : uint8_t { kAll, kPaused, kNone };

  // False: the request is to be turned away.
  bool ServeRequest(std::string_view request, Connection& connection);
  std::string InheritPeers() HELIOS_REQUIRES(mutex_);
  Status Admit(const rpc::Frame& greeting, Connection* connection);
  static void Leave(Connection* connection);
  void Run();
  void ReleaseAbsent(int64_t now_us) HELIOS_REQUIRES(mutex_);

  sys::Mutex switchover_mutex_;  // Keeps the storage open while its log is written. Comes first.
  hidb::Switchover* switchover_ = nullptr;  // Null: the listener is closed.
  bool is_handed_over_ = false;

  mutable sys::Mutex mutex_;
  sys::CondVar ended_;  // A connection has.
  sys::CondVar wake_;   // Of the thread.
  hidb::GroupName name_ HELIOS_GUARDED_BY(mutex_);
  std::optional<hidb::StorageHost> host_ HELIOS_GUARDED_BY(mutex_);  // Nothing: it is closed.
  // Shared with the connections, and with the task that releases what a peer held.
  std::map<std::string, std::shared_ptr<Peer>> peers_ HELIOS_GUARDED_BY(mutex_);
  std::set<Connection*> connections_ HELIOS_GUARDED_BY(mutex_);
  bool is_follower_ HELIOS_GUARDED_BY(mutex_) = false;
  bool is_stopping_ HELIOS_GUARDED_BY(mutex_) = false;
  std::atomic<Admission> admission_{Admission::kAll};  // Changed under the mutex.
  std::atomic<size_t> serving_count_{0};               // Of requests.
  sys::CondVar admission_changed_;
  // While the listener is open.
  std::unique_ptr<sys::ElasticPool> releases_;
  sys::Thread thread_;
};

}  // namespace helios::cluster
